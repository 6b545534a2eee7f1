# Written by TestCapture with release 0.11. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"f5894bb1cf0503ff760d0170e72df761225514536d126a8a2eb9afa79ba0a2f5","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-10T01:10:08.62835335Z","started":"2027-01-09T01:11:35.410842873Z","crashes":2,"bootID":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","defaultPolicy":true}'
  reverted/.tombolo.upgrade/crash.log:
    perm: 384
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"f5894bb1cf0503ff760d0170e72df761225514536d126a8a2eb9afa79ba0a2f5","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
  reverted/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"f5894bb1cf0503ff760d0170e72df761225514536d126a8a2eb9afa79ba0a2f5","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-10T01:10:08.62835335Z","started":"2027-01-09T01:12:15.891814157Z","crashes":3,"bootID":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","defaultPolicy":true}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-79ca3feb73788dff7bf94857d1a398b598406e39","phase":"sending","expires":"2027-01-09T01:11:02Z"}}}'
    creationTimestamp: "2027-01-09T01:07:37Z"
    name: upgrades
    namespace: default
    resourceVersion: "479"
    uid: 2c37450e-ce63-462c-a606-8284c68d8b9e
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: upgraded
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"2595db46-9760-4d35-91d0-7e1293481442","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"7b6fd182-5c5d-4a86-a8cf-69b87cb0b692","tombolo.dev/hostname":"upgraded","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:07:58Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "577"
    uid: 2595db46-9760-4d35-91d0-7e1293481442
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-79ca3feb73788dff7bf94857d1a398b598406e39","phase":"soaking","expires":"2027-01-09T01:15:16Z"}}}'
    creationTimestamp: "2027-01-09T01:07:37Z"
    name: upgrades
    namespace: default
    resourceVersion: "576"
    uid: 2c37450e-ce63-462c-a606-8284c68d8b9e
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-79ca3feb73788dff7bf94857d1a398b598406e39","phase":"suspect","expires":"2027-01-09T01:27:24Z"}}}'
    creationTimestamp: "2027-01-09T01:07:37Z"
    name: upgrades
    namespace: default
    resourceVersion: "800"
    uid: 2c37450e-ce63-462c-a606-8284c68d8b9e
  spec: {}
