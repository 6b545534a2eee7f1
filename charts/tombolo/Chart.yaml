apiVersion: v2
name: tombolo
description: Registers machines that run only containerd as Kubernetes nodes
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.33.0-0"
home: https://github.com/tombolo-dev/tombolo
sources: [https://github.com/tombolo-dev/tombolo]
keywords: [virtual-kubelet, containerd, edge, node]
annotations:
  artifacthub.io/license: Apache-2.0
