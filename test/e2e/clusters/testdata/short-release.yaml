# Shortens the default of releaseAfter. A config file has the lowest precedence, so the variable that the chart sets still wins.
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: defaults}
    data:
      node.yaml: |
        apiVersion: tombolo.dev/v1alpha1
        kind: NodeConfig
        poolReleaseAfter: 30s
extraVolumes: [{name: defaults, configMap: {name: defaults}}]
extraVolumeMounts: [{name: defaults, mountPath: /defaults}]
nodeDefaults:
  extraArgs: [--config=/defaults/node.yaml]
