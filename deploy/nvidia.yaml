# Values for NVIDIA's chart nvidia-device-plugin, for hosts whose containerd has CDI. docs/gpus.md has the command.
# The plugin writes a CDI spec, so a pod needs no RuntimeClass.
deviceListStrategy: cdi-cri
# Nothing passes the driver to the plugin's own container, so it finds the libraries in the host's root, and needs the device files.
nvidiaDriverRoot: /
securityContext: {privileged: true}
# Tombolo sets this label. The plugin gets no pod on another Node, so it can tolerate every taint.
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: tombolo.dev/gpu, operator: In, values: [nvidia]}]
tolerations: [{operator: Exists}]
