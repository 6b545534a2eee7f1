# Written by TestCapture with release 0.3. Never edit or regenerate this file.
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c","phase":"sending","expires":"2027-01-05T16:55:37Z"}}}'
    creationTimestamp: "2027-01-05T16:53:25Z"
    name: upgrades
    namespace: default
    resourceVersion: "435"
    uid: 33a3ffce-a9df-473f-876c-78ccddc06b1b
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 52dcf1f8-d78e-43f6-a763-b2fda08fe599
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"a29ee6d8-a42c-4395-89c9-bcdf8f5cae2c","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"52dcf1f8-d78e-43f6-a763-b2fda08fe599","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:53:30Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "688"
    uid: a29ee6d8-a42c-4395-89c9-bcdf8f5cae2c
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{}}'
    creationTimestamp: "2027-01-05T16:53:25Z"
    name: upgrades
    namespace: default
    resourceVersion: "687"
    uid: 33a3ffce-a9df-473f-876c-78ccddc06b1b
  spec: {}
