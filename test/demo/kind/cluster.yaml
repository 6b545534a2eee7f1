# The cluster has one node, because three systemd containers can exhaust the default inotify limits:
# https://github.com/kubernetes-sigs/kind/issues/3050
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
kubeadmConfigPatches:
  - |
    kind: KubeletConfiguration
    failCgroupV1: false
