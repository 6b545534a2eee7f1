# One privileged container makes the sandbox privileged.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    initContainers:
      - {name: setup, image: "a:1", securityContext: {privileged: true}}
    containers:
      - {name: main, image: "a:1", securityContext: {privileged: false, allowPrivilegeEscalation: true}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  setup: {imageRef: "sha256:aaaa"}
  main: {imageRef: "sha256:aaaa"}
