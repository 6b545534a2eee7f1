# Written by TestCapture with release 0.10. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 2497fa49-dfe9-4ab2-ab8e-256dc278801a

      O26U3Y4TOEUFG2HSDQFEX7NZUJ
      O26U3Y4TOEUFG2HSDQFEX7NZUJ
  root/lock:
    perm: 384
    text: |
      6658
  root/plugin-records/claims/46019c11154deec9f5839013dae77d23ccdc4fad88b4ad93fc26da2a884fa6ed.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-6qczf/claimant","checksum":"3b8eac406c0fcad651d175f2a2227c2d7877a761958a22d7f4af425853bacf9a","data":{"namespace":"e2e-6qczf","name":"claimant","uid":"b5132bc4-a914-467f-9749-41f878b23add","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["df6ea733-ce5b-4ff8-84b2-9dbd2caa0c14"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/dd4c4054c415fad770876469cf04abeed3f03dcabf21e156bcfb0e4ed38a7b1a.json:
    perm: 384
    text: |
      {"version":1,"name":"41e345bb-6ce6-4e4c-b84c-539d5dd21387","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"0b65284a8284c494f1c8791858a98b7ae37bcc4a6097b926efb92c1724c1f06b","data":{"list":"CnQKCGNsYWltYW50EgllMmUtNnFjemYaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLTZxY3pmIj4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS02cWN6ZhoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLTZxY3pmGh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLTZxY3pmGgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"de4f2024724ec3f481a324987df1a2aa892df036a76258a16e75212641b14983","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-6qczf-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"8f42da61-d62f-40df-9992-ad8a727e8fba","name":"e2e-6qczf-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/8f42da61-d62f-40df-9992-ad8a727e8fba/containers/main/termination-log-0:
    perm: 438
  root/pods/8f42da61-d62f-40df-9992-ad8a727e8fba/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.132.6\twriter\n"
  root/pods/8f42da61-d62f-40df-9992-ad8a727e8fba/plugins:
    dir: true
    perm: 488
  root/pods/8f42da61-d62f-40df-9992-ad8a727e8fba/volumes/kubernetes.io~csi/e2e-6qczf-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/8f42da61-d62f-40df-9992-ad8a727e8fba/volumes/kubernetes.io~csi/e2e-6qczf-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-6qczf-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/41e345bb-6ce6-4e4c-b84c-539d5dd21387/containers/main/termination-log-0:
    perm: 438
  root/pods/41e345bb-6ce6-4e4c-b84c-539d5dd21387/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.132.4\twidget\n"
  root/pods/41e345bb-6ce6-4e4c-b84c-539d5dd21387/plugins:
    dir: true
    perm: 488
  root/pods/41e345bb-6ce6-4e4c-b84c-539d5dd21387/volumes:
    dir: true
    perm: 488
  root/pods/744be744-0b49-4213-804d-7ec13688d0ca/containers/driver/termination-log-0:
    perm: 438
  root/pods/744be744-0b49-4213-804d-7ec13688d0ca/containers/registrar/termination-log-0:
    perm: 438
  root/pods/744be744-0b49-4213-804d-7ec13688d0ca/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.132.3\tdriver\n"
  root/pods/744be744-0b49-4213-804d-7ec13688d0ca/plugins:
    dir: true
    perm: 488
  root/pods/744be744-0b49-4213-804d-7ec13688d0ca/volumes:
    dir: true
    perm: 488
  root/pods/df6ea733-ce5b-4ff8-84b2-9dbd2caa0c14/containers/main/termination-log-0:
    perm: 438
  root/pods/df6ea733-ce5b-4ff8-84b2-9dbd2caa0c14/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.132.5\tclaimant\n"
  root/pods/df6ea733-ce5b-4ff8-84b2-9dbd2caa0c14/plugins:
    dir: true
    perm: 488
  root/pods/df6ea733-ce5b-4ff8-84b2-9dbd2caa0c14/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.10/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 2497fa49-dfe9-4ab2-ab8e-256dc278801a
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-f984b300842cea5a38c446e2d1eadff26bdff3b1
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"e9fc625b-4660-4ee2-8c9d-16b3f8e9eef3","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"2497fa49-dfe9-4ab2-ab8e-256dc278801a","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:06:54Z"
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
    resourceVersion: "411"
    uid: e9fc625b-4660-4ee2-8c9d-16b3f8e9eef3
  spec:
    providerID: tombolo://plugins
