# The demo adds the pool's endpoint, which is the NodePort on the ordinary node. A real cluster has a load balancer instead.
image: {repository: tombolo-dev/tombolo, tag: demo}
nodeDefaults:
  taints:
    - virtual-kubelet.io/provider=tombolo:NoSchedule # excludes the pods that may not burst
    - tombolo.dev/burst=true:PreferNoSchedule # makes the others use the ordinary node first
pools:
  - name: burst
    size: 1
    service: {type: NodePort, nodePort: 30470}
