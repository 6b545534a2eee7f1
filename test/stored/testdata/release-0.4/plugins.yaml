# Written by TestCapture with release 0.4. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster 51387d9c-7b26-419b-8f6a-9a46afae4da2

      HVKRSBBWY3IP6WCGHLI5CVTLY6
      HVKRSBBWY3IP6WCGHLI5CVTLY6
  root/lock:
    perm: 384
    text: |
      8803
  root/plugin-records/claims/0e2f8093de3a2802610e4663643b2ecdd4dac2c19b5c2f8a8e875e1fe7ebfad9.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-mhlqx/claimant","checksum":"fdcf6a4240177190a2ccddabfcfe35d38ba90d304bfeea7788183bb55c3903de","data":{"namespace":"e2e-mhlqx","name":"claimant","uid":"d2b23499-8d9f-474d-80c2-3fef29b6f47c","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["8d2a2738-9840-45c4-852d-a1810aa31fd3"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/95a6ea12ea653c074776ee062f89654906583842b81a1db38083101e30e878ea.json:
    perm: 384
    text: |
      {"version":1,"name":"f91270a6-ef07-4a2c-aa5a-73da79e9a2cf","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"aad242b8c698846c4fe599f141ecc1daa0e80f643e50e43f8eea64f53b1b1758","data":{"list":"CnQKCGNsYWltYW50EgllMmUtbWhscXgaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLW1obHF4Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1taGxxeBoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLW1obHF4Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLW1obHF4GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"fbcfe2be2decde1dbdd110d71bc67e5d0999b301643df919b46d144d33ed307d","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-mhlqx-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"20e3bac3-9402-4237-8099-7a1de32c263a","name":"e2e-mhlqx-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/6ed694b3-a97f-4c16-8457-f5ca20c2245e/containers/driver/termination-log-0:
    perm: 438
  root/pods/6ed694b3-a97f-4c16-8457-f5ca20c2245e/containers/registrar/termination-log-0:
    perm: 438
  root/pods/6ed694b3-a97f-4c16-8457-f5ca20c2245e/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.227.132.2\tdriver\n"
  root/pods/6ed694b3-a97f-4c16-8457-f5ca20c2245e/plugins:
    dir: true
    perm: 488
  root/pods/6ed694b3-a97f-4c16-8457-f5ca20c2245e/volumes:
    dir: true
    perm: 488
  root/pods/8d2a2738-9840-45c4-852d-a1810aa31fd3/containers/main/termination-log-0:
    perm: 438
  root/pods/8d2a2738-9840-45c4-852d-a1810aa31fd3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.227.132.4\tclaimant\n"
  root/pods/8d2a2738-9840-45c4-852d-a1810aa31fd3/plugins:
    dir: true
    perm: 488
  root/pods/8d2a2738-9840-45c4-852d-a1810aa31fd3/volumes:
    dir: true
    perm: 488
  root/pods/20e3bac3-9402-4237-8099-7a1de32c263a/containers/main/termination-log-0:
    perm: 438
  root/pods/20e3bac3-9402-4237-8099-7a1de32c263a/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.227.132.5\twriter\n"
  root/pods/20e3bac3-9402-4237-8099-7a1de32c263a/plugins:
    dir: true
    perm: 488
  root/pods/20e3bac3-9402-4237-8099-7a1de32c263a/volumes/kubernetes.io~csi/e2e-mhlqx-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/20e3bac3-9402-4237-8099-7a1de32c263a/volumes/kubernetes.io~csi/e2e-mhlqx-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-mhlqx-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/f91270a6-ef07-4a2c-aa5a-73da79e9a2cf/containers/main/termination-log-0:
    perm: 438
  root/pods/f91270a6-ef07-4a2c-aa5a-73da79e9a2cf/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.227.132.3\twidget\n"
  root/pods/f91270a6-ef07-4a2c-aa5a-73da79e9a2cf/plugins:
    dir: true
    perm: 488
  root/pods/f91270a6-ef07-4a2c-aa5a-73da79e9a2cf/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.4/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"830a97e1-0bc4-4aeb-a25c-567d1dad9d83","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:20Z"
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
    resourceVersion: "479"
    uid: 830a97e1-0bc4-4aeb-a25c-567d1dad9d83
  spec:
    providerID: tombolo://plugins
