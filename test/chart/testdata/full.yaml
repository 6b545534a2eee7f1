# Every value that changes what is rendered.
platform: aks
global:
  imageRegistry: mirror.example.com
image:
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
imagePullSecrets:
  - name: pull
commonLabels:
  team: coast
nodes:
  - name: edge-1
    link: tls://192.0.2.10:8470
    tls:
      existingSecret: edge-1-link
      serverName: edge-1.example.com
    labels:
      topology.kubernetes.io/zone: shore
    taints: []
    maxPods: 20
    clusterNetwork: off
    capacity:
      cpu: 2
      memory: 4Gi
      ephemeral-storage: 50G
    extraArgs:
      - --pod-max-pids=1000
    resources:
      requests:
        cpu: 20m
  - name: a-node.with-a-long-name.example.com
    link: tls://far.example.com:8470
    tls:
      existingSecret: far-link
    offline: {enabled: true, persistSecrets: true}
    expose:
      - {name: webhook, port: 9443, target: "policy/webhook:https", servicePort: 443}
      - {name: syslog, port: 5140, target: "logs/syslog:514", protocol: UDP}
  - name: edge-2
    link: ssh://root@192.0.2.11
    ssh:
      existingSecret: edge-2-ssh
      certificate: true
      knownHosts: |
        192.0.2.11 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA
      hostKeys: ["SHA256:abc"]
      jumps: [ferry@192.0.2.1]
      sudo: true
      policy: /etc/tombolo/policy.yaml
  - name: edge-3
    link: reverse://edge-3
    tls:
      existingSecret: edge-3-link
    reverse:
      sourceCIDRs: [198.51.100.0/24]
      service:
        port: 443
        annotations:
          example.com/pool: outer
        loadBalancerClass: example.com/outer
        externalTrafficPolicy: Local
  - name: edge-4
    link: reverse://edge-4.example.com
    reverse:
      join:
        volume:
          persistentVolumeClaim:
            claimName: edge-4-join
        validity: 48h
      service:
        type: NodePort
        nodePort: 30470
cluster:
  network: on
  podPool: [10.200.0.0/16, "fd00:1::/48"]
  dns: [10.96.0.10]
  id: west
  peerPort: 9471
  podToPod: true
  enforceNetworkPolicy: true
  hostNetworkRoutes: true
  hostNodePorts: true
  egressCIDRs: ["10.20.0.0/16:5432", "192.0.2.7", "[2001:db8::1]:8000-8100"]
gateway:
  enabled: true
  namespace: kube-system
identity:
  impersonate: false
  autoApprove: false
  servingCertificate: true
  servingSigner: example.com/nodes
  approver:
    enabled: true
  volume:
    persistentVolumeClaim:
      claimName: certificates
kubeletAPI:
  port: 10350
  clientCAFromCluster: false
  clientCA: |
    -----BEGIN CERTIFICATE-----
    cHVibGlj
    -----END CERTIFICATE-----
serviceAccount:
  annotations:
    example.com/owner: coast
metrics:
  service:
    enabled: true
  serviceMonitor:
    enabled: true
    labels:
      release: prometheus
networkPolicy:
  apiServerCIDRs: [192.0.2.0/24]
  peerCIDRs: [203.0.113.0/24]
  metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  egress:
    - to:
        - ipBlock:
            cidr: 192.0.2.10/32
priorityClassName: system-cluster-critical
tolerations:
  - key: node-role.kubernetes.io/control-plane
    operator: Exists
podAnnotations:
  example.com/note: tide
logLevel: 4
logFormat: text
extraEnv:
  - name: HTTPS_PROXY
    value: http://proxy.example.com:3128
extraVolumes:
  - name: more
    emptyDir: {}
extraVolumeMounts:
  - name: more
    mountPath: /more
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: '{{ .Release.Name }}-more'

podDisruptionBudget:
  enabled: true
