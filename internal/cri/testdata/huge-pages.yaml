# Of each size that the machine knows a container may use what it asks for, or what its pod does, else nothing.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    resources: {requests: {cpu: "1", memory: 1Gi}, limits: {hugepages-1Gi: 2Gi, hugepages-2Mi: 64Mi}}
    containers:
      - {name: own, image: "a:1", resources: {limits: {hugepages-2Mi: 16Mi, memory: 1Gi}}}
      - {name: none, image: "a:1"}
      - {name: other-size, image: "a:1", resources: {limits: {hugepages-64Ki: 1Mi}}}
  status: {qosClass: Burstable}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
hugePageSizes: [2097152, 1073741824]
containers:
  own: {imageRef: "sha256:aaaa"}
  none: {imageRef: "sha256:aaaa"}
  other-size: {imageRef: "sha256:aaaa"}
