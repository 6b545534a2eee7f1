# A user namespace that is the host's, said so.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    hostUsers: true
    containers:
      - {name: main, image: "a:1"}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
