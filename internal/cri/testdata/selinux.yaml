# Labels for the sandbox and the containers, and volumes that the runtime labels. How it is to be done changes nothing, for no volume
# has a mount option for it.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    securityContext: {seLinuxOptions: {user: u, role: r, type: t, level: "s0:c1,c2"}, seLinuxChangePolicy: Recursive}
    containers:
      - {name: inherits, image: "a:1"}
      - {name: own, image: "a:1", securityContext: {seLinuxOptions: {level: "s0:c3"}}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  inherits:
    imageRef: "sha256:aaaa"
    mounts: [{containerPath: /v, hostPath: /var/lib/tombolo/pods/u1/volumes/kubernetes.io~empty-dir/v, selinuxRelabel: true}]
  own: {imageRef: "sha256:aaaa"}
