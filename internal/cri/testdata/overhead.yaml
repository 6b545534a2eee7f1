# A pod of a runtime class with overhead: the sandbox gets it beside the pod's own resources.
pod:
  metadata: {name: p, namespace: ns, uid: u1, annotations: {kubernetes.io/ingress-bandwidth: 10M, kubernetes.io/egress-bandwidth: 5M}}
  spec:
    runtimeClassName: kata
    overhead: {cpu: 250m, memory: 120Mi}
    containers:
      - {name: main, image: "a:1", resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: 200m, memory: 64Mi}}}
  status: {qosClass: Burstable}
resolvConf: "nameserver 192.0.2.1\n"
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
