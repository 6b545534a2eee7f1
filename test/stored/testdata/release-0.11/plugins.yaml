# Written by TestCapture with release 0.11. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 5be4c4e2-c70d-41c3-9ba2-721655680709

      N7I72E25UDKUYPIULDT6JCVOQ5
      N7I72E25UDKUYPIULDT6JCVOQ5
  root/lock:
    perm: 384
    text: |
      2928
  root/plugin-records/claims/dfd0e98841f872a8f521975fcc4b936a6cc8522a3ea3ca91dcb92f3991ea0b08.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-7trls/claimant","checksum":"2bc2b5932fc03f8356c2b8c73dff5f020a67ab86bf131bf32ce7def2cb67c44c","data":{"namespace":"e2e-7trls","name":"claimant","uid":"96171c72-1217-4dd8-bfdd-2b61d24727c1","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["b02a772b-4ffe-4c28-b585-dce731507d6e"],"preparedIn":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/b853b6d026f162d5c20117714c7950ceb7a6226c1b14d7cb7e1556190d3de731.json:
    perm: 384
    text: |
      {"version":1,"name":"5ed38c99-eb30-4c96-afd3-022e1091439b","checksum":"089e497ee86ce5e031d823825397f2759c78625546aaf69d449704738d45f8cd","data":{"bootID":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"313865d45148b3adc91094655ab16bc81cb3b4134300104803d351bddb3114f0","data":{"list":"CnQKCGNsYWltYW50EgllMmUtN3RybHMaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLTd0cmxzIj4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS03dHJscxoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLTd0cmxzGh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLTd0cmxzGgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"a5fc98a27f26b1be073d5660fd13581596ab00faa991617a4bfa8fc45f2f9282","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-7trls-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"b77cd6f7-3e0b-4a9f-8db7-1aac408d5158","name":"e2e-7trls-data","claim":"data","published":true,"readyIn":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/4e0c7aeb-5d93-4097-b131-ca582a68de13/containers/driver/termination-log-0:
    perm: 438
  root/pods/4e0c7aeb-5d93-4097-b131-ca582a68de13/containers/registrar/termination-log-0:
    perm: 438
  root/pods/4e0c7aeb-5d93-4097-b131-ca582a68de13/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.199.4.3\tdriver\n"
  root/pods/4e0c7aeb-5d93-4097-b131-ca582a68de13/plugins:
    dir: true
    perm: 488
  root/pods/4e0c7aeb-5d93-4097-b131-ca582a68de13/volumes:
    dir: true
    perm: 488
  root/pods/5ed38c99-eb30-4c96-afd3-022e1091439b/containers/main/termination-log-0:
    perm: 438
  root/pods/5ed38c99-eb30-4c96-afd3-022e1091439b/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.199.4.4\twidget\n"
  root/pods/5ed38c99-eb30-4c96-afd3-022e1091439b/plugins:
    dir: true
    perm: 488
  root/pods/5ed38c99-eb30-4c96-afd3-022e1091439b/volumes:
    dir: true
    perm: 488
  root/pods/b02a772b-4ffe-4c28-b585-dce731507d6e/containers/main/termination-log-0:
    perm: 438
  root/pods/b02a772b-4ffe-4c28-b585-dce731507d6e/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.199.4.5\tclaimant\n"
  root/pods/b02a772b-4ffe-4c28-b585-dce731507d6e/plugins:
    dir: true
    perm: 488
  root/pods/b02a772b-4ffe-4c28-b585-dce731507d6e/volumes:
    dir: true
    perm: 488
  root/pods/b77cd6f7-3e0b-4a9f-8db7-1aac408d5158/containers/main/termination-log-0:
    perm: 438
  root/pods/b77cd6f7-3e0b-4a9f-8db7-1aac408d5158/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.199.4.6\twriter\n"
  root/pods/b77cd6f7-3e0b-4a9f-8db7-1aac408d5158/plugins:
    dir: true
    perm: 488
  root/pods/b77cd6f7-3e0b-4a9f-8db7-1aac408d5158/volumes/kubernetes.io~csi/e2e-7trls-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/b77cd6f7-3e0b-4a9f-8db7-1aac408d5158/volumes/kubernetes.io~csi/e2e-7trls-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-7trls-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.11/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 5be4c4e2-c70d-41c3-9ba2-721655680709
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: plugins
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"fd7bb7be-7412-49da-a5d0-ccfc99fd8dee","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"5be4c4e2-c70d-41c3-9ba2-721655680709","tombolo.dev/hostname":"plugins","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:47:28Z"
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
    resourceVersion: "345"
    uid: fd7bb7be-7412-49da-a5d0-ccfc99fd8dee
  spec:
    providerID: tombolo://plugins
