# The test fills in the words in angle brackets. The pod declares no ports, because Ray chooses most of them at random.
apiVersion: v1
kind: Pod
metadata:
  name: <name>
  labels: {app: <name>}
spec:
  nodeSelector: {kubernetes.io/hostname: <node>}
  tolerations: [{key: virtual-kubelet.io/provider, operator: Exists}]
  containers:
    - name: main
      image: registry.test/ray:addons
      command:
        - sh
        - -ec
        # Even without usage statistics, Ray queries the clouds' metadata servers unless it finds ray_bootstrap_config.yaml.
        - |
          cp /job/ray_bootstrap_config.yaml ~
          exec ray start <role> --block --node-ip-address=$(POD_IP) \
            --num-cpus=1 --object-store-memory=200000000 --resources='{"<node>": 1, "TPU": 0}'
      env:
        - {name: PATH, value: "<environment>/bin:/bin"}
        - {name: PYTHONUNBUFFERED, value: "1"}
        - {name: RAY_USAGE_STATS_ENABLED, value: "0"}
        - {name: RAY_USAGE_STATS_REPORT_URL, value: "http://127.0.0.1:1"} # Ray would report that the statistics are disabled
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
      volumeMounts:
        - {name: environment, mountPath: "<environment>", readOnly: true} # conda writes this path into the programs
        - {name: job, mountPath: /job}
        - {name: objects, mountPath: /dev/shm}
  volumes:
    - {name: environment, hostPath: {path: "<environment>", type: Directory}}
    - {name: job, configMap: {name: ray}}
    - {name: objects, emptyDir: {medium: Memory}}
