# Containers that see each other's processes; an ephemeral one that names a target sees them all the same.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    shareProcessNamespace: true
    containers:
      - {name: main, image: "a:1"}
    ephemeralContainers:
      - {name: debug, image: "a:1", targetContainerName: main}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
  debug: {imageRef: "sha256:aaaa", targetID: c0ffee}
