# Written by TestCapture with release 0.2. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 27930e79-e116-4de2-9834-9acc0979295b

      PWH56XUVQBTQDMGPG5FFTH666J
      PWH56XUVQBTQDMGPG5FFTH666J
  root/lock:
    perm: 384
    text: |
      8199
  root/plugin-records/claims/667f4ff8fe09c466642e3344e194a28d57ff3e13620ab6e32f9c3426742dc7fe.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-mzqwg/claimant","checksum":"ac6d2b96b0a753387f43ec76cb135a8d937c18b4f2ab15280c21d9f47315998a","data":{"namespace":"e2e-mzqwg","name":"claimant","uid":"b6f9dc47-7c02-40bc-bb90-b0d594d4d7d4","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["5dcfccce-db14-4fb9-8130-f3d01443db57"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/57ae597abfceded175dce9e374c0656b28196a8b7e9f5e7f071bc6a64b59ff32.json:
    perm: 384
    text: |
      {"version":1,"name":"00e193e8-2e37-452a-9dbb-60c26f1f4b50","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"e394b858432ea074c954f8e78063701bba150937c1fda786f0789e9ad23a0299","data":{"list":"CnQKCGNsYWltYW50EgllMmUtbXpxd2caXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLW16cXdnIj4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1tenF3ZxoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLW16cXdnGh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLW16cXdnGgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"a43d4aeb4f718d227915ecc6f5dbf937c233b7416cb05276c502cde81d7b7f88","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-mzqwg-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"8cc22721-d95f-4e62-aced-d5c3ee1cbf54","name":"e2e-mzqwg-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/00e193e8-2e37-452a-9dbb-60c26f1f4b50/containers/main/termination-log-0:
    perm: 438
  root/pods/00e193e8-2e37-452a-9dbb-60c26f1f4b50/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.253.136.3\twidget\n"
  root/pods/00e193e8-2e37-452a-9dbb-60c26f1f4b50/plugins:
    dir: true
    perm: 488
  root/pods/00e193e8-2e37-452a-9dbb-60c26f1f4b50/volumes:
    dir: true
    perm: 488
  root/pods/5dcfccce-db14-4fb9-8130-f3d01443db57/containers/main/termination-log-0:
    perm: 438
  root/pods/5dcfccce-db14-4fb9-8130-f3d01443db57/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.253.136.4\tclaimant\n"
  root/pods/5dcfccce-db14-4fb9-8130-f3d01443db57/plugins:
    dir: true
    perm: 488
  root/pods/5dcfccce-db14-4fb9-8130-f3d01443db57/volumes:
    dir: true
    perm: 488
  root/pods/8cc22721-d95f-4e62-aced-d5c3ee1cbf54/containers/main/termination-log-0:
    perm: 438
  root/pods/8cc22721-d95f-4e62-aced-d5c3ee1cbf54/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.253.136.5\twriter\n"
  root/pods/8cc22721-d95f-4e62-aced-d5c3ee1cbf54/plugins:
    dir: true
    perm: 488
  root/pods/8cc22721-d95f-4e62-aced-d5c3ee1cbf54/volumes/kubernetes.io~csi/e2e-mzqwg-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/8cc22721-d95f-4e62-aced-d5c3ee1cbf54/volumes/kubernetes.io~csi/e2e-mzqwg-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-mzqwg-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/9f33c850-f227-4d3a-bb7c-714b9a34b901/containers/driver/termination-log-0:
    perm: 438
  root/pods/9f33c850-f227-4d3a-bb7c-714b9a34b901/containers/registrar/termination-log-0:
    perm: 438
  root/pods/9f33c850-f227-4d3a-bb7c-714b9a34b901/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.253.136.2\tdriver\n"
  root/pods/9f33c850-f227-4d3a-bb7c-714b9a34b901/plugins:
    dir: true
    perm: 488
  root/pods/9f33c850-f227-4d3a-bb7c-714b9a34b901/volumes:
    dir: true
    perm: 488
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
      tombolo.dev/device-plugin-resources: example.com/widget
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"7bae880f-d714-4181-bd21-b22f2c24f018","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"27930e79-e116-4de2-9834-9acc0979295b","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:16Z"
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
    resourceVersion: "443"
    uid: 7bae880f-d714-4181-bd21-b22f2c24f018
  spec:
    providerID: tombolo://plugins
