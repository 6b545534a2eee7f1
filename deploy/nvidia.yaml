# Values for NVIDIA's chart nvidia-device-plugin, for hosts whose containerd has CDI. docs/gpus.md has the command.
# The plugin writes a CDI spec, so a pod needs no RuntimeClass.
deviceListStrategy: cdi-cri
# Nothing passes the driver to the plugin's own container, so it finds the libraries in the host's root, and needs the device files.
nvidiaDriverRoot: /
securityContext: {privileged: true}
# Tombolo sets this label.
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: tombolo.dev/gpu, operator: In, values: [nvidia]}]
# Add your pools' own taints. A pod that tolerated all of them would start again while the autoscaler empties its machine.
tolerations:
  - {key: virtual-kubelet.io/provider, operator: Exists}
  - {key: nvidia.com/gpu, operator: Exists}
