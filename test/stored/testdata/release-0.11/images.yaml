# Written by TestCapture with release 0.11. Never edit or regenerate this file.
images:
  10.207.128.1:45235/pause:missing:
    io.cri-containerd.image: managed
    io.cri-containerd.pinned: pinned
    tombolo.dev/substitute: registry.k8s.io/pause:3.10.2
leases:
  tombolo-download-9ba38070-4cd2-4768-a717-1e58abf49db2:
    containerd.io/gc.flat: "true"
    tombolo.dev/idle-hours: "0"
    tombolo.dev/image: 10.207.128.1:45235/app:2
    tombolo.dev/present.sha256:240953108d1ec66314e4cf6c6d6583429bd591848791ee8564ed4b14dcf8c108: "true"
    tombolo.dev/present.sha256:afdbe1b449a6eb41b987e188438be41321a1fecb86cbccab1f6ca05158942997: "true"
    tombolo.dev/pull-version: "1"
    tombolo.dev/root: /tmp/tombolo-capture-0.11/hosts/images/tombolo
  tombolo-pull-7ba25cfe-d90c-40ce-bbdb-35e126c2d941:
    tombolo.dev/boot-id: a1e4166f-5b33-4cfa-848d-cde3cb0d49dd
    tombolo.dev/image: 10.207.128.1:45235/app:2
    tombolo.dev/present.sha256:6e9cb4b2846bc97302f7c81db873879774d84c645ce761e8dc22220631dad2b8: "true"
    tombolo.dev/present.sha256:3037b5b3e39ec0a9d8f8a2a2bc30df3164573962ce2091d561afed8bfe366c5d: "true"
    tombolo.dev/present.sha256:be63ce177bf4a737e1f2ee2e3ea6ea6aa421db6ee3e96dccc069f3ade64a1660: "true"
    tombolo.dev/present.sha256:c14bf7d0fca9f9c1eadb4b288682a799b81029751e7b04c4ab232869b79c66ea: "true"
    tombolo.dev/pull-version: "1"
    tombolo.dev/root: /tmp/tombolo-capture-0.11/hosts/images/tombolo
objects:
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      tombolo.dev/pull-before-stop: "true"
    creationTimestamp: "2027-01-09T01:17:46Z"
    deletionGracePeriodSeconds: 5
    deletionTimestamp: "2027-01-09T01:18:10Z"
    generateName: app-
    generation: 2
    labels:
      app: app
      controller-revision-hash: 6fc86f4fbb
      pod-template-generation: "1"
    name: app-zq694
    namespace: e2e-7z6hj
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: app
      uid: 6208b872-278d-4a29-81b3-071ec7f7b0bd
    resourceVersion: "372"
    uid: f9b8356d-1332-484a-9019-5ced2324e87b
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
        name: kube-api-access-7wj59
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
        path: /tmp/tombolo-capture-0.11/hosts/images/marks/e2e-7z6hj
        type: ""
      name: marks
    - name: kube-api-access-7wj59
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
      lastTransitionTime: "2027-01-09T01:18:07Z"
      message: 'The pod keeps running until the host has the image "10.207.128.1:45235/app:2"
        for its replacement. To stop it now, run: kubectl delete pod --now --namespace
        e2e-7z6hj app-zq694'
      reason: WaitingForImages
      status: "True"
      type: tombolo.dev/WaitingForImages
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:17:55Z"
      observedGeneration: 2
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:17:46Z"
      observedGeneration: 2
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:01Z"
      observedGeneration: 2
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:18:01Z"
      observedGeneration: 2
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2027-01-09T01:17:46Z"
      observedGeneration: 2
      status: "True"
      type: PodScheduled
    containerStatuses:
    - containerID: containerd://f98ac9e589cd703d15ab1269760f5b1ed450498a523c37da6569847657320b66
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
          startedAt: "2027-01-09T01:18:01Z"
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
        name: kube-api-access-7wj59
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.207.128.2
    hostIPs:
    - ip: 10.207.128.2
    observedGeneration: 2
    phase: Running
    podIP: 10.207.132.3
    podIPs:
    - ip: 10.207.132.3
    qosClass: BestEffort
    startTime: "2027-01-09T01:17:46Z"
sandboxes:
- created_at: 1799457511717026395
  id: 1d83f854056465a2819c84e95ffba1f2fd59ce0c979e20596122b01d045da04c
  labels:
    tombolo.dev/test-sandbox: /tmp/tombolo-capture-0.11/hosts/images/tombolo
  metadata:
    name: test-sandbox
    namespace: tombolo
    uid: c3c6edda-68d1-489b-89da-2ca933859dd5
