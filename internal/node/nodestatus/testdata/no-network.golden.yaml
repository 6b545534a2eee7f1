metadata:
  annotations:
    tombolo.dev/cluster: c0
    tombolo.dev/hostname: far
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
  labels:
    beta.kubernetes.io/arch: arm64
    beta.kubernetes.io/os: linux
    example.com/kind: edge
    kubernetes.io/arch: arm64
    kubernetes.io/hostname: edge-1
    kubernetes.io/os: linux
    node.kubernetes.io/exclude-disruption: "true"
    node.kubernetes.io/exclude-from-external-load-balancers: "true"
    tombolo.dev/virtual-node: "true"
    topology.kubernetes.io/zone: island
  name: edge-1
spec:
  providerID: tombolo://edge-1
  taints:
  - effect: NoSchedule
    key: virtual-kubelet.io/provider
    value: tombolo
status:
  addresses:
  - address: 10.1.2.3
    type: InternalIP
  allocatable:
    cpu: "4"
    ephemeral-storage: 90Gi
    hugepages-1Gi: "0"
    hugepages-2Mi: 128Mi
    memory: 7964Mi
    pods: "110"
  capacity:
    cpu: "4"
    ephemeral-storage: 100Gi
    hugepages-1Gi: "0"
    hugepages-2Mi: 128Mi
    memory: 8Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2026-01-02T03:04:05Z"
    lastTransitionTime: "2026-01-02T03:04:05Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2026-01-02T03:04:05Z"
    lastTransitionTime: "2026-01-02T03:04:05Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2026-01-02T03:04:05Z"
    lastTransitionTime: "2026-01-02T03:04:05Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2026-01-02T03:04:05Z"
    lastTransitionTime: "2026-01-02T03:04:05Z"
    message: 'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady
      message:cni plugin not initialized'
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 10250
  declaredFeatures:
  - InPlacePodLevelResourcesVerticalScaling
  - InPlacePodVerticalScalingInitContainers
  - RestartAllContainersOnContainerExits
  nodeInfo:
    architecture: arm64
    bootID: boot-1
    containerRuntimeVersion: containerd://2.4.2
    kernelVersion: 6.18.0
    kubeProxyVersion: ""
    kubeletVersion: v1.37.2-tombolo.v0.1.0
    machineID: 0123456789abcdef
    operatingSystem: linux
    osImage: Debian GNU/Linux 12 (bookworm)
    swap:
      capacity: 1073741824
    systemUUID: a-b-c
  runtimeHandlers:
  - features:
      recursiveReadOnlyMounts: false
      userNamespaces: false
    name: ""
  - features:
      recursiveReadOnlyMounts: false
      userNamespaces: true
    name: runc
