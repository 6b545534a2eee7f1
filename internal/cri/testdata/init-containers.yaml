# Init containers, a sidecar among them, after restarts of container and sandbox; hooks and what is kept for orphans.
pod:
  metadata:
    name: web-0
    namespace: shop
    uid: u1
    labels: {app: web, io.kubernetes.pod.uid: forged, tombolo.dev/node: forged}
    annotations: {kubernetes.io/config.source: api, team: a}
    deletionGracePeriodSeconds: 7
  spec:
    terminationGracePeriodSeconds: 45
    initContainers:
      - {name: prepare, image: "busybox:1", terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File}
      - name: proxy
        image: registry.example:5000/proxy@sha256:bbbb
        restartPolicy: Always
        lifecycle: {preStop: {httpGet: {path: /quit, port: 15020, scheme: HTTP}}}
    containers:
      - name: main
        image: app:1
        workingDir: /srv
        lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 3 && echo bye"]}}}
        ports: [{name: http, containerPort: 8080, protocol: TCP}]
        terminationMessagePath: /tmp/message
        terminationMessagePolicy: FallbackToLogsOnError
  status: {qosClass: BestEffort}
attempt: 2
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  prepare: {imageRef: "sha256:aaaa"}
  proxy: {imageRef: "sha256:bbbb", restartCount: 3}
  main: {imageRef: "sha256:cccc", restartCount: 12, command: [/app], args: ["--port", "8080"]}
