# Written by TestCapture with release 0.4. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"a84f6aaefc33d209ff1c9c07d5318449632f4564d44e9756abdb1b9f33d91cd0","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:03:32.618669028Z","started":"2027-01-05T17:03:37.838601571Z","crashes":2}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"a84f6aaefc33d209ff1c9c07d5318449632f4564d44e9756abdb1b9f33d91cd0","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d","phase":"sending","expires":"2027-01-05T17:05:16Z"}}}'
    creationTimestamp: "2027-01-05T17:02:38Z"
    name: upgrades
    namespace: default
    resourceVersion: "717"
    uid: 05f46bf7-902c-4351-bcbd-3bff93850c61
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"cc688114-19d2-4f14-8e38-c6d50708f039","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:03:14Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "768"
    uid: cc688114-19d2-4f14-8e38-c6d50708f039
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d","phase":"soaking","expires":"2027-01-05T17:18:34Z"}}}'
    creationTimestamp: "2027-01-05T17:02:38Z"
    name: upgrades
    namespace: default
    resourceVersion: "767"
    uid: 05f46bf7-902c-4351-bcbd-3bff93850c61
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d","phase":"failed"}}}'
    creationTimestamp: "2027-01-05T17:02:38Z"
    name: upgrades
    namespace: default
    resourceVersion: "813"
    uid: 05f46bf7-902c-4351-bcbd-3bff93850c61
  spec: {}
