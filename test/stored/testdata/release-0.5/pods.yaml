# Written by TestCapture with release 0.5. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: cbfc9307
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168731847159623
  id: 21416a6e18c539d1fc03a8acbdb4b67f9f92949d3645069e4e5763aac6844c37
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.226.128.1:46005/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168732470931047
  id: 0106527ce07f38ec6944e564ffec2fbfe7a000258488df7e1b3c90fae39ceb12
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: 190f054b-a402-4f59-a429-e76dd0dc7546
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 3477079989c002d33906e49f5a5f3a29ba70fa6c3f5e0521f70e7351fcb7ffcc
  state: 1
- annotations:
    io.kubernetes.container.hash: cbfc9307
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168764517354759
  id: 1982ad936db74546f2a2d71c831625b32e46ac2eb802e65530321fd34278151b
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.226.128.1:46005/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168730267900203
  id: 8449f6ed695b1aee2deffa8cbfe9542b20137727d943f2abd663d1233241d379
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: 4ad4e7c2f38a1b5978e42cefbd6140e3
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: a90dc57591f8e00ca66cfe5287771723cc09960474e0e8f4e39d159cef71c8a5
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168730503308885
  id: 4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168730783397519
  id: 1b7c33b1de9161b7c7ed66a89b652bc9f5021528829469ab03f3525606eb2485
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  state: 1
- annotations:
    io.kubernetes.container.hash: cbfc9307
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168731155742625
  id: 307cb750ca202defe5a0e9c0e737db00f3cab6340b25ea326b54a03afae39ee5
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.226.128.1:46005/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  state: 2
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
            "rootDir": "/tmp/tombolo-capture-0.5/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-628mn"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~local-volume/e2e-628mn-disk
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.5/hosts/edge/tombolo/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~projected/token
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
    text: JYB6YTRLM42MKVAVSNACJE65LPT4547AN7JRLUVRCZUSKODTTU46
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMjYuMTI4LjE6NDYwMDUvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS02MjhtbiIsIm5hbWUiOiJwdWxsIiwidWlkIjoiZDA5NjNlMDgtN2ZlMC00YzNhLWE4MWYtMzA1ZmIyODczNjRiIn1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster eebce637-0992-418d-8be7-ad53b75b7529

      CKU2KGVAHBSJCHLN7SXB7KD4AW ZMPAXESYJB5T5JWPQLPSQIJI3F
      CKU2KGVAHBSJCHLN7SXB7KD4AW
  root/lock:
    perm: 384
    text: |
      31716
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-628mn.svc.cluster.local.","front.e2e-628mn.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-44ac17fc3b77e68d435d661d4ad712c5:
    perm: 384
    text: |-
      tombolo-offline 1 1 19d98ed81788d54567a0d898a0120dc813797db9d6fff6b516129b526c49e163
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-628mn","uid":"dbb28ce0-61de-46fa-85c6-1e8211b4c882","resourceVersion":"582","creationTimestamp":"2027-01-05T17:05:29Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-628mn-disk","storageClassName":"e2e-628mn","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:29Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-5878aafe39b07a2ddb1d38248d43fe33:
    perm: 384
    text: |-
      tombolo-offline 1 1 ae8642a2ff47bd02d27dbdae4e0a9b2048a78eeeb04e73e8482e8be8093f9e11
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-628mn"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 9dee1b8e5b0a3e5dde5768e7f015e88cb8b1519caba0d9be98ec5777e4ed905c
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjEuMC8yNBK9BwoPMTAuMjI2LjI1Mi4wLzIyKg1jbHVzdGVyLmxvY2FsOg4xMC4yNTEuNjAuMC8yNFISMTAuMjI2LjEyOC42OjEwMjUwUhIxMC4yMjYuMTI4LjY6MTY5MzhaXwotX2Nsb3NlZC5fdGNwLmFwcC5lMmUtNjI4bW4uc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjEtMy5hcHAuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWlcKL19jbG9zZWQuX3RjcC5mcm9udC5lMmUtNjI4bW4uc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtNjI4bW4uc3ZjLmNsdXN0ZXIubG9jYWwuGFFaXQoqX3RjcC5fdGNwLmFwcC5lMmUtNjI4bW4uc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjEtMy5hcHAuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pUCixfdGNwLl90Y3AuZnJvbnQuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWl0KKl91ZHAuX3VkcC5hcHAuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYxLTMuYXBwLmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aVAosX3VkcC5fdWRwLmZyb250LmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4YUFpSCiBhcHAuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYxLTMuYXBwLmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4YUVpTCiBhcHAuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYxLTMuYXBwLmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aSgoiZnJvbnQuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLTYyOG1uLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWkoKImZyb250LmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS02Mjhtbi5zdmMuY2x1c3Rlci5sb2NhbC4YURp7CgsxMC4yNTEuNjEuMgoLMTAuMjUxLjYxLjMKCzEwLjI1MS42MS40EgsxMC4yNTEuNjEuMhILMTAuMjUxLjYxLjQiHgoNCgsxMC4yNTEuNjEuMxINCgsxMC4yNTEuNjEuMzILMTAuMjUxLjYxLjIyCzEwLjI1MS42MS40KAE=","local":{"services":[{"protocol":6,"frontend":"10.226.253.231:80","endpoints":[{"address":"10.251.61.3","port":8080,"pod":"a63d88e8-c635-4948-b25a-69de5a8d7375","podName":"e2e-628mn/app","ready":true}]},{"protocol":17,"frontend":"10.226.253.231:80","endpoints":[{"address":"10.251.61.3","port":8080,"pod":"a63d88e8-c635-4948-b25a-69de5a8d7375","podName":"e2e-628mn/app","ready":true}]},{"protocol":6,"frontend":"10.226.253.231:81","endpoints":[{"address":"10.251.61.3","port":81,"pod":"a63d88e8-c635-4948-b25a-69de5a8d7375","podName":"e2e-628mn/app","ready":true}]}],"names":{"10-251-61-3.app.e2e-628mn.svc.cluster.local.":[{"address":"10.251.61.3","pod":"a63d88e8-c635-4948-b25a-69de5a8d7375","podName":"e2e-628mn/app","ready":true}],"app.e2e-628mn.svc.cluster.local.":[{"address":"10.251.61.3","pod":"a63d88e8-c635-4948-b25a-69de5a8d7375","podName":"e2e-628mn/app","ready":true}],"front.e2e-628mn.svc.cluster.local.":[{"address":"10.226.253.231","ready":true}]}},"owners":{"10.251.61.2":"4ad4e7c2f38a1b5978e42cefbd6140e3","10.251.61.3":"a63d88e8-c635-4948-b25a-69de5a8d7375","10.251.61.4":"190f054b-a402-4f59-a429-e76dd0dc7546"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 19b2f8ba42e7f4f62094129dcaa58e65396a174c85dd83512b40b73329c46039
      {"version":1,"value":{"name":"edge","cluster":"eebce637-0992-418d-8be7-ad53b75b7529","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.226.128.6"]}}
  root/offline/entries/secret-1e926e829706aabf542a415925fa7303:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiA4NzhkMWYzZGMyZDc3NGVjYzg1NDJhYmJjNThlMzRmY2FiMmUzZTVkODJkMzFmODYzYTA2ZjEyZWM1YjljYWUzCrPme9/SgmXxRTaOHqIq6I4y38mpznhBfUknRM06UAUh60YJ18w654DZ6//bZ82cnNs0J6RZjfIOdHBAbWQT4o60sXv9BtK14D8zfIpmsBGjx3CDdfStcAHyeAvlmAa40n1MCBRbAVg9p3OR1ZdDH1hBlg1JCUB21Bq6nr6T/vzlwamKoczkPcN+Y85LipL0CJ+dZFZ4cZqy1xBtFPrh4W+ryuGDudO6JNzhiOKesrkizA==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 db7fc580b5a2400a74a06bda0eb07e2c3fa612db14220aa96b7af17dfbb7fba9
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"eebce637-0992-418d-8be7-ad53b75b7529"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":16906}],"clusterIP":"10.226.252.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-38e82dec9a95f971b601fdfb28485b97:
    perm: 384
    text: |-
      tombolo-offline 1 1 3187ee03fa1620c6857167d00bf8e5b543ba923766db70011624bdf3f5da8e1c
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-628mn","uid":"bd821633-1b40-4f0b-bc28-f414e1f13812"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-628mn","uid":"4fa0c624-9160-4bda-950d-f0dd16fdc666"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.226.253.231","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-b45a5a0f848871147a2c00cbb465e053:
    perm: 384
    text: |-
      tombolo-offline 1 1 cc608cbb7f16ac374f737991c5694596a0bb0d8c4a73179c836e34f7456dc28e
      {"version":1,"value":{"metadata":{"name":"e2e-628mn-disk","uid":"d80869e5-76db-4d12-b8b0-58293572c7a0","resourceVersion":"569","creationTimestamp":"2027-01-05T17:05:29Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:05:29Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-628mn","name":"disk","uid":"dbb28ce0-61de-46fa-85c6-1e8211b4c882","apiVersion":"v1","resourceVersion":"566"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-628mn","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:05:29Z"}}}
  root/offline/journal/a63d88e8-c635-4948-b25a-69de5a8d7375:
    perm: 384
    text: |-
      tombolo-offline 1 1 5a4e00d8caee5b26a1bd8093936239fab1544ee04bfaf3872f80af8c48211177
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-628mn","uid":"a63d88e8-c635-4948-b25a-69de5a8d7375"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:06:04Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:06:04Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"}],"hostIP":"10.226.128.6","hostIPs":[{"ip":"10.226.128.6"}],"podIP":"10.251.61.3","podIPs":[{"ip":"10.251.61.3"}],"startTime":"2027-01-05T17:05:30Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:05:30Z","finishedAt":"2027-01-05T17:05:30Z","containerID":"containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:05:30Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://1b7c33b1de9161b7c7ed66a89b652bc9f5021528829469ab03f3525606eb2485","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:06:04Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:05:31Z","finishedAt":"2027-01-05T17:05:34Z","containerID":"containerd://21416a6e18c539d1fc03a8acbdb4b67f9f92949d3645069e4e5763aac6844c37"}},"ready":true,"restartCount":2,"image":"10.226.128.1:46005/app:1","imageID":"10.226.128.1:46005/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://1982ad936db74546f2a2d71c831625b32e46ac2eb802e65530321fd34278151b","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/token-550d70d8715aa86c75ac32e24c747391:
    perm: 384
    text: |-
      tombolo-offline 1 0 b2da5d6312cf28b5b59a8d875e48339a891abed0efb014fb2313df7ec7d486d1
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6ImdQQ1Q2ZUZvbXJranl0czRpTTBnZHhWMW5UTmZtQVViWlBvWDRiWEgzU00ifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMzMwLCJpYXQiOjE3OTkxNjg3MzAsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZDNmMWMyZGQtODk4Ny00OGM1LTlhOWYtNDMzMTBmNjQ1MzlkIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtNjI4bW4iLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiZjZlZjI5NDYtZmYzOS00OGFiLTgwMmMtYjVjOTg3NDBkZmJlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYTYzZDg4ZTgtYzYzNS00OTQ4LWIyNWEtNjlkZTVhOGQ3Mzc1In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiNjI4NDQwNTYtNzU0Zi00MTg2LWE3NzktOWUwOTViOGEwZGIxIn19LCJuYmYiOjE3OTkxNjg3MzAsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtNjI4bW46ZGVmYXVsdCJ9.1vEpBg4IxsPlyAziD8Wfpk8dpouHm5uccb3aeENJA2gbxitIyXnESDef6t73ivSlUjePoNRZjzWujUiH0lFSrQ"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 e61f8d03f684c5b1d29aa63ff2358e6f4c7fa49669b2dc705c822d9ff0e71815
      {"version":1,"value":{"owner":"node edge of cluster eebce637-0992-418d-8be7-ad53b75b7529","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:05:33.033759775Z","elapsed":31381012668,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12674324668840}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/4ad4e7c2f38a1b5978e42cefbd6140e3/containers/main/termination-log-0:
    perm: 438
  root/pods/4ad4e7c2f38a1b5978e42cefbd6140e3/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.2\tstatic-edge\n"
  root/pods/4ad4e7c2f38a1b5978e42cefbd6140e3/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 1075ff265830cac8667518d2c5fa1c2c62eec5ed07c1957e73fd98e3ae780836
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-628mn","uid":"4ad4e7c2f38a1b5978e42cefbd6140e3","creationTimestamp":"2027-01-05T17:05:29Z","annotations":{"kubernetes.io/config.hash":"4ad4e7c2f38a1b5978e42cefbd6140e3","kubernetes.io/config.seen":"2027-01-05T17:05:29.794087211Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:29Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:29Z"}],"hostIP":"10.226.128.6","hostIPs":[{"ip":"10.226.128.6"}],"podIP":"10.251.61.2","podIPs":[{"ip":"10.251.61.2"}],"startTime":"2027-01-05T17:05:29Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:30Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://8449f6ed695b1aee2deffa8cbfe9542b20137727d943f2abd663d1233241d379","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/4ad4e7c2f38a1b5978e42cefbd6140e3/volumes:
    dir: true
    perm: 488
  root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/containers/main/termination-log-0:
    perm: 438
  root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.4\thooked\n"
  ? root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/hooks/0106527ce07f38ec6944e564ffec2fbfe7a000258488df7e1b3c90fae39ceb12.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:05:32.698088888Z","leavesAnswer":true,"uptime":12642588846677,"endedAt":"2027-01-05T17:05:32.799487855Z","exitCode":0}'
  ? root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/hooks/0106527ce07f38ec6944e564ffec2fbfe7a000258488df7e1b3c90fae39ceb12.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:05:32.879628439Z","leavesAnswer":true,"uptime":12642770385176,"endedAt":"2027-01-05T17:05:32.998638308Z","exitCode":0}'
  root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 67dcaf0dd206c5be4464b6fbc7ec9b9819886b2be727daffacac7220f124e057
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-628mn","uid":"190f054b-a402-4f59-a429-e76dd0dc7546","generation":2,"creationTimestamp":"2027-01-05T17:05:32Z","deletionTimestamp":"2027-01-05T18:05:32Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"}],"hostIP":"10.226.128.6","hostIPs":[{"ip":"10.226.128.6"}],"podIP":"10.251.61.4","podIPs":[{"ip":"10.251.61.4"}],"startTime":"2027-01-05T17:05:32Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:32Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://0106527ce07f38ec6944e564ffec2fbfe7a000258488df7e1b3c90fae39ceb12","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/190f054b-a402-4f59-a429-e76dd0dc7546/volumes:
    dir: true
    perm: 488
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/containers/init/termination-log-0:
    perm: 438
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/containers/main/termination-log-0:
    perm: 438
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/containers/main/termination-log-1:
    perm: 438
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/containers/main/termination-log-2:
    perm: 438
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.61.3\tapp\n"
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 c6f25a040517691c847ddff76ef5a1c67bf9e89ae9a840ce057bebe8d0229b75
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-628mn","uid":"a63d88e8-c635-4948-b25a-69de5a8d7375","generation":1,"creationTimestamp":"2027-01-05T17:05:29Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.226.128.1:46005/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:32Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:30Z"}],"hostIP":"10.226.128.6","hostIPs":[{"ip":"10.226.128.6"}],"podIP":"10.251.61.3","podIPs":[{"ip":"10.251.61.3"}],"startTime":"2027-01-05T17:05:30Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:05:30Z","finishedAt":"2027-01-05T17:05:30Z","containerID":"containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:05:30Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://1b7c33b1de9161b7c7ed66a89b652bc9f5021528829469ab03f3525606eb2485","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:31Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:05:31Z","finishedAt":"2027-01-05T17:05:31Z","containerID":"containerd://307cb750ca202defe5a0e9c0e737db00f3cab6340b25ea326b54a03afae39ee5"}},"ready":true,"restartCount":1,"image":"10.226.128.1:46005/app:1","imageID":"10.226.128.1:46005/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://21416a6e18c539d1fc03a8acbdb4b67f9f92949d3645069e4e5763aac6844c37","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn/disk","given":true}'
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_05_30.2471041913/course:
    perm: 420
    text: north
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_05_30.2471041913
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~local-volume/e2e-628mn-disk:
    dir: true
    perm: 493
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~projected/token/..2027_01_05_17_05_30.3477750103/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6ImdQQ1Q2ZUZvbXJranl0czRpTTBnZHhWMW5UTmZtQVViWlBvWDRiWEgzU00ifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMzMwLCJpYXQiOjE3OTkxNjg3MzAsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiZDNmMWMyZGQtODk4Ny00OGM1LTlhOWYtNDMzMTBmNjQ1MzlkIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtNjI4bW4iLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiZjZlZjI5NDYtZmYzOS00OGFiLTgwMmMtYjVjOTg3NDBkZmJlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYTYzZDg4ZTgtYzYzNS00OTQ4LWIyNWEtNjlkZTVhOGQ3Mzc1In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiNjI4NDQwNTYtNzU0Zi00MTg2LWE3NzktOWUwOTViOGEwZGIxIn19LCJuYmYiOjE3OTkxNjg3MzAsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtNjI4bW46ZGVmYXVsdCJ9.1vEpBg4IxsPlyAziD8Wfpk8dpouHm5uccb3aeENJA2gbxitIyXnESDef6t73ivSlUjePoNRZjzWujUiH0lFSrQ
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_05_30.3477750103
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_05_30.3825121445/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_05_30.3825121445
  root/pods/a63d88e8-c635-4948-b25a-69de5a8d7375/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-61-3.app.e2e-628mn.svc.cluster.local.":null,"app.e2e-628mn.svc.cluster.local.":null,"front.e2e-628mn.svc.cluster.local.":["10.226.253.231"]},"srv":{"_closed._tcp.front.e2e-628mn.svc.cluster.local.":[{"target":"front.e2e-628mn.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-628mn.svc.cluster.local.":[{"target":"front.e2e-628mn.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-628mn.svc.cluster.local.":[{"target":"front.e2e-628mn.svc.cluster.local.","port":80}],"front.e2e-628mn.svc.cluster.local.":[{"target":"front.e2e-628mn.svc.cluster.local.","port":80},{"target":"front.e2e-628mn.svc.cluster.local.","port":81}]},"services":{"app.e2e-628mn.svc.cluster.local.":true,"front.e2e-628mn.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-a90dc57591f8e00ca66cfe5287771723cc09960474e0e8f4e39d159cef71c8a5:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.2"],"uid":"4ad4e7c2f38a1b5978e42cefbd6140e3"}}'
  run/tombolo/pods/3-22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"a63d88e8-c635-4948-b25a-69de5a8d7375"}}'
  run/tombolo/pods/4-3477079989c002d33906e49f5a5f3a29ba70fa6c3f5e0521f70e7351fcb7ffcc:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.61.4"],"uid":"190f054b-a402-4f59-a429-e76dd0dc7546"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.5/hosts/edge/tombolo","podCIDRs":["10.251.61.0/24"]}}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:05:29Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-628mn
    resourceVersion: "628"
    uid: a63d88e8-c635-4948-b25a-69de5a8d7375
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.226.128.1:46005/app:1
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
        path: /tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn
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
      lastTransitionTime: "2027-01-05T17:05:30Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:30Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:30Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://21416a6e18c539d1fc03a8acbdb4b67f9f92949d3645069e4e5763aac6844c37
      image: 10.226.128.1:46005/app:1
      imageID: 10.226.128.1:46005/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://307cb750ca202defe5a0e9c0e737db00f3cab6340b25ea326b54a03afae39ee5
          exitCode: 7
          finishedAt: "2027-01-05T17:05:31Z"
          reason: Error
          startedAt: "2027-01-05T17:05:31Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:05:31Z"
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
    hostIP: 10.226.128.6
    hostIPs:
    - ip: 10.226.128.6
    initContainerStatuses:
    - containerID: containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76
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
          containerID: containerd://4a94fd7387b35cac7434a23cfa491e671a4977042d51a7a633288a2fc0101d76
          exitCode: 0
          finishedAt: "2027-01-05T17:05:30Z"
          reason: Completed
          startedAt: "2027-01-05T17:05:30Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://1b7c33b1de9161b7c7ed66a89b652bc9f5021528829469ab03f3525606eb2485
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
          startedAt: "2027-01-05T17:05:30Z"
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
    startTime: "2027-01-05T17:05:30Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:05:32Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:05:32Z"
    generation: 2
    name: hooked
    namespace: e2e-628mn
    resourceVersion: "645"
    uid: 190f054b-a402-4f59-a429-e76dd0dc7546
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
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:32Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://0106527ce07f38ec6944e564ffec2fbfe7a000258488df7e1b3c90fae39ceb12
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
          startedAt: "2027-01-05T17:05:32Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.226.128.6
    hostIPs:
    - ip: 10.226.128.6
    observedGeneration: 2
    phase: Running
    podIP: 10.251.61.4
    podIPs:
    - ip: 10.251.61.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:05:32Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: 4ad4e7c2f38a1b5978e42cefbd6140e3
      kubernetes.io/config.mirror: 4ad4e7c2f38a1b5978e42cefbd6140e3
      kubernetes.io/config.seen: "2027-01-05T17:05:29.794087211Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:05:29Z"
    generation: 1
    name: static-edge
    namespace: e2e-628mn
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: f6ef2946-ff39-48ab-802c-b5c98740dfbe
    resourceVersion: "592"
    uid: 43f8608c-5a5d-4715-95eb-2eef5cf00c7e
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
        path: /tmp/tombolo-capture-0.5/hosts/edge/marks/e2e-628mn
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:30Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:29Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:30Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:30Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:05:29Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://8449f6ed695b1aee2deffa8cbfe9542b20137727d943f2abd663d1233241d379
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
          startedAt: "2027-01-05T17:05:30Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.226.128.6
    hostIPs:
    - ip: 10.226.128.6
    phase: Running
    podIP: 10.251.61.2
    podIPs:
    - ip: 10.251.61.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:05:29Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:05:29Z"
    name: chart
    namespace: e2e-628mn
    resourceVersion: "564"
    uid: d30101ce-233f-4ab4-b85f-430ddaa50c4f
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:05:29Z"
    name: credentials
    namespace: e2e-628mn
    resourceVersion: "559"
    uid: 05771b05-94dd-4053-9198-8684e0363495
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjI2LjEyOC4xOjQ2MDA1IjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:05:29Z"
    name: pull
    namespace: e2e-628mn
    resourceVersion: "558"
    uid: d0963e08-7fe0-4c3a-a81f-305fb287364b
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:05:29Z"
    name: app
    namespace: e2e-628mn
    resourceVersion: "573"
    uid: bd821633-1b40-4f0b-bc28-f414e1f13812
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
    creationTimestamp: "2027-01-05T17:05:29Z"
    name: front
    namespace: e2e-628mn
    resourceVersion: "575"
    uid: 4fa0c624-9160-4bda-950d-f0dd16fdc666
  spec:
    clusterIP: 10.226.253.231
    clusterIPs:
    - 10.226.253.231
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
      tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284
      tombolo.dev/peer: '{"version":1,"key":"OySpnSlOfhN584DIc7YWbpX-0DENTLU2OGQF0nxsvn4","podCIDRs":["10.251.61.0/24"],"address":"10.226.128.1:16940","siteAddress":"10.226.128.6","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"f6ef2946-ff39-48ab-802c-b5c98740dfbe","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"eebce637-0992-418d-8be7-ad53b75b7529","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:23Z"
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
    resourceVersion: "618"
    uid: f6ef2946-ff39-48ab-802c-b5c98740dfbe
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:28Z"
    name: burst-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 930c2131-e45f-489b-9744-41d9ae840ddc
    resourceVersion: "536"
    uid: e3948ce5-d61a-4e44-bd6f-ff8dc2c81362
  spec:
    holderIdentity: burst-0
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:28.065113Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:23Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: f6ef2946-ff39-48ab-802c-b5c98740dfbe
    resourceVersion: "554"
    uid: 76775791-1cc6-4e13-81d7-9b8a25b3b55e
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:29.033595Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:22Z"
    name: joined
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: joined
      uid: 4d14bf7e-594d-4a21-b7dd-6665c8689699
    resourceVersion: "425"
    uid: f0d21af0-3887-48ca-8937-a0786513d417
  spec:
    holderIdentity: joined
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:22.474173Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:17Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: 766dff46-96c8-4412-8749-a4e1d30dbaed
    resourceVersion: "528"
    uid: 3ce1d001-934c-4d07-bc20-24de312e216f
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:27.951093Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:05:28Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 930c2131-e45f-489b-9744-41d9ae840ddc
    resourceVersion: "541"
    uid: 0000c0bd-b00a-4b73-88cf-4ce6e056fe27
  spec:
    holderIdentity: burst-0
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.61.0/24
    creationTimestamp: "2027-01-05T17:05:23Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-61-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: f6ef2946-ff39-48ab-802c-b5c98740dfbe
    resourceVersion: "444"
    uid: ef5d3742-cd59-4df2-8388-ad6fb439f37f
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:20Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: c8f2abb5-324b-4c42-9456-9e9c015fe269
    resourceVersion: "608"
    uid: fab0803e-9f91-43de-91a8-ed2aa1ed4b5e
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:05:30.995752Z"
sandboxes:
- created_at: 1799168732210803293
  id: 3477079989c002d33906e49f5a5f3a29ba70fa6c3f5e0521f70e7351fcb7ffcc
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: 190f054b-a402-4f59-a429-e76dd0dc7546
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-628mn
    uid: 190f054b-a402-4f59-a429-e76dd0dc7546
- annotations:
    kubernetes.io/config.hash: 4ad4e7c2f38a1b5978e42cefbd6140e3
    kubernetes.io/config.seen: "2027-01-05T17:05:29.794087211Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168729986775106
  id: a90dc57591f8e00ca66cfe5287771723cc09960474e0e8f4e39d159cef71c8a5
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: 4ad4e7c2f38a1b5978e42cefbd6140e3
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-628mn
    uid: 4ad4e7c2f38a1b5978e42cefbd6140e3
- created_at: 1799168730217997669
  id: 22417aea6c8337699b1d1ef16e5ccc2754b2951cadc30559e36b4a06689b04ab
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-628mn
    io.kubernetes.pod.uid: a63d88e8-c635-4948-b25a-69de5a8d7375
    tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-628mn
    uid: a63d88e8-c635-4948-b25a-69de5a8d7375
