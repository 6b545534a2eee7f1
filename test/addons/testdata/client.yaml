# The test fills in the words in angle brackets.
apiVersion: v1
kind: Pod
metadata:
  name: <name>
  labels: {app: <name>}
spec:
  nodeSelector: {kubernetes.io/hostname: <node>}
  tolerations: [{key: virtual-kubelet.io/provider, operator: Exists}]
  containers: [{name: main, image: "busybox:1.37", command: [sleep, 1d]}]
