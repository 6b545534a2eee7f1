# Written by TestCapture with release 0.10. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168578540920663
  id: 36a9b65d577b15977c8e46dafb25a41cc4d3ba7a8d0c47460abe71fc0fb8513a
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: 2211238e-cc33-4e21-b508-ebaf75472a80
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 973abfa66ad31e7e018137078bbb9e0779e8d881c192c8e0f85fb20e1b0125bf
  state: 1
- annotations:
    io.kubernetes.container.hash: 43b7cb0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168610084853358
  id: 99443bf11690964f25b9c94458e1618bce3548961d80c401aec5e73d379e3fd7
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.197.0.1:42035/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168575549283528
  id: 4341f213e67458baa2320134e3fc2766e6bb135d1a834cc13d2f2b49b4a67fa9
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: c5d0ed5b929de3eadc195f1bcc139f83
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 538155dc1a0c1923345372e2ba56eb080235b2157b4a313c220b97c510183278
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168576205296680
  id: 7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168576547047087
  id: 06e713485dae97d5bd635fb2c4811e6065a2f4253c809336f5e5d537d865acdd
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
  state: 1
- annotations:
    io.kubernetes.container.hash: 43b7cb0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168576898564959
  id: 8c16d7d934398e3ece36e03e77cd5562ebf07f31621f429c6d19ba7a1f4d5e93
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.197.0.1:42035/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
  state: 2
- annotations:
    io.kubernetes.container.hash: 43b7cb0
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168577735620559
  id: 45010c038f874a55755f6e7b2c034c5581fc3b98b0ccce5c3e211ceeb71c8425
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.197.0.1:42035/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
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
            "rootDir": "/tmp/tombolo-capture-0.10/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-wvbbx"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~secret/credentials
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~local-volume/e2e-wvbbx-disk
      /tmp/tombolo-capture-0.10/hosts/edge/tombolo/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~nfs/share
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
    text: 4MG3T6GABKWVIWTZHZAUTX7CVVWZG6R4HFKJGTXAI34FULHRAXJ2
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4xOTcuMC4xOjQyMDM1L2FwcCI6eyJzZWNyZXRzIjpbeyJuYW1lc3BhY2UiOiJlMmUtd3ZiYngiLCJuYW1lIjoicHVsbCIsInVpZCI6IjMwNzllNTkxLTI3MGEtNGNkMS1iOGVkLTNlMmFmMGYzOWEyNCJ9XX19"}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster 53906a26-4c0d-4cde-a9d9-a99502bb935d

      RKFN25TKUQ7BTQ2ZNFJ2U5IBAI R7CTRSF3S5SO2WSCH7RBR55LXB
      RKFN25TKUQ7BTQ2ZNFJ2U5IBAI
  root/lock:
    perm: 384
    text: |
      14593
  root/network-lists.json:
    perm: 384
    text: '{"version":1,"state":{"endpoints":[],"services":["kubernetes.default.svc.cluster.local.","app.e2e-wvbbx.svc.cluster.local.","front.e2e-wvbbx.svc.cluster.local."]}}'
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-e42b35ca77f5340c1ca46efacc0f335d:
    perm: 384
    text: |-
      tombolo-offline 1 1 635e14aae9ad80771c7ff31d0fd970906a97c3aeef590929cb77a6e806ee6387
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-wvbbx","uid":"d1ddd1f2-962d-43e8-bc80-11d6da9d0319","resourceVersion":"360","creationTimestamp":"2027-01-05T17:02:55Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-wvbbx-disk","storageClassName":"e2e-wvbbx","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-7989868804052e942cf60a4c74834d8f:
    perm: 384
    text: |-
      tombolo-offline 1 1 a5f0beac72fec8f22684f49f2958b6402db82fd65dcc51ca5fd3003543b1bc4f
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-wvbbx"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 dc4ad842d5dd830f141c3e1110cbd54439730d655f851d480c3f5efd22304d89
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBKpBwoPMTAuMTk3LjEyNC4wLzIyKg1jbHVzdGVyLmxvY2FsUhAxMC4xOTcuMC40OjEwMjUwUhAxMC4xOTcuMC40OjE5MzExWl8KLV9jbG9zZWQuX3RjcC5hcHAuZTJlLXd2YmJ4LnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTUuYXBwLmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4YUVpXCi9fY2xvc2VkLl90Y3AuZnJvbnQuZTJlLXd2YmJ4LnN2Yy5jbHVzdGVyLmxvY2FsLhIiZnJvbnQuZTJlLXd2YmJ4LnN2Yy5jbHVzdGVyLmxvY2FsLhhRWl0KKl90Y3AuX3RjcC5hcHAuZTJlLXd2YmJ4LnN2Yy5jbHVzdGVyLmxvY2FsLhIsMTAtMjUxLTYwLTUuYXBwLmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4YkD9aVAosX3RjcC5fdGNwLmZyb250LmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpdCipfdWRwLl91ZHAuYXBwLmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WlQKLF91ZHAuX3VkcC5mcm9udC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuGFBaUgogYXBwLmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuGFFaUwogYXBwLmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4SLDEwLTI1MS02MC01LmFwcC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuGJA/WkoKImZyb250LmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4SImZyb250LmUyZS13dmJieC5zdmMuY2x1c3Rlci5sb2NhbC4YUFpKCiJmcm9udC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuEiJmcm9udC5lMmUtd3ZiYnguc3ZjLmNsdXN0ZXIubG9jYWwuGFEaewoLMTAuMjUxLjYwLjQKCzEwLjI1MS42MC41CgsxMC4yNTEuNjAuNhILMTAuMjUxLjYwLjQSCzEwLjI1MS42MC42Ih4KDQoLMTAuMjUxLjYwLjUSDQoLMTAuMjUxLjYwLjUyCzEwLjI1MS42MC40MgsxMC4yNTEuNjAuNigB","local":{"services":[{"protocol":6,"frontend":"10.197.126.175:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","podName":"e2e-wvbbx/app","ready":true}]},{"protocol":17,"frontend":"10.197.126.175:80","endpoints":[{"address":"10.251.60.5","port":8080,"pod":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","podName":"e2e-wvbbx/app","ready":true}]},{"protocol":6,"frontend":"10.197.126.175:81","endpoints":[{"address":"10.251.60.5","port":81,"pod":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","podName":"e2e-wvbbx/app","ready":true}]}],"names":{"10-251-60-5.app.e2e-wvbbx.svc.cluster.local.":[{"address":"10.251.60.5","pod":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","podName":"e2e-wvbbx/app","ready":true}],"app.e2e-wvbbx.svc.cluster.local.":[{"address":"10.251.60.5","pod":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","podName":"e2e-wvbbx/app","ready":true}],"front.e2e-wvbbx.svc.cluster.local.":[{"address":"10.197.126.175","ready":true}]}},"owners":{"10.251.60.4":"c5d0ed5b929de3eadc195f1bcc139f83","10.251.60.5":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","10.251.60.6":"2211238e-cc33-4e21-b508-ebaf75472a80"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 71f8efa364297ac0f3e16c0282273b4f80f2be0fdac9db60e1097715b7df9be8
      {"version":1,"value":{"name":"edge","cluster":"53906a26-4c0d-4cde-a9d9-a99502bb935d","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/site":"berlin"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"primaryFamily":"IPv4","networkPolicy":true,"detectedIPs":["10.197.0.4"]}}
  root/offline/entries/secret-8f221f08aec606e3f5b2d8bf92576785:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiBiNmIzMmFmYjdkMzQ2YzVkNDEyOTBkMDQxN2RlYmVhYWM2MDljZjk4ZTkyYjg4ZGYyMGVjMGM5MzcyMjNjNmExCnejJpR82/g0dumlhc/HFQOZqioep3Zdvr9+a1OxR6fGLne0mcdlYyU7JH3eUNJvHXRRfPliVSjwngBSmNUGbNENNITzOuvKtDDUxGKdtCJ9eQSmNP+U0IfFCZi7Lozyo3tBqdal3OUulSZdraOXLPCfD1u3u8T8L5us6YbyCxNcSZCqZTzdE0q9k3TYMY8FAMIQ4COI4zSJwCXgna0SN+7a8jTgrhxGs++UR2yE0d6xpg==
    perm: 384
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 64793b0e49e8280572afe0275d441cce5c09f0cfd21a2ce6bc28155e07a10a63
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"53906a26-4c0d-4cde-a9d9-a99502bb935d"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":19295}],"clusterIP":"10.197.124.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-0271ace14bb9bf2e055ad8f3fee951d5:
    perm: 384
    text: |-
      tombolo-offline 1 1 1d981ef12d6748813662f38cd5277a90b5e059e85907e4e9d2e0f52418d24daf
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-wvbbx","uid":"e2b2b794-d12f-4572-882f-1f58ba9a519d"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-wvbbx","uid":"25d05fa8-84a8-4774-bd75-474d61b68f50"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.197.126.175","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-efed9e871fca6dbc2309d1441436a5a6:
    perm: 384
    text: |-
      tombolo-offline 1 1 7268182c094ad84075a359c5835174e530bdc75d1aa9bd67d8eacfbffb5370f0
      {"version":1,"value":{"metadata":{"name":"e2e-wvbbx-disk","uid":"499403d5-9534-4044-b6e9-70b10a696af8","resourceVersion":"347","creationTimestamp":"2027-01-05T17:02:55Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:55Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-wvbbx","name":"disk","uid":"d1ddd1f2-962d-43e8-bc80-11d6da9d0319","apiVersion":"v1","resourceVersion":"345"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-wvbbx","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:02:55Z"}}}
  root/offline/journal/e2ad4cb0-b1f8-4caa-8169-edda92295e2e:
    perm: 384
    text: |-
      tombolo-offline 1 1 dfa82a05264c9d4c52ec093a63c9c4f7b0070d2c3a937bdb445a61fe625061e1
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-wvbbx","uid":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:56Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:56Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:30Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:30Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z"}],"hostIP":"10.197.0.4","hostIPs":[{"ip":"10.197.0.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:02:55Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:56Z","finishedAt":"2027-01-05T17:02:56Z","containerID":"containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:56Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://06e713485dae97d5bd635fb2c4811e6065a2f4253c809336f5e5d537d865acdd","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:03:30Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:57Z","finishedAt":"2027-01-05T17:02:59Z","containerID":"containerd://45010c038f874a55755f6e7b2c034c5581fc3b98b0ccce5c3e211ceeb71c8425"}},"ready":true,"restartCount":2,"image":"10.197.0.1:42035/app:1","imageID":"10.197.0.1:42035/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://99443bf11690964f25b9c94458e1618bce3548961d80c401aec5e73d379e3fd7","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/.heartbeat:
    perm: 384
    text: '{"version":1,"value":{"nodeTime":"2027-01-05T17:02:59.034941899Z","elapsed":0,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12488936260691}}}'
  root/offline/memory/token-b96104dd56b82c9a254e450dd72b9d17:
    perm: 384
    text: |-
      tombolo-offline 1 0 4ba2cd0716e0970d84738e1451ef2587b95509ada4607b38d550f4bc1471593e
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IlpycEpSdllHdmUtTFZ3Q2pRdS1JY0hnc2ZWeTQ4dFFSd1l6b1BJYXdFaWMifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTc1LCJpYXQiOjE3OTkxNjg1NzUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiMjZhNTAyZDQtZmY1MC00MTA0LWFlOGQtZTQzZjgxOGMyM2YyIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtd3ZiYngiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiYWM0MDI1ZTAtNjhkZS00YWVlLTg1ZmEtMGU0OGM3YTlmODk4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiZTJhZDRjYjAtYjFmOC00Y2FhLTgxNjktZWRkYTkyMjk1ZTJlIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZDY2OThjMTUtYzJjMi00ODlhLWE5ZGMtYTAzZjY5YmNjZTJhIn19LCJuYmYiOjE3OTkxNjg1NzUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtd3ZiYng6ZGVmYXVsdCJ9.hujmh5UcScWjcmplxg0E00xlMAWfore7ZtlJ1D54lalxA6MdO9GEBJZbwUGrzzyHu8yNLRo3qkEEB7LMmOU8BQ"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 79c4abf3edd4b81e73f82d9c95dac9004433395278d0754007c5db2a39ffb394
      {"version":1,"value":{"owner":"node edge of cluster 53906a26-4c0d-4cde-a9d9-a99502bb935d","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:02:59.034941899Z","elapsed":30964798792,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12519901059483}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/containers/main/termination-log-0:
    perm: 438
  root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.6\thooked\n"
  ? root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/hooks/36a9b65d577b15977c8e46dafb25a41cc4d3ba7a8d0c47460abe71fc0fb8513a.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:58.728446158Z","leavesAnswer":true,"uptime":12488619204499,"endedAt":"2027-01-05T17:02:58.796004108Z","exitCode":0}'
  ? root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/hooks/36a9b65d577b15977c8e46dafb25a41cc4d3ba7a8d0c47460abe71fc0fb8513a.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:58.913803598Z","leavesAnswer":true,"uptime":12488804560396,"endedAt":"2027-01-05T17:02:58.972484152Z","exitCode":0}'
  root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 6686907783b2834f1082487b41c082e34d797d849353a738b1a764f59138c89f
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-wvbbx","uid":"2211238e-cc33-4e21-b508-ebaf75472a80","generation":2,"creationTimestamp":"2027-01-05T17:02:58Z","deletionTimestamp":"2027-01-05T18:02:58Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:58Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:58Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:58Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:58Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:58Z"}],"hostIP":"10.197.0.4","hostIPs":[{"ip":"10.197.0.4"}],"podIP":"10.251.60.6","podIPs":[{"ip":"10.251.60.6"}],"startTime":"2027-01-05T17:02:58Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:58Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://36a9b65d577b15977c8e46dafb25a41cc4d3ba7a8d0c47460abe71fc0fb8513a","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/2211238e-cc33-4e21-b508-ebaf75472a80/volumes:
    dir: true
    perm: 488
  root/pods/c5d0ed5b929de3eadc195f1bcc139f83/containers/main/termination-log-0:
    perm: 438
  root/pods/c5d0ed5b929de3eadc195f1bcc139f83/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\tstatic-edge\n"
  root/pods/c5d0ed5b929de3eadc195f1bcc139f83/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 a68bba9257512371fdc12b572b4d65789fdf1afed08808527861be9c11e627e9
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-wvbbx","uid":"c5d0ed5b929de3eadc195f1bcc139f83","creationTimestamp":"2027-01-05T17:02:54Z","annotations":{"kubernetes.io/config.hash":"c5d0ed5b929de3eadc195f1bcc139f83","kubernetes.io/config.seen":"2027-01-05T17:02:54.744169293Z","kubernetes.io/config.source":"file","tombolo.dev/manifest-file":"static%20pod.json"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:54Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:54Z"}],"hostIP":"10.197.0.4","hostIPs":[{"ip":"10.197.0.4"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:02:54Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:55Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://4341f213e67458baa2320134e3fc2766e6bb135d1a834cc13d2f2b49b4a67fa9","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/c5d0ed5b929de3eadc195f1bcc139f83/volumes:
    dir: true
    perm: 488
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/containers/init/termination-log-0:
    perm: 438
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/containers/main/termination-log-0:
    perm: 438
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/containers/main/termination-log-1:
    perm: 438
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/containers/main/termination-log-2:
    perm: 438
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.5\tapp\n"
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 7681edc8ab4d62117f54ac2e60dbffc55184eedec70b18c1662e074dc9bb6e4f
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-wvbbx","uid":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e","generation":1,"creationTimestamp":"2027-01-05T17:02:55Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}},{"name":"share","nfs":{"server":"192.0.2.1","path":"/export"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.197.0.1:42035/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:56Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:56Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:57Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:57Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:55Z"}],"hostIP":"10.197.0.4","hostIPs":[{"ip":"10.197.0.4"}],"podIP":"10.251.60.5","podIPs":[{"ip":"10.251.60.5"}],"startTime":"2027-01-05T17:02:55Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:56Z","finishedAt":"2027-01-05T17:02:56Z","containerID":"containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:56Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://06e713485dae97d5bd635fb2c4811e6065a2f4253c809336f5e5d537d865acdd","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:57Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:57Z","finishedAt":"2027-01-05T17:02:57Z","containerID":"containerd://8c16d7d934398e3ece36e03e77cd5562ebf07f31621f429c6d19ba7a1f4d5e93"}},"ready":true,"restartCount":1,"image":"10.197.0.1:42035/app:1","imageID":"10.197.0.1:42035/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://45010c038f874a55755f6e7b2c034c5581fc3b98b0ccce5c3e211ceeb71c8425","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"},{"name":"share","mountPath":"/share"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx/disk","given":true}'
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_02_55.171637446/course:
    perm: 420
    text: north
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_02_55.171637446
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~local-volume/e2e-wvbbx-disk:
    dir: true
    perm: 493
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~nfs/share:
    dir: true
    perm: 511
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~projected/token/..2027_01_05_17_02_55.496507401/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IlpycEpSdllHdmUtTFZ3Q2pRdS1JY0hnc2ZWeTQ4dFFSd1l6b1BJYXdFaWMifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTc1LCJpYXQiOjE3OTkxNjg1NzUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiMjZhNTAyZDQtZmY1MC00MTA0LWFlOGQtZTQzZjgxOGMyM2YyIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtd3ZiYngiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiYWM0MDI1ZTAtNjhkZS00YWVlLTg1ZmEtMGU0OGM3YTlmODk4In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiZTJhZDRjYjAtYjFmOC00Y2FhLTgxNjktZWRkYTkyMjk1ZTJlIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZDY2OThjMTUtYzJjMi00ODlhLWE5ZGMtYTAzZjY5YmNjZTJhIn19LCJuYmYiOjE3OTkxNjg1NzUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtd3ZiYng6ZGVmYXVsdCJ9.hujmh5UcScWjcmplxg0E00xlMAWfore7ZtlJ1D54lalxA6MdO9GEBJZbwUGrzzyHu8yNLRo3qkEEB7LMmOU8BQ
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_02_55.496507401
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_02_55.1711770010/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_02_55.1711770010
  root/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/site-addresses:
    perm: 384
    text: '{"version":1,"state":{"2211238e-cc33-4e21-b508-ebaf75472a80":6,"c5d0ed5b929de3eadc195f1bcc139f83":4,"e2ad4cb0-b1f8-4caa-8169-edda92295e2e":5}}'
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"10-251-60-5.app.e2e-wvbbx.svc.cluster.local.":null,"app.e2e-wvbbx.svc.cluster.local.":null,"front.e2e-wvbbx.svc.cluster.local.":["10.197.126.175"]},"srv":{"_closed._tcp.front.e2e-wvbbx.svc.cluster.local.":[{"target":"front.e2e-wvbbx.svc.cluster.local.","port":81}],"_tcp._tcp.front.e2e-wvbbx.svc.cluster.local.":[{"target":"front.e2e-wvbbx.svc.cluster.local.","port":80}],"_udp._udp.front.e2e-wvbbx.svc.cluster.local.":[{"target":"front.e2e-wvbbx.svc.cluster.local.","port":80}],"front.e2e-wvbbx.svc.cluster.local.":[{"target":"front.e2e-wvbbx.svc.cluster.local.","port":80},{"target":"front.e2e-wvbbx.svc.cluster.local.","port":81}]},"services":{"app.e2e-wvbbx.svc.cluster.local.":true,"front.e2e-wvbbx.svc.cluster.local.":true,"kubernetes.default.svc.cluster.local.":true}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":6}'
  run/tombolo/pods/4-538155dc1a0c1923345372e2ba56eb080235b2157b4a313c220b97c510183278:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"],"uid":"c5d0ed5b929de3eadc195f1bcc139f83"}}'
  run/tombolo/pods/5-b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.5"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}],"uid":"e2ad4cb0-b1f8-4caa-8169-edda92295e2e"}}'
  run/tombolo/pods/6-973abfa66ad31e7e018137078bbb9e0779e8d881c192c8e0f85fb20e1b0125bf:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.6"],"uid":"2211238e-cc33-4e21-b508-ebaf75472a80"}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.10/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
  shutdown/pods/e2ad4cb0-b1f8-4caa-8169-edda92295e2e/interrupted.json:
    perm: 384
    text: '{"version":1,"containers":["99443bf11690964f25b9c94458e1618bce3548961d80c401aec5e73d379e3fd7","06e713485dae97d5bd635fb2c4811e6065a2f4253c809336f5e5d537d865acdd"]}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:55Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-wvbbx
    resourceVersion: "402"
    uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.197.0.1:42035/app:1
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
        path: /tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx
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
      lastTransitionTime: "2027-01-05T17:02:56Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:56Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:57Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:57Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:55Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://45010c038f874a55755f6e7b2c034c5581fc3b98b0ccce5c3e211ceeb71c8425
      image: 10.197.0.1:42035/app:1
      imageID: 10.197.0.1:42035/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://8c16d7d934398e3ece36e03e77cd5562ebf07f31621f429c6d19ba7a1f4d5e93
          exitCode: 7
          finishedAt: "2027-01-05T17:02:57Z"
          reason: Error
          startedAt: "2027-01-05T17:02:57Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:02:57Z"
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
    hostIP: 10.197.0.4
    hostIPs:
    - ip: 10.197.0.4
    initContainerStatuses:
    - containerID: containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe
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
          containerID: containerd://7286298341319f2dcc7153d4e444d592518816bc636aa1b926ed45e1cb698cbe
          exitCode: 0
          finishedAt: "2027-01-05T17:02:56Z"
          reason: Completed
          startedAt: "2027-01-05T17:02:56Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://06e713485dae97d5bd635fb2c4811e6065a2f4253c809336f5e5d537d865acdd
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
          startedAt: "2027-01-05T17:02:56Z"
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
    startTime: "2027-01-05T17:02:55Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:58Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:02:58Z"
    generation: 2
    name: hooked
    namespace: e2e-wvbbx
    resourceVersion: "419"
    uid: 2211238e-cc33-4e21-b508-ebaf75472a80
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
      lastTransitionTime: "2027-01-05T17:02:58Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:58Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:58Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:58Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:58Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://36a9b65d577b15977c8e46dafb25a41cc4d3ba7a8d0c47460abe71fc0fb8513a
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
          startedAt: "2027-01-05T17:02:58Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.197.0.4
    hostIPs:
    - ip: 10.197.0.4
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.6
    podIPs:
    - ip: 10.251.60.6
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:58Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: c5d0ed5b929de3eadc195f1bcc139f83
      kubernetes.io/config.mirror: c5d0ed5b929de3eadc195f1bcc139f83
      kubernetes.io/config.seen: "2027-01-05T17:02:54.744169293Z"
      kubernetes.io/config.source: file
      tombolo.dev/manifest-file: static%20pod.json
    creationTimestamp: "2027-01-05T17:02:54Z"
    generation: 1
    name: static-edge
    namespace: e2e-wvbbx
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: ac4025e0-68de-4aee-85fa-0e48c7a9f898
    resourceVersion: "369"
    uid: 3393b6a8-67e1-4654-ac98-86e2f8711fef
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
        path: /tmp/tombolo-capture-0.10/hosts/edge/marks/e2e-wvbbx
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:55Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:54Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:55Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:55Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:54Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://4341f213e67458baa2320134e3fc2766e6bb135d1a834cc13d2f2b49b4a67fa9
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
          startedAt: "2027-01-05T17:02:55Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.197.0.4
    hostIPs:
    - ip: 10.197.0.4
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:54Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:55Z"
    name: chart
    namespace: e2e-wvbbx
    resourceVersion: "343"
    uid: 3de542ac-0a83-42e0-81a2-afb68b11fd7a
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:54Z"
    name: credentials
    namespace: e2e-wvbbx
    resourceVersion: "342"
    uid: 91450d99-6ec2-451d-8e02-b47d56662068
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMTk3LjAuMTo0MjAzNSI6IHsidXNlcm5hbWUiOiAiZmVycnkiLCAicGFzc3dvcmQiOiAicGFzc3dvcmQifX19
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:54Z"
    name: pull
    namespace: e2e-wvbbx
    resourceVersion: "340"
    uid: 3079e591-270a-4cd1-b8ed-3e2af0f39a24
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:02:55Z"
    name: app
    namespace: e2e-wvbbx
    resourceVersion: "350"
    uid: e2b2b794-d12f-4572-882f-1f58ba9a519d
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
    creationTimestamp: "2027-01-05T17:02:55Z"
    name: front
    namespace: e2e-wvbbx
    resourceVersion: "352"
    uid: 25d05fa8-84a8-4774-bd75-474d61b68f50
  spec:
    clusterIP: 10.197.126.175
    clusterIPs:
    - 10.197.126.175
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
      tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-f984b300842cea5a38c446e2d1eadff26bdff3b1
      tombolo.dev/peer: '{"version":1,"key":"x2zKjQ9vBbCex6WkO8Bc6y0kGeAEfgGx1uoDHhSj-vo","podCIDRs":["10.251.60.0/24"],"address":"10.197.0.1:19313","siteAddress":"10.197.0.4","sitePolicy":true}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"ac4025e0-68de-4aee-85fa-0e48c7a9f898","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"53906a26-4c0d-4cde-a9d9-a99502bb935d","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:45Z"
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
    resourceVersion: "370"
    uid: ac4025e0-68de-4aee-85fa-0e48c7a9f898
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:45Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: ac4025e0-68de-4aee-85fa-0e48c7a9f898
    resourceVersion: "332"
    uid: 2fa330cf-8775-4443-8934-982ed6b00f11
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:53.731375Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:02:45Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: ac4025e0-68de-4aee-85fa-0e48c7a9f898
    resourceVersion: "293"
    uid: 567ab072-8a2e-469b-aed8-15e366717fbe
  spec:
    holderIdentity: edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:45Z"
    name: upgraded
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: upgraded
      uid: f8d23aed-499b-4f27-b55d-a5c72f7fc920
    resourceVersion: "372"
    uid: 400f8899-603c-4dbd-94a0-539fd9711b5b
  spec:
    holderIdentity: upgraded
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:56.192595Z"
sandboxes:
- annotations:
    kubernetes.io/config.hash: c5d0ed5b929de3eadc195f1bcc139f83
    kubernetes.io/config.seen: "2027-01-05T17:02:54.744169293Z"
    kubernetes.io/config.source: file
    tombolo.dev/manifest-file: static%20pod.json
  created_at: 1799168575042775559
  id: 538155dc1a0c1923345372e2ba56eb080235b2157b4a313c220b97c510183278
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: c5d0ed5b929de3eadc195f1bcc139f83
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-wvbbx
    uid: c5d0ed5b929de3eadc195f1bcc139f83
- created_at: 1799168575934864573
  id: b2d51ca05e464d168b96f728f9b347e27c5fe6a492819fbf329dc78c4332d3a7
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-wvbbx
    uid: e2ad4cb0-b1f8-4caa-8169-edda92295e2e
- created_at: 1799168578250410078
  id: 973abfa66ad31e7e018137078bbb9e0779e8d881c192c8e0f85fb20e1b0125bf
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-wvbbx
    io.kubernetes.pod.uid: 2211238e-cc33-4e21-b508-ebaf75472a80
    tombolo.dev/cluster: 53906a26-4c0d-4cde-a9d9-a99502bb935d
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-wvbbx
    uid: 2211238e-cc33-4e21-b508-ebaf75472a80
