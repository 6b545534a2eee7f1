image: {repository: tombolo-dev/tombolo, tag: {{.Tag}}, pullPolicy: Never}
identity: {approver: {enabled: true}}
gateway: {enabled: true}
hostUpgrades: {maxParallel: 2, soakTime: 5s}
nodeDefaults:
  # The image file system is the test machine's, which may be nearly full.
  extraArgs: ["--eviction-hard=nodefs.available<10%", --eviction-pressure-transition-period=20s]
pools:
  - name: edge
    size: {{.Size}}
    endpoint: {{.EdgeEndpoint}}
    service: {type: NodePort, nodePort: {{.EdgeNodePort}}}
    releaseAfter: never
    offline: {enabled: true}
    labels: {tombolo.dev/site: soak}
  - name: burst
    size: {{.BurstSlots}}
    endpoint: {{.BurstEndpoint}}
    service: {type: NodePort, nodePort: {{.BurstNodePort}}}
    # A machine has room for one burst pod, whatever memory the test machine has.
    capacity: {memory: 64Ti}
    autoscale:
      max: {{.Size}}
      idleTime: 20s
      scaleUpDelay: 1s
      joinTimeout: 3m
      resources: {cpu: 1, memory: 64Ti}
      driver:
        image: {{.DriverImage}}
        env: [{name: CLOUD, value: {{printf "%q" .Cloud}}}]
        script: {{printf "%q" .Driver}}
