# The database responds with its client's address.
apiVersion: v1
kind: Pod
metadata:
  name: database
  labels: {app: database}
spec:
  nodeSelector: {kubernetes.io/hostname: debian}
  tolerations: [{key: example.com/emulated, operator: Exists}]
  dnsPolicy: Default
  containers:
    - name: main
      image: busybox:1.37
      command: [httpd, -f, -p, "0.0.0.0:8080", -h, /www]
      volumeMounts: [{name: scripts, mountPath: /www/cgi-bin}]
  volumes: [{name: scripts, configMap: {name: database, defaultMode: 0755}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: database}
data:
  client: |
    #!/bin/sh
    printf 'Content-Type: text/plain\r\n\r\nclient %s\n' "$REMOTE_ADDR"
---
apiVersion: v1
kind: Service
metadata: {name: database}
spec:
  selector: {app: database}
  ports: [{port: 8080}]
