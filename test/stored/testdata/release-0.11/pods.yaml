# Written by TestCapture with release 0.11. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457526807025239
  id: 810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457534665865143
  id: f9d4eff6b0b2ba1d729e9b779745bf48034fadcb82f06688335a2cb2b931619b
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  state: 1
- annotations:
    io.kubernetes.container.hash: ed4193bb
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457545489702439
  id: 9fd6ce0d9b25e38558dab102306a64c2551a1c78b6bf32c702cca67ce93f0b5d
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.207.128.1:34065/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  state: 2
- annotations:
    io.kubernetes.container.hash: ed4193bb
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457557889190038
  id: 4fff580729d2c75a273d18103dc99763fbd18e381ba56c4e50c12a547e7f969c
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.207.128.1:34065/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799457578567525361
  id: b4d1ce482ca0046c00b11d156c537fa7f1e5eb958fb846fbc0783be76fdb42c7
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: fd2ce19c98f491988f1d8975b4f8d7bd1187552c2fbd006e5234b1ef336e1762
  state: 1
- annotations:
    io.kubernetes.container.hash: ed4193bb
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457619009464745
  id: 59bc969410688568981a7e645813980d1b87d4570df5e3c31b2ae6ac61e6289e
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.207.128.1:34065/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799457502261070818
  id: 7921a93294dbe05a617d3b51b031f1a42c3d001ab4bfbd3b7bd2128e71cf6ae9
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: 01b76d488a163adfdbea951f57406757
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 99e24b75aad08fffd1d418906f88683724bbd088c694a362e7ce72855e540ff9
  state: 1
files:
  cni/00-tombolo.conflist:
    perm: 420
    text: |
      {
        "cniVersion": "1.0.0",
        "name": "tombolo",
        "disableCheck": true,
        "plugins": [
          {
            "type": "tombolo",
            "formatVersion": 1,
            "rootDir": "/tmp/tombolo-capture-0.11/hosts/edge/tombolo",
            "podCIDRs": [
              "10.251.60.0/24"
            ],
            "capabilities": {
              "bandwidth": true,
              "portMappings": true
            }
          }
        ]
      }
  manifests/static pod.json:
    perm: 384
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-8kkmk"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~local-volume/e2e-8kkmk-disk
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.11/hosts/edge/tombolo/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~nfs/share
  nftables:
    perm: 384
    text: "table inet tombolo {\n\tchain revision-1 {\n\t}\n\n\tchain protect {\n\t\ttype
      filter hook prerouting priority raw; policy accept;\n\t\tiifname \"tombolo0\"
      ip daddr 127.0.0.0/8 drop\n\t}\n\n\tchain mss {\n\t\ttype filter hook forward
      priority mangle; policy accept;\n\t\tiifname \"tombolo0\" tcp flags & syn ==
      syn tcp option maxseg size set rt mtu\n\t\toifname \"tombolo0\" tcp flags &
      syn == syn tcp option maxseg size set rt mtu\n\t}\n\n\tchain pod-vxlan {\n\t\ttype
      filter hook forward priority filter; policy accept;\n\t\tiifname \"tombolo0\"
      udp dport 8470 @th,96,24 0x2116 drop\n\t}\n\n\tchain postrouting {\n\t\ttype
      nat hook postrouting priority srcnat - 1; policy accept;\n\t\toifname \"tombolo0\"
      ip saddr 127.0.0.0/8 masquerade\n\t\toifname \"tombolo0\" ip saddr 10.251.60.0/24
      ip saddr != 10.251.60.1 ct status dnat snat ip to 169.254.84.2\n\t\toifname
      != \"tombolo0\" ip saddr 10.251.60.0/24 ip daddr != 10.251.60.0/24 masquerade\n\t}\n\n\tchain
      only-local {\n\t\tfib daddr type local return\n\t\taccept\n\t}\n\n\tchain prerouting
      {\n\t\ttype nat hook prerouting priority dstnat; policy accept;\n\t\tjump only-local\n\t\tudp
      dport 8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.5:8080\n\t}\n\n\tchain
      output {\n\t\ttype nat hook output priority -100; policy accept;\n\t\tmeta mark
      & 0x00000040 != 0x00000000 ip daddr 127.0.0.53 accept\n\t\tjump only-local\n\t\tudp
      dport 8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.5:8080\n\t}\n}\n"
  offline-key:
    perm: 384
    text: Q4CS6SKQGRSTPYRPNNYNNPFSWASOWFFXZY4IZGA7QK4ORVMRBGW5
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMDcuMTI4LjE6MzQwNjUvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS04a2ttayIsIm5hbWUiOiJwdWxsIiwidWlkIjoiMThiYzcwNjUtZWVhNS00NGI5LWJhY2MtNTdiY2YzODk2OTY4In1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster c1df83e2-aa68-40f4-a102-e11f17c96ee5

      3XGODMZSSCGMFBYIPRIECARLKQ N4MTPWXFLBSBWSWG3KDHQZOVS7
      3XGODMZSSCGMFBYIPRIECARLKQ
  root/lock:
    perm: 384
    text: |
      7004
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":null,"services":["kubernetes.default.svc.cluster.local.","app.e2e-8kkmk.svc.cluster.local.","front.e2e-8kkmk.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-c887fe5644503c1f2c3981ed41b1d04f:
    perm: 384
    text: |-
      tombolo-offline 1 1 0087f1083caff092a8735ebe034177a2bc3bf4d106f8f1224987a0b8b45a31dd
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-8kkmk","uid":"b938332a-f3e4-48b4-ae21-cd8614220836","resourceVersion":"393","creationTimestamp":"2027-01-09T01:18:09Z","finalizers":["kubernetes.io/pvc-protection"]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-8kkmk-disk","storageClassName":"e2e-8kkmk","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"}}}}
  root/offline/entries/configmap-7e5bfd2e01571050021cda9c75dee47a:
    perm: 384
    text: |-
      tombolo-offline 1 1 7855b80a416cdbdd3614035ed00e2ec376777c11b1f0e5fce290f172fd97dbe2
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-8kkmk"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 25040669509966ad986a357beb6f606581922ec995a93d5a2c99e54641a0b030
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKtBwoPMTAuMjA3LjI1Mi4wLzIyKg1jbHVzdGVyLmxvY2FsUhIxMC4yMDcuMTI4LjQ6MTAyNTBSEjEwLjIwNy4xMjguNDoxMzU1OFpfCi1fY2xvc2VkLl90Y3AuYXBwLmUyZS04a2ttay5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuGFFaVwovX2Nsb3NlZC5fdGNwLmZyb250LmUyZS04a2ttay5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS04a2ttay5zdmMuY2x1c3Rlci5sb2NhbC4YUVpdCipfdGNwLl90Y3AuYXBwLmUyZS04a2ttay5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF90Y3AuX3RjcC5mcm9udC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaXQoqX3VkcC5fdWRwLmFwcC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pUCixfdWRwLl91ZHAuZnJvbnQuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWlIKIGFwcC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWlMKIGFwcC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pKCiJmcm9udC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtOGtrbWsuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaSgoiZnJvbnQuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLThra21rLnN2Yy5jbHVzdGVyLmxvY2FsLhhRGnsKCzEwLjI1MS42MC40CgsxMC4yNTEuNjAuNQoLMTAuMjUxLjYwLjYSCzEwLjI1MS42MC40EgsxMC4yNTEuNjAuNiIeCg0KCzEwLjI1MS42MC41Eg0KCzEwLjI1MS42MC41MgsxMC4yNTEuNjAuNDILMTAuMjUxLjYwLjYoAQ==","local":{"services":[{"protocol":6,"frontend":"10.207.253.225:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","podName":"e2e-8kkmk/app","ready":true}]},{"protocol":17,"frontend":"10.207.253.225:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","podName":"e2e-8kkmk/app","ready":true}]},{"protocol":6,"frontend":"10.207.253.225:81","endpoints":[{"address":"10.251.60.5","port":81,"pod":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","podName":"e2e-8kkmk/app","ready":true}]}],"names":{"10-251-60-5.app.e2e-8kkmk.svc.cluster.local.":[{"address":"10.251.60.5","pod":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","podName":"e2e-8kkmk/app","ready":true}],"app.e2e-8kkmk.svc.cluster.local.":[{"address":"10.251.60.5","pod":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","podName":"e2e-8kkmk/app","ready":true}],"front.e2e-8kkmk.svc.cluster.local.":[{"address":"10.207.253.225","ready":true}]}},"owners":{"10.251.60.4":"01b76d488a163adfdbea951f57406757","10.251.60.5":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","10.251.60.6":"cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 3bc82d592b7e1ab7851ac8978633f1c6688af113d3f7f764d00055df559bc697
      {"version":1,"value":{"name":"edge","cluster":"c1df83e2-aa68-40f4-a102-e11f17c96ee5","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/offline-node":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"4Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"4Mi","memory":"24573648Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"primaryFamily":"IPv4","networkPolicy":true,"detectedIPs":["10.207.128.4"]}}
  root/offline/entries/secret-5bc6896e908ad9a1f7d7e3a57ffb8679:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBjNGY0MThhZTQ4MWZhZmE3YjMyMDU4ZTNiMDQ0OTRiNDAzM2ExN2NlYThjZjk5YTEwYTU3NGMwN2M0N2JlYWE1CmyH/tH6WMYdZaMzNYkcjdYb16ZBEM6DNzvdDU4b/mZYKfrnPijTL9sPazt2iBL9qh+69GbcCT9/v1pgeww7JlhcP2ot/YQF8JyBcqEdzIkB96ul5WIllR7OMxYLjXIvXJg54iKjThI64OEH4Pw6QadhhIqC5bhUixVklAVhYE+o6ym/sy/86MPExkvJDKSg9M0COHZScrTFdsyfNUDhtr5PmZ0zb0/k16WwmNd/zx6GbA==
    perm: 384
  root/offline/entries/services-25f7b78fcef3bde46bd81a9ca3886308:
    perm: 384
    text: |-
      tombolo-offline 1 1 5ba4262a85ea27ae88159a2c32fb54a76aa0cc1d86a8728b358a9d1757ea8c31
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-8kkmk"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-8kkmk"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.207.253.225"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 0c10a0da8f33a822d48a0058e5c5c3d4cd5658a2a51ad1cfe4d2a270045bd6cb
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":13554}],"clusterIP":"10.207.252.1"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-258243bf1fb14a2884dc0af15ea07638:
    perm: 384
    text: |-
      tombolo-offline 1 1 eaa8a34699c6d0005ac3897b4be143a4fad229050d0e4f4a0aeb871c45c92232
      {"version":1,"value":{"metadata":{"name":"e2e-8kkmk-disk","uid":"b7a7af38-09ba-4b09-b9f1-895b9ea9378b","resourceVersion":"383","creationTimestamp":"2027-01-09T01:18:09Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"baseline-upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-09T01:18:09Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-09T01:18:10Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-09T01:18:11Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-8kkmk","name":"disk","uid":"b938332a-f3e4-48b4-ae21-cd8614220836","apiVersion":"v1","resourceVersion":"378"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-8kkmk","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-09T01:18:11Z"}}}
  root/offline/journal/e7045153-81c3-4fa8-8ea7-b78c97ee1314:
    perm: 384
    text: |-
      tombolo-offline 1 1 37229f2c9521dc54bcdebffdd39c72be49ef33c6f88f8d65562b480f0d97ebe2
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-8kkmk","uid":"e7045153-81c3-4fa8-8ea7-b78c97ee1314"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:45Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:59Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:20:19Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:20:19Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:29Z"}],"hostIP":"10.207.128.4","hostIPs":[{"ip":"10.207.128.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-09T01:18:29Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-09T01:18:49Z","finishedAt":"2027-01-09T01:18:49Z","containerID":"containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-09T01:18:59Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://f9d4eff6b0b2ba1d729e9b779745bf48034fadcb82f06688335a2cb2b931619b","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-09T01:20:19Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-09T01:19:21Z","finishedAt":"2027-01-09T01:19:51Z","containerID":"containerd://4fff580729d2c75a273d18103dc99763fbd18e381ba56c4e50c12a547e7f969c"}},"ready":true,"restartCount":2,"image":"10.207.128.1:34065/app:1","imageID":"10.207.128.1:34065/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://59bc969410688568981a7e645813980d1b87d4570df5e3c31b2ae6ac61e6289e","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/.heartbeat:
    perm: 384
    text: '{"version":1,"value":{"nodeTime":"2027-01-09T01:19:45.985949948Z","elapsed":0,"last":{"bootID":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","uptime":2739092308565}}}'
  root/offline/memory/token-13385496406d73f3cb9047fd2f9c657c:
    perm: 384
    text: |-
      tombolo-offline 1 0 c038e9457998000f15647a31bea274b7cf72227f31dfa427343e1c6ef163b436
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IlA5VlczZlJ2TThkQ0d0aU0wUmJDVnVTQUJCQ08yWXVoWFFPNlZraGp2RzQifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5NDYxMTEwLCJpYXQiOjE3OTk0NTc1MTAsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiOTA3ZTMzZWUtYWQyNy00OThhLWI5MDItOGIyMWI5NDY1ZmUwIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtOGtrbWsiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiM2U4MmVhOWYtYzhlMy00NWM5LWFjNTctYjQ5NmM3ZTFkY2Q4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiZTcwNDUxNTMtODFjMy00ZmE4LThlYTctYjc4Yzk3ZWUxMzE0In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiOTlhYjBhMWItZDQ4Mi00NzdhLTllMTItMDBmNjVjMTA1MjMxIn19LCJuYmYiOjE3OTk0NTc1MTAsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtOGtrbWs6ZGVmYXVsdCJ9.pUTV4aMkbcO9OUKlcuftevmq354XZszifeBF8jTPL8xu-KPc02bdpD72BTD0ERADHNdEIevN5e3hdHR564iOOw"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 f628d133cc7ffa733bce1cbec503bcc66e69a8d53af9abaa68b4b752b634eef9
      {"version":1,"value":{"owner":"node edge of cluster c1df83e2-aa68-40f4-a102-e11f17c96ee5","open":true,"stopwatch":{"nodeTime":"2027-01-09T01:19:45.985949948Z","elapsed":31922975079,"last":{"bootID":"a1e4166f-5b33-4cfa-848d-cde3cb0d49dd","uptime":2771015283644}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/01b76d488a163adfdbea951f57406757/containers/main/termination-log-0:
    perm: 438
  root/pods/01b76d488a163adfdbea951f57406757/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\tstatic-edge\n"
  root/pods/01b76d488a163adfdbea951f57406757/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 b8200e17e7304cbccf1f6d14b35231e66b1dab216423ab2c1d638dea985ef616
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-8kkmk","uid":"01b76d488a163adfdbea951f57406757","creationTimestamp":"2027-01-09T01:18:06Z","annotations":{"kubernetes.io/config.hash":"01b76d488a163adfdbea951f57406757","kubernetes.io/config.seen":"2027-01-09T01:18:06.708774687Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:20Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:06Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:33Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:33Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:06Z"}],"hostIP":"10.207.128.4","hostIPs":[{"ip":"10.207.128.4"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-09T01:18:06Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-09T01:18:31Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://7921a93294dbe05a617d3b51b031f1a42c3d001ab4bfbd3b7bd2128e71cf6ae9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/01b76d488a163adfdbea951f57406757/volumes:
    dir: true
    perm: 488
  root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/containers/main/termination-log-0:
    perm: 438
  root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.6\thooked\n"
  ? root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/hooks/b4d1ce482ca0046c00b11d156c537fa7f1e5eb958fb846fbc0783be76fdb42c7.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-09T01:19:43.65021217Z","leavesAnswer":true,"uptime":2736605979449,"endedAt":"2027-01-09T01:19:45.281732787Z","exitCode":0,"duration":1578960019}'
  ? root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/hooks/b4d1ce482ca0046c00b11d156c537fa7f1e5eb958fb846fbc0783be76fdb42c7.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-09T01:19:45.86171441Z","leavesAnswer":true,"uptime":2738817472872,"endedAt":"2027-01-09T01:19:47.986061541Z","exitCode":0,"duration":2046615124}'
  root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 1be444236f150808232c1c811e657ad76f3132295d3d2f0089c4f5f267cb78e8
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-8kkmk","uid":"cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3","generation":2,"creationTimestamp":"2027-01-09T01:19:24Z","deletionTimestamp":"2027-01-09T02:19:45Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:37Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:24Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:45Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:45Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:24Z"}],"hostIP":"10.207.128.4","hostIPs":[{"ip":"10.207.128.4"}],"podIP":"10.251.60.6","podIPs":[{"ip":"10.251.60.6"}],"startTime":"2027-01-09T01:19:24Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-09T01:19:42Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://b4d1ce482ca0046c00b11d156c537fa7f1e5eb958fb846fbc0783be76fdb42c7","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3/volumes:
    dir: true
    perm: 488
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/containers/init/termination-log-0:
    perm: 438
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/containers/main/termination-log-0:
    perm: 438
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/containers/main/termination-log-1:
    perm: 438
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/containers/main/termination-log-2:
    perm: 438
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.5\tapp\n"
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 a31f1b686243cd4c34505f527ea0647f8be996b824bf4202f89297e8624af153
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-8kkmk","uid":"e7045153-81c3-4fa8-8ea7-b78c97ee1314","generation":1,"creationTimestamp":"2027-01-09T01:18:29Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.207.128.1:34065/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:45Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:59Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:22Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:19:22Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-09T01:18:29Z"}],"hostIP":"10.207.128.4","hostIPs":[{"ip":"10.207.128.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-09T01:18:29Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-09T01:18:49Z","finishedAt":"2027-01-09T01:18:49Z","containerID":"containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-09T01:18:59Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://f9d4eff6b0b2ba1d729e9b779745bf48034fadcb82f06688335a2cb2b931619b","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-09T01:19:21Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-09T01:19:08Z","finishedAt":"2027-01-09T01:19:10Z","containerID":"containerd://9fd6ce0d9b25e38558dab102306a64c2551a1c78b6bf32c702cca67ce93f0b5d"}},"ready":true,"restartCount":1,"image":"10.207.128.1:34065/app:1","imageID":"10.207.128.1:34065/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://4fff580729d2c75a273d18103dc99763fbd18e381ba56c4e50c12a547e7f969c","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk/disk","given":true}'
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~configmap/chart/..2027_01_09_01_18_30.3475139303/course:
    perm: 420
    text: north
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_09_01_18_30.3475139303
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~local-volume/e2e-8kkmk-disk:
    dir: true
    perm: 493
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~projected/token/..2027_01_09_01_18_31.158096001/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IlA5VlczZlJ2TThkQ0d0aU0wUmJDVnVTQUJCQ08yWXVoWFFPNlZraGp2RzQifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5NDYxMTEwLCJpYXQiOjE3OTk0NTc1MTAsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiOTA3ZTMzZWUtYWQyNy00OThhLWI5MDItOGIyMWI5NDY1ZmUwIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtOGtrbWsiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiM2U4MmVhOWYtYzhlMy00NWM5LWFjNTctYjQ5NmM3ZTFkY2Q4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiZTcwNDUxNTMtODFjMy00ZmE4LThlYTctYjc4Yzk3ZWUxMzE0In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiOTlhYjBhMWItZDQ4Mi00NzdhLTllMTItMDBmNjVjMTA1MjMxIn19LCJuYmYiOjE3OTk0NTc1MTAsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtOGtrbWs6ZGVmYXVsdCJ9.pUTV4aMkbcO9OUKlcuftevmq354XZszifeBF8jTPL8xu-KPc02bdpD72BTD0ERADHNdEIevN5e3hdHR564iOOw
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_09_01_18_31.158096001
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~secret/credentials/..2027_01_09_01_18_30.1906277169/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_09_01_18_30.1906277169
  root/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/site-addresses:
    perm: 384
    text: '{"version":1,"state":{"01b76d488a163adfdbea951f57406757":4,"cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3":6,"e7045153-81c3-4fa8-8ea7-b78c97ee1314":5}}'
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-5.app.e2e-8kkmk.svc.cluster.local.":null,"app.e2e-8kkmk.svc.cluster.local.":null,"front.e2e-8kkmk.svc.cluster.local.":["10.207.253.225"]},"srv":{"_closed._tcp.front.e2e-8kkmk.svc.cluster.local.":[{"target":"front.e2e-8kkmk.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-8kkmk.svc.cluster.local.":[{"target":"front.e2e-8kkmk.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-8kkmk.svc.cluster.local.":[{"target":"front.e2e-8kkmk.svc.cluster.local.","port":80}],"front.e2e-8kkmk.svc.cluster.local.":[{"target":"front.e2e-8kkmk.svc.cluster.local.","port":80},{"target":"front.e2e-8kkmk.svc.cluster.local.","port":81}]},"services":{"app.e2e-8kkmk.svc.cluster.local.":true,"front.e2e-8kkmk.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":6}'
  run/tombolo/pods/4-99e24b75aad08fffd1d418906f88683724bbd088c694a362e7ce72855e540ff9:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"01b76d488a163adfdbea951f57406757"}}'
  run/tombolo/pods/5-700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.5"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"e7045153-81c3-4fa8-8ea7-b78c97ee1314"}}'
  run/tombolo/pods/6-fd2ce19c98f491988f1d8975b4f8d7bd1187552c2fbd006e5234b1ef336e1762:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.6"],"uid":"cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.11/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
  shutdown/pods/e7045153-81c3-4fa8-8ea7-b78c97ee1314/interrupted.json:
    perm: 384
    text: '{"version":1,"containers":["f9d4eff6b0b2ba1d729e9b779745bf48034fadcb82f06688335a2cb2b931619b","59bc969410688568981a7e645813980d1b87d4570df5e3c31b2ae6ac61e6289e"]}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-09T01:18:29Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-8kkmk
    resourceVersion: "476"
    uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.207.128.1:34065/app:1
      imagePullPolicy: IfNotPresent
      lifecycle:
        preStop:
          exec:
            command:
            - sh
            - -c
            - "true"
      name: main
      ports:
      - containerPort: 8080
        hostPort: 18080
        name: http
        protocol: TCP
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /marks
        name: marks
      - mountPath: /chart
        name: chart
      - mountPath: /hold
        name: hold
      - mountPath: /token
        name: token
      - mountPath: /credentials
        name: credentials
      - mountPath: /disk
        name: disk
      - mountPath: /share
        name: share
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    imagePullSecrets:
    - name: pull
    initContainers:
    - command:
      - sh
      - -c
      - "true"
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      imagePullPolicy: IfNotPresent
      name: init
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /marks
        name: marks
    - command:
      - sh
      - -c
      - trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      imagePullPolicy: IfNotPresent
      name: sidecar
      resources: {}
      restartPolicy: Always
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /marks
        name: marks
    nodeName: edge
    nodeSelector:
      kubernetes.io/hostname: edge
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 20
    tolerations:
    - operator: Exists
    volumes:
    - hostPath:
        path: /tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk
        type: ""
      name: marks
    - configMap:
        defaultMode: 420
        name: chart
      name: chart
    - emptyDir:
        medium: Memory
      name: hold
    - name: token
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3600
            path: token
    - name: credentials
      secret:
        defaultMode: 420
        secretName: credentials
    - name: disk
      persistentVolumeClaim:
        claimName: disk
    - name: share
      nfs:
        path: /export
        server: 192.0.2.1
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:45Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:59Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:22Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:22Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:29Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://4fff580729d2c75a273d18103dc99763fbd18e381ba56c4e50c12a547e7f969c
      image: 10.207.128.1:34065/app:1
      imageID: 10.207.128.1:34065/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://9fd6ce0d9b25e38558dab102306a64c2551a1c78b6bf32c702cca67ce93f0b5d
          exitCode: 7
          finishedAt: "2027-01-09T01:19:10Z"
          reason: Error
          startedAt: "2027-01-09T01:19:08Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-09T01:19:21Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
      - mountPath: /chart
        name: chart
      - mountPath: /hold
        name: hold
      - mountPath: /token
        name: token
      - mountPath: /credentials
        name: credentials
      - mountPath: /disk
        name: disk
      - mountPath: /share
        name: share
    hostIP: 10.207.128.4
    hostIPs:
    - ip: 10.207.128.4
    initContainerStatuses:
    - containerID: containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d
      image: docker.io/library/busybox:1.37
      imageID: docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8
      lastState: {}
      name: init
      ready: true
      resources: {}
      restartCount: 0
      started: false
      state:
        terminated:
          containerID: containerd://810af36906702c341501e0cae59748c3d4232c5ebbbffcdfb9ce62c09a91e79d
          exitCode: 0
          finishedAt: "2027-01-09T01:18:49Z"
          reason: Completed
          startedAt: "2027-01-09T01:18:49Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://f9d4eff6b0b2ba1d729e9b779745bf48034fadcb82f06688335a2cb2b931619b
      image: docker.io/library/busybox:1.37
      imageID: docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8
      lastState: {}
      name: sidecar
      ready: true
      resources: {}
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2027-01-09T01:18:59Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    observedGeneration: 1
    phase: Running
    podIP: 10.251.60.5
    podIPs:
    - ip: 10.251.60.5
    qosClass: BestEffort
    startTime: "2027-01-09T01:18:29Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-09T01:19:24Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-09T02:19:45Z"
    generation: 2
    name: hooked
    namespace: e2e-8kkmk
    resourceVersion: "511"
    uid: cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - exec sleep 1d
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      imagePullPolicy: IfNotPresent
      lifecycle:
        postStart:
          exec:
            command:
            - sh
            - -c
            - "true"
        preStop:
          exec:
            command:
            - sh
            - -c
            - "true"
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    hostUsers: false
    nodeName: edge
    nodeSelector:
      kubernetes.io/hostname: edge
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 3600
    tolerations:
    - operator: Exists
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:37Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:24Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:45Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:45Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:19:24Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b4d1ce482ca0046c00b11d156c537fa7f1e5eb958fb846fbc0783be76fdb42c7
      image: docker.io/library/busybox:1.37
      imageID: docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8
      lastState: {}
      name: main
      ready: true
      resources: {}
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2027-01-09T01:19:42Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.207.128.4
    hostIPs:
    - ip: 10.207.128.4
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.6
    podIPs:
    - ip: 10.251.60.6
    qosClass: BestEffort
    startTime: "2027-01-09T01:19:24Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: 01b76d488a163adfdbea951f57406757
      kubernetes.io/config.mirror: 01b76d488a163adfdbea951f57406757
      kubernetes.io/config.seen: "2027-01-09T01:18:06.708774687Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-09T01:18:06Z"
    generation: 1
    name: static-edge
    namespace: e2e-8kkmk
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 3e82ea9f-c8e3-45c9-ac57-b496c7e1dcd8
    resourceVersion: "413"
    uid: a2c4fb9f-354a-46c2-baeb-6e162f3a98da
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - trap "echo x >> /marks/static-term; exit 0" TERM; echo here I am; echo x >>
        /marks/static-first; sleep 1d & while :; do wait; done
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      imagePullPolicy: IfNotPresent
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /marks
        name: marks
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: edge
    nodeSelector:
      kubernetes.io/hostname: edge
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 20
    tolerations:
    - effect: NoExecute
      operator: Exists
    volumes:
    - hostPath:
        path: /tmp/tombolo-capture-0.11/hosts/edge/marks/e2e-8kkmk
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:20Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:06Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:33Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:33Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:06Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://7921a93294dbe05a617d3b51b031f1a42c3d001ab4bfbd3b7bd2128e71cf6ae9
      image: docker.io/library/busybox:1.37
      imageID: docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8
      lastState: {}
      name: main
      ready: true
      resources: {}
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2027-01-09T01:18:31Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.207.128.4
    hostIPs:
    - ip: 10.207.128.4
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-09T01:18:06Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-09T01:18:09Z"
    name: chart
    namespace: e2e-8kkmk
    resourceVersion: "376"
    uid: 36bcbc9e-47ce-4f14-9d2f-6cbab60f4dda
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-09T01:18:08Z"
    name: credentials
    namespace: e2e-8kkmk
    resourceVersion: "375"
    uid: 410a42f9-2415-476b-aff8-91b9f0e1efe7
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjA3LjEyOC4xOjM0MDY1IjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-09T01:18:07Z"
    name: pull
    namespace: e2e-8kkmk
    resourceVersion: "374"
    uid: 18bc7065-eea5-44b9-bacc-57bcf3896968
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-09T01:18:26Z"
    name: app
    namespace: e2e-8kkmk
    resourceVersion: "395"
    uid: 16da3632-ad6a-49be-9c95-b40ad1d02f16
  spec:
    clusterIP: None
    clusterIPs:
    - None
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: tcp
      port: 80
      protocol: TCP
      targetPort: 8080
    - name: udp
      port: 80
      protocol: UDP
      targetPort: 8080
    - name: closed
      port: 81
      protocol: TCP
      targetPort: 81
    selector:
      app: member
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-09T01:18:26Z"
    name: front
    namespace: e2e-8kkmk
    resourceVersion: "397"
    uid: 90845aa7-6152-4d37-a545-59c9ffd98035
  spec:
    clusterIP: 10.207.253.225
    clusterIPs:
    - 10.207.253.225
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: tcp
      port: 80
      protocol: TCP
      targetPort: 8080
    - name: udp
      port: 80
      protocol: UDP
      targetPort: 8080
    - name: closed
      port: 81
      protocol: TCP
      targetPort: 81
    selector:
      app: member
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: edge
      tombolo.dev/peer: '{"version":1,"key":"MOPKiQ3ZYGGSXlJRz1hOiwfu1HYi-P5-kj4RR5Ljy_4","podCIDRs":["10.251.60.0/24"],"address":"10.207.128.1:13559","siteAddress":"10.207.128.4","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"3e82ea9f-c8e3-45c9-ac57-b496c7e1dcd8","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/offline-node":"true"},"annotations":{"tombolo.dev/cluster":"c1df83e2-aa68-40f4-a102-e11f17c96ee5","tombolo.dev/hostname":"edge","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:17:08Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: edge
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      tombolo.dev/offline-node: "true"
      tombolo.dev/site: berlin
    name: edge
    resourceVersion: "365"
    uid: 3e82ea9f-c8e3-45c9-ac57-b496c7e1dcd8
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-09T01:17:11Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 3e82ea9f-c8e3-45c9-ac57-b496c7e1dcd8
    resourceVersion: "507"
    uid: 7bba7847-d6dc-4364-b86d-d4b77dd05ccd
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-09T01:19:43.829551Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-09T01:17:06Z"
    name: images
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: images
      uid: e9ddb883-c2a8-4620-8704-2ed02032fa7b
    resourceVersion: "508"
    uid: a5b88be7-cd46-422d-a3db-f15c34182039
  spec:
    holderIdentity: images
    leaseDurationSeconds: 40
    renewTime: "2027-01-09T01:19:44.396743Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-09T01:17:14Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 3e82ea9f-c8e3-45c9-ac57-b496c7e1dcd8
    resourceVersion: "291"
    uid: 628633ff-3ecf-4781-bca5-fb82850b5baf
  spec:
    holderIdentity: edge
sandboxes:
- created_at: 1799457519671163244
  id: 700c525ea5fc1bb7005d2caa5c4e9b5aa4284c0e2ebbc4b36933293b7a224ceb
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-8kkmk
    uid: e7045153-81c3-4fa8-8ea7-b78c97ee1314
- annotations:
    kubernetes.io/config.hash: 01b76d488a163adfdbea951f57406757
    kubernetes.io/config.seen: "2027-01-09T01:18:06.708774687Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799457491349143942
  id: 99e24b75aad08fffd1d418906f88683724bbd088c694a362e7ce72855e540ff9
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: 01b76d488a163adfdbea951f57406757
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-8kkmk
    uid: 01b76d488a163adfdbea951f57406757
- created_at: 1799457570578897898
  id: fd2ce19c98f491988f1d8975b4f8d7bd1187552c2fbd006e5234b1ef336e1762
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-8kkmk
    io.kubernetes.pod.uid: cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3
    tombolo.dev/cluster: c1df83e2-aa68-40f4-a102-e11f17c96ee5
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-8kkmk
    uid: cf670c26-a1f8-46d7-beec-d0bc7c3d6ab3
