# LimitedSwap on a machine of 8 GiB with 4 GiB of swap: a container that requests an eighth of the memory gets an eighth of the
# swap, unless it may use no more memory than it requests, or requests none.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - {name: share, image: "a:1", resources: {requests: {memory: 1Gi}, limits: {memory: 2Gi}}}
      - {name: no-limit, image: "a:1", resources: {requests: {memory: 512Mi}}}
      - {name: equal, image: "a:1", resources: {requests: {memory: 1Gi}, limits: {memory: 1Gi}}}
      - {name: none, image: "a:1"}
  status: {qosClass: Burstable}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
cgroupVersion: 2
swap: {Bytes: 4294967296, Control: true, Limited: true}
containers:
  share: {imageRef: "sha256:aaaa"}
  no-limit: {imageRef: "sha256:aaaa"}
  equal: {imageRef: "sha256:aaaa"}
  none: {imageRef: "sha256:aaaa"}
