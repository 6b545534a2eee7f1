# Written by TestCapture with release 0.8. Never edit or regenerate this file.
images:
  10.199.0.1:45527/pause:missing:
    io.cri-containerd.image: managed
    io.cri-containerd.pinned: pinned
    tombolo.dev/substitute: registry.k8s.io/pause:3.10.2
leases:
  tombolo-pull-af66cbd3-7bb0-4de1-87c1-6f4979db5eef:
    tombolo.dev/boot-id: 45fff528-bfcf-4475-a0f3-540da7465819
    tombolo.dev/image: 10.199.0.1:45527/app:2
    tombolo.dev/present.sha256:1d4310f74155f4103c5f6432fa874607a87264ab640a6fa542479a8ede92902d: "true"
    tombolo.dev/present.sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8: "true"
    tombolo.dev/present.sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d: "true"
    tombolo.dev/present.sha256:9476dd51f7a43285e02b64936f654a6539a23792a3aaeb91e84bf8ee87735171: "true"
    tombolo.dev/present.sha256:bd58407b4c9f2df8f9ab1af71a2bf4a8e37d08ac2d5f31d45296e27d29286b49: "true"
    tombolo.dev/present.sha256:d2cedb724f15a803d26374058cc0dc890b7d5b8919bed773ac7f24aaa268c484: "true"
    tombolo.dev/pull-version: "1"
    tombolo.dev/root: /tmp/tombolo-capture-0.8/hosts/images/tombolo
sandboxes:
- created_at: 1799168467327944307
  id: c6adc60802b4c8e0f41609d2e41ce486452bb7d56b620fc851dd8097aecba83d
  labels:
    tombolo.dev/test-sandbox: /tmp/tombolo-capture-0.8/hosts/images/tombolo
  metadata:
    name: test-sandbox
    namespace: tombolo
    uid: 41df9a4e-7c88-4afd-903a-7aa975e0611f
