# A StatefulSet's pod with a subdomain, known by its full name.
pod:
  metadata: {name: db-0, namespace: ns, uid: u1}
  spec:
    hostname: db-0
    subdomain: db
    setHostnameAsFQDN: true
    dnsPolicy: ClusterFirst
    containers: [{name: main, image: "a:1"}]
  status: {qosClass: BestEffort}
clusterDomain: cluster.local
resolvConf: "nameserver 192.0.2.1\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
