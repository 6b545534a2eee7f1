# The host's file, with the pod's options over its own.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    dnsPolicy: Default
    dnsConfig: {options: [{name: ndots, value: "4"}]}
    containers: [{name: main, image: "a:1"}]
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
resolvConf: "nameserver 192.0.2.1\nnameserver 192.0.2.2\nsearch corp.example. .\noptions ndots:2 timeout:1\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
