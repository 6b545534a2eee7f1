# The pod uses the host network, so the Service leads to the node's NFS server.
apiVersion: v1
kind: Service
metadata: {name: nfs}
spec:
  selector: {app: ordinary}
  ports: [{port: 2049}]
---
apiVersion: v1
kind: Pod
metadata: {name: ordinary, labels: {app: ordinary}}
spec:
  nodeName: debian
  hostNetwork: true
  terminationGracePeriodSeconds: 1
  containers:
    - name: main
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      command: [sh, -c, 'echo from the node > /share/node; exec sleep 1d']
      volumeMounts: [{name: share, mountPath: /share}]
  volumes: [{name: share, persistentVolumeClaim: {claimName: share}}]
