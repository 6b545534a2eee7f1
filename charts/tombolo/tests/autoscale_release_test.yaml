suite: releaseAfter of an autoscaled pool
release: {name: shore, namespace: tombolo}
templates: [autoscaler.yaml]
tests:
  - it: overrides no toleration by default
    set:
      pools:
        - name: burst
          size: 2
          autoscale: &autoscale {resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver}}
    asserts:
      - documentSelector: &autoscaler {path: kind, value: Deployment}
        notContains: &flag {path: "spec.template.spec.containers[0].args", content: --override-tolerations}

  - it: overrides the pods' tolerations if the pool states it
    set:
      pools: [{name: burst, size: 2, releaseAfter: 10m, autoscale: *autoscale}]
    asserts:
      - documentSelector: *autoscaler
        contains: *flag
