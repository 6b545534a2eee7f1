# The host's namespaces, and ports on it.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    hostNetwork: true
    hostPID: true
    hostIPC: true
    dnsPolicy: ClusterFirst
    containers:
      - {name: main, image: "a:1", ports: [{containerPort: 80, hostPort: 80, protocol: TCP}]}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
resolvConf: "nameserver 192.0.2.1\nsearch example.org\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
