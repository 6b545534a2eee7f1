# Written by TestCapture with release 0.10. Never edit or regenerate this file.
images:
  10.241.0.1:42067/pause:missing:
    io.cri-containerd.image: managed
    io.cri-containerd.pinned: pinned
    tombolo.dev/substitute: registry.k8s.io/pause:3.10.2
leases:
  tombolo-download-89fa11c8-042f-4f43-b529-8e1e77ba0cca:
    containerd.io/gc.flat: "true"
    tombolo.dev/idle-hours: "0"
    tombolo.dev/image: 10.241.0.1:42067/app:2
    tombolo.dev/present.sha256:240953108d1ec66314e4cf6c6d6583429bd591848791ee8564ed4b14dcf8c108: "true"
    tombolo.dev/present.sha256:afdbe1b449a6eb41b987e188438be41321a1fecb86cbccab1f6ca05158942997: "true"
    tombolo.dev/pull-version: "1"
    tombolo.dev/root: /tmp/tombolo-capture-0.10/hosts/images/tombolo
  tombolo-pull-a23ef4a6-01b4-40e6-9d62-17cbaed674b3:
    tombolo.dev/boot-id: 45fff528-bfcf-4475-a0f3-540da7465819
    tombolo.dev/image: 10.241.0.1:42067/app:2
    tombolo.dev/present.sha256:1d4310f74155f4103c5f6432fa874607a87264ab640a6fa542479a8ede92902d: "true"
    tombolo.dev/present.sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8: "true"
    tombolo.dev/present.sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d: "true"
    tombolo.dev/present.sha256:9476dd51f7a43285e02b64936f654a6539a23792a3aaeb91e84bf8ee87735171: "true"
    tombolo.dev/present.sha256:bd58407b4c9f2df8f9ab1af71a2bf4a8e37d08ac2d5f31d45296e27d29286b49: "true"
    tombolo.dev/present.sha256:d2cedb724f15a803d26374058cc0dc890b7d5b8919bed773ac7f24aaa268c484: "true"
    tombolo.dev/pull-version: "1"
    tombolo.dev/root: /tmp/tombolo-capture-0.10/hosts/images/tombolo
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      tombolo.dev/pull-before-stop: "true"
    creationTimestamp: "2027-01-05T16:49:11Z"
    deletionGracePeriodSeconds: 5
    deletionTimestamp: "2027-01-05T16:49:20Z"
    generateName: app-
    generation: 2
    labels:
      app: app
      controller-revision-hash: c454486c
      pod-template-generation: "1"
    name: app-2rjk9
    namespace: e2e-r64fx
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: app
      uid: 784102f8-33af-46a8-90e8-cfdf33bee65c
    resourceVersion: "518"
    uid: 466187d4-772e-426b-b452-ad4b32e48938
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchFields:
            - key: metadata.name
              operator: In
              values:
              - images
    automountServiceAccountToken: true
    containers:
    - command:
      - sh
      - -c
      - "trap '[ -e /marks/$APP-stubborn ] || exit 0' TERM\necho $POD_UID >>/marks/$APP-starts\nuntil
        rm /marks/$APP-crash 2>/dev/null; do\n\tread -r uptime idle </proc/uptime\n\techo
        $POD_UID $uptime >>/marks/$APP-beats\n\tsleep 0.5 & wait $!\ndone\nexit 1"
      env:
      - name: APP
        value: app
      - name: POD_UID
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.uid
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      imagePullPolicy: IfNotPresent
      lifecycle:
        preStop:
          exec:
            command:
            - sh
            - -c
            - echo $POD_UID >>/marks/$APP-hooks; while [ -e /marks/$APP-linger ];
              do sleep 0.5; done
      name: main
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
      - mountPath: /marks
        name: marks
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2wqrc
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: images
    nodeSelector:
      kubernetes.io/hostname: images
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 5
    tolerations:
    - key: node.kubernetes.io/not-ready
      operator: Exists
    - key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/disk-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/memory-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/pid-pressure
      operator: Exists
    - effect: NoSchedule
      key: node.kubernetes.io/unschedulable
      operator: Exists
    volumes:
    - hostPath:
        path: /tmp/tombolo-capture-0.10/hosts/images/marks/e2e-r64fx
        type: ""
      name: marks
    - name: kube-api-access-2wqrc
      projected:
        defaultMode: 420
        sources:
        - serviceAccountToken:
            expirationSeconds: 3607
            path: token
        - configMap:
            items:
            - key: ca.crt
              path: ca.crt
            name: kube-root-ca.crt
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.namespace
              path: namespace
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:16Z"
      message: 'The pod keeps running until the host has the image "10.241.0.1:42067/app:2"
        for its replacement. To stop it now, run: kubectl delete pod --now --namespace
        e2e-r64fx app-2rjk9'
      reason: WaitingForImages
      status: "True"
      type: tombolo.dev/WaitingForImages
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:13Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:11Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:14Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:14Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-05T16:49:11Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://2797211baa401b68198ccd569aab8650cb5235a419924fff3521ea9faa550ef9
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
          startedAt: "2027-01-05T16:49:14Z"
      user:
        linux:
          gid: 0
          supplementalGroups:
          - 0
          uid: 0
      volumeMounts:
      - mountPath: /marks
        name: marks
      - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
        name: kube-api-access-2wqrc
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.241.0.2
    hostIPs:
    - ip: 10.241.0.2
    observedGeneration: 2
    phase: Running
    podIP: 10.241.4.3
    podIPs:
    - ip: 10.241.4.3
    qosClass: BestEffort
    startTime: "2027-01-05T16:49:11Z"
sandboxes:
- created_at: 1799167766664954532
  id: 5084d2d35c1f79770c9c37a68d68b93b6c7799812b8d7c4a6897767fdb9502d5
  labels:
    tombolo.dev/test-sandbox: /tmp/tombolo-capture-0.10/hosts/images/tombolo
  metadata:
    name: test-sandbox
    namespace: tombolo
    uid: 67648c1a-8a4e-4d58-8f03-d6598f441187
