# A user namespace of the pod's own: one mapping of users and groups alike for the sandbox, the containers and every mount.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    hostUsers: false
    shareProcessNamespace: true
    securityContext: {runAsUser: 1000, fsGroup: 2000}
    containers:
      - name: main
        image: "a:1"
        securityContext: {procMount: Unmasked, capabilities: {add: [SYS_ADMIN]}}
        volumeMounts: [{name: scratch, mountPath: /scratch}]
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
ids: {hostId: 196608, length: 65536}
containers:
  main:
    imageRef: "sha256:aaaa"
    mounts:
      - {containerPath: /scratch, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~empty-dir/scratch, selinuxRelabel: true}
      - {containerPath: /host, hostPath: /srv, readonly: true, recursiveReadOnly: true, propagation: PROPAGATION_HOST_TO_CONTAINER}
      - {containerPath: /img, image: {image: "files:1"}, imageSubPath: etc, readonly: true}
