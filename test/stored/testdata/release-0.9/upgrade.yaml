# Written by TestCapture with release 0.9. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"aa2834540c099bfc8fa2578116f0a23ded94000c5d5aa82a676b9b23295093bf","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:05:54.00121175Z","started":"2027-01-05T17:05:58.536756557Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"aa2834540c099bfc8fa2578116f0a23ded94000c5d5aa82a676b9b23295093bf","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e5ce7f55c23c11e0336aedbbba481b1142b28399","phase":"sending","expires":"2027-01-05T17:07:39Z"}}}'
    creationTimestamp: "2027-01-05T17:05:33Z"
    name: upgrades
    namespace: default
    resourceVersion: "512"
    uid: 5bb6419d-d569-44f7-9289-c34e3d1829d0
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-e5ce7f55c23c11e0336aedbbba481b1142b28399
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"66cf7281-f7aa-474b-80c5-4faf3a622e03","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"c003d353-882c-4757-aec1-3930ee65e3cb","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:34Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "532"
    uid: 66cf7281-f7aa-474b-80c5-4faf3a622e03
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e5ce7f55c23c11e0336aedbbba481b1142b28399","phase":"soaking","expires":"2027-01-05T17:10:56Z"}}}'
    creationTimestamp: "2027-01-05T17:05:33Z"
    name: upgrades
    namespace: default
    resourceVersion: "531"
    uid: 5bb6419d-d569-44f7-9289-c34e3d1829d0
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e5ce7f55c23c11e0336aedbbba481b1142b28399","phase":"suspect","expires":"2027-01-05T17:21:02Z"}}}'
    creationTimestamp: "2027-01-05T17:05:33Z"
    name: upgrades
    namespace: default
    resourceVersion: "564"
    uid: 5bb6419d-d569-44f7-9289-c34e3d1829d0
  spec: {}
