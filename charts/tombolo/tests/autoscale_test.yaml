suite: the autoscaler of a pool
release: {name: shore, namespace: tombolo}
templates: [autoscaler.yaml]
tests:
  - it: renders nothing for a pool without autoscale
    set:
      pools: [{name: burst, size: 2}]
    asserts:
      - hasDocuments: {count: 0}

  - it: scales from 0 to the size, with the labels and taints of the pool's nodes
    set:
      pools:
        - name: burst
          size: 2
          autoscale: {resources: {cpu: 4, memory: 17179869184}, driver: {image: tools, script: "#!/bin/sh\n"}}
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal:
          path: spec.template.spec.containers[0].args
          value:
            - autoscale
            - --pool=burst
            - --pool-secret=tombolo/shore-tombolo-burst
            - --driver=/tombolo/script/driver
            - --min=0
            - --max=2
            - --machine-resources=cpu=4
            - --machine-resources=memory=17179869184
            - --machine-resources=pods=110
            - --node-labels=tombolo.dev/virtual-node=true
            - --node-labels=type=virtual-kubelet
            - --register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule
            - --metrics-address=:8472
            - --log-format=json
            - --v=0
      - equal: {path: "spec.template.spec.containers[0].env", value: [{name: HOME, value: /tmp}]}

  - it: passes every field, and the pool's capacity and reserves
    set:
      extraEnv: [{name: HTTPS_PROXY, value: proxy}, {name: TOMBOLO_OTHER, value: x}]
      pools:
        - name: burst
          size: 9
          maxPods: 20
          capacity: {cpu: 3}
          labels: {type: gpu}
          taints: []
          extraArgs: [--system-reserved=cpu=1, --host-ip=192.0.2.1]
          autoscale:
            min: 1
            max: 5
            idleTime: 1h
            scaleUpDelay: 0s
            joinTimeout: 5m
            shutdownAfter: 24h
            resources: {cpu: 4, memory: 16Gi, nvidia.com/gpu: 1}
            extraArgs: [--install-flag=--leave-on-shutdown]
            podLabels: {azure.workload.identity/use: "true", app.kubernetes.io/name: other}
            driver:
              image: tools
              command: /bin/driver
              timeout: 1m
              env: [{name: HOME, value: /home}]
              envFrom: [{secretRef: {name: cloud}}]
              volumes: [{name: key, secret: {secretName: key}}]
              volumeMounts: [{name: key, mountPath: /key}]
              resources: {requests: {cpu: 1}, limits: {memory: 1Gi}, claims: [{name: c}]}
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal:
          path: spec.template.spec.containers[0].args
          value:
            - autoscale
            - --pool=burst
            - --pool-secret=tombolo/shore-tombolo-burst
            - --driver=/bin/driver
            - --min=1
            - --max=5
            - --driver-timeout=1m
            - --idle-time=1h
            - --join-timeout=5m
            - --scale-up-delay=0s
            - --shutdown-after=24h
            - --machine-resources=cpu=3
            - --machine-resources=memory=16Gi
            - --machine-resources=nvidia.com/gpu=1
            - --machine-resources=pods=20
            - --node-labels=tombolo.dev/virtual-node=true
            - --node-labels=type=gpu
            - --register-with-taints=
            - --system-reserved=cpu=1
            - --metrics-address=:8472
            - --log-format=json
            - --v=0
            - --install-flag=--leave-on-shutdown
      - isSubset:
          path: spec.template.spec.containers[0]
          content:
            image: tools
            env: [{name: HTTPS_PROXY, value: proxy}, {name: HOME, value: /home}]
            envFrom: [{secretRef: {name: cloud}}]
            resources: {requests: {cpu: 1}, limits: {memory: 1Gi}, claims: [{name: c}]}
      - contains: {path: "spec.template.spec.containers[0].volumeMounts", content: {name: key, mountPath: /key}}
      - contains: {path: spec.template.spec.volumes, content: {name: key, secret: {secretName: key}}}
      - isSubset:
          path: spec.template.metadata.labels
          content: {azure.workload.identity/use: "true", app.kubernetes.io/name: tombolo-autoscaler}

  - it: passes deleteLocalVolumes, and a priorityCutoff of zero
    set:
      pools:
        - name: burst
          size: 2
          autoscale: {deleteLocalVolumes: true, priorityCutoff: 0, resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver}}
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - contains: {path: "spec.template.spec.containers[0].args", content: --delete-local-volumes}
      - contains: {path: "spec.template.spec.containers[0].args", content: --priority-cutoff=0}

  - it: passes consolidateAfter and driverPool
    set:
      pools:
        - name: burst
          size: 2
          autoscale: {consolidateAfter: 5m, driverPool: burst-7a95bc87, resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver}}
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - contains: {path: "spec.template.spec.containers[0].args", content: --consolidate-after=5m}
      - contains: {path: "spec.template.spec.containers[0].args", content: --driver-pool=burst-7a95bc87}
