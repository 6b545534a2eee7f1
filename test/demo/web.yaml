apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - {port: 80, targetPort: 8080}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 4
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      tolerations:
        - {key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}
      containers:
        - name: web
          image: docker.io/library/busybox:1.37
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          command:
            - sh
            - -c
            - |
              trap 'echo "SIGTERM: exiting"; exit 0' TERM
              echo "hello from node $(NODE)" > /tmp/index.html
              httpd -f -p 8080 -h /tmp &
              echo serving
              wait
          resources:
            requests: {cpu: 100m} # two replicas fit on the ordinary node, beside ballast.yaml
          readinessProbe:
            httpGet: {port: 8080}
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, 'exec > /proc/1/fd/1; echo "preStop: saving the work"; sleep 2; echo "preStop: saved"']
