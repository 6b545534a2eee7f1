# Everything from the pod, and more of it than fits.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    dnsPolicy: None
    dnsConfig:
      nameservers: [192.0.2.1, 192.0.2.2, 192.0.2.1, 192.0.2.3, 192.0.2.4]
      searches: [a.example, b.example, a.example]
      options: [{name: ndots, value: "2"}, {name: edns0}]
    containers: [{name: main, image: "a:1"}]
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
resolvConf: "nameserver 203.0.113.1\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
