# Values stay as they are, byte by byte.
pod:
  metadata:
    name: p
    namespace: ns
    uid: u1
    annotations: {motto: "Grüße, 世界 🏝️ <&>\"\\ \u0001"}
  spec:
    containers:
      - name: main
        image: "a:1"
        workingDir: /srv/Öl
        lifecycle: {preStop: {exec: {command: [echo, "tschüss 👋 <b>&\"'"]}}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main:
    imageRef: "sha256:aaaa"
    command: ["/bin/sh", "-c", "echo \"$0\"\n\techo 🏝️"]
    args: ["🏝️", "", "a b", "é", "é"]
    env:
      - {name: EMOJI, value: "👩‍👩‍👧‍👦 🏝️"}
      - {name: EMPTY, value: ""}
      - {name: LINES, value: "a\nb\r\n\tc \u0000 d"}
      - {name: "odd.key-1", value: "=x="}
