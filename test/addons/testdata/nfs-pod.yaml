# A pod on the host that mounts <volume> whole and by a subPath. It appends a line to the file <name> at each start.
apiVersion: v1
kind: Pod
metadata: {name: <name>}
spec:
  nodeSelector: {tombolo.dev/pool: burst}
  tolerations: [{key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}]
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  hostNetwork: true # the CNI plugin would take most of the test's time on an emulated CPU
  containers:
    - name: main
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      command: [sh, -c, 'echo started >> /part/<name>; echo running; exec sleep 1d']
      volumeMounts:
        - {name: share, mountPath: /share}
        - {name: share, mountPath: /part, subPath: starts}
  volumes: [{name: share, <volume>}]
