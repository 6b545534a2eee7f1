# Written by TestCapture with release 0.4. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168568521836085
  id: 2f5d77413482ae54385f79ea27253a3d391395f70c90e7e066366926ea167c1f
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: cb3b58d57ad1d310a1c31a18279b8556
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 47bb434b7aadc859c565cfb05bd876d06df1f7304836eeec7e3fd865e39412ba
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168569441039383
  id: bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168569953811839
  id: 0000172ec60048aceed71b4c4cf0813282360fd0255dc3d41da3d16689e10253
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
  state: 1
- annotations:
    io.kubernetes.container.hash: c78d6ca0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168570360747737
  id: a2e6ceb2b4635b1daf981eb4bb0551a7217e5fe2bbd80f0d95a0265cc5347a15
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.227.128.1:43709/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
  state: 2
- annotations:
    io.kubernetes.container.hash: c78d6ca0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168571401189012
  id: 85e94d957cd49b86106d3687d3c0aa3a670db5721efa4cec435599a43ad088b8
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.227.128.1:43709/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168572572812952
  id: 796797340082da83bfef24ba04aa491deaf70c9549de8019aa94dcf8ca47b50b
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: fdcbe04b534fa23440b390461cc59806f10cc6b6e7a03a56550f2cd57eb1de30
  state: 1
- annotations:
    io.kubernetes.container.hash: c78d6ca0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168604309602058
  id: af93a62ecf278364769e7827d60e2becf263ef1fec4461a44e350b371bbdb96f
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.227.128.1:43709/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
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
            "rootDir": "/tmp/tombolo-capture-0.4/hosts/edge/tombolo",
            "podCIDRs": [
              "10.251.61.0/24"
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-2dh6c"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.4/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.4/hosts/edge/tombolo/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.4/hosts/edge/tombolo/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.4/hosts/edge/tombolo/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.4/hosts/edge/tombolo/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~local-volume/disk
  nftables:
    perm: 384
    text: "table inet tombolo {\n\tchain protect {\n\t\ttype filter hook prerouting
      priority raw; policy accept;\n\t\tiifname \"tombolo0\" ip daddr 127.0.0.0/8
      drop\n\t}\n\n\tchain mss {\n\t\ttype filter hook forward priority mangle; policy
      accept;\n\t\tiifname \"tombolo0\" tcp flags & syn == syn tcp option maxseg size
      set rt mtu\n\t\toifname \"tombolo0\" tcp flags & syn == syn tcp option maxseg
      size set rt mtu\n\t}\n\n\tchain pod-vxlan {\n\t\ttype filter hook forward priority
      filter; policy accept;\n\t\tiifname \"tombolo0\" udp dport 8470 @th,96,24 0x2116
      drop\n\t}\n\n\tchain postrouting {\n\t\ttype nat hook postrouting priority srcnat
      - 1; policy accept;\n\t\toifname \"tombolo0\" ip saddr 127.0.0.0/8 masquerade\n\t\toifname
      \"tombolo0\" ip saddr 10.251.61.0/24 ct status dnat snat ip to 169.254.84.2\n\t\toifname
      != \"tombolo0\" ip saddr 10.251.61.0/24 ip daddr != 10.251.61.0/24 masquerade\n\t}\n\n\tchain
      prerouting {\n\t\ttype nat hook prerouting priority dstnat; policy accept;\n\t\tudp
      dport 8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.61.3:8080\n\t}\n\n\tchain
      output {\n\t\ttype nat hook output priority -100; policy accept;\n\t\tudp dport
      8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport 18080
      meta nfproto ipv4 fib daddr type local dnat ip to 10.251.61.3:8080\n\t}\n}\n"
  offline-key:
    perm: 384
    text: 6KIKOGA5MBYVH3MVMB25QFXBEM5PCXK7FZHGIUWM3RGQATFHEFA6
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMjcuMTI4LjE6NDM3MDkvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS0yZGg2YyIsIm5hbWUiOiJwdWxsIiwidWlkIjoiMmE0NjMxOTEtY2Q1Yy00ZTllLWI5NDctYzU4YTU5YjJmYzZjIn1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster 51387d9c-7b26-419b-8f6a-9a46afae4da2

      3XRYBEIP4LF4PV5KBZWFHRN3SB YALFJHGYU4IPHYDV33C4YYNUWS
      3XRYBEIP4LF4PV5KBZWFHRN3SB
  root/lock:
    perm: 384
    text: |
      13561
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-2dh6c.svc.cluster.local.","front.e2e-2dh6c.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-7037833966d91ca28c9e63bd5f95e106:
    perm: 384
    text: |-
      tombolo-offline 1 1 50fd3f1755b0329e09600924a9a52853efd6a9e26d78fa9345b92e7d8c57e40d
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-2dh6c","uid":"8d94fda3-5971-408a-a3a7-ae773a56c501","resourceVersion":"595","creationTimestamp":"2027-01-05T17:02:48Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-2dh6c-disk","storageClassName":"e2e-2dh6c","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-d6111800dea1b293876b1dc9f045f505:
    perm: 384
    text: |-
      tombolo-offline 1 1 dc5aa8d1e816eb6ee474db94049e2f7aa6ff0d181a2bd83dde0705836d17a835
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-2dh6c"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 67ea568624e35f7c3b10103987a6c7d4b1d0ebf45c6d1f412f52d07205bd0023
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjEuMC8yNBLOBwoPMTAuMjI3LjI1Mi4wLzIyKg1jbHVzdGVyLmxvY2FsOg4xMC4yNTEuNjAuMC8yNDoPMTAuMjUxLjIwNy4wLzI0UhIxMC4yMjcuMTI4LjU6MTAyNTBSEjEwLjIyNy4xMjguNToxOTMwOVpfCi1fY2xvc2VkLl90Y3AuYXBwLmUyZS0yZGg2Yy5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MS0zLmFwcC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuGFFaVwovX2Nsb3NlZC5fdGNwLmZyb250LmUyZS0yZGg2Yy5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS0yZGg2Yy5zdmMuY2x1c3Rlci5sb2NhbC4YUVpdCipfdGNwLl90Y3AuYXBwLmUyZS0yZGg2Yy5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MS0zLmFwcC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF90Y3AuX3RjcC5mcm9udC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaXQoqX3VkcC5fdWRwLmFwcC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjEtMy5hcHAuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pUCixfdWRwLl91ZHAuZnJvbnQuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWlIKIGFwcC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjEtMy5hcHAuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWlMKIGFwcC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjEtMy5hcHAuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pKCiJmcm9udC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtMmRoNmMuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaSgoiZnJvbnQuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLTJkaDZjLnN2Yy5jbHVzdGVyLmxvY2FsLhhRGnsKCzEwLjI1MS42MS4yCgsxMC4yNTEuNjEuMwoLMTAuMjUxLjYxLjQSCzEwLjI1MS42MS4yEgsxMC4yNTEuNjEuNCIeCg0KCzEwLjI1MS42MS4zEg0KCzEwLjI1MS42MS4zMgsxMC4yNTEuNjEuMjILMTAuMjUxLjYxLjQoAQ==","local":{"services":[{"protocol":6,"frontend":"10.227.253.217:80","endpoints":[{"address":"10.251.61.3","port":8080,"pod":"06727432-8b1b-4541-96e2-e4e74f64de13","podName":"e2e-2dh6c/app","ready":true}]},{"protocol":17,"frontend":"10.227.253.217:80","endpoints":[{"address":"10.251.61.3","port":8080,"pod":"06727432-8b1b-4541-96e2-e4e74f64de13","podName":"e2e-2dh6c/app","ready":true}]},{"protocol":6,"frontend":"10.227.253.217:81","endpoints":[{"address":"10.251.61.3","port":81,"pod":"06727432-8b1b-4541-96e2-e4e74f64de13","podName":"e2e-2dh6c/app","ready":true}]}],"names":{"10-251-61-3.app.e2e-2dh6c.svc.cluster.local.":[{"address":"10.251.61.3","pod":"06727432-8b1b-4541-96e2-e4e74f64de13","podName":"e2e-2dh6c/app","ready":true}],"app.e2e-2dh6c.svc.cluster.local.":[{"address":"10.251.61.3","pod":"06727432-8b1b-4541-96e2-e4e74f64de13","podName":"e2e-2dh6c/app","ready":true}],"front.e2e-2dh6c.svc.cluster.local.":[{"address":"10.227.253.217","ready":true}]}},"owners":{"10.251.61.2":"cb3b58d57ad1d310a1c31a18279b8556","10.251.61.3":"06727432-8b1b-4541-96e2-e4e74f64de13","10.251.61.4":"3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 ce493fa6db864654b61aafbeacf478dca3c7f0ddb6ac0bf1113929a11771e590
      {"version":1,"value":{"name":"edge","cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"maxParallelStarts":8,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.227.128.5"]}}
  root/offline/entries/secret-39ae96f2c67a5f8233eb00f3cf2ff42f:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBlMzdkNDhiZDI4ZTA0ZmUzNTgwMjhiNDNlMjAxM2E5ODk1YzMxMDYxZTViZDk5MTRhMjk1Y2M2MTFhYzUyM2U4CjMv+iaYpg4TLG67z7j/Guiu9WTRk8oajo3NFSBU3nXXg8QEYsdrSokNZ/yT6BqZvD82Sbp+PGyHiuskrzAdyJYV6XEGe8lDQho6znIqkYZzFn8VrlO+kebu/eRBHnToNI1xiuHACF1/M7KV/XHQxgjCLqamw3T9JVJ84TK9YjC/HBgbwXrXo001LHlGlnxLIDB0wvfBHDh4aE69Thu37aVhUsHr16xS+LfiLusRKLXsig==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 86cdfc5f1df81f800eaf02ad043af1e340af934fee4ccd18db34abfa8554079b
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"51387d9c-7b26-419b-8f6a-9a46afae4da2"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":19292}],"clusterIP":"10.227.252.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-b579784566e3593081bb85f2ef5e5c11:
    perm: 384
    text: |-
      tombolo-offline 1 1 68bde55f529296a60482703d9c4d9321f84c0f034ed7e606c41c759e1b6a4632
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-2dh6c","uid":"829ace94-e67a-4853-9b79-78a528356117"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-2dh6c","uid":"212a6560-8e81-44f1-9072-469d8ee66f70"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.227.253.217","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-66c9ff5cd164b5f8ef7155fd6c207a28:
    perm: 384
    text: |-
      tombolo-offline 1 1 9728b26570c78b44fa30809b87a4ffe8ac35aafe74c6f8e49eedef4ff8b2d312
      {"version":1,"value":{"metadata":{"name":"e2e-2dh6c-disk","uid":"3b7cbc8c-54d4-42e4-a6bc-0c1341f2c43d","resourceVersion":"580","creationTimestamp":"2027-01-05T17:02:48Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:48Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-2dh6c","name":"disk","uid":"8d94fda3-5971-408a-a3a7-ae773a56c501","apiVersion":"v1","resourceVersion":"578"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-2dh6c","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:02:48Z"}}}
  root/offline/journal/06727432-8b1b-4541-96e2-e4e74f64de13:
    perm: 384
    text: |-
      tombolo-offline 1 1 6b38af853cc48860f0823bf246ba9a9c99f9e0beaafba38c44d78bb0854499ad
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-2dh6c","uid":"06727432-8b1b-4541-96e2-e4e74f64de13"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:49Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:50Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:24Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:24Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z"}],"hostIP":"10.227.128.5","hostIPs":[{"ip":"10.227.128.5"}],"podIP":"10.251.61.3","podIPs":[{"ip":"10.251.61.3"}],"startTime":"2027-01-05T17:02:48Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:49Z","finishedAt":"2027-01-05T17:02:49Z","containerID":"containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:50Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://0000172ec60048aceed71b4c4cf0813282360fd0255dc3d41da3d16689e10253","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:03:24Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:51Z","finishedAt":"2027-01-05T17:02:55Z","containerID":"containerd://85e94d957cd49b86106d3687d3c0aa3a670db5721efa4cec435599a43ad088b8"}},"ready":true,"restartCount":2,"image":"10.227.128.1:43709/app:1","imageID":"10.227.128.1:43709/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://af93a62ecf278364769e7827d60e2becf263ef1fec4461a44e350b371bbdb96f","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/token-a521bb9707555a48adfdecffa93efeca:
    perm: 384
    text: |-
      tombolo-offline 1 0 243bdd116e0ce2e0952d5fba73e8e848c89cb1a7eafbeb1eb5c9e17606381537
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6Ii1CY1JmVHZ5ZDBTM2pXRHJxX09VM2Nzc1ZCd2o2QnVqUlJjaWVhcVd2bWMifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTY4LCJpYXQiOjE3OTkxNjg1NjgsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiODcyMTZhNGUtYzY1Ni00ZWRmLTllMDgtNTkwYmJhZDZiYTg2Iiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtMmRoNmMiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiNjEyOWZlMTAtYTRkOC00MzZhLWEyNTUtNzk4NzRkNTE1MjQzIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiMDY3Mjc0MzItOGIxYi00NTQxLTk2ZTItZTRlNzRmNjRkZTEzIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMTFiMGY5ZDAtNTllYy00MDlmLTlhMjYtNmQ4NmYxZGM0N2UxIn19LCJuYmYiOjE3OTkxNjg1NjgsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtMmRoNmM6ZGVmYXVsdCJ9.kae64z6XL0dHLooqpoFOlk_n7dRFhm01RO5gXgbrpCd9xh39NAbGV2e4_woeT0sp6h8kjBO0Nzb-EGNaBFNdPg"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 70e239c08c5d4efb7ce813c59a247a8f4594de0d0a50f9d40289ec1db9ae466c
      {"version":1,"value":{"owner":"node edge of cluster 51387d9c-7b26-419b-8f6a-9a46afae4da2","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:02:53.270584907Z","elapsed":30955736630,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12514127749063}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/containers/main/termination-log-0:
    perm: 438
  root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.4\thooked\n"
  ? root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/hooks/796797340082da83bfef24ba04aa491deaf70c9549de8019aa94dcf8ca47b50b.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:52.860689769Z","leavesAnswer":true,"uptime":12482751449412,"endedAt":"2027-01-05T17:02:52.996187095Z","exitCode":0}'
  ? root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/hooks/796797340082da83bfef24ba04aa491deaf70c9549de8019aa94dcf8ca47b50b.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:53.084393904Z","leavesAnswer":true,"uptime":12482975154389,"endedAt":"2027-01-05T17:02:53.18123264Z","exitCode":0}'
  root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 8d6289a55cf1817c0f31c0fd198999c4285afe5c528904487d64cac1dcdb09f6
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-2dh6c","uid":"3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a","generation":2,"creationTimestamp":"2027-01-05T17:02:51Z","deletionTimestamp":"2027-01-05T18:02:53Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:52Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:51Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:53Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:53Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:51Z"}],"hostIP":"10.227.128.5","hostIPs":[{"ip":"10.227.128.5"}],"podIP":"10.251.61.4","podIPs":[{"ip":"10.251.61.4"}],"startTime":"2027-01-05T17:02:51Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:52Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://796797340082da83bfef24ba04aa491deaf70c9549de8019aa94dcf8ca47b50b","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a/volumes:
    dir: true
    perm: 488
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/containers/init/termination-log-0:
    perm: 438
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/containers/main/termination-log-0:
    perm: 438
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/containers/main/termination-log-1:
    perm: 438
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/containers/main/termination-log-2:
    perm: 438
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.3\tapp\n"
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 5b8e62c1af130e88d687108db7e8e6dbbeeadee6ef2c5cf3c3b83b83a9d02168
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-2dh6c","uid":"06727432-8b1b-4541-96e2-e4e74f64de13","generation":1,"creationTimestamp":"2027-01-05T17:02:48Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.227.128.1:43709/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:49Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:50Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:51Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:51Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z"}],"hostIP":"10.227.128.5","hostIPs":[{"ip":"10.227.128.5"}],"podIP":"10.251.61.3","podIPs":[{"ip":"10.251.61.3"}],"startTime":"2027-01-05T17:02:48Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:49Z","finishedAt":"2027-01-05T17:02:49Z","containerID":"containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:50Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://0000172ec60048aceed71b4c4cf0813282360fd0255dc3d41da3d16689e10253","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:51Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:50Z","finishedAt":"2027-01-05T17:02:51Z","containerID":"containerd://a2e6ceb2b4635b1daf981eb4bb0551a7217e5fe2bbd80f0d95a0265cc5347a15"}},"ready":true,"restartCount":1,"image":"10.227.128.1:43709/app:1","imageID":"10.227.128.1:43709/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://85e94d957cd49b86106d3687d3c0aa3a670db5721efa4cec435599a43ad088b8","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c/disk","given":true}'
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_02_48.1332025931/course:
    perm: 420
    text: north
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_02_48.1332025931
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~projected/token/..2027_01_05_17_02_48.3010203405/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6Ii1CY1JmVHZ5ZDBTM2pXRHJxX09VM2Nzc1ZCd2o2QnVqUlJjaWVhcVd2bWMifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTY4LCJpYXQiOjE3OTkxNjg1NjgsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiODcyMTZhNGUtYzY1Ni00ZWRmLTllMDgtNTkwYmJhZDZiYTg2Iiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtMmRoNmMiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiNjEyOWZlMTAtYTRkOC00MzZhLWEyNTUtNzk4NzRkNTE1MjQzIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiMDY3Mjc0MzItOGIxYi00NTQxLTk2ZTItZTRlNzRmNjRkZTEzIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMTFiMGY5ZDAtNTllYy00MDlmLTlhMjYtNmQ4NmYxZGM0N2UxIn19LCJuYmYiOjE3OTkxNjg1NjgsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtMmRoNmM6ZGVmYXVsdCJ9.kae64z6XL0dHLooqpoFOlk_n7dRFhm01RO5gXgbrpCd9xh39NAbGV2e4_woeT0sp6h8kjBO0Nzb-EGNaBFNdPg
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_02_48.3010203405
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_02_48.3927653650/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_02_48.3927653650
  root/pods/06727432-8b1b-4541-96e2-e4e74f64de13/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/cb3b58d57ad1d310a1c31a18279b8556/containers/main/termination-log-0:
    perm: 438
  root/pods/cb3b58d57ad1d310a1c31a18279b8556/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.2\tstatic-edge\n"
  root/pods/cb3b58d57ad1d310a1c31a18279b8556/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 3b09fd05ce19b0f8c7d23dac2847914910b3507cfa1517fd8fe2c61f3ed15143
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-2dh6c","uid":"cb3b58d57ad1d310a1c31a18279b8556","creationTimestamp":"2027-01-05T17:02:47Z","annotations":{"kubernetes.io/config.hash":"cb3b58d57ad1d310a1c31a18279b8556","kubernetes.io/config.seen":"2027-01-05T17:02:47.852481236Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:47Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:48Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:47Z"}],"hostIP":"10.227.128.5","hostIPs":[{"ip":"10.227.128.5"}],"podIP":"10.251.61.2","podIPs":[{"ip":"10.251.61.2"}],"startTime":"2027-01-05T17:02:47Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:48Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://2f5d77413482ae54385f79ea27253a3d391395f70c90e7e066366926ea167c1f","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/cb3b58d57ad1d310a1c31a18279b8556/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-61-3.app.e2e-2dh6c.svc.cluster.local.":null,"app.e2e-2dh6c.svc.cluster.local.":null,"front.e2e-2dh6c.svc.cluster.local.":["10.227.253.217"]},"srv":{"_closed._tcp.front.e2e-2dh6c.svc.cluster.local.":[{"target":"front.e2e-2dh6c.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-2dh6c.svc.cluster.local.":[{"target":"front.e2e-2dh6c.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-2dh6c.svc.cluster.local.":[{"target":"front.e2e-2dh6c.svc.cluster.local.","port":80}],"front.e2e-2dh6c.svc.cluster.local.":[{"target":"front.e2e-2dh6c.svc.cluster.local.","port":80},{"target":"front.e2e-2dh6c.svc.cluster.local.","port":81}]},"services":{"app.e2e-2dh6c.svc.cluster.local.":true,"front.e2e-2dh6c.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-47bb434b7aadc859c565cfb05bd876d06df1f7304836eeec7e3fd865e39412ba:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.2"],"uid":"cb3b58d57ad1d310a1c31a18279b8556"}}'
  run/tombolo/pods/3-0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"06727432-8b1b-4541-96e2-e4e74f64de13"}}'
  run/tombolo/pods/4-fdcbe04b534fa23440b390461cc59806f10cc6b6e7a03a56550f2cd57eb1de30:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.4"],"uid":"3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.4/hosts/edge/tombolo","podCIDRs":["10.251.61.0/24"]}}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:48Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-2dh6c
    resourceVersion: "637"
    uid: 06727432-8b1b-4541-96e2-e4e74f64de13
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.227.128.1:43709/app:1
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
        path: /tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c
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
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:49Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:50Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:51Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:51Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:48Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://85e94d957cd49b86106d3687d3c0aa3a670db5721efa4cec435599a43ad088b8
      image: 10.227.128.1:43709/app:1
      imageID: 10.227.128.1:43709/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://a2e6ceb2b4635b1daf981eb4bb0551a7217e5fe2bbd80f0d95a0265cc5347a15
          exitCode: 7
          finishedAt: "2027-01-05T17:02:51Z"
          reason: Error
          startedAt: "2027-01-05T17:02:50Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:02:51Z"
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
    hostIP: 10.227.128.5
    hostIPs:
    - ip: 10.227.128.5
    initContainerStatuses:
    - containerID: containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04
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
          containerID: containerd://bd370df557710e1a7ad525aff0c35588d56ddfe151a7bd3577cc8a24b6db9f04
          exitCode: 0
          finishedAt: "2027-01-05T17:02:49Z"
          reason: Completed
          startedAt: "2027-01-05T17:02:49Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://0000172ec60048aceed71b4c4cf0813282360fd0255dc3d41da3d16689e10253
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
          startedAt: "2027-01-05T17:02:50Z"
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
    podIP: 10.251.61.3
    podIPs:
    - ip: 10.251.61.3
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:48Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:51Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:02:53Z"
    generation: 2
    name: hooked
    namespace: e2e-2dh6c
    resourceVersion: "659"
    uid: 3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a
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
      lastTransitionTime: "2027-01-05T17:02:52Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:51Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:53Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:53Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:51Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://796797340082da83bfef24ba04aa491deaf70c9549de8019aa94dcf8ca47b50b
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
          startedAt: "2027-01-05T17:02:52Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.227.128.5
    hostIPs:
    - ip: 10.227.128.5
    observedGeneration: 2
    phase: Running
    podIP: 10.251.61.4
    podIPs:
    - ip: 10.251.61.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:51Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: cb3b58d57ad1d310a1c31a18279b8556
      kubernetes.io/config.mirror: cb3b58d57ad1d310a1c31a18279b8556
      kubernetes.io/config.seen: "2027-01-05T17:02:47.852481236Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:02:47Z"
    generation: 1
    name: static-edge
    namespace: e2e-2dh6c
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 6129fe10-a4d8-436a-a255-79874d515243
    resourceVersion: "602"
    uid: 9af95624-732c-4207-aa65-48bc5df84d7a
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
        path: /tmp/tombolo-capture-0.4/hosts/edge/marks/e2e-2dh6c
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:48Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:47Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:48Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:48Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:47Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://2f5d77413482ae54385f79ea27253a3d391395f70c90e7e066366926ea167c1f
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
          startedAt: "2027-01-05T17:02:48Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.227.128.5
    hostIPs:
    - ip: 10.227.128.5
    phase: Running
    podIP: 10.251.61.2
    podIPs:
    - ip: 10.251.61.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:47Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:48Z"
    name: chart
    namespace: e2e-2dh6c
    resourceVersion: "575"
    uid: 2de5184c-68bc-429f-971a-5c1fba2242b5
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:48Z"
    name: credentials
    namespace: e2e-2dh6c
    resourceVersion: "574"
    uid: 4cc71e90-540d-4190-83aa-e6ccfd72152c
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjI3LjEyOC4xOjQzNzA5IjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:48Z"
    name: pull
    namespace: e2e-2dh6c
    resourceVersion: "573"
    uid: 2a463191-cd5c-4e9e-b947-c58a59b2fc6c
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:02:48Z"
    name: app
    namespace: e2e-2dh6c
    resourceVersion: "586"
    uid: 829ace94-e67a-4853-9b79-78a528356117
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
    creationTimestamp: "2027-01-05T17:02:48Z"
    name: front
    namespace: e2e-2dh6c
    resourceVersion: "588"
    uid: 212a6560-8e81-44f1-9072-469d8ee66f70
  spec:
    clusterIP: 10.227.253.217
    clusterIPs:
    - 10.227.253.217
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
      tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d
      tombolo.dev/peer: '{"version":1,"key":"05y79FJM0LqVo_I87n6YONUv1b4ZuLwmuPhQ4r7knfE","podCIDRs":["10.251.61.0/24"],"address":"10.227.128.1:19312","siteAddress":"10.227.128.5","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"6129fe10-a4d8-436a-a255-79874d515243","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:41Z"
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
    resourceVersion: "566"
    uid: 6129fe10-a4d8-436a-a255-79874d515243
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:32Z"
    name: burst-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 3b557098-eade-405b-a7c1-839fde65fee1
    resourceVersion: "655"
    uid: cb633d99-418b-4bfc-9024-2585e4d00f88
  spec:
    holderIdentity: burst-0
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:52.982287Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:41Z"
    name: burst-1
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-1
      uid: 83ce5b3b-d583-4191-a4c1-13efcbce33e0
    resourceVersion: "628"
    uid: 37026dbb-5f54-496c-a5ce-b45aa6edb093
  spec:
    holderIdentity: burst-1
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:51.319989Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:41Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 6129fe10-a4d8-436a-a255-79874d515243
    resourceVersion: "560"
    uid: a3aebf8d-6e0c-443b-bea5-b7a19c8f2ca2
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:46.935320Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:36Z"
    name: joined
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: joined
      uid: e15c0785-9e04-45f5-9ef8-632ab31a901d
    resourceVersion: "435"
    uid: d8522241-88e7-4991-b6f9-46bd0a53de04
  spec:
    holderIdentity: joined
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:36.326990Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:20Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: 830a97e1-0bc4-4aeb-a25c-567d1dad9d83
    resourceVersion: "512"
    uid: fc4b896a-c80b-4524-8dd3-1f0f964a93a7
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:41.091232Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.207.0/24
    creationTimestamp: "2027-01-05T17:02:41Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-207-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-1
      uid: 83ce5b3b-d583-4191-a4c1-13efcbce33e0
    resourceVersion: "525"
    uid: 51160ea4-58e5-4132-affe-5d1415e2bbf1
  spec:
    holderIdentity: burst-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:02:32Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 3b557098-eade-405b-a7c1-839fde65fee1
    resourceVersion: "377"
    uid: 5af591b3-8a0d-4650-a723-29f2f4babc37
  spec:
    holderIdentity: burst-0
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.61.0/24
    creationTimestamp: "2027-01-05T17:02:41Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-61-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 6129fe10-a4d8-436a-a255-79874d515243
    resourceVersion: "526"
    uid: ed18c0f4-c725-456a-999a-57616c5a629a
  spec:
    holderIdentity: edge
sandboxes:
- annotations:
    kubernetes.io/config.hash: cb3b58d57ad1d310a1c31a18279b8556
    kubernetes.io/config.seen: "2027-01-05T17:02:47.852481236Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168568134391295
  id: 47bb434b7aadc859c565cfb05bd876d06df1f7304836eeec7e3fd865e39412ba
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: cb3b58d57ad1d310a1c31a18279b8556
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-2dh6c
    uid: cb3b58d57ad1d310a1c31a18279b8556
- created_at: 1799168569127379098
  id: 0a24b1c7e8592d19fa35838ddb5b3def2f8b5fcbbb68012564bc60f27a330976
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 06727432-8b1b-4541-96e2-e4e74f64de13
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-2dh6c
    uid: 06727432-8b1b-4541-96e2-e4e74f64de13
- created_at: 1799168572175676429
  id: fdcbe04b534fa23440b390461cc59806f10cc6b6e7a03a56550f2cd57eb1de30
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-2dh6c
    io.kubernetes.pod.uid: 3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a
    tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-2dh6c
    uid: 3afe7c8d-fe80-480f-92cc-2cdbe77a6a0a
