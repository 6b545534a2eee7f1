# Written by TestCapture with release 0.5. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"c52e68ccc1bc5c3d06ecf2b57bbf3b3ac479f0eeba7266a300015b3c82c49701","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:05:41.128417379Z","started":"2027-01-05T17:05:45.564525909Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"c52e68ccc1bc5c3d06ecf2b57bbf3b3ac479f0eeba7266a300015b3c82c49701","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284","phase":"sending","expires":"2027-01-05T17:07:22Z"}}}'
    creationTimestamp: "2027-01-05T17:05:18Z"
    name: upgrades
    namespace: default
    resourceVersion: "431"
    uid: 5467453b-98ea-4235-b118-c3f49fd7c7d5
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"c8f2abb5-324b-4c42-9456-9e9c015fe269","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"eebce637-0992-418d-8be7-ad53b75b7529","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:20Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "692"
    uid: c8f2abb5-324b-4c42-9456-9e9c015fe269
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284","phase":"soaking","expires":"2027-01-05T17:10:43Z"}}}'
    creationTimestamp: "2027-01-05T17:05:18Z"
    name: upgrades
    namespace: default
    resourceVersion: "691"
    uid: 5467453b-98ea-4235-b118-c3f49fd7c7d5
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284","phase":"suspect","expires":"2027-01-05T17:20:49Z"}}}'
    creationTimestamp: "2027-01-05T17:05:18Z"
    name: upgrades
    namespace: default
    resourceVersion: "733"
    uid: 5467453b-98ea-4235-b118-c3f49fd7c7d5
  spec: {}
