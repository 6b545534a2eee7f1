# Written by TestCapture with release 0.5. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster eebce637-0992-418d-8be7-ad53b75b7529

      HWQMCHLAPF7NEPJ27AUPNT6YK5
      HWQMCHLAPF7NEPJ27AUPNT6YK5
  root/lock:
    perm: 384
    text: |
      29928
  root/plugin-records/claims/b3a87725e2d888256becb50de420c28e6a1e24471d7773c0e170a0e3255bb587.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-rgrm7/claimant","checksum":"4d20a27564576157c0b2971844d6f6075f172082736663231d07f14768dc2110","data":{"namespace":"e2e-rgrm7","name":"claimant","uid":"e5041799-b8bb-438e-810a-aeab84f1c2a7","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["fa57764c-2729-42e4-99ff-c10b6a5d87cc"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/cfc7129b996874e14fdddaa5f558a95284b78b0415408f5763a3979d4d4c7b4a.json:
    perm: 384
    text: |
      {"version":1,"name":"81aa07b4-58a9-4cb9-9d92-b45ee966745a","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"478777d83824fa3a0f59e22fb6aea6df5b98c2e364982e065f3c841095692e46","data":{"list":"CnQKCGNsYWltYW50EgllMmUtcmdybTcaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLXJncm03Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1yZ3JtNxoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLXJncm03Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLXJncm03GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"69a8c391ea96c1f00c0e51927727f08a7a089c958151d9da01cd64552148bf79","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-rgrm7-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"ad7ff2a8-25f9-435b-ba24-f7d3461e5458","name":"e2e-rgrm7-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/81aa07b4-58a9-4cb9-9d92-b45ee966745a/containers/main/termination-log-0:
    perm: 438
  root/pods/81aa07b4-58a9-4cb9-9d92-b45ee966745a/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.226.132.3\twidget\n"
  root/pods/81aa07b4-58a9-4cb9-9d92-b45ee966745a/plugins:
    dir: true
    perm: 488
  root/pods/81aa07b4-58a9-4cb9-9d92-b45ee966745a/volumes:
    dir: true
    perm: 488
  root/pods/a567da1a-cc9b-42a7-8dec-77909eb0175b/containers/driver/termination-log-0:
    perm: 438
  root/pods/a567da1a-cc9b-42a7-8dec-77909eb0175b/containers/registrar/termination-log-0:
    perm: 438
  root/pods/a567da1a-cc9b-42a7-8dec-77909eb0175b/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.226.132.2\tdriver\n"
  root/pods/a567da1a-cc9b-42a7-8dec-77909eb0175b/plugins:
    dir: true
    perm: 488
  root/pods/a567da1a-cc9b-42a7-8dec-77909eb0175b/volumes:
    dir: true
    perm: 488
  root/pods/ad7ff2a8-25f9-435b-ba24-f7d3461e5458/containers/main/termination-log-0:
    perm: 438
  root/pods/ad7ff2a8-25f9-435b-ba24-f7d3461e5458/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.226.132.5\twriter\n"
  root/pods/ad7ff2a8-25f9-435b-ba24-f7d3461e5458/plugins:
    dir: true
    perm: 488
  root/pods/ad7ff2a8-25f9-435b-ba24-f7d3461e5458/volumes/kubernetes.io~csi/e2e-rgrm7-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/ad7ff2a8-25f9-435b-ba24-f7d3461e5458/volumes/kubernetes.io~csi/e2e-rgrm7-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-rgrm7-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/fa57764c-2729-42e4-99ff-c10b6a5d87cc/containers/main/termination-log-0:
    perm: 438
  root/pods/fa57764c-2729-42e4-99ff-c10b6a5d87cc/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.226.132.4\tclaimant\n"
  root/pods/fa57764c-2729-42e4-99ff-c10b6a5d87cc/plugins:
    dir: true
    perm: 488
  root/pods/fa57764c-2729-42e4-99ff-c10b6a5d87cc/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.5/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"766dff46-96c8-4412-8749-a4e1d30dbaed","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"eebce637-0992-418d-8be7-ad53b75b7529","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:17Z"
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
    resourceVersion: "499"
    uid: 766dff46-96c8-4412-8749-a4e1d30dbaed
  spec:
    providerID: tombolo://plugins
