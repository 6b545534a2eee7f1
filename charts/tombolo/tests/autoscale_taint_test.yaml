suite: the default taint of an autoscaled pool
release: {name: shore, namespace: tombolo}
templates: [pool.yaml, admission.yaml, autoscaler.yaml]
tests:
  - it: is registered, but neither required nor a part of the autoscaler's template
    set:
      pools:
        - name: burst
          size: 2
          autoscale: &autoscale {resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver}}
    asserts:
      - &both
        template: pool.yaml
        documentSelector: &pods {path: kind, value: StatefulSet}
        contains:
          path: &args spec.template.spec.containers[0].args
          content: --register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule,tombolo.dev/burst=true:PreferNoSchedule
      - &notRequired
        template: admission.yaml
        documentSelector: {path: kind, value: ValidatingAdmissionPolicy}
        matchRegex: {path: "spec.variables[0].expression", pattern: '^"virtual-kubelet.io/provider=tombolo:NoSchedule"\.'}
      - template: autoscaler.yaml
        documentSelector: {path: kind, value: Deployment}
        contains: {path: *args, content: "--register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule"}

  - it: is not required either if the pool states it
    set:
      pools:
        - name: burst
          size: 2
          taints: &stated ["virtual-kubelet.io/provider=tombolo:NoSchedule", "tombolo.dev/burst=true:PreferNoSchedule"]
          autoscale: *autoscale
    asserts: [*both, *notRequired]

  - it: is not repeated after nodeDefaults
    set:
      nodeDefaults.taints: *stated
      pools: [{name: burst, size: 2, autoscale: *autoscale}]
    asserts: [*both, *notRequired]

  - it: is not repeated before extraArgs, because the node rejects a duplicate
    set:
      pools: [{name: burst, size: 2, extraArgs: ["--register-with-taints=tombolo.dev/burst:PreferNoSchedule"], autoscale: *autoscale}]
    asserts:
      - template: pool.yaml
        documentSelector: *pods
        contains: {path: *args, content: "--register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule"}

  - it: is replaced by the pool's own taints
    set:
      pools: [{name: burst, size: 2, taints: ["gpu:NoSchedule"], autoscale: *autoscale}]
    asserts:
      - template: pool.yaml
        documentSelector: *pods
        contains: {path: *args, content: "--register-with-taints=gpu:NoSchedule"}
