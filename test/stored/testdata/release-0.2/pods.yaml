# Written by TestCapture with release 0.2. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: d3feda31
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "2"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168585822485931
  id: 99ff5bf01f0ebe8f097b0bbf2d863e1a636de156c2b9d2ba760d1ce48620dd14
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.253.128.1:35827/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    attempt: 2
    name: main
  pod_sandbox_id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168543418267454
  id: 56b2a4795b0b7ebaf0ee66561f6419431b510c40b3292aece987862bfd1fb0ad
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: de7c50c60f06df4529d49803c6d1c185
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 4117b5c285af5d8569924017666ea83f619461886eb2a8b69dce1ad21ef8b90c
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168547519090900
  id: bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168548579144501
  id: 9247ed023397652a7b200661fe06534b189682f22fc88ed2f5dd80596dc11628
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  state: 1
- annotations:
    io.kubernetes.container.hash: d3feda31
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168549465078104
  id: 45b6e53d9fe319f83214957d9491617aa6c70b3ecfbc725a269b32bdcdc41aa3
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.253.128.1:35827/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  state: 2
- annotations:
    io.kubernetes.container.hash: d3feda31
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168551261365901
  id: 17ca666cff46a33d94d681beaf3b4436415d9cdf3a8ed3058971c447e48bb5b8
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.253.128.1:35827/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  state: 2
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168553713288490
  id: b859cf41726902d4eacae77eab642ca6f12b3c88ad153d641fd76b909fba5ffd
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: de8ef9194997538e11f219240288863c654ffcb387d9504ebd6a7dc2a4d9e48a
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
            "rootDir": "/tmp/tombolo-capture-0.2/hosts/edge/tombolo",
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
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-gnkhk"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.2/hosts/edge/tombolo/offline/memory
      /tmp/tombolo-capture-0.2/hosts/edge/tombolo/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.2/hosts/edge/tombolo/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.2/hosts/edge/tombolo/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~local-volume/disk
      /tmp/tombolo-capture-0.2/hosts/edge/tombolo/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~secret/credentials
  nftables:
    perm: 384
    text: "table inet tombolo {\n\tchain protect {\n\t\ttype filter hook prerouting
      priority raw; policy accept;\n\t\tiifname \"tombolo0\" ip daddr 127.0.0.0/8
      drop\n\t}\n\n\tchain postrouting {\n\t\ttype nat hook postrouting priority srcnat
      - 1; policy accept;\n\t\toifname \"tombolo0\" ip saddr 127.0.0.0/8 masquerade\n\t\toifname
      \"tombolo0\" ip saddr 10.251.60.0/24 ct status dnat snat ip to 169.254.84.2\n\t\toifname
      != \"tombolo0\" ip saddr 10.251.60.0/24 ip daddr != 10.251.60.0/24 masquerade\n\t}\n\n\tchain
      prerouting {\n\t\ttype nat hook prerouting priority dstnat; policy accept;\n\t\tip6
      daddr ::1 accept\n\t\ttcp dport 18080 meta nfproto ipv4 fib daddr type local
      dnat ip to 10.251.60.3:8080\n\t}\n\n\tchain output {\n\t\ttype nat hook output
      priority -100; policy accept;\n\t\tip6 daddr ::1 accept\n\t\ttcp dport 18080
      meta nfproto ipv4 fib daddr type local dnat ip to 10.251.60.3:8080\n\t}\n}\n"
  offline-key:
    perm: 384
    text: YJVVFOTLUJ5WW23XPJPGVOSX73QSIUJZ5GHWJPSXPU7J6O6AE6IG
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yNTMuMTI4LjE6MzU4MjcvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS1nbmtoayIsIm5hbWUiOiJwdWxsIiwidWlkIjoiMmRhZDczNjctM2M0NC00NzM5LWFiZTYtZWRkZDNhYzM5YWJkIn1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster 27930e79-e116-4de2-9834-9acc0979295b

      6GSRR2JN4GCAGYE5PDZDNXQIYG
      6GSRR2JN4GCAGYE5PDZDNXQIYG
  root/lock:
    perm: 384
    text: |
      8381
  root/network-policy:
    perm: 384
    text: '{"version":1,"state":true}'
  root/offline/entries/claim-c64e1ae6ca800ef04cff972b9d92566c:
    perm: 384
    text: |-
      tombolo-offline 1 1 e04a869f5caecb505fd2b22f1ffb68c174817be325576350acdab7961486bc4e
      {"version":1,"value":{"metadata":{"name":"disk","namespace":"e2e-gnkhk","uid":"bf9323cd-304f-4f0b-b091-5d402a0b0bda","resourceVersion":"340","creationTimestamp":"2027-01-05T17:02:25Z","annotations":{"pv.kubernetes.io/bind-completed":"yes"},"finalizers":["kubernetes.io/pvc-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:annotations":{".":{},"f:pv.kubernetes.io/bind-completed":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:conditions":{".":{},"k:{\"type\":\"Unused\"}":{".":{},"f:lastProbeTime":{},"f:lastTransitionTime":{},"f:message":{},"f:reason":{},"f:status":{},"f:type":{}}},"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:resources":{"f:requests":{".":{},"f:storage":{}}},"f:storageClassName":{},"f:volumeMode":{},"f:volumeName":{}}}}]},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"volumeName":"e2e-gnkhk-disk","storageClassName":"e2e-gnkhk","volumeMode":"Filesystem"},"status":{"phase":"Bound","accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},"conditions":[{"type":"Unused","status":"False","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:25Z","reason":"PodUsingPVC","message":"A pod is currently referencing this PVC"}]}}}
  root/offline/entries/configmap-1747547bbcb95b7ff934f637117d9a7e:
    perm: 384
    text: |-
      tombolo-offline 1 1 bdc130efb4e0b949105e317e148621b4df71d50ef4af87186d6ba112410524f8
      {"version":1,"value":{"metadata":{"name":"chart","namespace":"e2e-gnkhk"},"data":{"course":"north"}}}
  root/offline/entries/network:
    perm: 384
    text: |-
      tombolo-offline 1 1 f36577520bb1c17ae1230e3283d21b4aa9afdb86b206d3dabf578155ef1c4cb0
      {"version":1,"value":{"request":"Cg4xMC4yNTEuNjAuMC8yNBIgCg8xMC4yNTMuMjUyLjAvMjIqDWNsdXN0ZXIubG9jYWwaewoLMTAuMjUxLjYwLjIKCzEwLjI1MS42MC4zCgsxMC4yNTEuNjAuNBILMTAuMjUxLjYwLjISCzEwLjI1MS42MC40Ih4KDQoLMTAuMjUxLjYwLjMSDQoLMTAuMjUxLjYwLjMyCzEwLjI1MS42MC4yMgsxMC4yNTEuNjAuNA==","local":{"services":[{"protocol":6,"frontend":"10.253.253.78:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"ce0c6919-e485-4877-a940-d37f1309e6ff","podName":"e2e-gnkhk/app","ready":true}]},{"protocol":17,"frontend":"10.253.253.78:80","endpoints":[{"address":"10.251.60.3","port":8080,"pod":"ce0c6919-e485-4877-a940-d37f1309e6ff","podName":"e2e-gnkhk/app","ready":true}]},{"protocol":6,"frontend":"10.253.253.78:81","endpoints":[{"address":"10.251.60.3","port":81,"pod":"ce0c6919-e485-4877-a940-d37f1309e6ff","podName":"e2e-gnkhk/app","ready":true}]}],"names":{"app.e2e-gnkhk.svc.cluster.local.":[{"address":"10.251.60.3","pod":"ce0c6919-e485-4877-a940-d37f1309e6ff","podName":"e2e-gnkhk/app","ready":true}],"front.e2e-gnkhk.svc.cluster.local.":[{"address":"10.253.253.78","ready":true}]}},"owners":{"10.251.60.2":"de7c50c60f06df4529d49803c6d1c185","10.251.60.3":"ce0c6919-e485-4877-a940-d37f1309e6ff","10.251.60.4":"bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd"}}}
  root/offline/entries/node:
    perm: 384
    text: |-
      tombolo-offline 1 1 ef5d068ce31251ed3558c6d80dfcebf7281c4d9ade79e41f11fbea411865364e
      {"version":1,"value":{"name":"edge","cluster":"27930e79-e116-4de2-9834-9acc0979295b","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"capacity":{"cpu":"2","ephemeral-storage":"264212084Ki","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24680144Ki","pods":"110"},"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-1Gi":"0","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"},"resolvConf":"/etc/resolv.conf","maxPods":110,"maxParallelStarts":8,"eviction":{"Thresholds":[{"Signal":"imagefs.available","Value":{"Quantity":"0","Fraction":0.15},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"imagefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"memory.available","Value":{"Quantity":"100Mi","Fraction":0},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.available","Value":{"Quantity":"0","Fraction":0.1},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}},{"Signal":"nodefs.inodesFree","Value":{"Quantity":"0","Fraction":0.05},"GracePeriod":0,"MinReclaim":{"Quantity":"0","Fraction":0}}],"MaxPodGracePeriod":0,"TransitionPeriod":300000000000,"SystemReserved":{},"KubeReserved":{}},"networkPolicy":true,"detectedIPs":["10.253.128.4"]}}
  root/offline/entries/secret-7e56e342e66ae12d0aa3fccd6a4a0b7f:
    data: dG9tYm9sby1vZmZsaW5lIDEgMiA0Y2IwMGY1ZWZlZmZiYmVkMzZmZjUxNzc0NWU4YTc4MTc1NDJlNDkwNTYwM2MwNDYyNmY1MTBmMzE2NDIwNGRkCujwxnp9pEiOYZI+52L9WFTEZSXwBhTSCYCiMrBsCQvcgzb5ilY/O81cNiG/VCyDGTQiCKn7WAqP61IJFpZuHOEmnflRh0uthL51uVWERWfpNb+GqBqhj8+rh5fRY7JPmT7FbJrNJ0TfNgogbf+465K9oCFz3yBnFLLKSR2OJuPzrngxyZ1wqPQNOEmci2aT2Ev4m1GWhVegaRO2mP7ZATKv3E2ZYbhOYFECUyLSFUJ6pw==
    perm: 384
  root/offline/entries/services-04da81ff978958cb509355df2eba7b14:
    perm: 384
    text: |-
      tombolo-offline 1 1 9089b9e4e0b393b0de81d5ac6394018570a33316c1ad7c12466bc76482e0608e
      {"version":1,"value":[{"metadata":{"name":"app","namespace":"e2e-gnkhk","uid":"520fecba-606c-42df-a0b4-9294547cc132"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"None","type":"ClusterIP"},"status":{"loadBalancer":{}}},{"metadata":{"name":"front","namespace":"e2e-gnkhk","uid":"86bc464a-cd47-412d-bdbd-ae7b6a593c70"},"spec":{"ports":[{"name":"tcp","protocol":"TCP","port":80,"targetPort":8080},{"name":"udp","protocol":"UDP","port":80,"targetPort":8080},{"name":"closed","protocol":"TCP","port":81,"targetPort":81}],"clusterIP":"10.253.253.78","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/services-37a8eec1ce19687d132fe29051dca629:
    perm: 384
    text: |-
      tombolo-offline 1 1 705b837b956c9e03c8355026e206a3f244f226f3cf91be7f8fdefdb8e21422e7
      {"version":1,"value":[{"metadata":{"name":"kubernetes","namespace":"default","uid":"27930e79-e116-4de2-9834-9acc0979295b"},"spec":{"ports":[{"name":"https","protocol":"TCP","port":443,"targetPort":19286}],"clusterIP":"10.253.252.1","type":"ClusterIP"},"status":{"loadBalancer":{}}}]}
  root/offline/entries/volume-69c2deaea6ecdbd6057b2fafde530192:
    perm: 384
    text: |-
      tombolo-offline 1 1 bfc6a971b6a5e6963d863479371546dcffd12163e651e250d265f1d86822c19c
      {"version":1,"value":{"metadata":{"name":"e2e-gnkhk-disk","uid":"a1df3b6c-60d1-4168-a97a-e8f2f6c0b3cc","resourceVersion":"327","creationTimestamp":"2027-01-05T17:02:25Z","finalizers":["kubernetes.io/pv-protection"],"managedFields":[{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:claimRef":{"f:apiVersion":{},"f:kind":{},"f:resourceVersion":{},"f:uid":{}}}}},{"manager":"kube-controller-manager","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:status":{"f:phase":{}}},"subresource":"status"},{"manager":"upgrade.test","operation":"Update","apiVersion":"v1","time":"2027-01-05T17:02:25Z","fieldsType":"FieldsV1","fieldsV1":{"f:spec":{"f:accessModes":{},"f:capacity":{".":{},"f:storage":{}},"f:claimRef":{".":{},"f:name":{},"f:namespace":{}},"f:local":{".":{},"f:path":{}},"f:nodeAffinity":{".":{},"f:required":{}},"f:persistentVolumeReclaimPolicy":{},"f:storageClassName":{},"f:volumeMode":{}}}}]},"spec":{"capacity":{"storage":"1Gi"},"local":{"path":"/tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk/disk"},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"e2e-gnkhk","name":"disk","uid":"bf9323cd-304f-4f0b-b091-5d402a0b0bda","apiVersion":"v1","resourceVersion":"325"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"e2e-gnkhk","volumeMode":"Filesystem","nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["edge"]}]}]}}},"status":{"phase":"Bound","lastPhaseTransitionTime":"2027-01-05T17:02:25Z"}}}
  root/offline/journal/ce0c6919-e485-4877-a940-d37f1309e6ff:
    perm: 384
    text: |-
      tombolo-offline 1 1 35b369cee50c2cd9c1621ef73640760003130f0b6c04e2247c9068bd34ae8e13
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-gnkhk","uid":"ce0c6919-e485-4877-a940-d37f1309e6ff"},"spec":{"containers":null},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:27Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:28Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:05Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:03:05Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:25Z"}],"hostIP":"10.253.128.4","hostIPs":[{"ip":"10.253.128.4"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:02:25Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:27Z","finishedAt":"2027-01-05T17:02:27Z","containerID":"containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:28Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://9247ed023397652a7b200661fe06534b189682f22fc88ed2f5dd80596dc11628","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:03:05Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:31Z","finishedAt":"2027-01-05T17:02:36Z","containerID":"containerd://17ca666cff46a33d94d681beaf3b4436415d9cdf3a8ed3058971c447e48bb5b8"}},"ready":true,"restartCount":2,"image":"10.253.128.1:35827/app:1","imageID":"10.253.128.1:35827/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://99ff5bf01f0ebe8f097b0bbf2d863e1a636de156c2b9d2ba760d1ce48620dd14","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/offline/memory/.complete:
    perm: 384
    text: |
      tombolo-offline 1 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  root/offline/memory/token-38be0e77e5b153645b88fe19e3b7d185:
    perm: 384
    text: |-
      tombolo-offline 1 0 25ff12b1a2e93d54a537504ca77e8d9066773a571040c6ae4364b3fc3212924e
      {"version":1,"value":"eyJhbGciOiJFUzI1NiIsImtpZCI6IklVX2VjbDhRQ25UYVhIRHJYWG9YV2JUaW1XMzhrMDVObjRJMjFwR3RrV1EifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTQ1LCJpYXQiOjE3OTkxNjg1NDUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiYmY5YzQyOGQtNWNiZC00NmM5LTg3NWMtMDIyMjIyZTQ5MGViIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtZ25raGsiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiZTZjZmVmZjUtMWNjOC00MTgwLTg3ZTMtMmZjNzAyNmI5NTQ2In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiY2UwYzY5MTktZTQ4NS00ODc3LWE5NDAtZDM3ZjEzMDllNmZmIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZjEyZmI1NmYtMWU5Ni00OWQxLTk1NDQtNGI3Zjc3MTg0MDRlIn19LCJuYmYiOjE3OTkxNjg1NDUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtZ25raGs6ZGVmYXVsdCJ9.Fo8JSQStuLdR5DXRr7QWpgu9A5FXL329dGSb8Bk-cGtJbgewbYKOdy7cvos-07F8fIOEe1V66fQOhCKZi19-ng"}
  root/offline/state:
    perm: 384
    text: |-
      tombolo-offline 1 1 bdb308bb6330ae3e4ad8c393ede1c839dfb54bf29cc4b3b1ae2619948a80c557
      {"version":1,"value":{"owner":"node edge of cluster 27930e79-e116-4de2-9834-9acc0979295b","open":true,"stopwatch":{"nodeTime":"2027-01-05T17:02:35.175202412Z","elapsed":30579097822,"last":{"bootID":"45fff528-bfcf-4475-a0f3-540da7465819","uptime":12495646683191}}}}
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/containers/main/termination-log-0:
    perm: 438
  root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.4\thooked\n"
  ? root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/hooks/b859cf41726902d4eacae77eab642ca6f12b3c88ad153d641fd76b909fba5ffd.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:34.418911587Z","leavesAnswer":true,"uptime":12464309670759,"endedAt":"2027-01-05T17:02:34.689736539Z","exitCode":0}'
  ? root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/hooks/b859cf41726902d4eacae77eab642ca6f12b3c88ad153d641fd76b909fba5ffd.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:34.954611565Z","leavesAnswer":true,"uptime":12464845367671,"endedAt":"2027-01-05T17:02:35.196161042Z","exitCode":0}'
  root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 ee8f717edcc397b82c7eb700a02f977c7824f3cabf2b78571eb58b792867054e
      {"version":1,"value":{"metadata":{"name":"hooked","namespace":"e2e-gnkhk","uid":"bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd","generation":2,"creationTimestamp":"2027-01-05T17:02:32Z","deletionTimestamp":"2027-01-05T18:02:34Z","deletionGracePeriodSeconds":3600},"spec":{"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","exec sleep 1d"],"resources":{},"lifecycle":{"postStart":{"exec":{"command":["sh","-c","true"]}},"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":3600,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority","hostUsers":false},"status":{"observedGeneration":2,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:33Z"},{"type":"Initialized","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:32Z"},{"type":"Ready","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:34Z"},{"type":"ContainersReady","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:34Z"},{"type":"PodScheduled","observedGeneration":2,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:32Z"}],"hostIP":"10.253.128.4","hostIPs":[{"ip":"10.253.128.4"}],"podIP":"10.251.60.4","podIPs":[{"ip":"10.251.60.4"}],"startTime":"2027-01-05T17:02:32Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:34Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://b859cf41726902d4eacae77eab642ca6f12b3c88ad153d641fd76b909fba5ffd","started":true,"resources":{},"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd/volumes:
    dir: true
    perm: 488
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/containers/init/termination-log-0:
    perm: 438
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/containers/main/termination-log-0:
    perm: 438
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/containers/main/termination-log-1:
    perm: 438
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/containers/main/termination-log-2:
    perm: 438
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.3\tapp\n"
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 3b9c0176dc38c47ea81fad45e52fd94b14fc2fcbda46fcc15bea741ff700651d
      {"version":1,"value":{"metadata":{"name":"app","namespace":"e2e-gnkhk","uid":"ce0c6919-e485-4877-a940-d37f1309e6ff","generation":1,"creationTimestamp":"2027-01-05T17:02:25Z","labels":{"app":"member"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk","type":""}},{"name":"chart","configMap":{"name":"chart","defaultMode":420}},{"name":"hold","emptyDir":{"medium":"Memory"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}}],"defaultMode":420}},{"name":"credentials","secret":{"secretName":"credentials","defaultMode":420}},{"name":"disk","persistentVolumeClaim":{"claimName":"disk"}}],"initContainers":[{"name":"init","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","true"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"},{"name":"sidecar","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"exit 0\" TERM; echo running; sleep 1d \u0026 while :; do wait; done"],"resources":{},"restartPolicy":"Always","volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"containers":[{"name":"main","image":"10.253.128.1:35827/app:1","command":["sh","-c","echo x \u003e\u003e /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm /marks/app-exit; exit 7"],"ports":[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"lifecycle":{"preStop":{"exec":{"command":["sh","-c","true"]}}},"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"serviceAccountName":"default","serviceAccount":"default","automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"imagePullSecrets":[{"name":"pull"}],"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists"}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"},"status":{"observedGeneration":1,"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:27Z"},{"type":"Initialized","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:28Z"},{"type":"Ready","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z"},{"type":"ContainersReady","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:31Z"},{"type":"PodScheduled","observedGeneration":1,"status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:25Z"}],"hostIP":"10.253.128.4","hostIPs":[{"ip":"10.253.128.4"}],"podIP":"10.251.60.3","podIPs":[{"ip":"10.251.60.3"}],"startTime":"2027-01-05T17:02:25Z","initContainerStatuses":[{"name":"init","state":{"terminated":{"exitCode":0,"reason":"Completed","startedAt":"2027-01-05T17:02:27Z","finishedAt":"2027-01-05T17:02:27Z","containerID":"containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347","started":false,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}},{"name":"sidecar","state":{"running":{"startedAt":"2027-01-05T17:02:28Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://9247ed023397652a7b200661fe06534b189682f22fc88ed2f5dd80596dc11628","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:31Z"}},"lastState":{"terminated":{"exitCode":7,"reason":"Error","startedAt":"2027-01-05T17:02:29Z","finishedAt":"2027-01-05T17:02:30Z","containerID":"containerd://45b6e53d9fe319f83214957d9491617aa6c70b3ecfbc725a269b32bdcdc41aa3"}},"ready":true,"restartCount":1,"image":"10.253.128.1:35827/app:1","imageID":"10.253.128.1:35827/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12","containerID":"containerd://17ca666cff46a33d94d681beaf3b4436415d9cdf3a8ed3058971c447e48bb5b8","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"},{"name":"chart","mountPath":"/chart"},{"name":"hold","mountPath":"/hold"},{"name":"token","mountPath":"/token"},{"name":"credentials","mountPath":"/credentials"},{"name":"disk","mountPath":"/disk"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/plugins/kubernetes.io~local-volume/disk:
    perm: 384
    text: '{"path":"/tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk/disk","given":true}'
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_02_26.2935268016/course:
    perm: 420
    text: north
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_02_26.2935268016
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~local-volume/disk:
    dir: true
    perm: 493
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~projected/token/..2027_01_05_17_02_25.2013363785/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IklVX2VjbDhRQ25UYVhIRHJYWG9YV2JUaW1XMzhrMDVObjRJMjFwR3RrV1EifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTQ1LCJpYXQiOjE3OTkxNjg1NDUsImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiYmY5YzQyOGQtNWNiZC00NmM5LTg3NWMtMDIyMjIyZTQ5MGViIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtZ25raGsiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiZTZjZmVmZjUtMWNjOC00MTgwLTg3ZTMtMmZjNzAyNmI5NTQ2In0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiY2UwYzY5MTktZTQ4NS00ODc3LWE5NDAtZDM3ZjEzMDllNmZmIn0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiZjEyZmI1NmYtMWU5Ni00OWQxLTk1NDQtNGI3Zjc3MTg0MDRlIn19LCJuYmYiOjE3OTkxNjg1NDUsInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtZ25raGs6ZGVmYXVsdCJ9.Fo8JSQStuLdR5DXRr7QWpgu9A5FXL329dGSb8Bk-cGtJbgewbYKOdy7cvos-07F8fIOEe1V66fQOhCKZi19-ng
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_02_25.2013363785
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_02_26.2678573759/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_02_26.2678573759
  root/pods/ce0c6919-e485-4877-a940-d37f1309e6ff/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/de7c50c60f06df4529d49803c6d1c185/containers/main/termination-log-0:
    perm: 438
  root/pods/de7c50c60f06df4529d49803c6d1c185/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.251.60.2\tstatic-edge\n"
  root/pods/de7c50c60f06df4529d49803c6d1c185/plugins/checkpoint:
    perm: 384
    text: |-
      tombolo-offline 1 1 55c732decd122f278ef63f835300681fc3120130198f3969728a04454cc51bd2
      {"version":1,"value":{"metadata":{"name":"static-edge","namespace":"e2e-gnkhk","uid":"de7c50c60f06df4529d49803c6d1c185","creationTimestamp":"2027-01-05T17:02:22Z","annotations":{"kubernetes.io/config.hash":"de7c50c60f06df4529d49803c6d1c185","kubernetes.io/config.seen":"2027-01-05T17:02:22.381592943Z","kubernetes.io/config.source":"file"}},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk","type":""}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always","terminationGracePeriodSeconds":20,"dnsPolicy":"ClusterFirst","nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false,"nodeName":"edge","securityContext":{},"schedulerName":"default-scheduler","tolerations":[{"operator":"Exists","effect":"NoExecute"}],"enableServiceLinks":true},"status":{"phase":"Running","conditions":[{"type":"PodReadyToStartContainers","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:23Z"},{"type":"Initialized","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:22Z"},{"type":"Ready","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:23Z"},{"type":"ContainersReady","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:23Z"},{"type":"PodScheduled","status":"True","lastProbeTime":null,"lastTransitionTime":"2027-01-05T17:02:22Z"}],"hostIP":"10.253.128.4","hostIPs":[{"ip":"10.253.128.4"}],"podIP":"10.251.60.2","podIPs":[{"ip":"10.251.60.2"}],"startTime":"2027-01-05T17:02:22Z","containerStatuses":[{"name":"main","state":{"running":{"startedAt":"2027-01-05T17:02:23Z"}},"lastState":{},"ready":true,"restartCount":0,"image":"docker.io/library/busybox:1.37","imageID":"docker.io/library/busybox@sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8","containerID":"containerd://56b2a4795b0b7ebaf0ee66561f6419431b510c40b3292aece987862bfd1fb0ad","started":true,"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"user":{"linux":{"uid":0,"gid":0,"supplementalGroups":[0]}}}],"qosClass":"BestEffort"}}}
  root/pods/de7c50c60f06df4529d49803c6d1c185/volumes:
    dir: true
    perm: 488
  run/tombolo/dns.json:
    perm: 384
    text: '{"version":1,"state":{"domain":"cluster.local.","names":{"app.e2e-gnkhk.svc.cluster.local.":null,"front.e2e-gnkhk.svc.cluster.local.":["10.253.253.78"]}}}'
  run/tombolo/dns.lock:
    perm: 384
  run/tombolo/pods/.last:
    perm: 384
    text: '{"version":1,"state":4}'
  run/tombolo/pods/2-4117b5c285af5d8569924017666ea83f619461886eb2a8b69dce1ad21ef8b90c:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.2"]}}'
  run/tombolo/pods/3-df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.3"],"hostPorts":[{"protocol":6,"hostPort":18080,"containerPort":8080}]}}'
  run/tombolo/pods/4-de8ef9194997538e11f219240288863c654ffcb387d9504ebd6a7dc2a4d9e48a:
    perm: 384
    text: '{"version":1,"state":{"addresses":["10.251.60.4"]}}'
  run/tombolo/router:
    perm: 292
  run/tombolo/router.json:
    perm: 384
    text: '{"version":1,"state":{"rootDir":"/tmp/tombolo-capture-0.2/hosts/edge/tombolo","podCIDRs":["10.251.60.0/24"]}}'
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:25Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-gnkhk
    resourceVersion: "394"
    uid: ce0c6919-e485-4877-a940-d37f1309e6ff
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.253.128.1:35827/app:1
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
        path: /tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk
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
      lastTransitionTime: "2027-01-05T17:02:27Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:28Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:31Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:31Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:25Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://17ca666cff46a33d94d681beaf3b4436415d9cdf3a8ed3058971c447e48bb5b8
      image: 10.253.128.1:35827/app:1
      imageID: 10.253.128.1:35827/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://45b6e53d9fe319f83214957d9491617aa6c70b3ecfbc725a269b32bdcdc41aa3
          exitCode: 7
          finishedAt: "2027-01-05T17:02:30Z"
          reason: Error
          startedAt: "2027-01-05T17:02:29Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
      started: true
      state:
        running:
          startedAt: "2027-01-05T17:02:31Z"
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
    hostIP: 10.253.128.4
    hostIPs:
    - ip: 10.253.128.4
    initContainerStatuses:
    - containerID: containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347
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
          containerID: containerd://bf4930c9e35280a6b3fe1f9bb88a9e04c1fc533c6534b19e7f5c6378cad56347
          exitCode: 0
          finishedAt: "2027-01-05T17:02:27Z"
          reason: Completed
          startedAt: "2027-01-05T17:02:27Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://9247ed023397652a7b200661fe06534b189682f22fc88ed2f5dd80596dc11628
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
          startedAt: "2027-01-05T17:02:28Z"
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
    startTime: "2027-01-05T17:02:25Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:32Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:02:34Z"
    generation: 2
    name: hooked
    namespace: e2e-gnkhk
    resourceVersion: "450"
    uid: bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd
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
      lastTransitionTime: "2027-01-05T17:02:33Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:32Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:34Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:34Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:32Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://b859cf41726902d4eacae77eab642ca6f12b3c88ad153d641fd76b909fba5ffd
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
          startedAt: "2027-01-05T17:02:34Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.253.128.4
    hostIPs:
    - ip: 10.253.128.4
    observedGeneration: 2
    phase: Running
    podIP: 10.251.60.4
    podIPs:
    - ip: 10.251.60.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:32Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: de7c50c60f06df4529d49803c6d1c185
      kubernetes.io/config.mirror: de7c50c60f06df4529d49803c6d1c185
      kubernetes.io/config.seen: "2027-01-05T17:02:22.381592943Z"
      kubernetes.io/config.source: file
    creationTimestamp: "2027-01-05T17:02:22Z"
    generation: 1
    name: static-edge
    namespace: e2e-gnkhk
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: e6cfeff5-1cc8-4180-87e3-2fc7026b9546
    resourceVersion: "320"
    uid: d366b2b1-0966-415f-b37c-6c56e0a0d0b7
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
        path: /tmp/tombolo-capture-0.2/hosts/edge/marks/e2e-gnkhk
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:22Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:22Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://56b2a4795b0b7ebaf0ee66561f6419431b510c40b3292aece987862bfd1fb0ad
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
          startedAt: "2027-01-05T17:02:23Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.253.128.4
    hostIPs:
    - ip: 10.253.128.4
    phase: Running
    podIP: 10.251.60.2
    podIPs:
    - ip: 10.251.60.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:22Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:25Z"
    name: chart
    namespace: e2e-gnkhk
    resourceVersion: "323"
    uid: f6d497e7-d606-47c4-a07c-2645c5245387
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:24Z"
    name: credentials
    namespace: e2e-gnkhk
    resourceVersion: "322"
    uid: 977de92d-a72b-4c3b-bbf0-8b31cd65c9f4
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjUzLjEyOC4xOjM1ODI3IjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:24Z"
    name: pull
    namespace: e2e-gnkhk
    resourceVersion: "321"
    uid: 2dad7367-3c44-4739-abe6-eddd3ac39abd
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: "2027-01-05T17:02:25Z"
    name: app
    namespace: e2e-gnkhk
    resourceVersion: "331"
    uid: 520fecba-606c-42df-a0b4-9294547cc132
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
    creationTimestamp: "2027-01-05T17:02:25Z"
    name: front
    namespace: e2e-gnkhk
    resourceVersion: "333"
    uid: 86bc464a-cd47-412d-bdbd-ae7b6a593c70
  spec:
    clusterIP: 10.253.253.78
    clusterIPs:
    - 10.253.253.78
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
      tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"e6cfeff5-1cc8-4180-87e3-2fc7026b9546","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"27930e79-e116-4de2-9834-9acc0979295b","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:17Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: edge
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: edge
    resourceVersion: "318"
    uid: e6cfeff5-1cc8-4180-87e3-2fc7026b9546
  spec:
    providerID: tombolo://edge
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:17Z"
    name: edge
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: e6cfeff5-1cc8-4180-87e3-2fc7026b9546
    resourceVersion: "348"
    uid: 4da131ac-c292-4376-9bd1-a96d89e0b1e4
  spec:
    holderIdentity: edge
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:27.377939Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:16Z"
    name: plugins
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: plugins
      uid: 7bae880f-d714-4181-bd21-b22f2c24f018
    resourceVersion: "346"
    uid: dacbad63-994a-4caf-b59b-c7a732a633c8
  spec:
    holderIdentity: plugins
    leaseDurationSeconds: 40
    renewTime: "2027-01-05T17:02:26.789584Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pod-cidr: 10.251.60.0/24
    creationTimestamp: "2027-01-05T17:02:17Z"
    labels:
      tombolo.dev/pod-cidr: "true"
    name: tombolo-pod-cidr-10-251-60-0
    namespace: kube-node-lease
    ownerReferences:
    - apiVersion: v1
      kind: Node
      name: edge
      uid: e6cfeff5-1cc8-4180-87e3-2fc7026b9546
    resourceVersion: "298"
    uid: 2bc6afd0-a0ef-4639-93fa-a1602d7861e7
  spec:
    holderIdentity: edge
sandboxes:
- annotations:
    kubernetes.io/config.hash: de7c50c60f06df4529d49803c6d1c185
    kubernetes.io/config.seen: "2027-01-05T17:02:22.381592943Z"
    kubernetes.io/config.source: file
  created_at: 1799168542875002491
  id: 4117b5c285af5d8569924017666ea83f619461886eb2a8b69dce1ad21ef8b90c
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: de7c50c60f06df4529d49803c6d1c185
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-gnkhk
    uid: de7c50c60f06df4529d49803c6d1c185
- created_at: 1799168546542266766
  id: df6822398b389b10588efa467874b6c6c8216388f7e15d71b275ce3e85209da6
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: ce0c6919-e485-4877-a940-d37f1309e6ff
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-gnkhk
    uid: ce0c6919-e485-4877-a940-d37f1309e6ff
- created_at: 1799168552665018635
  id: de8ef9194997538e11f219240288863c654ffcb387d9504ebd6a7dc2a4d9e48a
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-gnkhk
    io.kubernetes.pod.uid: bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd
    tombolo.dev/cluster: 27930e79-e116-4de2-9834-9acc0979295b
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-gnkhk
    uid: bd679bfb-07cc-47ec-aa52-23bf5ff1cfcd
