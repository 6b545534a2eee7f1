# A Service whose backend runs on the cluster's ordinary node. The Tombolo host has no route to either address.
apiVersion: v1
kind: Service
metadata:
  name: greeter
spec:
  selector:
    app: greeter
  ports:
    - {port: 80, targetPort: 8080}
---
apiVersion: v1
kind: Pod
metadata:
  name: greeter
  labels:
    app: greeter
spec:
  containers:
    - name: web
      image: docker.io/library/busybox:1.37
      imagePullPolicy: IfNotPresent
      env:
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      command: [sh, -c, 'trap "exit 0" TERM; echo "hello from node $(NODE)" > /tmp/index.html; httpd -f -p 8080 -h /tmp & wait']
      readinessProbe:
        httpGet: {port: 8080}
        periodSeconds: 1
