# A privileged ephemeral container in a pod that has no other: the runtime wants the sandbox's configuration to allow it.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - {name: main, image: "a:1"}
    ephemeralContainers:
      - {name: debug, image: "a:1", securityContext: {privileged: true}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
  debug: {imageRef: "sha256:aaaa"}
