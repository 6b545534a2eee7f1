# One container and nothing else said.
pod:
  metadata: {name: web, namespace: shop, uid: 11111111-1111-1111-1111-111111111111}
  spec:
    containers:
      - {name: main, image: "busybox:1"}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
resolvConf: "nameserver 192.0.2.1\nsearch corp.example\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
