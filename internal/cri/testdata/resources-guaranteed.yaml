pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - {name: main, image: "a:1", resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {cpu: 500m, memory: 1Gi}}}
  status: {qosClass: Guaranteed}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
cgroupParent: /tombolo/kubepods/podu1
