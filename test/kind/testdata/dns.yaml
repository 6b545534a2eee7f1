# This pod replaces kubeadm's CoreDNS, whose Corefile needs plugins that the testbed's build lacks.
apiVersion: v1
kind: ServiceAccount
metadata: {name: coredns, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: coredns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects:
  - {kind: ServiceAccount, name: coredns, namespace: kube-system}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: coredns, namespace: kube-system}
data:
  Corefile: |
    . {
      errors
      kubernetes cluster.local
    }
---
apiVersion: v1
kind: Service
metadata:
  name: kube-dns
  namespace: kube-system
  labels: {k8s-app: kube-dns}
spec:
  clusterIP: 10.96.0.10
  selector: {k8s-app: kube-dns}
  ports:
    - {name: dns, port: 53, protocol: UDP}
    - {name: dns-tcp, port: 53}
---
apiVersion: v1
kind: Pod
metadata:
  name: coredns
  namespace: kube-system
  labels: {k8s-app: kube-dns}
spec:
  serviceAccountName: coredns
  containers:
    - name: coredns
      image: registry.example.com/coredns:test
      command: [/coredns, -conf, /etc/coredns/Corefile]
      resources:
        requests: {cpu: 300m} # as much as kindnet and two replicas of CoreDNS request
      volumeMounts:
        - {name: config, mountPath: /etc/coredns}
  volumes:
    - {name: config, configMap: {name: coredns}}
