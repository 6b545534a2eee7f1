# emptyDir, hostPath and the termination log, as the volume manager hands them over.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    volumes:
      - {name: scratch, emptyDir: {}}
      - {name: host, hostPath: {path: /srv/data, type: Directory}}
    containers:
      - name: main
        image: app:1
        volumeMounts: [{name: scratch, mountPath: /scratch}, {name: host, mountPath: /data, readOnly: true}]
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main:
    imageRef: "sha256:aaaa"
    mounts:
      - {containerPath: /scratch, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~empty-dir/scratch}
      - {containerPath: /data, hostPath: /srv/data, readonly: true, propagation: PROPAGATION_HOST_TO_CONTAINER}
      - {containerPath: /dev/termination-log, hostPath: /var/lib/tombolo/pods/u1/containers/main/0}
