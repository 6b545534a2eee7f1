# LimitedSwap on a machine with cgroup v1 changes nothing.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - {name: main, image: "a:1", resources: {requests: {memory: 1Gi}, limits: {memory: 2Gi}}}
  status: {qosClass: Burstable}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
cgroupVersion: 1
swap: {Bytes: 4294967296, Control: true, Limited: true}
containers:
  main: {imageRef: "sha256:aaaa"}
