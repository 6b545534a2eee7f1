# An ephemeral container that sees the processes of one other container, and one that sees nobody's.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - {name: main, image: "a:1"}
    ephemeralContainers:
      - {name: debug, image: "a:1", targetContainerName: main}
      - {name: alone, image: "a:1"}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
  debug: {imageRef: "sha256:aaaa", targetID: c0ffee}
  alone: {imageRef: "sha256:aaaa"}
