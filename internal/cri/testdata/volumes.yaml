# Mounts of every kind of volume, as the volume manager hands them over.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    securityContext: {fsGroup: 2000, fsGroupChangePolicy: OnRootMismatch}
    volumes:
      - {name: memory, emptyDir: {medium: Memory}}
      - {name: config, configMap: {name: c}}
      - {name: secret, secret: {secretName: s}}
      - {name: labels, downwardAPI: {items: []}}
      - {name: token, projected: {sources: [{serviceAccountToken: {path: token}}]}}
      - {name: host, hostPath: {path: /srv}}
    containers:
      - name: main
        image: "a:1"
        volumeMounts:
          - {name: memory, mountPath: /memory}
          - {name: config, mountPath: /config}
          - {name: config, mountPath: /part, subPath: a}
          - {name: secret, mountPath: /secret}
          - {name: labels, mountPath: /labels}
          - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
          - {name: host, mountPath: /down, mountPropagation: HostToContainer}
          - {name: host, mountPath: /both, mountPropagation: Bidirectional}
          - {name: host, mountPath: /still, readOnly: true, recursiveReadOnly: Enabled}
        securityContext: {privileged: true}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main:
    imageRef: "sha256:aaaa"
    mounts:
      - {containerPath: /memory, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~empty-dir/memory, selinuxRelabel: true}
      - {containerPath: /config, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~configmap/config, readonly: true}
      - {containerPath: /part, hostPath: /var/lib/tombolo/pods/u1/volume-subpaths/config/main/2, readonly: true}
      - {containerPath: /secret, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~secret/secret, readonly: true}
      - {containerPath: /labels, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~downward-api/labels, readonly: true}
      - {containerPath: /var/run/secrets/kubernetes.io/serviceaccount, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~projected/token, readonly: true}
      - {containerPath: /down, hostPath: /srv, propagation: PROPAGATION_HOST_TO_CONTAINER}
      - {containerPath: /both, hostPath: /srv, propagation: PROPAGATION_BIDIRECTIONAL}
      - {containerPath: /still, hostPath: /srv, readonly: true, recursiveReadOnly: true}
      - {containerPath: /etc/hosts, hostPath: /var/lib/tombolo/pods/u1/etc-hosts, selinuxRelabel: true}
      - {containerPath: /dev/termination-log, hostPath: /var/lib/tombolo/pods/u1/containers/main/termination-log-0}
