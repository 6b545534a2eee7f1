# Written by TestCapture with release 0.6. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 8fbd3942-9d33-403b-ae03-c039d06dcb10

      3L7LRTPDZZ5IZDXEMHUH66ON2H
      3L7LRTPDZZ5IZDXEMHUH66ON2H
  root/lock:
    perm: 384
    text: |
      21258
  root/plugin-records/claims/2b7cbb0d085f3023e5411fc1764105179b9a415a677177cd64ba54bdcc871187.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-bbdjd/claimant","checksum":"1d9285657bdcb59d97dbb70e7f8f4b0e4579dacc5ebb3f102fbcc449a9ffec5a","data":{"namespace":"e2e-bbdjd","name":"claimant","uid":"e792e952-f920-4625-827d-90f94e17b090","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["fb3a54cd-c1a5-4beb-84f2-7c01f67ed692"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/630d6e656bdf0665926095f9dbb7c27750b0e0371b1d5619b42b138b489df6fa.json:
    perm: 384
    text: |
      {"version":1,"name":"f3ceaebc-15bc-4902-9b2a-0a3ffe989a74","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"a84df0b741b32d37d8c28165313417208e0b8ea01cf596c3c22b3d2e7032bd36","data":{"list":"CnQKCGNsYWltYW50EgllMmUtYmJkamQaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLWJiZGpkIj4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1iYmRqZBoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLWJiZGpkGh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLWJiZGpkGgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"0e28670548779bd6e2fb52a8dda0822839f3d806115976ac3331764760e93d86","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-bbdjd-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"02b93a30-e557-4b07-b046-5481c0d40e9d","name":"e2e-bbdjd-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/02b93a30-e557-4b07-b046-5481c0d40e9d/containers/main/termination-log-0:
    perm: 438
  root/pods/02b93a30-e557-4b07-b046-5481c0d40e9d/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.12.4\twriter\n"
  root/pods/02b93a30-e557-4b07-b046-5481c0d40e9d/plugins:
    dir: true
    perm: 488
  root/pods/02b93a30-e557-4b07-b046-5481c0d40e9d/volumes/kubernetes.io~csi/e2e-bbdjd-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/02b93a30-e557-4b07-b046-5481c0d40e9d/volumes/kubernetes.io~csi/e2e-bbdjd-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-bbdjd-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/43bac4cf-8773-4862-9e4d-7fc2bf7a1eeb/containers/driver/termination-log-0:
    perm: 438
  root/pods/43bac4cf-8773-4862-9e4d-7fc2bf7a1eeb/containers/registrar/termination-log-0:
    perm: 438
  root/pods/43bac4cf-8773-4862-9e4d-7fc2bf7a1eeb/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.12.2\tdriver\n"
  root/pods/43bac4cf-8773-4862-9e4d-7fc2bf7a1eeb/plugins:
    dir: true
    perm: 488
  root/pods/43bac4cf-8773-4862-9e4d-7fc2bf7a1eeb/volumes:
    dir: true
    perm: 488
  root/pods/f3ceaebc-15bc-4902-9b2a-0a3ffe989a74/containers/main/termination-log-0:
    perm: 438
  root/pods/f3ceaebc-15bc-4902-9b2a-0a3ffe989a74/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.12.3\twidget\n"
  root/pods/f3ceaebc-15bc-4902-9b2a-0a3ffe989a74/plugins:
    dir: true
    perm: 488
  root/pods/f3ceaebc-15bc-4902-9b2a-0a3ffe989a74/volumes:
    dir: true
    perm: 488
  root/pods/fb3a54cd-c1a5-4beb-84f2-7c01f67ed692/containers/main/termination-log-0:
    perm: 438
  root/pods/fb3a54cd-c1a5-4beb-84f2-7c01f67ed692/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.215.12.5\tclaimant\n"
  root/pods/fb3a54cd-c1a5-4beb-84f2-7c01f67ed692/plugins:
    dir: true
    perm: 488
  root/pods/fb3a54cd-c1a5-4beb-84f2-7c01f67ed692/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.6/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-9a739d6e8e8125602ade77630c14a26bf16a3ab9
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"f8242931-18ec-452f-b731-ddc4e3b6f739","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:26Z"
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
    resourceVersion: "532"
    uid: f8242931-18ec-452f-b731-ddc4e3b6f739
  spec:
    providerID: tombolo://plugins
