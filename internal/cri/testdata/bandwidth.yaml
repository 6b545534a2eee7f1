# What network plugins read: annotations go to the sandbox, short ones first, and labels.
pod:
  metadata:
    name: p
    namespace: ns
    uid: u1
    labels: {app: web}
    annotations:
      kubernetes.io/ingress-bandwidth: 10M
      kubernetes.io/egress-bandwidth: 20M
      kubectl.kubernetes.io/last-applied-configuration: "{}"
  spec:
    containers:
      - {name: main, image: "a:1"}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
