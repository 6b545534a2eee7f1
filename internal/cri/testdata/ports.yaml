# One mapping for each port, of regular containers only, without duplicates.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    initContainers:
      - {name: init, image: "a:1", ports: [{containerPort: 1}]}
    containers:
      - name: main
        image: "a:1"
        ports:
          - {name: http, containerPort: 8080, protocol: TCP}
          - {name: http, containerPort: 9999, protocol: TCP}
          - {containerPort: 53, protocol: UDP}
          - {containerPort: 53, protocol: UDP}
          - {containerPort: 53, protocol: TCP, hostPort: 5353, hostIP: 192.0.2.7}
          - {containerPort: 53, protocol: TCP, hostPort: 5353, hostIP: "2001:db8::7"}
          - {containerPort: 9, protocol: SCTP}
      - {name: other, image: "a:1", ports: [{name: http, containerPort: 8081, protocol: TCP}]}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  init: {imageRef: "sha256:aaaa"}
  main: {imageRef: "sha256:aaaa"}
  other: {imageRef: "sha256:aaaa"}
