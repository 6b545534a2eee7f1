# A node-critical pod is never the first to be killed for memory, whatever its class.
pod:
  metadata: {name: p, namespace: kube-system, uid: u1}
  spec:
    priorityClassName: system-node-critical
    hostNetwork: true
    hostPID: true
    hostIPC: true
    hostname: ignored
    dnsPolicy: ClusterFirstWithHostNet
    containers:
      - {name: main, image: "a:1", securityContext: {privileged: true}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10, "fd00::a"]
clusterDomain: cluster.local
resolvConf: "nameserver 192.0.2.1\noptions rotate\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
