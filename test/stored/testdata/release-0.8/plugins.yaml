# Written by TestCapture with release 0.8. Never edit or regenerate this file.
files:
  root/leader:
    perm: 384
    text: |
      node plugins of cluster f08c4c7f-de26-4e26-9e5c-9d622f8efffa

      VO6FHAOO6BNQZJ2ZDK7XVZXFDR
      VO6FHAOO6BNQZJ2ZDK7XVZXFDR
  root/lock:
    perm: 384
    text: |
      21026
  root/plugin-records/claims/c50e078a9ee408c9968ab77d46339a0138333500bff8180bcb61ed5432f56be1.json:
    perm: 384
    text: |
      {"version":1,"name":"e2e-cwpcz/claimant","checksum":"0a7ad51a402b57c8e8c50c73836b52519eab3c522d5cffd246d123ddb766d1bd","data":{"namespace":"e2e-cwpcz","name":"claimant","uid":"5c170666-bc05-4e2b-8391-6c8162ced954","drivers":["plugins.example.com"],"exclusive":["plugins.example.com/plugins/gpu-0"],"pods":["99290bbb-08bd-4e4e-9b3a-fa75703c0d87"],"preparedIn":"45fff528-bfcf-4475-a0f3-540da7465819","devices":[{"driver":"plugins.example.com","pool":"plugins","name":"gpu-0","cdiIDs":["example.com/gpu=gpu-0"]}]}}
  root/plugin-records/devices/a5150bf2988049a519c479542a995b500015033b639c858f207e9c78b47bfded.json:
    perm: 384
    text: |
      {"version":1,"name":"4a7dbbc6-044a-49b6-9673-ad25d9c619c0","checksum":"aa2177a09be5dcc75fbdeb85978ce5df33fdee3df3bde472faad28aa3f3dd3a8","data":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","assignments":[{"container":"main","resource":"example.com/widget","ids":["b"],"preStart":true,"allocated":true,"response":"CgwKB0RFVklDRVMSAWI="}]}}
  root/plugin-records/extended-resources/9acf68e6e764cfdfb1db47a36e2301c81fe5f96df487dc27f8f705bff53298f4.json:
    perm: 384
    text: |
      {"version":1,"name":"example.com/widget","checksum":"afaf2cabf00a04dd174cd5faa826419ec1af063596de08767e4af14e068faccb","data":{"ids":["a","b"]}}
  root/plugin-records/pod-resources/0d4fc4a78d3706edccafb665a8b2fdd9309e82c78625bb0f2b8e7bb9e1c4d21c.json:
    perm: 384
    text: |
      {"version":1,"name":"table","checksum":"bd0e49199d648acfd9fb6e79fc0ea9cfa20f2adbf3bfe6bca866053b6f30950e","data":{"list":"CnQKCGNsYWltYW50EgllMmUtY3dwY3oaXQoEbWFpbipVEghjbGFpbWFudBoJZTJlLWN3cGN6Ij4KFwoVZXhhbXBsZS5jb20vZ3B1PWdwdS0wEhNwbHVnaW5zLmV4YW1wbGUuY29tGgdwbHVnaW5zIgVncHUtMAoqCgZkcml2ZXISCWUyZS1jd3BjehoICgZkcml2ZXIaCwoJcmVnaXN0cmFyCjQKBndpZGdldBIJZTJlLWN3cGN6Gh8KBG1haW4SFwoSZXhhbXBsZS5jb20vd2lkZ2V0EgFiChsKBndyaXRlchIJZTJlLWN3cGN6GgYKBG1haW4="}}
  root/plugin-records/volumes/2ce3fda03ed5be4444a28f19965a7c1fab61327a0eaf50bbc47b335e35ed5444.json:
    perm: 384
    text: |
      {"version":1,"name":"plugins.csi.example.com^data","checksum":"469af56fc81d419f11daf69b9f19bf278f3134731f68a8f287ef0babe7e5604e","data":{"driver":"plugins.csi.example.com","handle":"data","name":"e2e-cwpcz-data","attached":true,"staged":true,"size":1073741824,"users":[{"pod":"63ecbbba-13f7-4881-8509-6f259fc8b332","name":"e2e-cwpcz-data","claim":"data","published":true,"readyIn":"45fff528-bfcf-4475-a0f3-540da7465819"}]}}
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/globalmount
  : dir: true
    perm: 488
  ? root/plugins/kubernetes.io/csi/plugins.csi.example.com/3a6eb0790f39ac87c94f3856b2dd2c5d110e6811602261a9a923d3bb23adc8b7/vol_data.json
  : perm: 420
    text: '{"volumeHandle":"data","driverName":"plugins.csi.example.com"}'
  root/pods/4a7dbbc6-044a-49b6-9673-ad25d9c619c0/containers/main/termination-log-0:
    perm: 438
  root/pods/4a7dbbc6-044a-49b6-9673-ad25d9c619c0/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.229.136.4\twidget\n"
  root/pods/4a7dbbc6-044a-49b6-9673-ad25d9c619c0/plugins:
    dir: true
    perm: 488
  root/pods/4a7dbbc6-044a-49b6-9673-ad25d9c619c0/volumes:
    dir: true
    perm: 488
  root/pods/63ecbbba-13f7-4881-8509-6f259fc8b332/containers/main/termination-log-0:
    perm: 438
  root/pods/63ecbbba-13f7-4881-8509-6f259fc8b332/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.229.136.6\twriter\n"
  root/pods/63ecbbba-13f7-4881-8509-6f259fc8b332/plugins:
    dir: true
    perm: 488
  root/pods/63ecbbba-13f7-4881-8509-6f259fc8b332/volumes/kubernetes.io~csi/e2e-cwpcz-data/mount/log:
    perm: 420
    text: |
      writer
  root/pods/63ecbbba-13f7-4881-8509-6f259fc8b332/volumes/kubernetes.io~csi/e2e-cwpcz-data/vol_data.json:
    perm: 420
    text: '{"specVolID":"e2e-cwpcz-data","volumeHandle":"data","driverName":"plugins.csi.example.com","nodeName":"plugins","attachmentID":"csi-b9ff965976ca773eb31ea95b3efff8e8cc2096779d2b952285519b4a44b525fd","volumeLifecycleMode":"Persistent"}'
  root/pods/99290bbb-08bd-4e4e-9b3a-fa75703c0d87/containers/main/termination-log-0:
    perm: 438
  root/pods/99290bbb-08bd-4e4e-9b3a-fa75703c0d87/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.229.136.5\tclaimant\n"
  root/pods/99290bbb-08bd-4e4e-9b3a-fa75703c0d87/plugins:
    dir: true
    perm: 488
  root/pods/99290bbb-08bd-4e4e-9b3a-fa75703c0d87/volumes:
    dir: true
    perm: 488
  root/pods/b30e9ae8-c843-47bc-b4ba-12b3aa7a80c5/containers/driver/termination-log-0:
    perm: 438
  root/pods/b30e9ae8-c843-47bc-b4ba-12b3aa7a80c5/containers/registrar/termination-log-0:
    perm: 438
  root/pods/b30e9ae8-c843-47bc-b4ba-12b3aa7a80c5/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.229.136.3\tdriver\n"
  root/pods/b30e9ae8-c843-47bc-b4ba-12b3aa7a80c5/plugins:
    dir: true
    perm: 488
  root/pods/b30e9ae8-c843-47bc-b4ba-12b3aa7a80c5/volumes:
    dir: true
    perm: 488
  var/lib/kubelet/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/.created-by-tombolo:
    perm: 420
  var/lib/kubelet/plugins/plugins.example.com:
    link: /tmp/tombolo-capture-0.8/hosts/plugins/tombolo/plugins/plugins.example.com
objects:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      csi.volume.kubernetes.io/nodeid: '{"plugins.csi.example.com":"plugins"}'
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
      tombolo.dev/device-plugin-resources: example.com/widget
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-8b41b45de6a85908e968fb25a7a6ef59702a08e2
      virtual-kubelet.io/last-applied-object-meta: '{"name":"plugins","uid":"dbf346a5-c1f9-44c4-a675-8c0473d7a64e","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"plugins","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"f08c4c7f-de26-4e26-9e5c-9d622f8efffa","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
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
    resourceVersion: "394"
    uid: dbf346a5-c1f9-44c4-a675-8c0473d7a64e
  spec:
    providerID: tombolo://plugins
