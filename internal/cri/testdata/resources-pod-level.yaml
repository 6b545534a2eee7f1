# Limits of the pod hold for the container that has none, and what the pod requests beyond its containers is shared out.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    resources: {requests: {cpu: "1", memory: 4Gi}, limits: {cpu: "2", memory: 5Gi}}
    containers:
      - {name: own, image: "a:1", resources: {requests: {memory: 1Gi}, limits: {cpu: 500m, memory: 2Gi}}}
      - {name: none, image: "a:1"}
      - {name: also-none, image: "a:1"}
  status: {qosClass: Burstable}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  own: {imageRef: "sha256:aaaa"}
  none: {imageRef: "sha256:aaaa"}
  also-none: {imageRef: "sha256:aaaa"}
