# Written by TestCapture with release 0.1. Never edit or regenerate this file.
containers:
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168538603375956
  id: 723fe0f2856ca47af6740981d4bd387c79cb7252f53b2ac6aad9109a480aff81
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: f643d57d5a149f54f5152556c9676852
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: f3c983106f586c16f4290e6fd576684f037315cc20857fc2558abdb33cc337b2
  state: 1
- annotations:
    io.kubernetes.container.hash: 3fbdad04
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168540720795087
  id: 706cfac791bfa8922bfc67c3016cc322d0ff181c55fa55969e91b092682b17e4
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: init
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: init
  pod_sandbox_id: 6163d3aa5823b06aff27a9bfb598578ac5c4db00fe059dd017868c63ec725935
  state: 2
- annotations:
    io.kubernetes.container.hash: 4386e17f
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168541357639134
  id: 4abdc6a6786d9a49ba93ba3253579eade2fe40b49c910b767eb7416776558698
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: sidecar
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: sidecar
  pod_sandbox_id: 6163d3aa5823b06aff27a9bfb598578ac5c4db00fe059dd017868c63ec725935
  state: 1
- annotations:
    io.kubernetes.container.hash: a8be124a
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168541997034414
  id: 5b48e49c213562cedabf02467301c90d1f3f0610bea6721e889cdedd4fd4085d
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.205.128.1:37595/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 6163d3aa5823b06aff27a9bfb598578ac5c4db00fe059dd017868c63ec725935
  state: 2
- annotations:
    io.kubernetes.container.hash: a8be124a
    io.kubernetes.container.ports: '[{"name":"http","hostPort":18080,"containerPort":8080,"protocol":"TCP"}]'
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "1"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "20"
  created_at: 1799168543094721022
  id: e840f63198ccccb2b8657fcf94d363fed9d42c07128a00d4f9a2aac90349a29b
  image:
    image: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
    user_specified_image: 10.205.128.1:37595/app:1
  image_id: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  image_ref: sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    attempt: 1
    name: main
  pod_sandbox_id: 6163d3aa5823b06aff27a9bfb598578ac5c4db00fe059dd017868c63ec725935
  state: 1
- annotations:
    io.kubernetes.container.hash: b0f6384b
    io.kubernetes.container.preStopHandler: '{"exec":{"command":["sh","-c","true"]}}'
    io.kubernetes.container.restartCount: "0"
    io.kubernetes.container.terminationMessagePath: /dev/termination-log
    io.kubernetes.container.terminationMessagePolicy: File
    io.kubernetes.pod.terminationGracePeriod: "3600"
  created_at: 1799168544212912759
  id: 9a3b983eef2d806550c7985cc2b8c2fd5ee20cba7eb110722e576c49bc03a743
  image:
    image: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
    user_specified_image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
  image_id: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  image_ref: sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d
  labels:
    io.kubernetes.container.name: main
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 2117fba7-afdc-4b5a-8e4b-3543cc286349
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: main
  pod_sandbox_id: 454a85224cbe89d2bfb69f69e1a96e0bd1c946bd64e9ceda3a2a98b34484ea6b
  state: 1
files:
  manifests/static pod.json:
    perm: 384
    text: '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"static","namespace":"e2e-vjtjf"},"spec":{"volumes":[{"name":"marks","hostPath":{"path":"/tmp/tombolo-capture-0.1/hosts/edge/marks/e2e-vjtjf"}}],"containers":[{"name":"main","image":"registry.k8s.io/e2e-test-images/busybox:1.37.0-2","command":["sh","-c","trap
      \"echo x \u003e\u003e /marks/static-term; exit 0\" TERM; echo here I am; echo
      x \u003e\u003e /marks/static-first; sleep 1d \u0026 while :; do wait; done"],"resources":{},"volumeMounts":[{"name":"marks","mountPath":"/marks"}],"imagePullPolicy":"IfNotPresent"}],"terminationGracePeriodSeconds":20,"nodeSelector":{"kubernetes.io/hostname":"edge"},"automountServiceAccountToken":false},"status":{}}'
  mounts:
    perm: 384
    text: |
      /tmp/tombolo-capture-0.1/hosts/edge/tombolo/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~empty-dir/hold
      /tmp/tombolo-capture-0.1/hosts/edge/tombolo/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~projected/token
      /tmp/tombolo-capture-0.1/hosts/edge/tombolo/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~secret/credentials
  root/images/63ba82279accfa6b0b11e2055730f37daa1179863251567c69d69e0060617c98.json:
    perm: 384
    text: '{"key":"pulled sha256:bdfd54b68305b563cd2c7576bee44c3398fd04fde450c8e14cec2a848543aa3f","content":"eyIxMC4yMDUuMTI4LjE6Mzc1OTUvYXBwIjp7InNlY3JldHMiOlt7Im5hbWVzcGFjZSI6ImUyZS12anRqZiIsIm5hbWUiOiJwdWxsIiwidWlkIjoiZWU0MTRhMjItZjFhNC00MmM4LTlmYjYtMGQ2ZDY4NzlkODE4In1dfX0="}'
  root/leader:
    perm: 384
    text: |
      node edge of cluster cff1681b-e9b9-4a75-9100-45fc15c5608a

      ZZ3R7VICBIU54LYAJJH3OT7NFQ
      ZZ3R7VICBIU54LYAJJH3OT7NFQ
  root/lock:
    perm: 384
    text: |
      8289
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/containers/init/termination-log-0:
    perm: 438
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/containers/main/termination-log-0:
    perm: 438
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/containers/main/termination-log-1:
    perm: 438
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/containers/sidecar/termination-log-0:
    perm: 438
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.205.132.3\tapp\n"
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/plugins:
    dir: true
    perm: 488
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~configmap/chart/..2027_01_05_17_02_19.1606863665/course:
    perm: 420
    text: north
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~configmap/chart/..data:
    link: ..2027_01_05_17_02_19.1606863665
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~configmap/chart/course:
    link: ..data/course
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~empty-dir/hold:
    dir: true
    perm: 511
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~projected/token/..2027_01_05_17_02_19.314132481/token:
    perm: 420
    text: eyJhbGciOiJFUzI1NiIsImtpZCI6IkNHYTRUWnJHWGR0Nk93a19BRGFpdElJQVBkcXR2M204NGRRa2NiZGxlbVUifQ.eyJhdWQiOlsiaHR0cHM6Ly9rdWJlcm5ldGVzLmRlZmF1bHQuc3ZjLmNsdXN0ZXIubG9jYWwiXSwiZXhwIjoxNzk5MTcyMTM5LCJpYXQiOjE3OTkxNjg1MzksImlzcyI6Imh0dHBzOi8va3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVyLmxvY2FsIiwianRpIjoiMjU3ZTcxN2EtMjc0ZC00Y2QwLThlOWEtYWM0NjAxMTdjZTZiIiwia3ViZXJuZXRlcy5pbyI6eyJuYW1lc3BhY2UiOiJlMmUtdmp0amYiLCJub2RlIjp7Im5hbWUiOiJlZGdlIiwidWlkIjoiMDAyZjE5ZDUtMzRlYi00OTNmLThkYjAtMjhlNDBlZTQzMzJiIn0sInBvZCI6eyJuYW1lIjoiYXBwIiwidWlkIjoiNjBjMjhmYjgtOTQ1Yi00NjAwLWExNTUtNWZlM2NkNGEyN2Y0In0sInNlcnZpY2VhY2NvdW50Ijp7Im5hbWUiOiJkZWZhdWx0IiwidWlkIjoiMWM5YTU0ODUtNzEwNC00YmJjLWEyZmYtYWQxODY2OTA1MmE5In19LCJuYmYiOjE3OTkxNjg1MzksInN1YiI6InN5c3RlbTpzZXJ2aWNlYWNjb3VudDplMmUtdmp0amY6ZGVmYXVsdCJ9.IhPA9JcleSWXYeXg95V0ETS3Cr-hoaoZZEdW3grgv2AutvSgl1ba_lorY5yiqMUetAmCLN00Zo4U7yYDg_M9Pg
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~projected/token/..data:
    link: ..2027_01_05_17_02_19.314132481
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~projected/token/token:
    link: ..data/token
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~secret/credentials/..2027_01_05_17_02_19.2781928658/a:
    perm: 420
    text: ebb-5ec2e7-0ff11ne-c0ffee
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~secret/credentials/..data:
    link: ..2027_01_05_17_02_19.2781928658
  root/pods/60c28fb8-945b-4600-a155-5fe3cd4a27f4/volumes/kubernetes.io~secret/credentials/a:
    link: ..data/a
  root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/containers/main/termination-log-0:
    perm: 438
  root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.205.132.4\thooked\n"
  ? root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/hooks/9a3b983eef2d806550c7985cc2b8c2fd5ee20cba7eb110722e576c49bc03a743.postStart.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:24.51194255Z","leavesAnswer":true,"uptime":12454402699958,"endedAt":"2027-01-05T17:02:24.634363525Z","exitCode":0}'
  ? root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/hooks/9a3b983eef2d806550c7985cc2b8c2fd5ee20cba7eb110722e576c49bc03a743.preStop.json
  : perm: 384
    text: '{"action":"exec [\"sh\" \"-c\" \"true\"]","begunAt":"2027-01-05T17:02:24.700906723Z","leavesAnswer":true,"uptime":12454591663310,"endedAt":"2027-01-05T17:02:24.819104148Z","exitCode":0}'
  root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/plugins:
    dir: true
    perm: 488
  root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/userns:
    perm: 384
    text: '{"uidMappings":[{"hostId":65536,"containerId":0,"length":65536}],"gidMappings":[{"hostId":65536,"containerId":0,"length":65536}]}'
  root/pods/2117fba7-afdc-4b5a-8e4b-3543cc286349/volumes:
    dir: true
    perm: 488
  root/pods/f643d57d5a149f54f5152556c9676852/containers/main/termination-log-0:
    perm: 438
  root/pods/f643d57d5a149f54f5152556c9676852/etc-hosts:
    perm: 420
    text: "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost
      ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n10.205.132.2\tstatic-edge\n"
  root/pods/f643d57d5a149f54f5152556c9676852/plugins:
    dir: true
    perm: 488
  root/pods/f643d57d5a149f54f5152556c9676852/volumes:
    dir: true
    perm: 488
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:19Z"
    generation: 1
    labels:
      app: member
    name: app
    namespace: e2e-vjtjf
    resourceVersion: "333"
    uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
  spec:
    automountServiceAccountToken: false
    containers:
    - command:
      - sh
      - -c
      - echo x >> /marks/app; until [ -e /marks/app-exit ]; do sleep 0.5; done; rm
        /marks/app-exit; exit 7
      image: 10.205.128.1:37595/app:1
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
        path: /tmp/tombolo-capture-0.1/hosts/edge/marks/e2e-vjtjf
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
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:20Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:21Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:19Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://e840f63198ccccb2b8657fcf94d363fed9d42c07128a00d4f9a2aac90349a29b
      image: 10.205.128.1:37595/app:1
      imageID: 10.205.128.1:37595/app@sha256:2150e490a343e8e7c20fa2eff7cbe672a3b4db12d6d6b0fe17f5c50f1d411d12
      lastState:
        terminated:
          containerID: containerd://5b48e49c213562cedabf02467301c90d1f3f0610bea6721e889cdedd4fd4085d
          exitCode: 7
          finishedAt: "2027-01-05T17:02:22Z"
          reason: Error
          startedAt: "2027-01-05T17:02:22Z"
      name: main
      ready: true
      resources: {}
      restartCount: 1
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
      - mountPath: /chart
        name: chart
      - mountPath: /hold
        name: hold
      - mountPath: /token
        name: token
      - mountPath: /credentials
        name: credentials
    hostIP: 10.205.128.2
    hostIPs:
    - ip: 10.205.128.2
    initContainerStatuses:
    - containerID: containerd://706cfac791bfa8922bfc67c3016cc322d0ff181c55fa55969e91b092682b17e4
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
          containerID: containerd://706cfac791bfa8922bfc67c3016cc322d0ff181c55fa55969e91b092682b17e4
          exitCode: 0
          finishedAt: "2027-01-05T17:02:21Z"
          reason: Completed
          startedAt: "2027-01-05T17:02:21Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    - containerID: containerd://4abdc6a6786d9a49ba93ba3253579eade2fe40b49c910b767eb7416776558698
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
          startedAt: "2027-01-05T17:02:21Z"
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
    podIP: 10.205.132.3
    podIPs:
    - ip: 10.205.132.3
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:19Z"
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2027-01-05T17:02:23Z"
    deletionGracePeriodSeconds: 3600
    deletionTimestamp: "2027-01-05T18:02:24Z"
    generation: 2
    name: hooked
    namespace: e2e-vjtjf
    resourceVersion: "346"
    uid: 2117fba7-afdc-4b5a-8e4b-3543cc286349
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
      lastTransitionTime: "2027-01-05T17:02:24Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:24Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:24Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:23Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://9a3b983eef2d806550c7985cc2b8c2fd5ee20cba7eb110722e576c49bc03a743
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
          startedAt: "2027-01-05T17:02:24Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
    hostIP: 10.205.128.2
    hostIPs:
    - ip: 10.205.128.2
    observedGeneration: 2
    phase: Running
    podIP: 10.205.132.4
    podIPs:
    - ip: 10.205.132.4
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:23Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubernetes.io/config.hash: f643d57d5a149f54f5152556c9676852
      kubernetes.io/config.mirror: f643d57d5a149f54f5152556c9676852
      kubernetes.io/config.seen: "2027-01-05T17:02:17.249666642Z"
      kubernetes.io/config.source: file
    creationTimestamp: "2027-01-05T17:02:17Z"
    generation: 1
    name: static-edge
    namespace: e2e-vjtjf
    ownerReferences:
    - apiVersion: v1
      controller: true
      kind: Node
      name: edge
      uid: 002f19d5-34eb-493f-8db0-28e40ee4332b
    resourceVersion: "297"
    uid: 7982a7f8-d25d-43f9-b487-fc610d5958d4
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
        path: /tmp/tombolo-capture-0.1/hosts/edge/marks/e2e-vjtjf
        type: ""
      name: marks
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:18Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:17Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:18Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:18Z"
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T17:02:17Z"
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://723fe0f2856ca47af6740981d4bd387c79cb7252f53b2ac6aad9109a480aff81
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
          startedAt: "2027-01-05T17:02:18Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
    hostIP: 10.205.128.2
    hostIPs:
    - ip: 10.205.128.2
    phase: Running
    podIP: 10.205.132.2
    podIPs:
    - ip: 10.205.132.2
    qosClass: BestEffort
    startTime: "2027-01-05T17:02:17Z"
- apiVersion: v1
  data:
    course: north
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:19Z"
    name: chart
    namespace: e2e-vjtjf
    resourceVersion: "298"
    uid: 91a54b3f-9a00-41fa-9411-3496ad595080
- apiVersion: v1
  data:
    a: ZWJiLTVlYzJlNy0wZmYxMW5lLWMwZmZlZQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:18Z"
    name: credentials
    namespace: e2e-vjtjf
    resourceVersion: "293"
    uid: 5422fa71-8125-473a-8543-5aaa888550f0
  type: Opaque
- apiVersion: v1
  data:
    .dockerconfigjson: eyJhdXRocyI6IHsiMTAuMjA1LjEyOC4xOjM3NTk1IjogeyJ1c2VybmFtZSI6ICJmZXJyeSIsICJwYXNzd29yZCI6ICJwYXNzd29yZCJ9fX0=
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T17:02:18Z"
    name: pull
    namespace: e2e-vjtjf
    resourceVersion: "291"
    uid: ee414a22-f1a4-42c8-9fb6-0d6d6879d818
  type: kubernetes.io/dockerconfigjson
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
      virtual-kubelet.io/last-applied-object-meta: '{"name":"edge","uid":"002f19d5-34eb-493f-8db0-28e40ee4332b","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"edge","kubernetes.io/os":"linux","node.kubernetes.io/exclude-from-external-load-balancers":"true"},"annotations":{"tombolo.dev/cluster":"cff1681b-e9b9-4a75-9100-45fc15c5608a","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:16Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: edge
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
    name: edge
    resourceVersion: "286"
    uid: 002f19d5-34eb-493f-8db0-28e40ee4332b
  spec: {}
sandboxes:
- annotations:
    kubernetes.io/config.hash: f643d57d5a149f54f5152556c9676852
    kubernetes.io/config.seen: "2027-01-05T17:02:17.249666642Z"
    kubernetes.io/config.source: file
  created_at: 1799168537740159822
  id: f3c983106f586c16f4290e6fd576684f037315cc20857fc2558abdb33cc337b2
  labels:
    io.kubernetes.pod.name: static-edge
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: f643d57d5a149f54f5152556c9676852
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: static-edge
    namespace: e2e-vjtjf
    uid: f643d57d5a149f54f5152556c9676852
- created_at: 1799168540304206749
  id: 6163d3aa5823b06aff27a9bfb598578ac5c4db00fe059dd017868c63ec725935
  labels:
    app: member
    io.kubernetes.pod.name: app
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: app
    namespace: e2e-vjtjf
    uid: 60c28fb8-945b-4600-a155-5fe3cd4a27f4
- created_at: 1799168543792078650
  id: 454a85224cbe89d2bfb69f69e1a96e0bd1c946bd64e9ceda3a2a98b34484ea6b
  labels:
    io.kubernetes.pod.name: hooked
    io.kubernetes.pod.namespace: e2e-vjtjf
    io.kubernetes.pod.uid: 2117fba7-afdc-4b5a-8e4b-3543cc286349
    tombolo.dev/cluster: cff1681b-e9b9-4a75-9100-45fc15c5608a
    tombolo.dev/node: edge
  metadata:
    name: hooked
    namespace: e2e-vjtjf
    uid: 2117fba7-afdc-4b5a-8e4b-3543cc286349
