# Written by TestCapture with release 0.10. Never edit or regenerate this file.
files:
  probation/.tombolo.upgrade/crash.log:
    perm: 384
  probation/.tombolo.upgrade/probation.json:
    perm: 384
    text: '{"version":1,"sha256":"dfecd871308e432db903e80dac59819bedd1adad128fbe98e8e2123f5815b306","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","until":"2027-01-06T17:03:11.390521975Z","started":"2027-01-05T17:03:16.52383193Z","crashes":2,"bootID":"45fff528-bfcf-4475-a0f3-540da7465819"}'
  reverted/.tombolo.upgrade/failure.json:
    perm: 384
    text: '{"version":1,"sha256":"dfecd871308e432db903e80dac59819bedd1adad128fbe98e8e2123f5815b306","attempt":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855","reason":"the
      new binary was killed or crashed 3 times after the node confirmed it"}'
objects:
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-f984b300842cea5a38c446e2d1eadff26bdff3b1","phase":"sending","expires":"2027-01-05T17:04:50Z"}}}'
    creationTimestamp: "2027-01-05T17:02:41Z"
    name: upgrades
    namespace: default
    resourceVersion: "318"
    uid: ae588b20-7a64-4bd0-bd85-0febc99b3dd1
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-f984b300842cea5a38c446e2d1eadff26bdff3b1
      virtual-kubelet.io/last-applied-object-meta: '{"name":"upgraded","uid":"f8d23aed-499b-4f27-b55d-a5c72f7fc920","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"upgraded","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"53906a26-4c0d-4cde-a9d9-a99502bb935d","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:45Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: upgraded
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: upgraded
    resourceVersion: "429"
    uid: f8d23aed-499b-4f27-b55d-a5c72f7fc920
  spec:
    providerID: tombolo://upgraded
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-f984b300842cea5a38c446e2d1eadff26bdff3b1","phase":"soaking","expires":"2027-01-05T17:08:13Z"}}}'
    creationTimestamp: "2027-01-05T17:02:41Z"
    name: upgrades
    namespace: default
    resourceVersion: "427"
    uid: ae588b20-7a64-4bd0-bd85-0febc99b3dd1
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrades: '{"version":"1","turns":{"upgraded":{"target":"released-f984b300842cea5a38c446e2d1eadff26bdff3b1","phase":"suspect","expires":"2027-01-05T17:18:19Z"}}}'
    creationTimestamp: "2027-01-05T17:02:41Z"
    name: upgrades
    namespace: default
    resourceVersion: "464"
    uid: ae588b20-7a64-4bd0-bd85-0febc99b3dd1
  spec: {}
