# Written by TestCapture with release 0.9. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster c003d353-882c-4757-aec1-3930ee65e3cb

      DQBYEZHHY67FPIHWAA3JX6TPMY
      DQBYEZHHY67FPIHWAA3JX6TPMY
  root/lock:
    perm: 384
    text: |
      31991
  root/plugin-records/claims/d8dd4735ced7f88014f1598b601d3ae5d6c000880637ade58e845e670e598ca7.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-m6md7/claimant","checksum":"820d8810b4b1b4e4133c8aaf598ab070dfc4e16ab8272bfecc2141ee614a5c35","data":{"namespace":"e2e-m6md7","name":"claimant","uid":"dc349911-3585-40a9-93b5-810547a7f51c","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["4a0556b4-bc14-46ae-9fb4-00a421271da1"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/26498724c5fa23390ceaabef1dd53aa99f187b08437eeed81e6d57cb9ca38a86.json:
    perm: 384
    text: |
      {"version":1,"name":"cd8370f4-0302-4ed7-8515-f4f31d1c41dc","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"1c8b5c76a55d60f7f79f6dfc9f842e271d5bc613892c1b5bbd2c62adc05a0d55","data":{"list":"CnQKCGNsYWltYW50EgllMmUtbTZtZDcaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLW02bWQ3Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1tNm1kNxoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLW02bWQ3Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLW02bWQ3GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"723083f29e45c70d9224668ab23bd3b787e01f789b19e304b68cebd1b7e82fa4","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-m6md7-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"65c939ee-4c7c-42fa-8979-da92f767f0b3","name":"e2e-m6md7-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/3faa9041-003a-4742-a9b8-a47ce08cff6d/containers/driver/termination-log-0:
    perm: 438
  root/pods/3faa9041-003a-4742-a9b8-a47ce08cff6d/containers/registrar/termination-log-0:
    perm: 438
  root/pods/3faa9041-003a-4742-a9b8-a47ce08cff6d/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.211.12.3\tdriver\n"
  root/pods/3faa9041-003a-4742-a9b8-a47ce08cff6d/plugins:
    dir: true
    perm: 488
  root/pods/3faa9041-003a-4742-a9b8-a47ce08cff6d/volumes:
    dir: true
    perm: 488
  root/pods/4a0556b4-bc14-46ae-9fb4-00a421271da1/containers/main/termination-log-0:
    perm: 438
  root/pods/4a0556b4-bc14-46ae-9fb4-00a421271da1/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.211.12.5\tclaimant\n"
  root/pods/4a0556b4-bc14-46ae-9fb4-00a421271da1/plugins:
    dir: true
    perm: 488
  root/pods/4a0556b4-bc14-46ae-9fb4-00a421271da1/volumes:
    dir: true
    perm: 488
  root/pods/65c939ee-4c7c-42fa-8979-da92f767f0b3/containers/main/termination-log-0:
    perm: 438
  root/pods/65c939ee-4c7c-42fa-8979-da92f767f0b3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.211.12.6\twriter\n"
  root/pods/65c939ee-4c7c-42fa-8979-da92f767f0b3/plugins:
    dir: true
    perm: 488
  root/pods/65c939ee-4c7c-42fa-8979-da92f767f0b3/volumes/kubernetes.io~csi/e2e-m6md7-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/65c939ee-4c7c-42fa-8979-da92f767f0b3/volumes/kubernetes.io~csi/e2e-m6md7-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-m6md7-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/cd8370f4-0302-4ed7-8515-f4f31d1c41dc/containers/main/termination-log-0:
    perm: 438
  root/pods/cd8370f4-0302-4ed7-8515-f4f31d1c41dc/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.211.12.4\twidget\n"
  root/pods/cd8370f4-0302-4ed7-8515-f4f31d1c41dc/plugins:
    dir: true
    perm: 488
  root/pods/cd8370f4-0302-4ed7-8515-f4f31d1c41dc/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.9/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e5ce7f55c23c11e0336aedbbba481b1142b28399
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"f37873f2-ed9b-4307-ab47-6db2d0679031","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"c003d353-882c-4757-aec1-3930ee65e3cb","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:30Z"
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
    resourceVersion: "470"
    uid: f37873f2-ed9b-4307-ab47-6db2d0679031
  spec:
    providerID: tombolo://plugins
