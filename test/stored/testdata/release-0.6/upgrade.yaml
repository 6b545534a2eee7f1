# Written by TestCapture with release 0.6. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"b6a8984e6f926eaa521df3773fac49831d6b7d2bcbdf3988b11447e4a1aaa8db","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:04:59.486160751Z","started":"2027-01-05T17:05:05.191836337Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"b6a8984e6f926eaa521df3773fac49831d6b7d2bcbdf3988b11447e4a1aaa8db","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-9a739d6e8e8125602ade77630c14a26bf16a3ab9","phase":"sending","expires":"2027-01-05T17:06:29Z"}}}'
    creationTimestamp: "2027-01-05T17:04:20Z"
    name: upgrades
    namespace: default
    resourceVersion: "413"
    uid: edbd4e60-e360-4015-8135-16d534776381
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-9a739d6e8e8125602ade77630c14a26bf16a3ab9
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"ae382ef0-e2bb-45b8-92ad-2d60c2cd8ebb","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:27Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "701"
    uid: ae382ef0-e2bb-45b8-92ad-2d60c2cd8ebb
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-9a739d6e8e8125602ade77630c14a26bf16a3ab9","phase":"soaking","expires":"2027-01-05T17:10:01Z"}}}'
    creationTimestamp: "2027-01-05T17:04:20Z"
    name: upgrades
    namespace: default
    resourceVersion: "700"
    uid: edbd4e60-e360-4015-8135-16d534776381
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-9a739d6e8e8125602ade77630c14a26bf16a3ab9","phase":"suspect","expires":"2027-01-05T17:20:09Z"}}}'
    creationTimestamp: "2027-01-05T17:04:20Z"
    name: upgrades
    namespace: default
    resourceVersion: "748"
    uid: edbd4e60-e360-4015-8135-16d534776381
  spec: {}
