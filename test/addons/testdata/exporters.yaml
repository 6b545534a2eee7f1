apiVersion: apps/v1
kind: DaemonSet
metadata: {name: node-exporter}
spec:
  selector:
    matchLabels: {app: node-exporter}
  template:
    metadata:
      labels: {app: node-exporter}
    spec:
      hostNetwork: true
      tolerations: [{effect: NoSchedule, operator: Exists}]
      securityContext: {runAsUser: 65534}
      containers:
        - name: main
          image: registry.test/node-exporter:addons
          command: [prometheus-node-exporter, "--web.listen-address=[$(HOST_IP)]:9100"]
          env: [{name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]
          ports: [{containerPort: 9100}] # the cluster reaches only the declared ports of a host
          readinessProbe:
            httpGet: {port: 9100}
---
apiVersion: v1
kind: Service
metadata:
  name: node-exporter
  annotations: {prometheus.io/scrape: "true"}
spec:
  selector: {app: node-exporter}
  ports: [{port: 9100}]
---
apiVersion: v1
kind: Pod
metadata:
  name: application
  annotations: {prometheus.io/scrape: "true"}
spec:
  nodeSelector: {tombolo.dev/pool: burst}
  tolerations: [{key: virtual-kubelet.io/provider, operator: Exists}]
  containers:
    - name: main
      image: busybox:1.37
      command: [sh, -c, "echo application_answer 42 > /tmp/metrics; exec httpd -f -p 8080 -h /tmp"]
      ports: [{containerPort: 8080}]
