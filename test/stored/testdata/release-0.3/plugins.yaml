# Written by TestCapture with release 0.3. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 957fda4c-d83c-46b6-95e9-e93ec277718c

      ONVNVPLZLIN2S57CGGTDJZICYR
      ONVNVPLZLIN2S57CGGTDJZICYR
  root/lock:
    perm: 384
    text: |
      8419
  root/plugin-records/claims/52f9749acd43dac5e884bb378e02fe6284efb7b5255a1fc2f7f811734dc92398.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-4krn7/claimant","checksum":"5dfed001abefd92c76c3cd8371e3cb75fb89a78289fdddd2e2ab0687b17ed36d","data":{"namespace":"e2e-4krn7","name":"claimant","uid":"74888875-2223-45ee-941f-20861676fe8f","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["ab4439f4-24f0-4087-bc65-8d2ee27edfd4"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/0adfd4013c996f6c0eb9e8a91c5c403eb80587a9a9bb1e1f872055625a3c7357.json:
    perm: 384
    text: |
      {"version":1,"name":"fd9c0888-9f25-449c-ae5b-20a2beefb4f7","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"6b83943c29a1dbce474b77c47c0e67d071e896dbf39b9ecddd648f5e1d293a54","data":{"list":"CnQKCGNsYWltYW50EgllMmUtNGtybjcaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLTRrcm43Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS00a3JuNxoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLTRrcm43Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLTRrcm43GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"9def44aa840640f58ef925b6daeed3a86c0a9ca53159af308dee0d96cfa35800","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-4krn7-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"61537691-63d5-4eb8-97e3-b9d0ddd69f4f","name":"e2e-4krn7-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/26b59945-0728-4db1-a82f-6f07fd3eeeea/containers/driver/termination-log-0:
    perm: 438
  root/pods/26b59945-0728-4db1-a82f-6f07fd3eeeea/containers/registrar/termination-log-0:
    perm: 438
  root/pods/26b59945-0728-4db1-a82f-6f07fd3eeeea/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.236.8.2\tdriver\n"
  root/pods/26b59945-0728-4db1-a82f-6f07fd3eeeea/plugins:
    dir: true
    perm: 488
  root/pods/26b59945-0728-4db1-a82f-6f07fd3eeeea/volumes:
    dir: true
    perm: 488
  root/pods/61537691-63d5-4eb8-97e3-b9d0ddd69f4f/containers/main/termination-log-0:
    perm: 438
  root/pods/61537691-63d5-4eb8-97e3-b9d0ddd69f4f/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.236.8.5\twriter\n"
  root/pods/61537691-63d5-4eb8-97e3-b9d0ddd69f4f/plugins:
    dir: true
    perm: 488
  root/pods/61537691-63d5-4eb8-97e3-b9d0ddd69f4f/volumes/kubernetes.io~csi/e2e-4krn7-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/61537691-63d5-4eb8-97e3-b9d0ddd69f4f/volumes/kubernetes.io~csi/e2e-4krn7-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-4krn7-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/ab4439f4-24f0-4087-bc65-8d2ee27edfd4/containers/main/termination-log-0:
    perm: 438
  root/pods/ab4439f4-24f0-4087-bc65-8d2ee27edfd4/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.236.8.4\tclaimant\n"
  root/pods/ab4439f4-24f0-4087-bc65-8d2ee27edfd4/plugins:
    dir: true
    perm: 488
  root/pods/ab4439f4-24f0-4087-bc65-8d2ee27edfd4/volumes:
    dir: true
    perm: 488
  root/pods/fd9c0888-9f25-449c-ae5b-20a2beefb4f7/containers/main/termination-log-0:
    perm: 438
  root/pods/fd9c0888-9f25-449c-ae5b-20a2beefb4f7/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.236.8.3\twidget\n"
  root/pods/fd9c0888-9f25-449c-ae5b-20a2beefb4f7/plugins:
    dir: true
    perm: 488
  root/pods/fd9c0888-9f25-449c-ae5b-20a2beefb4f7/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.3/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"1b4a2a48-d149-4d10-88b0-54ce07a8a472","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"957fda4c-d83c-46b6-95e9-e93ec277718c","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:18Z"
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
    resourceVersion: "425"
    uid: 1b4a2a48-d149-4d10-88b0-54ce07a8a472
  spec:
    providerID: tombolo://plugins
