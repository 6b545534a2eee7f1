# Written by TestCapture with release 0.3. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168551974962218
  id: b913255ab45fb8ce375484e4c66d1e886b32295a134a1df86f558438308d8a60
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 81db269ce2ebf75bd3f8657aba7b4e68
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: ce881ed9962b3064cb4a1eb601f282c31c5dac5f98bc505573b3850f4e6430b6
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168553310401974
  id: 747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168553978680455
  id: 5830b5549d7c516fd7f0057a9a08ffab2642aafe9b544046b7a6a911cb63b516
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
  state: 1
- annotations:
    io.kubernetes.container.hash: d17c6cf0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168554797922071
  id: 9bc1f2da6626ebdbc24f18d6141fa727f22eb467c1a125fc0dc28719bac1b398
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.236.0.1:36087/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
  state: 2
- annotations:
    io.kubernetes.container.hash: d17c6cf0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168556260477636
  id: 18d22be7e1efd5b9c4b67745f6c12c744efb66eb84763aa2ef38cae6f7bd52c1
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.236.0.1:36087/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168558303475067
  id: 313154d1b0d0b19228d9e6b4db4344c8fd5bb341a8aba398b7f3d576b9388bef
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: a3f52b95-2bce-4e58-87e3-38f25d26f5df
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: e303bf14831516dc3d18bd59fd30d2e1d71ca5d2fd227ec3c090a76e1cc925ba
  state: 1
- annotations:
    io.kubernetes.container.hash: d17c6cf0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168589507862469
  id: 51ef7041f5a60afafb40909ae7e577ad199334697437f9792fa7e5156681e0b8
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.236.0.1:36087/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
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
            "rootDir": "/tmp/tombolo-capture-0.3/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-nknn8"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.3/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.3/hosts/edge/tombolo/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.3/hosts/edge/tombolo/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.3/hosts/edge/tombolo/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.3/hosts/edge/tombolo/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~local-volume/disk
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
      prerouting {\n\t\ttype nat hook prerouting priority dstnat; policy accept;\n\t\tudp
      dport 8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport
      18080 meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.3:8080\n\t}\n\n\tchain
      output {\n\t\ttype nat hook output priority -100; policy accept;\n\t\tudp dport
      8470 @th,96,24 0x2116 accept\n\t\tip6 daddr ::1 accept\n\t\ttcp dport 18080
      meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.3:8080\n\t}\n}\n"
  offline-key:
    perm: 384
    text: TUHER54WR6DZ2LGR6LO22AVJTEJEJQYM572BZHTOZDC6EJCFKWKF
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMzYuMC4xOjM2MDg3L2FwcCI6eyJzZWNyZXRzIjpbeyJuYW1lc3BhY2UiOiJlMmUtbmtubjgiLCJuYW1lIjoicHVsbCIsInVpZCI6ImMxNGYxZWU0LWE4ZjEtNDU1Yi04MjhlLWIwMzA1MDIxYWFhYyJ9XX19"}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster 957fda4c-d83c-46b6-95e9-e93ec277718c

      NSVTQ4Z3HJEGFT3ZHAN5BTQKGF XUVR7PTPDTIQTAKAXA7MKORLKZ
      NSVTQ4Z3HJEGFT3ZHAN5BTQKGF
  root/lock:
    perm: 384
    text: |
      9516
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-nknn8.svc.cluster.local.","front.e2e-nknn8.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-140e0fbb8912a6e985d2eadc23d376ca:
    perm: 384
    text: |-
      tombolo-offline 1 1 d46c0d3acb19809c3890cceda3b9dbef7c052823767e8e8e0ea1f792c5aa3dff
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-nknn8","uid":"cfb1cace-a826-477a-883c-9a110bff5da9","resourceVersion":"351","creationTimestamp":"2027-01-05T17:02:30Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:30Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:30Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:31Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-nknn8-disk","storageClassName":"e2e-nknn8","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-b4695d46d782a1738006e63fc66d4bfa:
    perm: 384
    text: |-
      tombolo-offline 1 1 1ae2c0e60328278bbfa4ce51173aa59d47e2aab896ff55f1ea52d360628d1d98
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-nknn8"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 d585e7410ebd7ec5ef5e576b4a61ad6c8dfc1e6707d9747e1f269868ee7d2bf8
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKpBwoPMTAuMjM2LjEyNC4wLzIyKg1jbHVzdGVyLmxvY2FsUhAxMC4yMzYuMC40OjEwMjUwUhAxMC4yMzYuMC40OjE5MzAyWl8KLV9jbG9zZWQuX3RjcC5hcHAuZTJlLW5rbm44LnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTMuYXBwLmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4YUVpXCi9fY2xvc2VkLl90Y3AuZnJvbnQuZTJlLW5rbm44LnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLW5rbm44LnN2Yy5jbHVzdGVyLmxvY2FsLhhRWl0KKl90Y3AuX3RjcC5hcHAuZTJlLW5rbm44LnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTMuYXBwLmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aVAosX3RjcC5fdGNwLmZyb250LmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpdCipfdWRwLl91ZHAuYXBwLmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF91ZHAuX3VkcC5mcm9udC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuGFBaUgogYXBwLmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuGFFaUwogYXBwLmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC0zLmFwcC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WkoKImZyb250LmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS1ua25uOC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpKCiJmcm9udC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtbmtubjguc3ZjLmNsdXN0ZXIubG9jYWwuGFEaewoLMTAuMjUxLjYwLjIKCzEwLjI1MS42MC4zCgsxMC4yNTEuNjAuNBILMTAuMjUxLjYwLjISCzEwLjI1MS42MC40Ih4KDQoLMTAuMjUxLjYwLjMSDQoLMTAuMjUxLjYwLjMyCzEwLjI1MS42MC4yMgsxMC4yNTEuNjAuNCgB","local":{"services":[{"protocol":6,"frontend":"10.236.124.182:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"840e34ef-7ed5-4035-a2e5-c8b90605f019","podName":"e2e-nknn8/app","ready":true}]},{"protocol":17,"frontend":"10.236.124.182:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"840e34ef-7ed5-4035-a2e5-c8b90605f019","podName":"e2e-nknn8/app","ready":true}]},{"protocol":6,"frontend":"10.236.124.182:81","endpoints":[{"address":"10.251.60.3","port":81,"pod":"840e34ef-7ed5-4035-a2e5-c8b90605f019","podName":"e2e-nknn8/app","ready":true}]}],"names":{"10-251-60-3.app.e2e-nknn8.svc.cluster.local.":[{"address":"10.251.60.3","pod":"840e34ef-7ed5-4035-a2e5-c8b90605f019","podName":"e2e-nknn8/app","ready":true}],"app.e2e-nknn8.svc.cluster.local.":[{"address":"10.251.60.3","pod":"840e34ef-7ed5-4035-a2e5-c8b90605f019","podName":"e2e-nknn8/app","ready":true}],"front.e2e-nknn8.svc.cluster.local.":[{"address":"10.236.124.182","ready":true}]}},"owners":{"10.251.60.2":"81db269ce2ebf75bd3f8657aba7b4e68","10.251.60.3":"840e34ef-7ed5-4035-a2e5-c8b90605f019","10.251.60.4":"a3f52b95-2bce-4e58-87e3-38f25d26f5df"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 97dc43f1558c7a5af8534d352e266cb863ba4164e93edee82b9f8ee63a62ac18
      {"version":1,"value":{"name":"edge","cluster":"957fda4c-d83c-46b6-95e9-e93ec277718c","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"maxParallelStarts":8,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.236.0.4"]}}
  root/offline/entries/secret-e13e1d45b2e42095710ab5947e190a8f:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiA0YTBiY2EyMjBlOTY2NGM0OWE3MTVkZGU1MGRhNjk5ZjZmNjZmOWE4YzY0YjU2YzY1YjcyZmVmNzIwOTQxMmVlCio9oxRYP+eJrvrf6P4sCsoCbtQwdiCdaKRtPrTRmeVQGXE7cHwR52ZUC6cX8HSJuJp27TRqf+PnfyAoUaRIfP1yKh6wXbH7L6JS0OPwF8q9azEo8HbCbodmDAsDGqZ4ukCkP+N3h+49vF/I3r1VzzuOvMdzhdgfcS7MAn8I+UOKO5clXaGycrD+Tbg+43FwMzltUBbUtXTzOfroSXBMqP+ync8XqPtJyhHcMqjMvZ5Icg==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 93dae9dba705d1d1c706776ae40d683303a4c7db672af569b2b9e97ca3fdc190
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"957fda4c-d83c-46b6-95e9-e93ec277718c"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":19289}],"clusterIP":"10.236.124.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-33242b302422228a0963473efd105c04:
    perm: 384
    text: |-
      tombolo-offline 1 1 9f173e3357d696ecd503be0ed49f07f70c202c21c79dd8ce0b65cd7ac0b67a5f
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-nknn8","uid":"d0515fa6-6940-4666-8a12-05af934b9908"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-nknn8","uid":"fc0ae2be-96dc-4f6a-aee7-ea72d7890413"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.236.124.182","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-e8b024dde52a864bdef9d47f8e552ef9:
    perm: 384
    text: |-
      tombolo-offline 1 1 3324f164d425160f1c1a50ed271d7fad6e667e2f948022969a50612be9adf814
      {"version":1,"value":{"metadata":{"name":"e2e-nknn8-disk","uid":"b4eddf38-2965-47e1-b438-33a631d6c5e0","resourceVersion":"338","creationTimestamp":"2027-01-05T17:02:30Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:30Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:30Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:30Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-nknn8","name":"disk","uid":"cfb1cace-a826-477a-883c-9a110bff5da9","apiVersion":"v1","resourceVersion":"335"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-nknn8","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:02:30Z"}}}
  root/offline/journal/840e34ef-7ed5-4035-a2e5-c8b90605f019:
    perm: 384
    text: |-
      tombolo-offline 1 1 bae862a598acf31e8debaeda44532fafa6869b86722300f28abcf5f68dbb46e1
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-nknn8","uid":"840e34ef-7ed5-4035-a2e5-c8b90605f019"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:33Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:34Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:09Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:09Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z"}],"hostIP":"10.236.0.4","hostIPs":[{"ip":"10.236.0.4"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:02:31Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:33Z","finishedAt":"2027-01-05T17:02:33Z","containerID":"containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:34Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://5830b5549d7c516fd7f0057a9a08ffab2642aafe9b544046b7a6a911cb63b516","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:03:09Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:36Z","finishedAt":"2027-01-05T17:02:41Z","containerID":"containerd://18d22be7e1efd5b9c4b67745f6c12c744efb66eb84763aa2ef38cae6f7bd52c1"}},"ready":true,"restartCount":2,"image":"10.236.0.1:36087/app:1","imageID":"10.236.0.1:36087/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://51ef7041f5a60afafb40909ae7e577ad199334697437f9792fa7e5156681e0b8","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/token-5c1b92195e2e4dde0a74e16f2fb8e818:
    perm: 384
    text: |-
      tombolo-offline 1 0 e4f649992539e123dca690a21255c07a51697a9006f69e3beaead8b8568fb710
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IjZrZXZ3ZkV0YkVGVFFsNlhuUzlBZzVieWRzcmN4SUQ3c1YtVWxjeTFYOEEifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTUxLCJpYXQiOjE3OTkxNjg1NTEsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiM2U4ZWJjMjUtNjVlYy00YTIyLWExODYtOTM3ZGMyMzAwMGZhIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtbmtubjgiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMGI0MzMzMjEtMzQyYi00YzE5LWJjMGYtODkzYTQyYzZkZWE4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiODQwZTM0ZWYtN2VkNS00MDM1LWEyZTUtYzhiOTA2MDVmMDE5In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMzI2OGVlYzktZjhkMC00NDVhLTg2M2MtNGZlYTI3MWVmNjZkIn19LCJuYmYiOjE3OTkxNjg1NTEsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtbmtubjg6ZGVmYXVsdCJ9.EuKedqHDna45PNdHYRn2LoAaWAXXFfpp2nTd10zdCzOUIKoWdJFrPNazaHmSQ8lqt-hdSXNN7dDavAS1SkBhWg"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 77162adff2d60a8d9bd30716b40b55964efe8d102b8ed2d15082d35945ca67c7
      {"version":1,"value":{"owner":"node edge of cluster 957fda4c-d83c-46b6-95e9-e93ec277718c","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:02:39.300424519Z","elapsed":30114199446,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12499319191930}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/81db269ce2ebf75bd3f8657aba7b4e68/containers/main/termination-log-0:
    perm: 438
  root/pods/81db269ce2ebf75bd3f8657aba7b4e68/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.2\tstatic-edge\n"
  root/pods/81db269ce2ebf75bd3f8657aba7b4e68/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 2859193f2259f35725866c2352c62d969f60e9441977a7ec3e283336e1b48d9f
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-nknn8","uid":"81db269ce2ebf75bd3f8657aba7b4e68","creationTimestamp":"2027-01-05T17:02:29Z","annotations":{"kubernetes.io/config.hash":"81db269ce2ebf75bd3f8657aba7b4e68","kubernetes.io/config.seen":"2027-01-05T17:02:29.193309632Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:29Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:32Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:32Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:29Z"}],"hostIP":"10.236.0.4","hostIPs":[{"ip":"10.236.0.4"}],"podIP":"10.251.60.2","podIPs":[{"ip":"10.251.60.2"}],"startTime":"2027-01-05T17:02:29Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:32Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://b913255ab45fb8ce375484e4c66d1e886b32295a134a1df86f558438308d8a60","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/81db269ce2ebf75bd3f8657aba7b4e68/volumes:
    dir: true
    perm: 488
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/containers/init/termination-log-0:
    perm: 438
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/containers/main/termination-log-0:
    perm: 438
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/containers/main/termination-log-1:
    perm: 438
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/containers/main/termination-log-2:
    perm: 438
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.3\tapp\n"
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 c0345bea571c4658aee6d6cd61c114b910681d60d59939dfabb82934865ab1c3
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-nknn8","uid":"840e34ef-7ed5-4035-a2e5-c8b90605f019","generation":1,"creationTimestamp":"2027-01-05T17:02:30Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.236.0.1:36087/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:33Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:34Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:36Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:36Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z"}],"hostIP":"10.236.0.4","hostIPs":[{"ip":"10.236.0.4"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:02:31Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:33Z","finishedAt":"2027-01-05T17:02:33Z","containerID":"containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:34Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://5830b5549d7c516fd7f0057a9a08ffab2642aafe9b544046b7a6a911cb63b516","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:36Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:35Z","finishedAt":"2027-01-05T17:02:35Z","containerID":"containerd://9bc1f2da6626ebdbc24f18d6141fa727f22eb467c1a125fc0dc28719bac1b398"}},"ready":true,"restartCount":1,"image":"10.236.0.1:36087/app:1","imageID":"10.236.0.1:36087/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://18d22be7e1efd5b9c4b67745f6c12c744efb66eb84763aa2ef38cae6f7bd52c1","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8/disk","given":true}'
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_02_31.3403874396/course:
    perm: 420
    text: north
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_02_31.3403874396
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~projected/token/..2027_01_05_17_02_31.64657758/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IjZrZXZ3ZkV0YkVGVFFsNlhuUzlBZzVieWRzcmN4SUQ3c1YtVWxjeTFYOEEifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTUxLCJpYXQiOjE3OTkxNjg1NTEsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiM2U4ZWJjMjUtNjVlYy00YTIyLWExODYtOTM3ZGMyMzAwMGZhIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtbmtubjgiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMGI0MzMzMjEtMzQyYi00YzE5LWJjMGYtODkzYTQyYzZkZWE4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiODQwZTM0ZWYtN2VkNS00MDM1LWEyZTUtYzhiOTA2MDVmMDE5In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMzI2OGVlYzktZjhkMC00NDVhLTg2M2MtNGZlYTI3MWVmNjZkIn19LCJuYmYiOjE3OTkxNjg1NTEsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtbmtubjg6ZGVmYXVsdCJ9.EuKedqHDna45PNdHYRn2LoAaWAXXFfpp2nTd10zdCzOUIKoWdJFrPNazaHmSQ8lqt-hdSXNN7dDavAS1SkBhWg
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_02_31.64657758
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_02_31.1621703224/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_02_31.1621703224
  root/pods/840e34ef-7ed5-4035-a2e5-c8b90605f019/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/containers/main/termination-log-0:
    perm: 438
  root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\thooked\n"
  ? root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/hooks/313154d1b0d0b19228d9e6b4db4344c8fd5bb341a8aba398b7f3d576b9388bef.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:38.755720777Z","leavesAnswer":true,"uptime":12468646486001,"endedAt":"2027-01-05T17:02:38.975953242Z","exitCode":0}'
  ? root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/hooks/313154d1b0d0b19228d9e6b4db4344c8fd5bb341a8aba398b7f3d576b9388bef.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:39.068774334Z","leavesAnswer":true,"uptime":12468959531653,"endedAt":"2027-01-05T17:02:39.256141532Z","exitCode":0}'
  root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 b08213f57509aeba4837ef525bad36025df4e6f3c20d2da73b9c250f2e15f611
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-nknn8","uid":"a3f52b95-2bce-4e58-87e3-38f25d26f5df","generation":2,"creationTimestamp":"2027-01-05T17:02:36Z","deletionTimestamp":"2027-01-05T18:02:39Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:38Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:37Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:39Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:39Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:37Z"}],"hostIP":"10.236.0.4","hostIPs":[{"ip":"10.236.0.4"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:02:37Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:38Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://313154d1b0d0b19228d9e6b4db4344c8fd5bb341a8aba398b7f3d576b9388bef","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/a3f52b95-2bce-4e58-87e3-38f25d26f5df/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-3.app.e2e-nknn8.svc.cluster.local.":null,"app.e2e-nknn8.svc.cluster.local.":null,"front.e2e-nknn8.svc.cluster.local.":["10.236.124.182"]},"srv":{"_closed._tcp.front.e2e-nknn8.svc.cluster.local.":[{"target":"front.e2e-nknn8.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-nknn8.svc.cluster.local.":[{"target":"front.e2e-nknn8.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-nknn8.svc.cluster.local.":[{"target":"front.e2e-nknn8.svc.cluster.local.","port":80}],"front.e2e-nknn8.svc.cluster.local.":[{"target":"front.e2e-nknn8.svc.cluster.local.","port":80},{"target":"front.e2e-nknn8.svc.cluster.local.","port":81}]},"services":{"app.e2e-nknn8.svc.cluster.local.":true,"front.e2e-nknn8.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-ce881ed9962b3064cb4a1eb601f282c31c5dac5f98bc505573b3850f4e6430b6:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.2"],"uid":"81db269ce2ebf75bd3f8657aba7b4e68"}}'
  run/tombolo/pods/3-0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"840e34ef-7ed5-4035-a2e5-c8b90605f019"}}'
  run/tombolo/pods/4-e303bf14831516dc3d18bd59fd30d2e1d71ca5d2fd227ec3c090a76e1cc925ba:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"a3f52b95-2bce-4e58-87e3-38f25d26f5df"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.3/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:30Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-nknn8
    resourceVersion: "444"
    uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.236.0.1:36087/app:1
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
        path: /tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8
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
      lastTransitionTime: "2027-01-05T17:02:33Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:34Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:36Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:36Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:31Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://18d22be7e1efd5b9c4b67745f6c12c744efb66eb84763aa2ef38cae6f7bd52c1
      image: 10.236.0.1:36087/app:1
      imageID: 10.236.0.1:36087/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://9bc1f2da6626ebdbc24f18d6141fa727f22eb467c1a125fc0dc28719bac1b398
          exitCode: 7
          finishedAt: "2027-01-05T17:02:35Z"
          reason: Error
          startedAt: "2027-01-05T17:02:35Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:02:36Z"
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
    hostIP: 10.236.0.4
    hostIPs:
    - ip: 10.236.0.4
    initContainerStatuses:
    - containerID: containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9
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
          containerID: containerd://747181a92165e64334ffaf674be13a78f3d334ef69ceb70c522d5adf0357dde9
          exitCode: 0
          finishedAt: "2027-01-05T17:02:33Z"
          reason: Completed
          startedAt: "2027-01-05T17:02:33Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://5830b5549d7c516fd7f0057a9a08ffab2642aafe9b544046b7a6a911cb63b516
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
          startedAt: "2027-01-05T17:02:34Z"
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
    startTime: "2027-01-05T17:02:31Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:36Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:02:39Z"
    generation: 2
    name: hooked
    namespace: e2e-nknn8
    resourceVersion: "473"
    uid: a3f52b95-2bce-4e58-87e3-38f25d26f5df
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
      lastTransitionTime: "2027-01-05T17:02:38Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:37Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:39Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:39Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:37Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://313154d1b0d0b19228d9e6b4db4344c8fd5bb341a8aba398b7f3d576b9388bef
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
          startedAt: "2027-01-05T17:02:38Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.236.0.4
    hostIPs:
    - ip: 10.236.0.4
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:37Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: 81db269ce2ebf75bd3f8657aba7b4e68
      kubernetes.io/config.mirror: 81db269ce2ebf75bd3f8657aba7b4e68
      kubernetes.io/config.seen: "2027-01-05T17:02:29.193309632Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:02:29Z"
    generation: 1
    name: static-edge
    namespace: e2e-nknn8
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 0b433321-342b-4c19-bc0f-893a42c6dea8
    resourceVersion: "370"
    uid: 11added7-08cd-4a16-a426-2e6ef536fb90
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
        path: /tmp/tombolo-capture-0.3/hosts/edge/marks/e2e-nknn8
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:31Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:29Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:32Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:32Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:29Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b913255ab45fb8ce375484e4c66d1e886b32295a134a1df86f558438308d8a60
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
          startedAt: "2027-01-05T17:02:32Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.236.0.4
    hostIPs:
    - ip: 10.236.0.4
    phase: Running
    podIP: 10.251.60.2
    podIPs:
    - ip: 10.251.60.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:29Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:30Z"
    name: chart
    namespace: e2e-nknn8
    resourceVersion: "333"
    uid: 6f695ee0-50b5-4b74-ba52-865d2b0d083a
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:29Z"
    name: credentials
    namespace: e2e-nknn8
    resourceVersion: "332"
    uid: eaa4b187-85a9-4e1c-b81c-065cbd2a646b
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjM2LjAuMTozNjA4NyI6IHsidXNlcm5hbWUiOiAiZmVycnkiLCAicGFzc3dvcmQiOiAicGFzc3dvcmQifX19
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:29Z"
    name: pull
    namespace: e2e-nknn8
    resourceVersion: "331"
    uid: c14f1ee4-a8f1-455b-828e-b0305021aaac
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:02:30Z"
    name: app
    namespace: e2e-nknn8
    resourceVersion: "342"
    uid: d0515fa6-6940-4666-8a12-05af934b9908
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
    creationTimestamp: "2027-01-05T17:02:30Z"
    name: front
    namespace: e2e-nknn8
    resourceVersion: "344"
    uid: fc0ae2be-96dc-4f6a-aee7-ea72d7890413
  spec:
    clusterIP: 10.236.124.182
    clusterIPs:
    - 10.236.124.182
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
      tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c
      tombolo.dev/peer: '{"version":1,"key":"G069LwbPUvDsZOy6TMsnuh4-9NaYxptg7y7JXYfMxn0","podCIDRs":["10.251.60.0/24"],"address":"10.236.0.1:19304","siteAddress":"10.236.0.4","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"0b433321-342b-4c19-bc0f-893a42c6dea8","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"957fda4c-d83c-46b6-95e9-e93ec277718c","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:18Z"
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
    resourceVersion: "320"
    uid: 0b433321-342b-4c19-bc0f-893a42c6dea8
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:18Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 0b433321-342b-4c19-bc0f-893a42c6dea8
    resourceVersion: "461"
    uid: c0c12304-cd65-48c4-abf8-f7c497823a36
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:38.053727Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:18Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: 1b4a2a48-d149-4d10-88b0-54ce07a8a472
    resourceVersion: "470"
    uid: 66c025d2-b963-4c52-8161-d93ea8fe055d
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:38.857769Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:02:19Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: 0b433321-342b-4c19-bc0f-893a42c6dea8
    resourceVersion: "300"
    uid: 328c1fc1-8c38-49aa-98c1-0332b1e0f982
  spec:
    holderIdentity: edge
sandboxes:
- created_at: 1799168552007768054
  id: 0f21636bf44e448da1fa7fd156a2886d0c41e5dcae1a5bb7d3fa2d8f4c0bb307
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-nknn8
    uid: 840e34ef-7ed5-4035-a2e5-c8b90605f019
- created_at: 1799168557451661624
  id: e303bf14831516dc3d18bd59fd30d2e1d71ca5d2fd227ec3c090a76e1cc925ba
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: a3f52b95-2bce-4e58-87e3-38f25d26f5df
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-nknn8
    uid: a3f52b95-2bce-4e58-87e3-38f25d26f5df
- annotations:
    kubernetes.io/config.hash: 81db269ce2ebf75bd3f8657aba7b4e68
    kubernetes.io/config.seen: "2027-01-05T17:02:29.193309632Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168550175933802
  id: ce881ed9962b3064cb4a1eb601f282c31c5dac5f98bc505573b3850f4e6430b6
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-nknn8
    io.kubernetes.pod.uid: 81db269ce2ebf75bd3f8657aba7b4e68
    tombolo.dev/cluster: 957fda4c-d83c-46b6-95e9-e93ec277718c
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-nknn8
    uid: 81db269ce2ebf75bd3f8657aba7b4e68
