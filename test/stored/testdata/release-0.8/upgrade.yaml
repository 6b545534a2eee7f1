# Written by TestCapture with release 0.8. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"aee4ccbe2e4616e043541c3654189745df30e75efc6db8488f1df3e5d11ed2db","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:05:04.817431589Z","started":"2027-01-05T17:05:11.441688597Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"aee4ccbe2e4616e043541c3654189745df30e75efc6db8488f1df3e5d11ed2db","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-8b41b45de6a85908e968fb25a7a6ef59702a08e2","phase":"sending","expires":"2027-01-05T17:06:42Z"}}}'
    creationTimestamp: "2027-01-05T17:04:31Z"
    name: upgrades
    namespace: default
    resourceVersion: "457"
    uid: a055a606-428a-448d-9399-5a10f7362aa9
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-8b41b45de6a85908e968fb25a7a6ef59702a08e2
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"b4b24a09-8e24-44d0-a26d-8d87fb696fc9","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"f08c4c7f-de26-4e26-9e5c-9d622f8efffa","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:35Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "519"
    uid: b4b24a09-8e24-44d0-a26d-8d87fb696fc9
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-8b41b45de6a85908e968fb25a7a6ef59702a08e2","phase":"soaking","expires":"2027-01-05T17:10:06Z"}}}'
    creationTimestamp: "2027-01-05T17:04:31Z"
    name: upgrades
    namespace: default
    resourceVersion: "518"
    uid: a055a606-428a-448d-9399-5a10f7362aa9
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-8b41b45de6a85908e968fb25a7a6ef59702a08e2","phase":"suspect","expires":"2027-01-05T17:20:15Z"}}}'
    creationTimestamp: "2027-01-05T17:04:31Z"
    name: upgrades
    namespace: default
    resourceVersion: "554"
    uid: a055a606-428a-448d-9399-5a10f7362aa9
  spec: {}
