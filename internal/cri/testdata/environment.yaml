# Variables, command and arguments after they are resolved, and the image as the user named it.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    containers:
      - name: main
        image: registry.example.com/app@sha256:0123456789012345678901234567890123456789012345678901234567890123
        imagePullPolicy: IfNotPresent
        workingDir: /srv
        command: [run, $(WHO)]
        args: [$$(WHO)]
        env: [{name: WHO, value: web}]
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  main:
    imageRef: "sha256:aaaa"
    command: [run, web]
    args: [$(WHO)]
    env: [{name: WHO, value: web}, {name: KUBERNETES_SERVICE_HOST, value: 10.96.0.1}]
