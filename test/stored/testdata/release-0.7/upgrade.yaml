# Written by TestCapture with release 0.7. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"5260066026ad6f7b82f58748e85fb23eb58f3e775dc0df107f87838addbd11bc","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:05:25.489313761Z","started":"2027-01-05T17:05:31.343262309Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"5260066026ad6f7b82f58748e85fb23eb58f3e775dc0df107f87838addbd11bc","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-b2e62eff5002811a6a066d47ff1474bde8719fa4","phase":"sending","expires":"2027-01-05T17:07:01Z"}}}'
    creationTimestamp: "2027-01-05T17:04:58Z"
    name: upgrades
    namespace: default
    resourceVersion: "495"
    uid: 50b5830d-facc-406c-b79c-cb69bafa9234
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-b2e62eff5002811a6a066d47ff1474bde8719fa4
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"16b366df-c0e8-4c5a-b3db-aaa53a1a6c00","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:59Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "518"
    uid: 16b366df-c0e8-4c5a-b3db-aaa53a1a6c00
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-b2e62eff5002811a6a066d47ff1474bde8719fa4","phase":"soaking","expires":"2027-01-05T17:10:27Z"}}}'
    creationTimestamp: "2027-01-05T17:04:58Z"
    name: upgrades
    namespace: default
    resourceVersion: "516"
    uid: 50b5830d-facc-406c-b79c-cb69bafa9234
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-b2e62eff5002811a6a066d47ff1474bde8719fa4","phase":"suspect","expires":"2027-01-05T17:20:35Z"}}}'
    creationTimestamp: "2027-01-05T17:04:58Z"
    name: upgrades
    namespace: default
    resourceVersion: "554"
    uid: 50b5830d-facc-406c-b79c-cb69bafa9234
  spec: {}
