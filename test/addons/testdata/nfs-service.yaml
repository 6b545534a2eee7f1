# A Service without a selector for an NFS server beside the cluster.
apiVersion: v1
kind: Service
metadata: {name: nas}
spec:
  ports: [{port: 2049}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: nas, labels: {kubernetes.io/service-name: nas}}
addressType: IPv4
ports: [{name: "", port: 2049}]
endpoints: [{addresses: [<server>]}]
---
# The pod keeps its file open. Its last write comes later after SIGTERM than the host's unit may take to stop, and it must then be killed.
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  nodeSelector: {tombolo.dev/pool: burst}
  tolerations: [{key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}]
  automountServiceAccountToken: false
  hostNetwork: true
  containers:
    - name: main
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      command:
        - sh
        - -c
        - |
          echo started >> /share/writer/log
          mkfifo /idle
          exec 3<> /idle >> /part/log
          trap 'read -t 20 line <&3; echo stopped' TERM
          trap exit USR1
          while :; do read line <&3; done
      volumeMounts:
        - {name: share, mountPath: /share}
        - {name: share, mountPath: /part, subPath: writer}
  volumes: [{name: share, nfs: {server: nas.files.svc, path: /srv/share}}]
