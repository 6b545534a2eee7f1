# Written by TestCapture with release 0.7. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168696397646048
  id: 3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168696835806517
  id: 614b3d0c0717ad3a88e36240a57b67bccf8b57c4952e30aa8162f6f552102403
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  state: 1
- annotations:
    io.kubernetes.container.hash: 34bfbb61
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168697275020671
  id: e4ec9bc10f295b8984aec2b7ea592a153b478ee377562c6d2c55d749516bc842
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.217.0.1:45221/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  state: 2
- annotations:
    io.kubernetes.container.hash: 34bfbb61
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168698130020509
  id: 83e18d7a9b97c0ee92b0bb3449ab53821c97d4321b39b6fda63178ea9a29fad4
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.217.0.1:45221/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168698953699075
  id: b0299f275e3b0f3f63b9bad85b42dae10de8ce1be73299532cbca1f0b3c8034b
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 18d1bdcc-3602-4c16-954d-2ea297c11ef3
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 94c2898ffb3d0c25070bbdbe2327b7244f797550a4b7ffefb1b50daeea75cbc1
  state: 1
- annotations:
    io.kubernetes.container.hash: 34bfbb61
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168729626811327
  id: 3e5f2b8ce7070f4323b74268a8907c21c4ef46fdfbe7a0fdc60fd52c7a650ae3
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.217.0.1:45221/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168694968301427
  id: 4acc9376bc0ba618442ce14bf23c748ec063bfd0418ba75d23812c7842789065
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 6378e27ca59c6a8926bf9f8c8e0551b3
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 9b3912c4dcb3160c909d933bd032758f2ddb163fbf6feef1f065de8675922b0f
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
            "rootDir": "/tmp/tombolo-capture-0.7/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-jrwjh"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~local-volume/e2e-jrwjh-disk
      /tmp/tombolo-capture-0.7/hosts/edge/tombolo/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~nfs/share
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
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.3:8080\n\t}\n\n\tchain
      output {\n\t\ttype nat hook output priority -100; policy accept;\n\t\tmeta mark
      & 0x00000040 != 0x00000000 ip daddr 127.0.0.53 accept\n\t\tjump only-local\n\t\tudp
      dport 8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.3:8080\n\t}\n}\n"
  offline-key:
    perm: 384
    text: ZRXM3JUTCOYHHMDHE3PQPNCU3FUBYROKCBBFSNK5T43VV5MSKJ7G
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMTcuMC4xOjQ1MjIxL2FwcCI6eyJzZWNyZXRzIjpbeyJuYW1lc3BhY2UiOiJlMmUtanJ3amgiLCJuYW1lIjoicHVsbCIsInVpZCI6ImZmNmZjYzgwLTBjZmUtNDc0Ny1iZTJlLThmNTYzNTg5ZGIwZCJ9XX19"}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7

      UH6CDAFUKCKEPEDBMS4CB4TS3B ASPE4ZMERK35I3RTULU4UVWAAP
      UH6CDAFUKCKEPEDBMS4CB4TS3B
  root/lock:
    perm: 384
    text: |
      25595
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["front.e2e-jrwjh.svc.cluster.local.","kubernetes.default.svc.cluster.local.","app.e2e-jrwjh.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-fea2b3bb06bab5e03e993afe8311b5ec:
    perm: 384
    text: |-
      tombolo-offline 1 1 629198ffd2e427d23f30fd7d3b812c10dc96a1d5ed6f8e6615c76e4f15229d03
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-jrwjh","uid":"134ad0e5-404e-4712-bcc5-9c8fe19de9c4","resourceVersion":"376","creationTimestamp":"2027-01-05T17:04:55Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-jrwjh-disk","storageClassName":"e2e-jrwjh","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:55Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-28c77f8808ac0cb83dc57d964a244010:
    perm: 384
    text: |-
      tombolo-offline 1 1 9189f7f3df4cef807a03b4960d2501a7a0e39528aeddc4a83b7749dcd6af1ea4
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-jrwjh"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 4993388be6b3cc17fa41566b4438ae0417fca2520ad77a4db71d90edb9748608
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKpBwoPMTAuMjE3LjEyNC4wLzIyKg1jbHVzdGVyLmxvY2FsUhAxMC4yMTcuMC4zOjEwMjUwUhAxMC4yMTcuMC4zOjE2OTI5Wl8KLV9jbG9zZWQuX3RjcC5hcHAuZTJlLWpyd2poLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTMuYXBwLmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4YUVpXCi9fY2xvc2VkLl90Y3AuZnJvbnQuZTJlLWpyd2poLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLWpyd2poLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWl0KKl90Y3AuX3RjcC5hcHAuZTJlLWpyd2poLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTMuYXBwLmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aVAosX3RjcC5fdGNwLmZyb250LmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpdCipfdWRwLl91ZHAuYXBwLmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF91ZHAuX3VkcC5mcm9udC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuGFBaUgogYXBwLmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuGFFaUwogYXBwLmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WkoKImZyb250LmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1qcndqaC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpKCiJmcm9udC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtanJ3amguc3ZjLmNsdXN0ZXIubG9jYWwuGFEaewoLMTAuMjUxLjYwLjIKCzEwLjI1MS42MC4zCgsxMC4yNTEuNjAuNBILMTAuMjUxLjYwLjISCzEwLjI1MS42MC40Ih4KDQoLMTAuMjUxLjYwLjMSDQoLMTAuMjUxLjYwLjMyCzEwLjI1MS42MC4yMgsxMC4yNTEuNjAuNCgB","local":{"services":[{"protocol":6,"frontend":"10.217.125.68:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","podName":"e2e-jrwjh/app","ready":true}]},{"protocol":17,"frontend":"10.217.125.68:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","podName":"e2e-jrwjh/app","ready":true}]},{"protocol":6,"frontend":"10.217.125.68:81","endpoints":[{"address":"10.251.60.3","port":81,"pod":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","podName":"e2e-jrwjh/app","ready":true}]}],"names":{"10-251-60-3.app.e2e-jrwjh.svc.cluster.local.":[{"address":"10.251.60.3","pod":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","podName":"e2e-jrwjh/app","ready":true}],"app.e2e-jrwjh.svc.cluster.local.":[{"address":"10.251.60.3","pod":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","podName":"e2e-jrwjh/app","ready":true}],"front.e2e-jrwjh.svc.cluster.local.":[{"address":"10.217.125.68","ready":true}]}},"owners":{"10.251.60.2":"6378e27ca59c6a8926bf9f8c8e0551b3","10.251.60.3":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","10.251.60.4":"18d1bdcc-3602-4c16-954d-2ea297c11ef3"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 715469daaf444b68e6bdf5fdcd0e8d7d5ef53da0976a4bca7bd2545d79e3785b
      {"version":1,"value":{"name":"edge","cluster":"cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.217.0.3"]}}
  root/offline/entries/secret-f0b5bc953a680339178cd9cb76d899b1:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiAxMmJhOTM3NDllN2ZiYjI1MDAzMjU3Y2Q3MmIyODFkYmEyZDBiZjRjMzQ5MjM4NzZiZjNhOGYzMTM3NDA4ZWJhCq+U6y6LJwU/Dtf+w/Oqzx2kPr8SvAanHvwrvAuyN7Mv673g5jJUbVZxa31Vt2l3YTrBn88J4RTgeMvPMnmwsIbInvt6OQ0AwY8ZUtmchoDWFWCiVjdgww/FvcBM5FSPp7gs8CHjk1Hn/uyfjFcn4BcpWLhjL9PJh3TDhPur6POfXi9Vl8wjoRnZMpmC3NOc2YBUWNUX7dKCoy4qQ3AtQlvGvgqtZMe0gF+BsoPPCoFaBA==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 749a5c97791b63279116777dd5571e545e73903d6404869edbff34cd5a1d00cb
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":16903}],"clusterIP":"10.217.124.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-abd36455a3361de64a22a3846304b39b:
    perm: 384
    text: |-
      tombolo-offline 1 1 e1343768b0c11fd98edf0b5834643abff0414ac57c37990a4753eabca3dad429
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-jrwjh","uid":"72421335-c19c-44c7-9e23-0b48efc5dd68"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-jrwjh","uid":"9a34f861-3761-4bcd-a8b7-a2e5b3287e8b"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.217.125.68","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-8bf10ddc49fce33d5e36d442bf9d37fb:
    perm: 384
    text: |-
      tombolo-offline 1 1 49a3190c1f948466f487437a3466bad83dfe47cd5bd57f2c9e8374ca4893b91c
      {"version":1,"value":{"metadata":{"name":"e2e-jrwjh-disk","uid":"4cc2846d-7131-4752-9378-5501452ff322","resourceVersion":"355","creationTimestamp":"2027-01-05T17:04:55Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-jrwjh","name":"disk","uid":"134ad0e5-404e-4712-bcc5-9c8fe19de9c4","apiVersion":"v1","resourceVersion":"353"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-jrwjh","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:04:55Z"}}}
  root/offline/journal/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8:
    perm: 384
    text: |-
      tombolo-offline 1 1 d45feaab9d6284a9670951de00e0cdd29297973c838f4b2fb83b5c0a32ddd72a
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-jrwjh","uid":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:56Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:57Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:29Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:29Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:55Z"}],"hostIP":"10.217.0.3","hostIPs":[{"ip":"10.217.0.3"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:04:55Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:56Z","finishedAt":"2027-01-05T17:04:56Z","containerID":"containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:57Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://614b3d0c0717ad3a88e36240a57b67bccf8b57c4952e30aa8162f6f552102403","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:29Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:58Z","finishedAt":"2027-01-05T17:05:00Z","containerID":"containerd://83e18d7a9b97c0ee92b0bb3449ab53821c97d4321b39b6fda63178ea9a29fad4"}},"ready":true,"restartCount":2,"image":"10.217.0.1:45221/app:1","imageID":"10.217.0.1:45221/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://3e5f2b8ce7070f4323b74268a8907c21c4ef46fdfbe7a0fdc60fd52c7a650ae3","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/.heartbeat:
    perm: 384
    text: '{"version":1,"value":{"nodeTime":"2027-01-05T17:04:59.456458205Z","elapsed":0,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12609358607034}}}'
  root/offline/memory/token-eeb4f904586bb409fb4847f24a6cee29:
    perm: 384
    text: |-
      tombolo-offline 1 0 5cd0e0e95d688b5bacfc8ff11aa8aae9ce35d981c75ce3e99ce83c984931d6a8
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IkU2TC1naUZmX2stQXo1RXk3b1RGRV95cjNXLTZydnJmc2xFTTZaWWstT1UifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjk1LCJpYXQiOjE3OTkxNjg2OTUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZWJiZGVkNDctZjkxZi00YmU1LWE4MWYtMjAxYjYyYmI0NDlmIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtanJ3amgiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMGJmYThiNDItYWFjYS00ZTY3LWI0YTYtY2RhMTJkOGRjODg4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiMTliNDFhYTktNjBjNC00MGIxLWIxN2UtZmRhZGFhMWRmMWM4In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMjgxNzI0ODktNzQzMy00ZTFjLWFmNjEtMjJjMmEwOGRjZTg0In19LCJuYmYiOjE3OTkxNjg2OTUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtanJ3amg6ZGVmYXVsdCJ9.jItQ5S3D8RIIsap11_WLiIv2DcRBu9H2wDwjcxFv57Eu4mVKDcdsccMtSDG_GAvi-lgkbQvLNNhA61Zbf2gLOw"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 6b21ac7676916bd80db2dc6af941237cc70ea7ceaaf47dcf9505d632fe5157ae
      {"version":1,"value":{"owner":"node edge of cluster cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:04:59.456458205Z","elapsed":30044693784,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12639403300818}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/containers/main/termination-log-0:
    perm: 438
  root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\thooked\n"
  ? root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/hooks/b0299f275e3b0f3f63b9bad85b42dae10de8ce1be73299532cbca1f0b3c8034b.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:59.14620542Z","leavesAnswer":true,"uptime":12609036963620,"endedAt":"2027-01-05T17:04:59.222991093Z","exitCode":0}'
  ? root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/hooks/b0299f275e3b0f3f63b9bad85b42dae10de8ce1be73299532cbca1f0b3c8034b.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:59.256441547Z","leavesAnswer":true,"uptime":12609147201781,"endedAt":"2027-01-05T17:04:59.333134597Z","exitCode":0}'
  root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 8330db3a38159e0d218e8d8be794edc77dba432c25bfdf6a43fb492c6be6c959
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-jrwjh","uid":"18d1bdcc-3602-4c16-954d-2ea297c11ef3","generation":2,"creationTimestamp":"2027-01-05T17:04:58Z","deletionTimestamp":"2027-01-05T18:04:59Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:59Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:58Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:59Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:59Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:58Z"}],"hostIP":"10.217.0.3","hostIPs":[{"ip":"10.217.0.3"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:04:58Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:59Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://b0299f275e3b0f3f63b9bad85b42dae10de8ce1be73299532cbca1f0b3c8034b","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/18d1bdcc-3602-4c16-954d-2ea297c11ef3/volumes:
    dir: true
    perm: 488
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/containers/init/termination-log-0:
    perm: 438
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/containers/main/termination-log-0:
    perm: 438
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/containers/main/termination-log-1:
    perm: 438
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/containers/main/termination-log-2:
    perm: 438
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.3\tapp\n"
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 e3f153f788a18fd47f3c10439bcbbc5b9d4c7309d2529ced40d064003f3e0278
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-jrwjh","uid":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8","generation":1,"creationTimestamp":"2027-01-05T17:04:55Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.217.0.1:45221/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:56Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:57Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:58Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:58Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:55Z"}],"hostIP":"10.217.0.3","hostIPs":[{"ip":"10.217.0.3"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:04:55Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:56Z","finishedAt":"2027-01-05T17:04:56Z","containerID":"containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:57Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://614b3d0c0717ad3a88e36240a57b67bccf8b57c4952e30aa8162f6f552102403","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:58Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:57Z","finishedAt":"2027-01-05T17:04:57Z","containerID":"containerd://e4ec9bc10f295b8984aec2b7ea592a153b478ee377562c6d2c55d749516bc842"}},"ready":true,"restartCount":1,"image":"10.217.0.1:45221/app:1","imageID":"10.217.0.1:45221/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://83e18d7a9b97c0ee92b0bb3449ab53821c97d4321b39b6fda63178ea9a29fad4","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh/disk","given":true}'
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_04_55.1148996355/course:
    perm: 420
    text: north
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_04_55.1148996355
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~local-volume/e2e-jrwjh-disk:
    dir: true
    perm: 493
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~projected/token/..2027_01_05_17_04_55.1635653520/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IkU2TC1naUZmX2stQXo1RXk3b1RGRV95cjNXLTZydnJmc2xFTTZaWWstT1UifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjk1LCJpYXQiOjE3OTkxNjg2OTUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZWJiZGVkNDctZjkxZi00YmU1LWE4MWYtMjAxYjYyYmI0NDlmIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtanJ3amgiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMGJmYThiNDItYWFjYS00ZTY3LWI0YTYtY2RhMTJkOGRjODg4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiMTliNDFhYTktNjBjNC00MGIxLWIxN2UtZmRhZGFhMWRmMWM4In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMjgxNzI0ODktNzQzMy00ZTFjLWFmNjEtMjJjMmEwOGRjZTg0In19LCJuYmYiOjE3OTkxNjg2OTUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtanJ3amg6ZGVmYXVsdCJ9.jItQ5S3D8RIIsap11_WLiIv2DcRBu9H2wDwjcxFv57Eu4mVKDcdsccMtSDG_GAvi-lgkbQvLNNhA61Zbf2gLOw
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_04_55.1635653520
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_04_55.668145544/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_04_55.668145544
  root/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/6378e27ca59c6a8926bf9f8c8e0551b3/containers/main/termination-log-0:
    perm: 438
  root/pods/6378e27ca59c6a8926bf9f8c8e0551b3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.2\tstatic-edge\n"
  root/pods/6378e27ca59c6a8926bf9f8c8e0551b3/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 cfeee9eb5dbdaf5ff671ef4af60c7e6da2a0bd7e69bb665088e871114c1400c3
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-jrwjh","uid":"6378e27ca59c6a8926bf9f8c8e0551b3","creationTimestamp":"2027-01-05T17:04:54Z","annotations":{"kubernetes.io/config.hash":"6378e27ca59c6a8926bf9f8c8e0551b3","kubernetes.io/config.seen":"2027-01-05T17:04:54.423946099Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:54Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:54Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:55Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:55Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:54Z"}],"hostIP":"10.217.0.3","hostIPs":[{"ip":"10.217.0.3"}],"podIP":"10.251.60.2","podIPs":[{"ip":"10.251.60.2"}],"startTime":"2027-01-05T17:04:54Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:55Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://4acc9376bc0ba618442ce14bf23c748ec063bfd0418ba75d23812c7842789065","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/6378e27ca59c6a8926bf9f8c8e0551b3/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-3.app.e2e-jrwjh.svc.cluster.local.":null,"app.e2e-jrwjh.svc.cluster.local.":null,"front.e2e-jrwjh.svc.cluster.local.":["10.217.125.68"]},"srv":{"_closed._tcp.front.e2e-jrwjh.svc.cluster.local.":[{"target":"front.e2e-jrwjh.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-jrwjh.svc.cluster.local.":[{"target":"front.e2e-jrwjh.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-jrwjh.svc.cluster.local.":[{"target":"front.e2e-jrwjh.svc.cluster.local.","port":80}],"front.e2e-jrwjh.svc.cluster.local.":[{"target":"front.e2e-jrwjh.svc.cluster.local.","port":80},{"target":"front.e2e-jrwjh.svc.cluster.local.","port":81}]},"services":{"app.e2e-jrwjh.svc.cluster.local.":true,"front.e2e-jrwjh.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-9b3912c4dcb3160c909d933bd032758f2ddb163fbf6feef1f065de8675922b0f:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.2"],"uid":"6378e27ca59c6a8926bf9f8c8e0551b3"}}'
  run/tombolo/pods/3-38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"19b41aa9-60c4-40b1-b17e-fdadaa1df1c8"}}'
  run/tombolo/pods/4-94c2898ffb3d0c25070bbdbe2327b7244f797550a4b7ffefb1b50daeea75cbc1:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"18d1bdcc-3602-4c16-954d-2ea297c11ef3"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.7/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
  shutdown/pods/19b41aa9-60c4-40b1-b17e-fdadaa1df1c8/interrupted.json:
    perm: 384
    text: '{"version":1,"containers":["3e5f2b8ce7070f4323b74268a8907c21c4ef46fdfbe7a0fdc60fd52c7a650ae3","614b3d0c0717ad3a88e36240a57b67bccf8b57c4952e30aa8162f6f552102403"]}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:55Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-jrwjh
    resourceVersion: "459"
    uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.217.0.1:45221/app:1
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
        path: /tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh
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
      lastTransitionTime: "2027-01-05T17:04:56Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:57Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:58Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:58Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:55Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://83e18d7a9b97c0ee92b0bb3449ab53821c97d4321b39b6fda63178ea9a29fad4
      image: 10.217.0.1:45221/app:1
      imageID: 10.217.0.1:45221/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://e4ec9bc10f295b8984aec2b7ea592a153b478ee377562c6d2c55d749516bc842
          exitCode: 7
          finishedAt: "2027-01-05T17:04:57Z"
          reason: Error
          startedAt: "2027-01-05T17:04:57Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:04:58Z"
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
    hostIP: 10.217.0.3
    hostIPs:
    - ip: 10.217.0.3
    initContainerStatuses:
    - containerID: containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90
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
          containerID: containerd://3ec2dd1260120acb09b7040661529c7aca11fa3ca4038397cc8869a890440d90
          exitCode: 0
          finishedAt: "2027-01-05T17:04:56Z"
          reason: Completed
          startedAt: "2027-01-05T17:04:56Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://614b3d0c0717ad3a88e36240a57b67bccf8b57c4952e30aa8162f6f552102403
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
          startedAt: "2027-01-05T17:04:57Z"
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
    podIP: 10.251.60.3
    podIPs:
    - ip: 10.251.60.3
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:55Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:58Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:04:59Z"
    generation: 2
    name: hooked
    namespace: e2e-jrwjh
    resourceVersion: "478"
    uid: 18d1bdcc-3602-4c16-954d-2ea297c11ef3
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
      lastTransitionTime: "2027-01-05T17:04:59Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:58Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:59Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:59Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:58Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b0299f275e3b0f3f63b9bad85b42dae10de8ce1be73299532cbca1f0b3c8034b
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
          startedAt: "2027-01-05T17:04:59Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.217.0.3
    hostIPs:
    - ip: 10.217.0.3
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:58Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: 6378e27ca59c6a8926bf9f8c8e0551b3
      kubernetes.io/config.mirror: 6378e27ca59c6a8926bf9f8c8e0551b3
      kubernetes.io/config.seen: "2027-01-05T17:04:54.423946099Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:04:54Z"
    generation: 1
    name: static-edge
    namespace: e2e-jrwjh
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 0bfa8b42-aaca-4e67-b4a6-cda12d8dc888
    resourceVersion: "379"
    uid: d3d1ce33-e5f1-4df0-9efb-82a2dcac0501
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
        path: /tmp/tombolo-capture-0.7/hosts/edge/marks/e2e-jrwjh
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:55Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:54Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:55Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:55Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:54Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://4acc9376bc0ba618442ce14bf23c748ec063bfd0418ba75d23812c7842789065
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
          startedAt: "2027-01-05T17:04:55Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.217.0.3
    hostIPs:
    - ip: 10.217.0.3
    phase: Running
    podIP: 10.251.60.2
    podIPs:
    - ip: 10.251.60.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:54Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:04:54Z"
    name: chart
    namespace: e2e-jrwjh
    resourceVersion: "351"
    uid: 7d491404-29af-40a0-9d96-19a48320c20d
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:54Z"
    name: credentials
    namespace: e2e-jrwjh
    resourceVersion: "349"
    uid: a00d7b18-cc1e-40d0-9595-8e01dcf1a8d3
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjE3LjAuMTo0NTIyMSI6IHsidXNlcm5hbWUiOiAiZmVycnkiLCAicGFzc3dvcmQiOiAicGFzc3dvcmQifX19
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:54Z"
    name: pull
    namespace: e2e-jrwjh
    resourceVersion: "348"
    uid: ff6fcc80-0cfe-4747-be2e-8f563589db0d
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:04:55Z"
    name: app
    namespace: e2e-jrwjh
    resourceVersion: "366"
    uid: 72421335-c19c-44c7-9e23-0b48efc5dd68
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
    creationTimestamp: "2027-01-05T17:04:55Z"
    name: front
    namespace: e2e-jrwjh
    resourceVersion: "368"
    uid: 9a34f861-3761-4bcd-a8b7-a2e5b3287e8b
  spec:
    clusterIP: 10.217.125.68
    clusterIPs:
    - 10.217.125.68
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
      tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-b2e62eff5002811a6a066d47ff1474bde8719fa4
      tombolo.dev/peer: '{"version":1,"key":"NilG9TDRYDx3KY3g8zQENKr1QSD-mybp3a7yclRGT_A","podCIDRs":["10.251.60.0/24"],"address":"10.217.0.1:16931","siteAddress":"10.217.0.3","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"0bfa8b42-aaca-4e67-b4a6-cda12d8dc888","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:47Z"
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
    resourceVersion: "412"
    uid: 0bfa8b42-aaca-4e67-b4a6-cda12d8dc888
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:47Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 0bfa8b42-aaca-4e67-b4a6-cda12d8dc888
    resourceVersion: "322"
    uid: 2013b993-c2ff-4c80-b38a-7e1191fe2ffa
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:53.574270Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:50Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: 997f9533-158a-4956-9797-ce0480c49d5c
    resourceVersion: "301"
    uid: db4144d9-f399-46b1-bf88-857bd8a8b7b2
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:50.262604Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:04:47Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 0bfa8b42-aaca-4e67-b4a6-cda12d8dc888
    resourceVersion: "290"
    uid: 570f9a7c-bcaa-4c92-be19-10f2de5acbf9
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:59Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: 16b366df-c0e8-4c5a-b3db-aaa53a1a6c00
    resourceVersion: "486"
    uid: e74ed0c9-07ca-4dfa-8216-dc5dd3c9d55b
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:59.595853Z"
sandboxes:
- created_at: 1799168696024617330
  id: 38ca73be344ef9602888f1c995d2527fe87cbcffdcd6d4bda2bb1b7d6c1610ba
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-jrwjh
    uid: 19b41aa9-60c4-40b1-b17e-fdadaa1df1c8
- created_at: 1799168698636263421
  id: 94c2898ffb3d0c25070bbdbe2327b7244f797550a4b7ffefb1b50daeea75cbc1
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 18d1bdcc-3602-4c16-954d-2ea297c11ef3
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-jrwjh
    uid: 18d1bdcc-3602-4c16-954d-2ea297c11ef3
- annotations:
    kubernetes.io/config.hash: 6378e27ca59c6a8926bf9f8c8e0551b3
    kubernetes.io/config.seen: "2027-01-05T17:04:54.423946099Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168694701579549
  id: 9b3912c4dcb3160c909d933bd032758f2ddb163fbf6feef1f065de8675922b0f
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-jrwjh
    io.kubernetes.pod.uid: 6378e27ca59c6a8926bf9f8c8e0551b3
    tombolo.dev/cluster: cf4a0f8a-38b5-43ae-8fe0-15d0aa0a51b7
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-jrwjh
    uid: 6378e27ca59c6a8926bf9f8c8e0551b3
