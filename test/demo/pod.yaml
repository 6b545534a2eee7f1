# A pod as a person would write it: an init container, two containers, a shared volume and a preStop hook.
apiVersion: v1
kind: Pod
metadata:
  name: demo
spec:
  nodeSelector:
    kubernetes.io/hostname: edge
  terminationGracePeriodSeconds: 20
  initContainers:
    - name: prepare
      image: docker.io/library/busybox:1.37
      imagePullPolicy: IfNotPresent
      command: [sh, -c, 'echo "<h1>served from $(hostname), prepared on kernel $(uname -r)</h1>" > /www/index.html']
      volumeMounts:
        - {name: www, mountPath: /www}
  containers:
    - name: web
      image: docker.io/library/busybox:1.37
      imagePullPolicy: IfNotPresent
      command: [sh, -c, 'trap "exit 0" TERM; httpd -f -p 8080 -h /www & echo web is up; wait']
      ports:
        - {containerPort: 8080}
      volumeMounts:
        - {name: www, mountPath: /www}
    - name: worker
      image: docker.io/library/busybox:1.37
      imagePullPolicy: IfNotPresent
      env:
        - {name: WHO, value: worker}
      command: [sh, -c, 'trap "echo $(WHO): SIGTERM, bye; exit 0" TERM; echo $(WHO): working; while :; do sleep 1; done']
      lifecycle:
        preStop:
          exec:
            command: [sh, -c, 'echo "worker: preStop hook saves the work" > /proc/1/fd/1; sleep 2; echo "worker: saved" > /proc/1/fd/1']
  volumes:
    - name: www
      emptyDir: {}
