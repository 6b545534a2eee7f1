pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    shareProcessNamespace: true
    containers:
      - {name: shell, image: "a:1", stdin: true, tty: true}
      - {name: once, image: "a:1", stdin: true, stdinOnce: true}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  shell: {imageRef: "sha256:aaaa"}
  once: {imageRef: "sha256:aaaa"}
