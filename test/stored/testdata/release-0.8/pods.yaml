# Written by TestCapture with release 0.8. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: 7708a943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168682726436752
  id: ab788c39ce4cba17174a03bc57cb26e9d0afc025ff07ab24266d2e73a3717cb0
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.229.128.1:36113/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
  state: 2
- annotations:
    io.kubernetes.container.hash: 7708a943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168683686925406
  id: aba98c76428a2a8653ba618059b321d669f7105a948b2da479583159bdeec7a9
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.229.128.1:36113/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168684528691919
  id: f5e74c21ee37be8006830fae75c5139197ba4c1d16e3f840f5cfccd5565f1007
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: d3df8bc3-148e-400a-89df-8dbbeb368475
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 1ee127b1fdf4237ed799811b917ea603da991cd79782bb795dfb4834a8b2e82b
  state: 1
- annotations:
    io.kubernetes.container.hash: 7708a943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168717144451000
  id: 3405eaf2cc071f63fda314297e1bb804714bf6f579e118ba85e36ce71d89c085
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.229.128.1:36113/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168679086469302
  id: 2d45aa5d601533ce0addf671e971f0b88d79b27d2489b461913a46877ac861e1
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: dfedab1fd2ce328e3def9c65e4f90807
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: ff291122cf353d445755a7e31797d4256cf7d87e2c56189ec5b245062a70adcb
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168681265783635
  id: e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168682102341782
  id: f1a4411d5b98dd82c81aa212655645e8ce87d5876acee464bf8cf8769f93e3cd
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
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
            "rootDir": "/tmp/tombolo-capture-0.8/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-j7n2r"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~local-volume/e2e-j7n2r-disk
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.8/hosts/edge/tombolo/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~nfs/share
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
    text: ES4G2IPWRJMNLGFZAWZDW3BVLJ5NTFI7W6WDVHY57ZQFEUK6AGQ6
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMjkuMTI4LjE6MzYxMTMvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS1qN24yciIsIm5hbWUiOiJwdWxsIiwidWlkIjoiM2U1MDUxNjQtMGE2MS00NDA1LWFkNWYtZjA2MjA2NGJlOTYyIn1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster f08c4c7f-de26-4e26-9e5c-9d622f8efffa

      FHGVVGYRECNI6EHEOBOMDIXXOH WV6DTISLAFLNGW4R4JZJUE6IAB
      FHGVVGYRECNI6EHEOBOMDIXXOH
  root/lock:
    perm: 384
    text: |
      22275
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-j7n2r.svc.cluster.local.","front.e2e-j7n2r.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-a9dd9554af196579a00dc1d0527879c2:
    perm: 384
    text: |-
      tombolo-offline 1 1 d9381a269b7330e9669f803ff470a02f77ecce1c51d1999cd63f4baf3156ced9
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-j7n2r","uid":"0843877f-9838-4d16-89ec-645771d990ac","resourceVersion":"422","creationTimestamp":"2027-01-05T17:04:38Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:38Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:38Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:39Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-j7n2r-disk","storageClassName":"e2e-j7n2r","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:39Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-3cf50827eee19c8f4fbfade3d28e87ac:
    perm: 384
    text: |-
      tombolo-offline 1 1 9d17771d582e822c0291fcaa35d0ae27f335e2e08d1660e22cf16f7ebec4d282
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-j7n2r"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 d9c315681b849b5d00593cd83e979a18e2e9db573a1fa2f765970a9fd4f6213c
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKtBwoPMTAuMjI5LjI1Mi4wLzIyKg1jbHVzdGVyLmxvY2FsUhIxMC4yMjkuMTI4LjQ6MTAyNTBSEjEwLjIyOS4xMjguNDoxNjkxOVpfCi1fY2xvc2VkLl90Y3AuYXBwLmUyZS1qN24yci5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuGFFaVwovX2Nsb3NlZC5fdGNwLmZyb250LmUyZS1qN24yci5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1qN24yci5zdmMuY2x1c3Rlci5sb2NhbC4YUVpdCipfdGNwLl90Y3AuYXBwLmUyZS1qN24yci5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF90Y3AuX3RjcC5mcm9udC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaXQoqX3VkcC5fdWRwLmFwcC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pUCixfdWRwLl91ZHAuZnJvbnQuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWlIKIGFwcC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWlMKIGFwcC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtNS5hcHAuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pKCiJmcm9udC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtajduMnIuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaSgoiZnJvbnQuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLWo3bjJyLnN2Yy5jbHVzdGVyLmxvY2FsLhhRGnsKCzEwLjI1MS42MC40CgsxMC4yNTEuNjAuNQoLMTAuMjUxLjYwLjYSCzEwLjI1MS42MC40EgsxMC4yNTEuNjAuNiIeCg0KCzEwLjI1MS42MC41Eg0KCzEwLjI1MS42MC41MgsxMC4yNTEuNjAuNDILMTAuMjUxLjYwLjYoAQ==","local":{"services":[{"protocol":6,"frontend":"10.229.252.105:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"b937acfb-1a1e-4829-a9a2-6ae94b505254","podName":"e2e-j7n2r/app","ready":true}]},{"protocol":17,"frontend":"10.229.252.105:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"b937acfb-1a1e-4829-a9a2-6ae94b505254","podName":"e2e-j7n2r/app","ready":true}]},{"protocol":6,"frontend":"10.229.252.105:81","endpoints":[{"address":"10.251.60.5","port":81,"pod":"b937acfb-1a1e-4829-a9a2-6ae94b505254","podName":"e2e-j7n2r/app","ready":true}]}],"names":{"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.":[{"address":"10.251.60.5","pod":"b937acfb-1a1e-4829-a9a2-6ae94b505254","podName":"e2e-j7n2r/app","ready":true}],"app.e2e-j7n2r.svc.cluster.local.":[{"address":"10.251.60.5","pod":"b937acfb-1a1e-4829-a9a2-6ae94b505254","podName":"e2e-j7n2r/app","ready":true}],"front.e2e-j7n2r.svc.cluster.local.":[{"address":"10.229.252.105","ready":true}]}},"owners":{"10.251.60.4":"dfedab1fd2ce328e3def9c65e4f90807","10.251.60.5":"b937acfb-1a1e-4829-a9a2-6ae94b505254","10.251.60.6":"d3df8bc3-148e-400a-89df-8dbbeb368475"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 d96c8e061bd8ae5080ee0682e06549d6721d7163e569afd50f1e687e5dc5efe2
      {"version":1,"value":{"name":"edge","cluster":"f08c4c7f-de26-4e26-9e5c-9d622f8efffa","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.229.128.4"]}}
  root/offline/entries/secret-0b58cc376b75f8240b2de22354224c94:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBlYjViNTA2YWI2Y2EyNzU1YmUzOWQxNWM5ODRiM2JlMGMzMjU0NDI0MDY5Y2MwNTUwOGY0YjkwMDk1MGIwMjgzCnKHXD3moJyEPTTCHnyH7s9qHEfUF/yXdbOjb+dKLPINjfWWKuzVapFW6XLKkPzPk2XftKFCAjMNBX2zpm6G6jUxreFMVZsVso0wKVOdS245LvIjx+qo0jlKkUjGDnpT36LBrUVH8iyJK785uXLERPRTzd3GePgaBY+Skrzlwx3l7PWNGyYtk7qdMoA3smnsUIapDfV7UxTUi/S1ms2Ooz2Kcj39oR0JXUzD3yr3nrSEEQ==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 6e16119e8fe710e3fcb1401e9df040a86138e62f053c1488654d97047b725b2c
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"f08c4c7f-de26-4e26-9e5c-9d622f8efffa"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":16912}],"clusterIP":"10.229.252.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-e1904dc49ef3bf4db95542ca7d4b30a9:
    perm: 384
    text: |-
      tombolo-offline 1 1 edddfd60424e9f23995080ea1ca15225817e401e1fbea566a50e20dc958d77d1
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-j7n2r","uid":"a2810d36-5287-4152-9c39-d1a98ca2dc9a"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-j7n2r","uid":"ee071a7b-b1af-4f09-8b63-abe470531dc2"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.229.252.105","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-44f19fd0019473cbabe55f201d1c68a7:
    perm: 384
    text: |-
      tombolo-offline 1 1 182ed3a1254c898852a01abcd579e6c00c716a1af2f825849bec04d8279a6612
      {"version":1,"value":{"metadata":{"name":"e2e-j7n2r-disk","uid":"3dd88d16-1066-4b88-8654-7ab84c3d1dfe","resourceVersion":"404","creationTimestamp":"2027-01-05T17:04:38Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:38Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:38Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:38Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-j7n2r","name":"disk","uid":"0843877f-9838-4d16-89ec-645771d990ac","apiVersion":"v1","resourceVersion":"399"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-j7n2r","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:04:38Z"}}}
  root/offline/journal/b937acfb-1a1e-4829-a9a2-6ae94b505254:
    perm: 384
    text: |-
      tombolo-offline 1 1 9af511b91a763201c8745c4bdaa0ea9559ec4f8ac7a5b516218c9af78c06fea6
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-j7n2r","uid":"b937acfb-1a1e-4829-a9a2-6ae94b505254"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:41Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:42Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:17Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:17Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:39Z"}],"hostIP":"10.229.128.4","hostIPs":[{"ip":"10.229.128.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:04:39Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:41Z","finishedAt":"2027-01-05T17:04:41Z","containerID":"containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:42Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://f1a4411d5b98dd82c81aa212655645e8ce87d5876acee464bf8cf8769f93e3cd","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:17Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:43Z","finishedAt":"2027-01-05T17:04:47Z","containerID":"containerd://aba98c76428a2a8653ba618059b321d669f7105a948b2da479583159bdeec7a9"}},"ready":true,"restartCount":2,"image":"10.229.128.1:36113/app:1","imageID":"10.229.128.1:36113/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://3405eaf2cc071f63fda314297e1bb804714bf6f579e118ba85e36ce71d89c085","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/.heartbeat:
    perm: 384
    text: '{"version":1,"value":{"nodeTime":"2027-01-05T17:04:45.310758768Z","elapsed":0,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12595212355722}}}'
  root/offline/memory/token-f3adfbb2de4d5ab04ee4bf48a35421d8:
    perm: 384
    text: |-
      tombolo-offline 1 0 8e4ad44f9539d80747d3b6123d39ca694c0c9d84d54eca8c8f1fb52d832ca6c9
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IjZieF9obmZYSzRvbG9YUmF3Sko1SHdBazVBWFlSeWN5UGxxQmFkNTJadzAifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjc5LCJpYXQiOjE3OTkxNjg2NzksImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiNWI2NDg1ODctYjNkYS00OWE1LWEwY2YtNjc2MmNmNzA1ODNjIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtajduMnIiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMzgxNTYxOTAtMjYxMi00MzZmLTg3ZDEtNmMwZmYzMWJiYTg1In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYjkzN2FjZmItMWExZS00ODI5LWE5YTItNmFlOTRiNTA1MjU0In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMTA2YTQzYjEtZmM0YS00MjBiLWJiYjQtNjlkZWQwNmE4MDQzIn19LCJuYmYiOjE3OTkxNjg2NzksInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtajduMnI6ZGVmYXVsdCJ9.SUtV9-WWpQjoZ26rSonaIk66QdOc9OL9oqxMrLNZUy78vZ_vDLEhOfNuz7VHPQ3AMMnLbUP7Q6NsDAaBrSiroQ"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 39aad6b026f36b544ee8a3387064b77131ffddb53a8c433ef65abee644620ed5
      {"version":1,"value":{"owner":"node edge of cluster f08c4c7f-de26-4e26-9e5c-9d622f8efffa","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:04:45.310758768Z","elapsed":31587424047,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12626799779769}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/containers/init/termination-log-0:
    perm: 438
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/containers/main/termination-log-0:
    perm: 438
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/containers/main/termination-log-1:
    perm: 438
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/containers/main/termination-log-2:
    perm: 438
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.5\tapp\n"
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 26fb74f10f1e1b40f2d57b90b697d8e6fd9baf2e3a5bd743adf3827781564032
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-j7n2r","uid":"b937acfb-1a1e-4829-a9a2-6ae94b505254","generation":1,"creationTimestamp":"2027-01-05T17:04:39Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.229.128.1:36113/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:41Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:42Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:39Z"}],"hostIP":"10.229.128.4","hostIPs":[{"ip":"10.229.128.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:04:39Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:41Z","finishedAt":"2027-01-05T17:04:41Z","containerID":"containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:42Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://f1a4411d5b98dd82c81aa212655645e8ce87d5876acee464bf8cf8769f93e3cd","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:43Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:42Z","finishedAt":"2027-01-05T17:04:43Z","containerID":"containerd://ab788c39ce4cba17174a03bc57cb26e9d0afc025ff07ab24266d2e73a3717cb0"}},"ready":true,"restartCount":1,"image":"10.229.128.1:36113/app:1","imageID":"10.229.128.1:36113/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://aba98c76428a2a8653ba618059b321d669f7105a948b2da479583159bdeec7a9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r/disk","given":true}'
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_04_39.3884335903/course:
    perm: 420
    text: north
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_04_39.3884335903
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~local-volume/e2e-j7n2r-disk:
    dir: true
    perm: 493
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~projected/token/..2027_01_05_17_04_39.1517534912/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IjZieF9obmZYSzRvbG9YUmF3Sko1SHdBazVBWFlSeWN5UGxxQmFkNTJadzAifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjc5LCJpYXQiOjE3OTkxNjg2NzksImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiNWI2NDg1ODctYjNkYS00OWE1LWEwY2YtNjc2MmNmNzA1ODNjIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtajduMnIiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMzgxNTYxOTAtMjYxMi00MzZmLTg3ZDEtNmMwZmYzMWJiYTg1In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiYjkzN2FjZmItMWExZS00ODI5LWE5YTItNmFlOTRiNTA1MjU0In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMTA2YTQzYjEtZmM0YS00MjBiLWJiYjQtNjlkZWQwNmE4MDQzIn19LCJuYmYiOjE3OTkxNjg2NzksInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtajduMnI6ZGVmYXVsdCJ9.SUtV9-WWpQjoZ26rSonaIk66QdOc9OL9oqxMrLNZUy78vZ_vDLEhOfNuz7VHPQ3AMMnLbUP7Q6NsDAaBrSiroQ
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_04_39.1517534912
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_04_39.3844990479/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_04_39.3844990479
  root/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/containers/main/termination-log-0:
    perm: 438
  root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.6\thooked\n"
  ? root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/hooks/f5e74c21ee37be8006830fae75c5139197ba4c1d16e3f840f5cfccd5565f1007.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:44.783903575Z","leavesAnswer":true,"uptime":12594674661204,"endedAt":"2027-01-05T17:04:44.848881968Z","exitCode":0}'
  ? root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/hooks/f5e74c21ee37be8006830fae75c5139197ba4c1d16e3f840f5cfccd5565f1007.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:45.107229073Z","leavesAnswer":true,"uptime":12594997986542,"endedAt":"2027-01-05T17:04:45.191778144Z","exitCode":0}'
  root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 9ebd6780f868308ecb815b7b091818bc49d3999b660929eddb46df6209480826
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-j7n2r","uid":"d3df8bc3-148e-400a-89df-8dbbeb368475","generation":2,"creationTimestamp":"2027-01-05T17:04:43Z","deletionTimestamp":"2027-01-05T18:04:45Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:44Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:44Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:44Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"}],"hostIP":"10.229.128.4","hostIPs":[{"ip":"10.229.128.4"}],"podIP":"10.251.60.6","podIPs":[{"ip":"10.251.60.6"}],"startTime":"2027-01-05T17:04:43Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:44Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://f5e74c21ee37be8006830fae75c5139197ba4c1d16e3f840f5cfccd5565f1007","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/d3df8bc3-148e-400a-89df-8dbbeb368475/volumes:
    dir: true
    perm: 488
  root/pods/dfedab1fd2ce328e3def9c65e4f90807/containers/main/termination-log-0:
    perm: 438
  root/pods/dfedab1fd2ce328e3def9c65e4f90807/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\tstatic-edge\n"
  root/pods/dfedab1fd2ce328e3def9c65e4f90807/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 276b89da438412cbe9ba0b230effa7c342e93390e7de65d632e3ac0135c3cdcd
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-j7n2r","uid":"dfedab1fd2ce328e3def9c65e4f90807","creationTimestamp":"2027-01-05T17:04:37Z","annotations":{"kubernetes.io/config.hash":"dfedab1fd2ce328e3def9c65e4f90807","kubernetes.io/config.seen":"2027-01-05T17:04:37.057867225Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:38Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:37Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:40Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:40Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:37Z"}],"hostIP":"10.229.128.4","hostIPs":[{"ip":"10.229.128.4"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:04:37Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:40Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://2d45aa5d601533ce0addf671e971f0b88d79b27d2489b461913a46877ac861e1","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/dfedab1fd2ce328e3def9c65e4f90807/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.":["10.251.60.5"],"app.e2e-j7n2r.svc.cluster.local.":["10.251.60.5"],"front.e2e-j7n2r.svc.cluster.local.":["10.229.252.105"]},"srv":{"_closed._tcp.app.e2e-j7n2r.svc.cluster.local.":[{"target":"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.","port":81}],"_closed._tcp.front.e2e-j7n2r.svc.cluster.local.":[{"target":"front.e2e-j7n2r.svc.cluster.local.","port":81}],"_tcp._tcp.app.e2e-j7n2r.svc.cluster.local.":[{"target":"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.","port":8080}],"_tcp._tcp.front.e2e-j7n2r.svc.cluster.local.":[{"target":"front.e2e-j7n2r.svc.cluster.local.","port":80}],"_udp._udp.app.e2e-j7n2r.svc.cluster.local.":[{"target":"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.","port":8080}],"_udp._udp.front.e2e-j7n2r.svc.cluster.local.":[{"target":"front.e2e-j7n2r.svc.cluster.local.","port":80}],"app.e2e-j7n2r.svc.cluster.local.":[{"target":"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.","port":81},{"target":"10-251-60-5.app.e2e-j7n2r.svc.cluster.local.","port":8080}],"front.e2e-j7n2r.svc.cluster.local.":[{"target":"front.e2e-j7n2r.svc.cluster.local.","port":80},{"target":"front.e2e-j7n2r.svc.cluster.local.","port":81}]},"services":{"app.e2e-j7n2r.svc.cluster.local.":true,"front.e2e-j7n2r.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":6}'
  run/tombolo/pods/4-ff291122cf353d445755a7e31797d4256cf7d87e2c56189ec5b245062a70adcb:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"dfedab1fd2ce328e3def9c65e4f90807"}}'
  run/tombolo/pods/5-d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.5"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"b937acfb-1a1e-4829-a9a2-6ae94b505254"}}'
  run/tombolo/pods/6-1ee127b1fdf4237ed799811b917ea603da991cd79782bb795dfb4834a8b2e82b:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.6"],"uid":"d3df8bc3-148e-400a-89df-8dbbeb368475"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.8/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
  shutdown/pods/b937acfb-1a1e-4829-a9a2-6ae94b505254/interrupted.json:
    perm: 384
    text: '{"version":1,"containers":["f1a4411d5b98dd82c81aa212655645e8ce87d5876acee464bf8cf8769f93e3cd","3405eaf2cc071f63fda314297e1bb804714bf6f579e118ba85e36ce71d89c085"]}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:39Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-j7n2r
    resourceVersion: "482"
    uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.229.128.1:36113/app:1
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
        path: /tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r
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
      lastTransitionTime: "2027-01-05T17:04:41Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:42Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:39Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://aba98c76428a2a8653ba618059b321d669f7105a948b2da479583159bdeec7a9
      image: 10.229.128.1:36113/app:1
      imageID: 10.229.128.1:36113/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://ab788c39ce4cba17174a03bc57cb26e9d0afc025ff07ab24266d2e73a3717cb0
          exitCode: 7
          finishedAt: "2027-01-05T17:04:43Z"
          reason: Error
          startedAt: "2027-01-05T17:04:42Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:04:43Z"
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
    hostIP: 10.229.128.4
    hostIPs:
    - ip: 10.229.128.4
    initContainerStatuses:
    - containerID: containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a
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
          containerID: containerd://e0983812040211b704ec3f9176655d371ed4adaa810784e6c73ffc0dc166b02a
          exitCode: 0
          finishedAt: "2027-01-05T17:04:41Z"
          reason: Completed
          startedAt: "2027-01-05T17:04:41Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://f1a4411d5b98dd82c81aa212655645e8ce87d5876acee464bf8cf8769f93e3cd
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
          startedAt: "2027-01-05T17:04:42Z"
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
    startTime: "2027-01-05T17:04:39Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:43Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:04:45Z"
    generation: 2
    name: hooked
    namespace: e2e-j7n2r
    resourceVersion: "501"
    uid: d3df8bc3-148e-400a-89df-8dbbeb368475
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
      lastTransitionTime: "2027-01-05T17:04:44Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:44Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:44Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://f5e74c21ee37be8006830fae75c5139197ba4c1d16e3f840f5cfccd5565f1007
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
          startedAt: "2027-01-05T17:04:44Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.229.128.4
    hostIPs:
    - ip: 10.229.128.4
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.6
    podIPs:
    - ip: 10.251.60.6
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:43Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: dfedab1fd2ce328e3def9c65e4f90807
      kubernetes.io/config.mirror: dfedab1fd2ce328e3def9c65e4f90807
      kubernetes.io/config.seen: "2027-01-05T17:04:37.057867225Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:04:37Z"
    generation: 1
    name: static-edge
    namespace: e2e-j7n2r
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 38156190-2612-436f-87d1-6c0ff31bba85
    resourceVersion: "431"
    uid: 47a4a40f-1503-455f-8cac-db25888fe1fb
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
        path: /tmp/tombolo-capture-0.8/hosts/edge/marks/e2e-j7n2r
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:38Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:37Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:40Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:40Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:37Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://2d45aa5d601533ce0addf671e971f0b88d79b27d2489b461913a46877ac861e1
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
          startedAt: "2027-01-05T17:04:40Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.229.128.4
    hostIPs:
    - ip: 10.229.128.4
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:37Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:04:38Z"
    name: chart
    namespace: e2e-j7n2r
    resourceVersion: "395"
    uid: bac07f36-1254-4943-9f6a-e93b8c4c69a0
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:37Z"
    name: credentials
    namespace: e2e-j7n2r
    resourceVersion: "389"
    uid: 2003d3b9-2d32-42c5-bcbc-362acfc27361
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjI5LjEyOC4xOjM2MTEzIjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:37Z"
    name: pull
    namespace: e2e-j7n2r
    resourceVersion: "386"
    uid: 3e505164-0a61-4405-ad5f-f062064be962
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:04:39Z"
    name: app
    namespace: e2e-j7n2r
    resourceVersion: "411"
    uid: a2810d36-5287-4152-9c39-d1a98ca2dc9a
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
    creationTimestamp: "2027-01-05T17:04:39Z"
    name: front
    namespace: e2e-j7n2r
    resourceVersion: "414"
    uid: ee071a7b-b1af-4f09-8b63-abe470531dc2
  spec:
    clusterIP: 10.229.252.105
    clusterIPs:
    - 10.229.252.105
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
      tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-8b41b45de6a85908e968fb25a7a6ef59702a08e2
      tombolo.dev/peer: '{"version":1,"key":"boJ13WayR4g9un4prOWvE0-BoxkGuMVht7YQVES7QhY","podCIDRs":["10.251.60.0/24"],"address":"10.229.128.1:16928","siteAddress":"10.229.128.4","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"38156190-2612-436f-87d1-6c0ff31bba85","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"f08c4c7f-de26-4e26-9e5c-9d622f8efffa","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:26Z"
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
    resourceVersion: "355"
    uid: 38156190-2612-436f-87d1-6c0ff31bba85
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:26Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 38156190-2612-436f-87d1-6c0ff31bba85
    resourceVersion: "354"
    uid: 2c333c3e-a36a-4a4e-81ac-5a95d666961b
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:36.832182Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:26Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: dbf346a5-c1f9-44c4-a675-8c0473d7a64e
    resourceVersion: "351"
    uid: 4cf33d99-2e94-41cb-a43c-73457f782d46
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:36.761426Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:04:26Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 38156190-2612-436f-87d1-6c0ff31bba85
    resourceVersion: "293"
    uid: c55a8b26-ffa3-4298-8e57-6fe97c309d46
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:35Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: b4b24a09-8e24-44d0-a26d-8d87fb696fc9
    resourceVersion: "502"
    uid: 79852dcc-446c-4d71-8667-ec944c73dbf0
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:45.330717Z"
sandboxes:
- annotations:
    kubernetes.io/config.hash: dfedab1fd2ce328e3def9c65e4f90807
    kubernetes.io/config.seen: "2027-01-05T17:04:37.057867225Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168678057560422
  id: ff291122cf353d445755a7e31797d4256cf7d87e2c56189ec5b245062a70adcb
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: dfedab1fd2ce328e3def9c65e4f90807
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-j7n2r
    uid: dfedab1fd2ce328e3def9c65e4f90807
- created_at: 1799168684234930257
  id: 1ee127b1fdf4237ed799811b917ea603da991cd79782bb795dfb4834a8b2e82b
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: d3df8bc3-148e-400a-89df-8dbbeb368475
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-j7n2r
    uid: d3df8bc3-148e-400a-89df-8dbbeb368475
- created_at: 1799168680398559004
  id: d7bbf9808d63513c411bb8d585798b2ac7ef8436cbe0bc5829e6cadc09d188d9
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-j7n2r
    io.kubernetes.pod.uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
    tombolo.dev/cluster: f08c4c7f-de26-4e26-9e5c-9d622f8efffa
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-j7n2r
    uid: b937acfb-1a1e-4829-a9a2-6ae94b505254
