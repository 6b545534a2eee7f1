# Written by TestCapture with release 0.9. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: dadb132b
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168736701798773
  id: 7552d98abcbfda6f9fd7227b046f46e36cf41f10970f68c532c21bc22c43daa5
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.211.0.1:37589/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
  state: 2
- annotations:
    io.kubernetes.container.hash: dadb132b
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168737577500520
  id: e2a9f0878f4be03b64e7de89d0135f2fddf32a3f15aecc67b365737ef8f4fe0f
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.211.0.1:37589/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168738301815556
  id: 9e51b200fe3f55b68bb71e6451399c071fe1310eb8f63ce2ff0cedbfeffdc877
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: 5bd2cb8a-9907-48da-bc7f-e6442023f85a
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: b30438cb6883255f79238124ed07482456908b40927a139e4ef658f1fb8622c5
  state: 1
- annotations:
    io.kubernetes.container.hash: dadb132b
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168769863171021
  id: b7dcc19f1bce076b3d64034848e4f3e316ce9fe6aa663af68df50bbefda5cc46
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.211.0.1:37589/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168735806162247
  id: fe231fa16c260a15b66315d71ce289ed1e96ce71ba4ee4b3510546103175b469
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: e6c3bd4a7c724104aa69c3e634a5df77
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 5afb68ee286b6d880d8b68f2b03aa58d6a63cbc47b5c84efd8d7fb9902f09dbc
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168736016339637
  id: abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168736460529281
  id: d714dab7257588af6119badd83626d6b9940278f7ebe9ecb55f8899ebab529c9
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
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
            "rootDir": "/tmp/tombolo-capture-0.9/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-lkk4n"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~local-volume/e2e-lkk4n-disk
      /tmp/tombolo-capture-0.9/hosts/edge/tombolo/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~nfs/share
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
    text: WLYW42JLZKEP65CB7JGESLSRHVJA7WLF6VQTBGSOFN4IFPRC2VJQ
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMTEuMC4xOjM3NTg5L2FwcCI6eyJzZWNyZXRzIjpbeyJuYW1lc3BhY2UiOiJlMmUtbGtrNG4iLCJuYW1lIjoicHVsbCIsInVpZCI6IjQ1YmE4MmIxLTQ3MDgtNDJjZC04YmNmLWYzMDcyZTc0N2MwNCJ9XX19"}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster c003d353-882c-4757-aec1-3930ee65e3cb

      RPG7GFGL2P6LFLGRXI77OGOKQQ VZAQ3H4OBJZTRM5B2BUPXVICZ3
      RPG7GFGL2P6LFLGRXI77OGOKQQ
  root/lock:
    perm: 384
    text: |
      616
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-lkk4n.svc.cluster.local.","front.e2e-lkk4n.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-a32ecac31c59f4fd54e80885a05b833b:
    perm: 384
    text: |-
      tombolo-offline 1 1 258bb88a4b2189148fbb80a1c38a260f83809e65200bce145edb8496563a078d
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-lkk4n","uid":"3eda7220-be10-4d6d-a66c-e9d86e793204","resourceVersion":"374","creationTimestamp":"2027-01-05T17:05:35Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-lkk4n-disk","storageClassName":"e2e-lkk4n","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:35Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-be3e79b936480490e5d3376e13790599:
    perm: 384
    text: |-
      tombolo-offline 1 1 663db4c5474a543f3d9bc9c4b4ffd73d22893b4b632609d5c5348a711bfe4845
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-lkk4n"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 6e71c8c39a79728bb9a388970c23af19fea8144fe4da63200f2fc660b3921adb
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKpBwoPMTAuMjExLjEyNC4wLzIyKg1jbHVzdGVyLmxvY2FsUhAxMC4yMTEuMC4zOjEwMjUwUhAxMC4yMTEuMC4zOjE2OTM5Wl8KLV9jbG9zZWQuX3RjcC5hcHAuZTJlLWxrazRuLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTUuYXBwLmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4YUVpXCi9fY2xvc2VkLl90Y3AuZnJvbnQuZTJlLWxrazRuLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLWxrazRuLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWl0KKl90Y3AuX3RjcC5hcHAuZTJlLWxrazRuLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTUuYXBwLmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aVAosX3RjcC5fdGNwLmZyb250LmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4YUFpdCipfdWRwLl91ZHAuYXBwLmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF91ZHAuX3VkcC5mcm9udC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuGFBaUgogYXBwLmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuGFFaUwogYXBwLmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WkoKImZyb250LmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1sa2s0bi5zdmMuY2x1c3Rlci5sb2NhbC4YUFpKCiJmcm9udC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtbGtrNG4uc3ZjLmNsdXN0ZXIubG9jYWwuGFEaewoLMTAuMjUxLjYwLjQKCzEwLjI1MS42MC41CgsxMC4yNTEuNjAuNhILMTAuMjUxLjYwLjQSCzEwLjI1MS42MC42Ih4KDQoLMTAuMjUxLjYwLjUSDQoLMTAuMjUxLjYwLjUyCzEwLjI1MS42MC40MgsxMC4yNTEuNjAuNigB","local":{"services":[{"protocol":6,"frontend":"10.211.125.232:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"c1ba547a-0bf7-400f-969b-bf468b2edb32","podName":"e2e-lkk4n/app","ready":true}]},{"protocol":17,"frontend":"10.211.125.232:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"c1ba547a-0bf7-400f-969b-bf468b2edb32","podName":"e2e-lkk4n/app","ready":true}]},{"protocol":6,"frontend":"10.211.125.232:81","endpoints":[{"address":"10.251.60.5","port":81,"pod":"c1ba547a-0bf7-400f-969b-bf468b2edb32","podName":"e2e-lkk4n/app","ready":true}]}],"names":{"10-251-60-5.app.e2e-lkk4n.svc.cluster.local.":[{"address":"10.251.60.5","pod":"c1ba547a-0bf7-400f-969b-bf468b2edb32","podName":"e2e-lkk4n/app","ready":true}],"app.e2e-lkk4n.svc.cluster.local.":[{"address":"10.251.60.5","pod":"c1ba547a-0bf7-400f-969b-bf468b2edb32","podName":"e2e-lkk4n/app","ready":true}],"front.e2e-lkk4n.svc.cluster.local.":[{"address":"10.211.125.232","ready":true}]}},"owners":{"10.251.60.4":"e6c3bd4a7c724104aa69c3e634a5df77","10.251.60.5":"c1ba547a-0bf7-400f-969b-bf468b2edb32","10.251.60.6":"5bd2cb8a-9907-48da-bc7f-e6442023f85a"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 b3492c57f6790504fa74602f47d035b0ea244a4425e547777abaac16b4d8596f
      {"version":1,"value":{"name":"edge","cluster":"c003d353-882c-4757-aec1-3930ee65e3cb","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.211.0.3"]}}
  root/offline/entries/secret-4b95fd66cb92e20d39366042d477bf33:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBiMzg4MjIzMGVjZGZlYjRjZDQwNTkyY2ViNGUzYmIzNDc4N2MxNDU1MzBiNzMzNjJiNmVmYTE3NDYyZWY5ZDA2CrRH0EESPKephjGEzjwpxgd9X/s3xkCd4jLqMxp4yviZdgmjNGnMWj7oxZ83mXmaK9+64awd8Y1mR9mScmHpHbSKL/R0kML2hzzaTrqte/AqVR7lTyTYT3ZR1G2R+YenDshqNlew5NL7Vb+gqtFgoOJWVodlpbedCtG5MuVRZprk9qqEGqJMBdxp0O79+V2jrcwzba7Nn/lWpQe9Ou4Xzum7DEWPpwE16vOQiOoCBagwOA==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 318df8344afea4633076d1d3e567f55bcce903471214dbee7d7167c068cb56cc
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"c003d353-882c-4757-aec1-3930ee65e3cb"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":16915}],"clusterIP":"10.211.124.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-f81f7fe61117bb37958d271b7dbb6f43:
    perm: 384
    text: |-
      tombolo-offline 1 1 cb6254e9f434fe97a41dae760812b9ce3bf5552f99cdfd8c647183977ce6f81b
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-lkk4n","uid":"0d7efcf0-3e0f-4aa2-90ab-17a800500f96"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-lkk4n","uid":"da53f260-6f08-4d05-9a87-ad699e4f9f28"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.211.125.232","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-402797826d4ff086b75041c97ca25fac:
    perm: 384
    text: |-
      tombolo-offline 1 1 3d8819b45edcc0fa33d743609454fa9645cbd4fe1605c9818a447ebaeb08eb9d
      {"version":1,"value":{"metadata":{"name":"e2e-lkk4n-disk","uid":"dc447e71-7b6f-40c5-b777-bcb6b585a95c","resourceVersion":"360","creationTimestamp":"2027-01-05T17:05:35Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:35Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-lkk4n","name":"disk","uid":"3eda7220-be10-4d6d-a66c-e9d86e793204","apiVersion":"v1","resourceVersion":"358"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-lkk4n","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:05:35Z"}}}
  root/offline/journal/c1ba547a-0bf7-400f-969b-bf468b2edb32:
    perm: 384
    text: |-
      tombolo-offline 1 1 53f1fa5ef4728f37b0013bc4b5bc8ce24479df1a4c27756cb16e9bfa46b80ebe
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-lkk4n","uid":"c1ba547a-0bf7-400f-969b-bf468b2edb32"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:06:09Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:06:09Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:35Z"}],"hostIP":"10.211.0.3","hostIPs":[{"ip":"10.211.0.3"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:05:35Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:05:36Z","finishedAt":"2027-01-05T17:05:36Z","containerID":"containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:05:36Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://d714dab7257588af6119badd83626d6b9940278f7ebe9ecb55f8899ebab529c9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:06:09Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:05:37Z","finishedAt":"2027-01-05T17:05:39Z","containerID":"containerd://e2a9f0878f4be03b64e7de89d0135f2fddf32a3f15aecc67b365737ef8f4fe0f"}},"ready":true,"restartCount":2,"image":"10.211.0.1:37589/app:1","imageID":"10.211.0.1:37589/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://b7dcc19f1bce076b3d64034848e4f3e316ce9fe6aa663af68df50bbefda5cc46","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/.heartbeat:
    perm: 384
    text: '{"version":1,"value":{"nodeTime":"2027-01-05T17:05:38.771822341Z","elapsed":0,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12648673145412}}}'
  root/offline/memory/token-88a7daf6176e01843b2847604578807e:
    perm: 384
    text: |-
      tombolo-offline 1 0 b068224149f17c8278e83471efc83bf718ae771e47385fdc5c474cb0b2f11bb3
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IlloZkZ3bEhHYlZyY2lSejZTdjZjWlljc0VvNmN5Qy1TaE1nd25yQkkwdncifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMzM1LCJpYXQiOjE3OTkxNjg3MzUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZTU2NDE0ZTItODQ0OC00NGJkLTkyOTUtY2JmMjcwZWQ1ZTQxIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtbGtrNG4iLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiYjIzZjI0YjAtZjQ2Mi00OWIxLTgwMGYtMmM2MjI1OGM0ZjFlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYzFiYTU0N2EtMGJmNy00MDBmLTk2OWItYmY0NjhiMmVkYjMyIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZWRmMzA1MjEtZDZkOS00MTcxLTkzYmUtZWZiMDNmYzUzYmMzIn19LCJuYmYiOjE3OTkxNjg3MzUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtbGtrNG46ZGVmYXVsdCJ9.jaN7s-rwL7GUH93roRt3WgTzAixZhmoE1VnJdI7lL1WDSKDVlYHG9NUwl629xU81xtQltxW5n2ow4wO79CPb3A"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 582f0e6026e6185f11aad81b69ff19075a99d1603737f3e7827aee92ff52bd5d
      {"version":1,"value":{"owner":"node edge of cluster c003d353-882c-4757-aec1-3930ee65e3cb","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:05:38.771822341Z","elapsed":30998787115,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12679671932527}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/containers/main/termination-log-0:
    perm: 438
  root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.6\thooked\n"
  ? root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/hooks/9e51b200fe3f55b68bb71e6451399c071fe1310eb8f63ce2ff0cedbfeffdc877.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:05:38.469326882Z","leavesAnswer":true,"uptime":12648360084542,"endedAt":"2027-01-05T17:05:38.547007584Z","exitCode":0}'
  ? root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/hooks/9e51b200fe3f55b68bb71e6451399c071fe1310eb8f63ce2ff0cedbfeffdc877.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:05:38.595501917Z","leavesAnswer":true,"uptime":12648486259827,"endedAt":"2027-01-05T17:05:38.652794799Z","exitCode":0}'
  root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 28c22739385e8a8146bb78860079824dccb5b18f392387b73d46ba475621bf99
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-lkk4n","uid":"5bd2cb8a-9907-48da-bc7f-e6442023f85a","generation":2,"creationTimestamp":"2027-01-05T17:05:37Z","deletionTimestamp":"2027-01-05T18:05:38Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:38Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:37Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:38Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:38Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:37Z"}],"hostIP":"10.211.0.3","hostIPs":[{"ip":"10.211.0.3"}],"podIP":"10.251.60.6","podIPs":[{"ip":"10.251.60.6"}],"startTime":"2027-01-05T17:05:37Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:38Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://9e51b200fe3f55b68bb71e6451399c071fe1310eb8f63ce2ff0cedbfeffdc877","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/5bd2cb8a-9907-48da-bc7f-e6442023f85a/volumes:
    dir: true
    perm: 488
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/containers/init/termination-log-0:
    perm: 438
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/containers/main/termination-log-0:
    perm: 438
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/containers/main/termination-log-1:
    perm: 438
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/containers/main/termination-log-2:
    perm: 438
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.5\tapp\n"
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 ec807df8ea9ac0550cf59be53a7c07648c9ace34eb39d69347de81d139888f9f
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-lkk4n","uid":"c1ba547a-0bf7-400f-969b-bf468b2edb32","generation":1,"creationTimestamp":"2027-01-05T17:05:35Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.211.0.1:37589/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:37Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:37Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:35Z"}],"hostIP":"10.211.0.3","hostIPs":[{"ip":"10.211.0.3"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:05:35Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:05:36Z","finishedAt":"2027-01-05T17:05:36Z","containerID":"containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:05:36Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://d714dab7257588af6119badd83626d6b9940278f7ebe9ecb55f8899ebab529c9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:37Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:05:36Z","finishedAt":"2027-01-05T17:05:37Z","containerID":"containerd://7552d98abcbfda6f9fd7227b046f46e36cf41f10970f68c532c21bc22c43daa5"}},"ready":true,"restartCount":1,"image":"10.211.0.1:37589/app:1","imageID":"10.211.0.1:37589/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://e2a9f0878f4be03b64e7de89d0135f2fddf32a3f15aecc67b365737ef8f4fe0f","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n/disk","given":true}'
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_05_35.2476538731/course:
    perm: 420
    text: north
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_05_35.2476538731
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~local-volume/e2e-lkk4n-disk:
    dir: true
    perm: 493
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~projected/token/..2027_01_05_17_05_35.3186443347/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IlloZkZ3bEhHYlZyY2lSejZTdjZjWlljc0VvNmN5Qy1TaE1nd25yQkkwdncifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMzM1LCJpYXQiOjE3OTkxNjg3MzUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZTU2NDE0ZTItODQ0OC00NGJkLTkyOTUtY2JmMjcwZWQ1ZTQxIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtbGtrNG4iLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiYjIzZjI0YjAtZjQ2Mi00OWIxLTgwMGYtMmM2MjI1OGM0ZjFlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYzFiYTU0N2EtMGJmNy00MDBmLTk2OWItYmY0NjhiMmVkYjMyIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZWRmMzA1MjEtZDZkOS00MTcxLTkzYmUtZWZiMDNmYzUzYmMzIn19LCJuYmYiOjE3OTkxNjg3MzUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtbGtrNG46ZGVmYXVsdCJ9.jaN7s-rwL7GUH93roRt3WgTzAixZhmoE1VnJdI7lL1WDSKDVlYHG9NUwl629xU81xtQltxW5n2ow4wO79CPb3A
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_05_35.3186443347
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_05_35.972943487/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_05_35.972943487
  root/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/e6c3bd4a7c724104aa69c3e634a5df77/containers/main/termination-log-0:
    perm: 438
  root/pods/e6c3bd4a7c724104aa69c3e634a5df77/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\tstatic-edge\n"
  root/pods/e6c3bd4a7c724104aa69c3e634a5df77/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 d36ca8d4eb29a9d077761b2ce0e5f23b752250f1aef77571bbdda2e7f8f169b6
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-lkk4n","uid":"e6c3bd4a7c724104aa69c3e634a5df77","creationTimestamp":"2027-01-05T17:05:34Z","annotations":{"kubernetes.io/config.hash":"e6c3bd4a7c724104aa69c3e634a5df77","kubernetes.io/config.seen":"2027-01-05T17:05:34.891001529Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:35Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:34Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:36Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:34Z"}],"hostIP":"10.211.0.3","hostIPs":[{"ip":"10.211.0.3"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:05:34Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:36Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://fe231fa16c260a15b66315d71ce289ed1e96ce71ba4ee4b3510546103175b469","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/e6c3bd4a7c724104aa69c3e634a5df77/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-5.app.e2e-lkk4n.svc.cluster.local.":null,"app.e2e-lkk4n.svc.cluster.local.":null,"front.e2e-lkk4n.svc.cluster.local.":["10.211.125.232"]},"srv":{"_closed._tcp.front.e2e-lkk4n.svc.cluster.local.":[{"target":"front.e2e-lkk4n.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-lkk4n.svc.cluster.local.":[{"target":"front.e2e-lkk4n.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-lkk4n.svc.cluster.local.":[{"target":"front.e2e-lkk4n.svc.cluster.local.","port":80}],"front.e2e-lkk4n.svc.cluster.local.":[{"target":"front.e2e-lkk4n.svc.cluster.local.","port":80},{"target":"front.e2e-lkk4n.svc.cluster.local.","port":81}]},"services":{"app.e2e-lkk4n.svc.cluster.local.":true,"front.e2e-lkk4n.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":6}'
  run/tombolo/pods/4-5afb68ee286b6d880d8b68f2b03aa58d6a63cbc47b5c84efd8d7fb9902f09dbc:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"e6c3bd4a7c724104aa69c3e634a5df77"}}'
  run/tombolo/pods/5-d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.5"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"c1ba547a-0bf7-400f-969b-bf468b2edb32"}}'
  run/tombolo/pods/6-b30438cb6883255f79238124ed07482456908b40927a139e4ef658f1fb8622c5:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.6"],"uid":"5bd2cb8a-9907-48da-bc7f-e6442023f85a"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.9/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
  shutdown/pods/c1ba547a-0bf7-400f-969b-bf468b2edb32/interrupted.json:
    perm: 384
    text: '{"version":1,"containers":["d714dab7257588af6119badd83626d6b9940278f7ebe9ecb55f8899ebab529c9","b7dcc19f1bce076b3d64034848e4f3e316ce9fe6aa663af68df50bbefda5cc46"]}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:05:35Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-lkk4n
    resourceVersion: "486"
    uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.211.0.1:37589/app:1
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
        path: /tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n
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
      lastTransitionTime: "2027-01-05T17:05:36Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:36Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:37Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:37Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:35Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e2a9f0878f4be03b64e7de89d0135f2fddf32a3f15aecc67b365737ef8f4fe0f
      image: 10.211.0.1:37589/app:1
      imageID: 10.211.0.1:37589/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://7552d98abcbfda6f9fd7227b046f46e36cf41f10970f68c532c21bc22c43daa5
          exitCode: 7
          finishedAt: "2027-01-05T17:05:37Z"
          reason: Error
          startedAt: "2027-01-05T17:05:36Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:05:37Z"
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
    hostIP: 10.211.0.3
    hostIPs:
    - ip: 10.211.0.3
    initContainerStatuses:
    - containerID: containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426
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
          containerID: containerd://abb329db10c507cc8b620c2b885d31714c5dd3cc7f9f21831f8c05ddb2449426
          exitCode: 0
          finishedAt: "2027-01-05T17:05:36Z"
          reason: Completed
          startedAt: "2027-01-05T17:05:36Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://d714dab7257588af6119badd83626d6b9940278f7ebe9ecb55f8899ebab529c9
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
          startedAt: "2027-01-05T17:05:36Z"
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
    startTime: "2027-01-05T17:05:35Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:05:37Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:05:38Z"
    generation: 2
    name: hooked
    namespace: e2e-lkk4n
    resourceVersion: "507"
    uid: 5bd2cb8a-9907-48da-bc7f-e6442023f85a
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
      lastTransitionTime: "2027-01-05T17:05:38Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:37Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:38Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:38Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:37Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://9e51b200fe3f55b68bb71e6451399c071fe1310eb8f63ce2ff0cedbfeffdc877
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
          startedAt: "2027-01-05T17:05:38Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.211.0.3
    hostIPs:
    - ip: 10.211.0.3
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.6
    podIPs:
    - ip: 10.251.60.6
    qosClass: BestEffort
    startTime: "2027-01-05T17:05:37Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: e6c3bd4a7c724104aa69c3e634a5df77
      kubernetes.io/config.mirror: e6c3bd4a7c724104aa69c3e634a5df77
      kubernetes.io/config.seen: "2027-01-05T17:05:34.891001529Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:05:34Z"
    generation: 1
    name: static-edge
    namespace: e2e-lkk4n
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: b23f24b0-f462-49b1-800f-2c62258c4f1e
    resourceVersion: "395"
    uid: 6a849437-8164-40dd-9e10-38febf9b9c90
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
        path: /tmp/tombolo-capture-0.9/hosts/edge/marks/e2e-lkk4n
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:35Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:34Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:36Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:36Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:34Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://fe231fa16c260a15b66315d71ce289ed1e96ce71ba4ee4b3510546103175b469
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
          startedAt: "2027-01-05T17:05:36Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.211.0.3
    hostIPs:
    - ip: 10.211.0.3
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:05:34Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:05:35Z"
    name: chart
    namespace: e2e-lkk4n
    resourceVersion: "356"
    uid: 094aec95-0931-4cfd-af2e-623455dd7570
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:05:34Z"
    name: credentials
    namespace: e2e-lkk4n
    resourceVersion: "344"
    uid: 0a098cf4-c540-414d-978e-ff334e74c8ac
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjExLjAuMTozNzU4OSI6IHsidXNlcm5hbWUiOiAiZmVycnkiLCAicGFzc3dvcmQiOiAicGFzc3dvcmQifX19
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:05:34Z"
    name: pull
    namespace: e2e-lkk4n
    resourceVersion: "341"
    uid: 45ba82b1-4708-42cd-8bcf-f3072e747c04
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:05:35Z"
    name: app
    namespace: e2e-lkk4n
    resourceVersion: "364"
    uid: 0d7efcf0-3e0f-4aa2-90ab-17a800500f96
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
    creationTimestamp: "2027-01-05T17:05:35Z"
    name: front
    namespace: e2e-lkk4n
    resourceVersion: "366"
    uid: da53f260-6f08-4d05-9a87-ad699e4f9f28
  spec:
    clusterIP: 10.211.125.232
    clusterIPs:
    - 10.211.125.232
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
      tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e5ce7f55c23c11e0336aedbbba481b1142b28399
      tombolo.dev/peer: '{"version":1,"key":"C1KUQgybgEPLTW3uhrSJRxXZiSiZftUv6C2XzyokLG0","podCIDRs":["10.251.60.0/24"],"address":"10.211.0.1:16942","siteAddress":"10.211.0.3","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"b23f24b0-f462-49b1-800f-2c62258c4f1e","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"c003d353-882c-4757-aec1-3930ee65e3cb","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:26Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: edge
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      tombolo.dev/site: berlin
    name: edge
    resourceVersion: "402"
    uid: b23f24b0-f462-49b1-800f-2c62258c4f1e
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:26Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: b23f24b0-f462-49b1-800f-2c62258c4f1e
    resourceVersion: "335"
    uid: 6b8d7971-27ba-4bca-b066-739329c8b62f
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:33.250324Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:30Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: f37873f2-ed9b-4307-ab47-6db2d0679031
    resourceVersion: "312"
    uid: a013a9dc-f042-4075-b6a5-487535cd6dcf
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:30.736683Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:05:26Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: b23f24b0-f462-49b1-800f-2c62258c4f1e
    resourceVersion: "301"
    uid: d9360acf-0529-4652-9dd0-ac5edb55aead
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:35Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: 66cf7281-f7aa-474b-80c5-4faf3a622e03
    resourceVersion: "353"
    uid: a848dd6b-9388-45a3-b982-8372345b1cc4
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:35.022703Z"
sandboxes:
- annotations:
    kubernetes.io/config.hash: e6c3bd4a7c724104aa69c3e634a5df77
    kubernetes.io/config.seen: "2027-01-05T17:05:34.891001529Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168735366094832
  id: 5afb68ee286b6d880d8b68f2b03aa58d6a63cbc47b5c84efd8d7fb9902f09dbc
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: e6c3bd4a7c724104aa69c3e634a5df77
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-lkk4n
    uid: e6c3bd4a7c724104aa69c3e634a5df77
- created_at: 1799168735632702376
  id: d2c8f8ca7d5e4d8b307ef27659833e89eeb34363b7b2332230a4dc319534ed39
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-lkk4n
    uid: c1ba547a-0bf7-400f-969b-bf468b2edb32
- created_at: 1799168738077103051
  id: b30438cb6883255f79238124ed07482456908b40927a139e4ef658f1fb8622c5
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-lkk4n
    io.kubernetes.pod.uid: 5bd2cb8a-9907-48da-bc7f-e6442023f85a
    tombolo.dev/cluster: c003d353-882c-4757-aec1-3930ee65e3cb
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-lkk4n
    uid: 5bd2cb8a-9907-48da-bc7f-e6442023f85a
