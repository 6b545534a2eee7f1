# Ports of one number for both families and for one address.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - name: main
        image: "a:1"
        ports:
          - {containerPort: 80, hostPort: 8080, protocol: TCP, hostIP: 192.0.2.1}
          - {containerPort: 80, hostPort: 8080, protocol: TCP, hostIP: "2001:db8::1"}
          - {containerPort: 80, hostPort: 8080, protocol: TCP, hostIP: 192.0.2.1}
          - {containerPort: 53, protocol: UDP}
          - {containerPort: 9, hostPort: 9, protocol: SCTP}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main: {imageRef: "sha256:aaaa"}
