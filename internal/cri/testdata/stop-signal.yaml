# Signals of the kernel and real-time ones, and the runtime's choice.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    os: {name: linux}
    containers:
      - {name: quit, image: "a:1", lifecycle: {stopSignal: SIGQUIT}}
      - {name: realtime, image: "a:1", lifecycle: {stopSignal: SIGRTMIN+3}}
      - {name: default, image: "a:1"}
  status: {qosClass: BestEffort}
resolvConf: "nameserver 192.0.2.1\n"
nodeMemoryBytes: 8589934592
containers:
  quit: {imageRef: "sha256:aaaa"}
  realtime: {imageRef: "sha256:aaaa"}
  default: {imageRef: "sha256:aaaa"}
