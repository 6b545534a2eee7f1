# Written by TestCapture with release 0.6. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168679932606642
  id: 3c3f461fe7212c7c8f37a54c41c1f85f534e49653d5490e7e610be21e40e38d9
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
  state: 1
- annotations:
    io.kubernetes.container.hash: 59ab1943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168680615043501
  id: a29bb5d70657bbc3132c858af35cad18bac9fdec4e5726e497e173556d443642
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.215.0.1:39671/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
  state: 2
- annotations:
    io.kubernetes.container.hash: 59ab1943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168681599151443
  id: db00ba4fc93036896840e9d46156d49e0455f5e973d0fb65434dbc1fca2ff9a1
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.215.0.1:39671/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168682782868489
  id: c9f2019ab78cd01d9a1feda923cf3efcf52e47fbfa5d7022fecbc9dcb408bc01
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: e97f5dc5-9b5f-4014-8470-9d26fb166023
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 6c336ae752693f4989cadee67c0a97e649c98c4e39b4a6134db26cbffe6282ed
  state: 1
- annotations:
    io.kubernetes.container.hash: 59ab1943
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168714702425710
  id: 67d1e15770a8a108627ab3b3cf7890fffff3fb2ec9840d910376bb0862ac6029
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.215.0.1:39671/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168675945544593
  id: 3d2b033ccc794acb203346c2b7390588ed5399a2fe8b832cfc6ceae59dd7fa9f
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: e1149e90eab72fcc9c43c4253200be5e
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: d908d4d23996abfa5d1707a078d3cc52962c1df108ef55b3650250c45e93cec2
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168678965924975
  id: 905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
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
            "rootDir": "/tmp/tombolo-capture-0.6/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-wzb4g"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~local-volume/e2e-wzb4g-disk
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.6/hosts/edge/tombolo/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~nfs/share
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
      \"tombolo0\" ip saddr 10.251.60.0/24 ct status dnat snat ip to 169.254.84.2\n\t\toifname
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
    text: THCGYB6UYXD2FG4YA4SI7NV2R6UCYUL7XHLFPAW4IT54B4MPYQ3O
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMTUuMC4xOjM5NjcxL2FwcCI6eyJzZWNyZXRzIjpbeyJuYW1lc3BhY2UiOiJlMmUtd3piNGciLCJuYW1lIjoicHVsbCIsInVpZCI6IjVmNGVhYzU1LTE0ZTEtNGI1MS1iZGNiLWZhOGE5MGE4MzM4ZSJ9XX19"}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster 8fbd3942-9d33-403b-ae03-c039d06dcb10

      EENNNQDWWCIX2DEESLHXECLNRU A4JHT3QH22ZBGLREHYLOKMAS54
      EENNNQDWWCIX2DEESLHXECLNRU
  root/lock:
    perm: 384
    text: |
      21829
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["front.e2e-wzb4g.svc.cluster.local.","kubernetes.default.svc.cluster.local.","app.e2e-wzb4g.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-f32952249a01457c5a09694f3b493c72:
    perm: 384
    text: |-
      tombolo-offline 1 1 e0ce542fae77008317e71398d8b9d23e2bbc9a0bd807d8befb30a49a1e3e1304
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-wzb4g","uid":"f1f67524-f19a-49a8-8abe-1bc04a239483","resourceVersion":"553","creationTimestamp":"2027-01-05T17:04:36Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:36Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:36Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:37Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-wzb4g-disk","storageClassName":"e2e-wzb4g","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:37Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-4c259dd188461ff7d6231e10f2bf4403:
    perm: 384
    text: |-
      tombolo-offline 1 1 e3dddd6396a34926dd670ba3f852241278fcc14a88b3bad87ba028e15aab69f3
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-wzb4g"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 dbcd7a4c37623f400beeb87116d0eb978276b2ae1505ed008751e74fc53531dd
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBK5BwoPMTAuMjE1LjEyNC4wLzIyKg1jbHVzdGVyLmxvY2FsOg4xMC4yNTEuNjEuMC8yNFIQMTAuMjE1LjAuNjoxMDI1MFIQMTAuMjE1LjAuNjoxNjkyMlpfCi1fY2xvc2VkLl90Y3AuYXBwLmUyZS13emI0Zy5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuGFFaVwovX2Nsb3NlZC5fdGNwLmZyb250LmUyZS13emI0Zy5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS13emI0Zy5zdmMuY2x1c3Rlci5sb2NhbC4YUVpdCipfdGNwLl90Y3AuYXBwLmUyZS13emI0Zy5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF90Y3AuX3RjcC5mcm9udC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaXQoqX3VkcC5fdWRwLmFwcC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtMy5hcHAuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pUCixfdWRwLl91ZHAuZnJvbnQuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhhQWlIKIGFwcC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtMy5hcHAuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhhRWlMKIGFwcC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuEiwxMC0yNTEtNjAtMy5hcHAuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhiQP1pKCiJmcm9udC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtd3piNGcuc3ZjLmNsdXN0ZXIubG9jYWwuGFBaSgoiZnJvbnQuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLXd6YjRnLnN2Yy5jbHVzdGVyLmxvY2FsLhhRGnsKCzEwLjI1MS42MC4yCgsxMC4yNTEuNjAuMwoLMTAuMjUxLjYwLjQSCzEwLjI1MS42MC4yEgsxMC4yNTEuNjAuNCIeCg0KCzEwLjI1MS42MC4zEg0KCzEwLjI1MS42MC4zMgsxMC4yNTEuNjAuMjILMTAuMjUxLjYwLjQoAQ==","local":{"services":[{"protocol":6,"frontend":"10.215.125.178:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"4c3c3a84-aac0-4049-a271-502d830f9c5c","podName":"e2e-wzb4g/app","ready":true}]},{"protocol":17,"frontend":"10.215.125.178:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"4c3c3a84-aac0-4049-a271-502d830f9c5c","podName":"e2e-wzb4g/app","ready":true}]},{"protocol":6,"frontend":"10.215.125.178:81","endpoints":[{"address":"10.251.60.3","port":81,"pod":"4c3c3a84-aac0-4049-a271-502d830f9c5c","podName":"e2e-wzb4g/app","ready":true}]}],"names":{"10-251-60-3.app.e2e-wzb4g.svc.cluster.local.":[{"address":"10.251.60.3","pod":"4c3c3a84-aac0-4049-a271-502d830f9c5c","podName":"e2e-wzb4g/app","ready":true}],"app.e2e-wzb4g.svc.cluster.local.":[{"address":"10.251.60.3","pod":"4c3c3a84-aac0-4049-a271-502d830f9c5c","podName":"e2e-wzb4g/app","ready":true}],"front.e2e-wzb4g.svc.cluster.local.":[{"address":"10.215.125.178","ready":true}]}},"owners":{"10.251.60.2":"e1149e90eab72fcc9c43c4253200be5e","10.251.60.3":"4c3c3a84-aac0-4049-a271-502d830f9c5c","10.251.60.4":"e97f5dc5-9b5f-4014-8470-9d26fb166023"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 44f74f22f542c7360725a6f984d687cd63deeccaf552484d7fc7eedb9f44b7d9
      {"version":1,"value":{"name":"edge","cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.215.0.6"]}}
  root/offline/entries/secret-1ef6726d56b0fd6fd8639090671b310e:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBiMGNmMWU0ODA1NGNhNjkyMTA3MDI2MmUzMTY0MDcxZDJmODdlMzYyY2NhYjVmZDM0NDc4OTA1YWFlZjFiY2JlCl8lSxoELtFZCeck3piv2P1gPY6XgZNR4phVrHr/6XCJw4pDDbUtjt/Dxk4esEysLX/tOt8YxslTEPA7GvL449NhlYFinHjvrB1keNb7weTeSeEURgLhqVV38GoJjylV74fQ3VXlRGI8TNn4MMAaIxN6rj4oe2da/3ZWshbsCJvrq/FXwl4UoHMSaUgmjJcoYswTbd0e/i3HUf6B9ZkL8QGEvSSqxyA1e0T3cuhHqxqIRQ==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 5bbad2879ecab3d31a59a382cebffec0da6e312e6a3c862263054263f2af717c
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"8fbd3942-9d33-403b-ae03-c039d06dcb10"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":16909}],"clusterIP":"10.215.124.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-83b9ccf04bcf79a3b3580db99a992a2d:
    perm: 384
    text: |-
      tombolo-offline 1 1 103cf2f155a890cba1a1453070d5b7804e8f32229360d864e3bd41d6438f5136
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-wzb4g","uid":"c9093610-6086-4092-a8b3-1a9ee1ce4771"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-wzb4g","uid":"efba7285-fb97-4c98-a76f-dd3d8dc03148"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.215.125.178","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-2d16cddd87ce0d246f6d082b132fdf6f:
    perm: 384
    text: |-
      tombolo-offline 1 1 62fc9b1e9ae9fafe2bfe65ead590e8d5ec4b7e21983f5c52db499687aab19c91
      {"version":1,"value":{"metadata":{"name":"e2e-wzb4g-disk","uid":"058d1a31-4097-4f54-ae26-fa01e9177d24","resourceVersion":"520","creationTimestamp":"2027-01-05T17:04:36Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:36Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:36Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:04:36Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-wzb4g","name":"disk","uid":"f1f67524-f19a-49a8-8abe-1bc04a239483","apiVersion":"v1","resourceVersion":"513"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-wzb4g","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:04:36Z"}}}
  root/offline/journal/4c3c3a84-aac0-4049-a271-502d830f9c5c:
    perm: 384
    text: |-
      tombolo-offline 1 1 2b5f0a4659b274498aef0e52025b67571a321e1c37cd50755c60bba109ce7f5c
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-wzb4g","uid":"4c3c3a84-aac0-4049-a271-502d830f9c5c"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:38Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:40Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:15Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:05:15Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:37Z"}],"hostIP":"10.215.0.6","hostIPs":[{"ip":"10.215.0.6"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:04:37Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:39Z","finishedAt":"2027-01-05T17:04:39Z","containerID":"containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:40Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://3c3f461fe7212c7c8f37a54c41c1f85f534e49653d5490e7e610be21e40e38d9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:05:15Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:41Z","finishedAt":"2027-01-05T17:04:45Z","containerID":"containerd://db00ba4fc93036896840e9d46156d49e0455f5e973d0fb65434dbc1fca2ff9a1"}},"ready":true,"restartCount":2,"image":"10.215.0.1:39671/app:1","imageID":"10.215.0.1:39671/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://67d1e15770a8a108627ab3b3cf7890fffff3fb2ec9840d910376bb0862ac6029","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/token-1bc280a8277ab6ad9bddc2aedc2ebbfd:
    perm: 384
    text: |-
      tombolo-offline 1 0 cdd08267b565615d0e948955dc232e1dcf5a44d465b3015db533175b7e9a1c29
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6ImIxdGVvWFlCaGpGcG1aYTlla2pibUFpN2VvdFliSlpwTE5MSGxid3dJb28ifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjc3LCJpYXQiOjE3OTkxNjg2NzcsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiY2JhOTE0ZDgtNTE3Yi00NWIyLWE3OTAtMDEzMjNmNTI2NDQ4Iiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtd3piNGciLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiNTQxZDJjZDgtODhhMy00NTRkLTljNjMtMTk3NDdjMjIwZmZlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiNGMzYzNhODQtYWFjMC00MDQ5LWEyNzEtNTAyZDgzMGY5YzVjIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZDZmM2FiYjYtMjYxYy00NTVjLWIwZGEtMzk5ZmVhNzg0YWI3In19LCJuYmYiOjE3OTkxNjg2NzcsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtd3piNGc6ZGVmYXVsdCJ9.-MzKx5KumSHP2aCmKZsQfZzzAw2JEhIsEH9hHnlm9b9cVxH9cyFabmsdHLEi3H6CLWlCItVtLrerYAqpUChrwA"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 5fe5583cd897b70335a5e84d6c216320c318781ccb32d1afdc6db7bfbbc4ebbb
      {"version":1,"value":{"owner":"node edge of cluster 8fbd3942-9d33-403b-ae03-c039d06dcb10","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:04:43.470171193Z","elapsed":31015526273,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12624389599633}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/containers/init/termination-log-0:
    perm: 438
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/containers/main/termination-log-0:
    perm: 438
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/containers/main/termination-log-1:
    perm: 438
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/containers/main/termination-log-2:
    perm: 438
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.3\tapp\n"
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 af9a19108c0be158a75cd48430460cd62ce89ba5e2ef9670c5f23c58c5752469
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-wzb4g","uid":"4c3c3a84-aac0-4049-a271-502d830f9c5c","generation":1,"creationTimestamp":"2027-01-05T17:04:37Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.215.0.1:39671/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:38Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:40Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:41Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:41Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:37Z"}],"hostIP":"10.215.0.6","hostIPs":[{"ip":"10.215.0.6"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:04:37Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:04:39Z","finishedAt":"2027-01-05T17:04:39Z","containerID":"containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:04:40Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://3c3f461fe7212c7c8f37a54c41c1f85f534e49653d5490e7e610be21e40e38d9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:41Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:04:40Z","finishedAt":"2027-01-05T17:04:41Z","containerID":"containerd://a29bb5d70657bbc3132c858af35cad18bac9fdec4e5726e497e173556d443642"}},"ready":true,"restartCount":1,"image":"10.215.0.1:39671/app:1","imageID":"10.215.0.1:39671/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://db00ba4fc93036896840e9d46156d49e0455f5e973d0fb65434dbc1fca2ff9a1","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g/disk","given":true}'
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_04_37.721692147/course:
    perm: 420
    text: north
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_04_37.721692147
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~local-volume/e2e-wzb4g-disk:
    dir: true
    perm: 493
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~projected/token/..2027_01_05_17_04_37.2362352235/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6ImIxdGVvWFlCaGpGcG1aYTlla2pibUFpN2VvdFliSlpwTE5MSGxid3dJb28ifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMjc3LCJpYXQiOjE3OTkxNjg2NzcsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiY2JhOTE0ZDgtNTE3Yi00NWIyLWE3OTAtMDEzMjNmNTI2NDQ4Iiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtd3piNGciLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiNTQxZDJjZDgtODhhMy00NTRkLTljNjMtMTk3NDdjMjIwZmZlIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiNGMzYzNhODQtYWFjMC00MDQ5LWEyNzEtNTAyZDgzMGY5YzVjIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZDZmM2FiYjYtMjYxYy00NTVjLWIwZGEtMzk5ZmVhNzg0YWI3In19LCJuYmYiOjE3OTkxNjg2NzcsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtd3piNGc6ZGVmYXVsdCJ9.-MzKx5KumSHP2aCmKZsQfZzzAw2JEhIsEH9hHnlm9b9cVxH9cyFabmsdHLEi3H6CLWlCItVtLrerYAqpUChrwA
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_04_37.2362352235
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_04_37.2772669208/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_04_37.2772669208
  root/pods/4c3c3a84-aac0-4049-a271-502d830f9c5c/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/containers/main/termination-log-0:
    perm: 438
  root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\thooked\n"
  ? root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/hooks/c9f2019ab78cd01d9a1feda923cf3efcf52e47fbfa5d7022fecbc9dcb408bc01.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:43.104526721Z","leavesAnswer":true,"uptime":12592995302835,"endedAt":"2027-01-05T17:04:43.196174393Z","exitCode":0}'
  ? root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/hooks/c9f2019ab78cd01d9a1feda923cf3efcf52e47fbfa5d7022fecbc9dcb408bc01.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:04:43.273648016Z","leavesAnswer":true,"uptime":12593164405104,"endedAt":"2027-01-05T17:04:43.357822264Z","exitCode":0}'
  root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 4a0848f24dc0cfaf5da9e485a286a3b0f422853a5734a773ec59d84a31ab2c45
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-wzb4g","uid":"e97f5dc5-9b5f-4014-8470-9d26fb166023","generation":2,"creationTimestamp":"2027-01-05T17:04:41Z","deletionTimestamp":"2027-01-05T18:04:43Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:42Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:43Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:42Z"}],"hostIP":"10.215.0.6","hostIPs":[{"ip":"10.215.0.6"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:04:42Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:43Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://c9f2019ab78cd01d9a1feda923cf3efcf52e47fbfa5d7022fecbc9dcb408bc01","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/e97f5dc5-9b5f-4014-8470-9d26fb166023/volumes:
    dir: true
    perm: 488
  root/pods/e1149e90eab72fcc9c43c4253200be5e/containers/main/termination-log-0:
    perm: 438
  root/pods/e1149e90eab72fcc9c43c4253200be5e/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.2\tstatic-edge\n"
  root/pods/e1149e90eab72fcc9c43c4253200be5e/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 f37a78c5af2541137448efe61c81246ecc4ecbf3bd10b8f69b3b5548460f7b4f
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-wzb4g","uid":"e1149e90eab72fcc9c43c4253200be5e","creationTimestamp":"2027-01-05T17:04:34Z","annotations":{"kubernetes.io/config.hash":"e1149e90eab72fcc9c43c4253200be5e","kubernetes.io/config.seen":"2027-01-05T17:04:34.907119058Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:35Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:34Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:36Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:36Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:04:34Z"}],"hostIP":"10.215.0.6","hostIPs":[{"ip":"10.215.0.6"}],"podIP":"10.251.60.2","podIPs":[{"ip":"10.251.60.2"}],"startTime":"2027-01-05T17:04:34Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:04:36Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://3d2b033ccc794acb203346c2b7390588ed5399a2fe8b832cfc6ceae59dd7fa9f","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/e1149e90eab72fcc9c43c4253200be5e/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-3.app.e2e-wzb4g.svc.cluster.local.":null,"app.e2e-wzb4g.svc.cluster.local.":null,"front.e2e-wzb4g.svc.cluster.local.":["10.215.125.178"]},"srv":{"_closed._tcp.front.e2e-wzb4g.svc.cluster.local.":[{"target":"front.e2e-wzb4g.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-wzb4g.svc.cluster.local.":[{"target":"front.e2e-wzb4g.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-wzb4g.svc.cluster.local.":[{"target":"front.e2e-wzb4g.svc.cluster.local.","port":80}],"front.e2e-wzb4g.svc.cluster.local.":[{"target":"front.e2e-wzb4g.svc.cluster.local.","port":80},{"target":"front.e2e-wzb4g.svc.cluster.local.","port":81}]},"services":{"app.e2e-wzb4g.svc.cluster.local.":true,"front.e2e-wzb4g.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-d908d4d23996abfa5d1707a078d3cc52962c1df108ef55b3650250c45e93cec2:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.2"],"uid":"e1149e90eab72fcc9c43c4253200be5e"}}'
  run/tombolo/pods/3-30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"4c3c3a84-aac0-4049-a271-502d830f9c5c"}}'
  run/tombolo/pods/4-6c336ae752693f4989cadee67c0a97e649c98c4e39b4a6134db26cbffe6282ed:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"e97f5dc5-9b5f-4014-8470-9d26fb166023"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.6/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:37Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-wzb4g
    resourceVersion: "611"
    uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.215.0.1:39671/app:1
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
        path: /tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g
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
      lastTransitionTime: "2027-01-05T17:04:38Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:40Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:41Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:41Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:37Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://db00ba4fc93036896840e9d46156d49e0455f5e973d0fb65434dbc1fca2ff9a1
      image: 10.215.0.1:39671/app:1
      imageID: 10.215.0.1:39671/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://a29bb5d70657bbc3132c858af35cad18bac9fdec4e5726e497e173556d443642
          exitCode: 7
          finishedAt: "2027-01-05T17:04:41Z"
          reason: Error
          startedAt: "2027-01-05T17:04:40Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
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
    hostIP: 10.215.0.6
    hostIPs:
    - ip: 10.215.0.6
    initContainerStatuses:
    - containerID: containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036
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
          containerID: containerd://905de7f38ec4bcfc395caa3c223fce1f5f1ad6982f86bc5f79ea84a292bf2036
          exitCode: 0
          finishedAt: "2027-01-05T17:04:39Z"
          reason: Completed
          startedAt: "2027-01-05T17:04:39Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://3c3f461fe7212c7c8f37a54c41c1f85f534e49653d5490e7e610be21e40e38d9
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
    observedGeneration: 1
    phase: Running
    podIP: 10.251.60.3
    podIPs:
    - ip: 10.251.60.3
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:37Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:04:41Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:04:43Z"
    generation: 2
    name: hooked
    namespace: e2e-wzb4g
    resourceVersion: "628"
    uid: e97f5dc5-9b5f-4014-8470-9d26fb166023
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
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:42Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:43Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:42Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://c9f2019ab78cd01d9a1feda923cf3efcf52e47fbfa5d7022fecbc9dcb408bc01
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
          startedAt: "2027-01-05T17:04:43Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.215.0.6
    hostIPs:
    - ip: 10.215.0.6
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:42Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: e1149e90eab72fcc9c43c4253200be5e
      kubernetes.io/config.mirror: e1149e90eab72fcc9c43c4253200be5e
      kubernetes.io/config.seen: "2027-01-05T17:04:34.907119058Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:04:34Z"
    generation: 1
    name: static-edge
    namespace: e2e-wzb4g
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 541d2cd8-88a3-454d-9c63-19747c220ffe
    resourceVersion: "529"
    uid: 0168dd23-56e4-46ef-aefa-a260420f9e38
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
        path: /tmp/tombolo-capture-0.6/hosts/edge/marks/e2e-wzb4g
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:35Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:34Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:36Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:36Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:04:34Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://3d2b033ccc794acb203346c2b7390588ed5399a2fe8b832cfc6ceae59dd7fa9f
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
          startedAt: "2027-01-05T17:04:36Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.215.0.6
    hostIPs:
    - ip: 10.215.0.6
    phase: Running
    podIP: 10.251.60.2
    podIPs:
    - ip: 10.251.60.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:04:34Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:04:36Z"
    name: chart
    namespace: e2e-wzb4g
    resourceVersion: "505"
    uid: 806fd319-2fe3-4007-9b5d-4d7a5847f8d5
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:35Z"
    name: credentials
    namespace: e2e-wzb4g
    resourceVersion: "489"
    uid: c4f7547f-7fc6-4073-83b4-4a396c66c98b
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjE1LjAuMTozOTY3MSI6IHsidXNlcm5hbWUiOiAiZmVycnkiLCAicGFzc3dvcmQiOiAicGFzc3dvcmQifX19
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:04:35Z"
    name: pull
    namespace: e2e-wzb4g
    resourceVersion: "488"
    uid: 5f4eac55-14e1-4b51-bdcb-fa8a90a8338e
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:04:37Z"
    name: app
    namespace: e2e-wzb4g
    resourceVersion: "541"
    uid: c9093610-6086-4092-a8b3-1a9ee1ce4771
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
    creationTimestamp: "2027-01-05T17:04:37Z"
    name: front
    namespace: e2e-wzb4g
    resourceVersion: "546"
    uid: efba7285-fb97-4c98-a76f-dd3d8dc03148
  spec:
    clusterIP: 10.215.125.178
    clusterIPs:
    - 10.215.125.178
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
      tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-9a739d6e8e8125602ade77630c14a26bf16a3ab9
      tombolo.dev/peer: '{"version":1,"key":"2FEwSHy7ByGhJ5SBTQQ22B8lb8To1NS_jjyITmANlsw","podCIDRs":["10.251.60.0/24"],"address":"10.215.0.1:16926","siteAddress":"10.215.0.6","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"541d2cd8-88a3-454d-9c63-19747c220ffe","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:27Z"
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
    resourceVersion: "482"
    uid: 541d2cd8-88a3-454d-9c63-19747c220ffe
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:37Z"
    name: burst-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 09d397df-478d-4ea3-a612-903ca6f4402a
    resourceVersion: "539"
    uid: b1436a41-e816-4138-b71e-fa278bcd8ba1
  spec:
    holderIdentity: burst-0
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:36.963410Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:27Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 541d2cd8-88a3-454d-9c63-19747c220ffe
    resourceVersion: "632"
    uid: e57cd91d-6a02-439f-95b1-78894f13e600
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:44.624908Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:30Z"
    name: joined
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: joined
      uid: 0f0ca401-f03c-47ca-b79b-e10546b41fef
    resourceVersion: "429"
    uid: eaf7b6c2-a7cb-45fb-9ef0-3b97a06ea25c
  spec:
    holderIdentity: joined
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:30.771554Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:27Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: f8242931-18ec-452f-b731-ddc4e3b6f739
    resourceVersion: "556"
    uid: a25dbcd6-207b-41bf-993e-6ec66d98ffaa
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:37.228052Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:04:28Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 541d2cd8-88a3-454d-9c63-19747c220ffe
    resourceVersion: "363"
    uid: 31f3511e-8b5f-4b89-904f-495867d7d9ce
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.61.0/24
    creationTimestamp: "2027-01-05T17:04:37Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-61-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: burst-0
      uid: 09d397df-478d-4ea3-a612-903ca6f4402a
    resourceVersion: "557"
    uid: 3218c4c8-ef87-469e-b8fb-db89f3794773
  spec:
    holderIdentity: burst-0
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:27Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: ae382ef0-e2bb-45b8-92ad-2d60c2cd8ebb
    resourceVersion: "560"
    uid: e3d8fc87-6e52-434d-b076-c4360e8b4a31
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:04:37.513034Z"
sandboxes:
- created_at: 1799168682380279642
  id: 6c336ae752693f4989cadee67c0a97e649c98c4e39b4a6134db26cbffe6282ed
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: e97f5dc5-9b5f-4014-8470-9d26fb166023
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-wzb4g
    uid: e97f5dc5-9b5f-4014-8470-9d26fb166023
- annotations:
    kubernetes.io/config.hash: e1149e90eab72fcc9c43c4253200be5e
    kubernetes.io/config.seen: "2027-01-05T17:04:34.907119058Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168675358516748
  id: d908d4d23996abfa5d1707a078d3cc52962c1df108ef55b3650250c45e93cec2
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: e1149e90eab72fcc9c43c4253200be5e
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-wzb4g
    uid: e1149e90eab72fcc9c43c4253200be5e
- created_at: 1799168677939133486
  id: 30ae215246efc071d38e5fba1d04d52574a9625a71470c8b906f4a601cb0a21e
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wzb4g
    io.kubernetes.pod.uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
    tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-wzb4g
    uid: 4c3c3a84-aac0-4049-a271-502d830f9c5c
