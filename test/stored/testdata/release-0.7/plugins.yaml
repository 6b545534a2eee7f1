# Written by TestCapture with release 0.7. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7

      RZ5MJ4PYTMCH2SV2FWPKBRSQRY
      RZ5MJ4PYTMCH2SV2FWPKBRSQRY
  root/lock:
    perm: 384
    text: |
      25511
  root/plugin-records/claims/5c079338518257b72c4ee2bbcd7cc7c7b5ccd7968eeacf2a0217fd6a8364584f.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-p8t2z/claimant","checksum":"9a4a5dcfe92284b37329e6b3fe0b8fdcf39477f9179642930c9eb2fdb5130959","data":{"namespace":"e2e-p8t2z","name":"claimant","uid":"2a54344a-39a3-4c60-86a3-acec72f80f9e","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["84096e74-bec4-4285-bd8a-53cdd892ecfe"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/24983e6ec37b911da8f882993422d71784817c9f0e00539f6934b33fa07a8fce.json:
    perm: 384
    text: |
      {"version":1,"name":"b8c917ac-3cf5-4982-8c1d-35641d97d202","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"b2421fbccfe989c2ebe70c72462d72f955153c128e6bd86eaf29e80599f8957a","data":{"list":"CnQKCGNsYWltYW50EgllMmUtcDh0MnoaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLXA4dDJ6Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1wOHQyehoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLXA4dDJ6Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLXA4dDJ6GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"ba7fbd0821ace163dc2d4f2a5beb92834232718afa2fb3f78c8148af316299c2","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-p8t2z-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"c23614e7-f205-4d6c-b5d6-64ef96879f27","name":"e2e-p8t2z-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/50fcb48d-f84c-480d-8bf2-3b549dcbe4d8/containers/driver/termination-log-0:
    perm: 438
  root/pods/50fcb48d-f84c-480d-8bf2-3b549dcbe4d8/containers/registrar/termination-log-0:
    perm: 438
  root/pods/50fcb48d-f84c-480d-8bf2-3b549dcbe4d8/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.217.12.2\tdriver\n"
  root/pods/50fcb48d-f84c-480d-8bf2-3b549dcbe4d8/plugins:
    dir: true
    perm: 488
  root/pods/50fcb48d-f84c-480d-8bf2-3b549dcbe4d8/volumes:
    dir: true
    perm: 488
  root/pods/84096e74-bec4-4285-bd8a-53cdd892ecfe/containers/main/termination-log-0:
    perm: 438
  root/pods/84096e74-bec4-4285-bd8a-53cdd892ecfe/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.217.12.4\tclaimant\n"
  root/pods/84096e74-bec4-4285-bd8a-53cdd892ecfe/plugins:
    dir: true
    perm: 488
  root/pods/84096e74-bec4-4285-bd8a-53cdd892ecfe/volumes:
    dir: true
    perm: 488
  root/pods/b8c917ac-3cf5-4982-8c1d-35641d97d202/containers/main/termination-log-0:
    perm: 438
  root/pods/b8c917ac-3cf5-4982-8c1d-35641d97d202/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.217.12.3\twidget\n"
  root/pods/b8c917ac-3cf5-4982-8c1d-35641d97d202/plugins:
    dir: true
    perm: 488
  root/pods/b8c917ac-3cf5-4982-8c1d-35641d97d202/volumes:
    dir: true
    perm: 488
  root/pods/c23614e7-f205-4d6c-b5d6-64ef96879f27/containers/main/termination-log-0:
    perm: 438
  root/pods/c23614e7-f205-4d6c-b5d6-64ef96879f27/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.217.12.5\twriter\n"
  root/pods/c23614e7-f205-4d6c-b5d6-64ef96879f27/plugins:
    dir: true
    perm: 488
  root/pods/c23614e7-f205-4d6c-b5d6-64ef96879f27/volumes/kubernetes.io~csi/e2e-p8t2z-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/c23614e7-f205-4d6c-b5d6-64ef96879f27/volumes/kubernetes.io~csi/e2e-p8t2z-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-p8t2z-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.7/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-b2e62eff5002811a6a066d47ff1474bde8719fa4
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"997f9533-158a-4956-9797-ce0480c49d5c","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:50Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: plugins
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      topology.hostpath.csi/node: plugins
    name: plugins
    resourceVersion: "410"
    uid: 997f9533-158a-4956-9797-ce0480c49d5c
  spec:
    providerID: tombolo://plugins
