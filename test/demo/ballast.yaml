# An idle pod that represents the cluster's other workloads. The demo sets its CPU request, so that the ordinary node is almost full.
apiVersion: v1
kind: Pod
metadata:
  name: ballast
spec:
  containers:
    - name: idle
      image: docker.io/library/busybox:1.37
      command: [sh, -c, 'trap "exit 0" TERM; sleep infinity & wait']
