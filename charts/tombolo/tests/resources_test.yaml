# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: resources
release: {name: shore, namespace: coast}
set:
  pools: [{name: burst, size: 2}]
tests:
  - it: lowers an automatic request to the limit
    set: {poolDefaults: {resources: {limits: {cpu: 0.05, memory: 64M}}}}
    template: templates/pool.yaml
    documentIndex: 0
    asserts:
      - equal: {path: &requests 'spec.template.spec.containers[0].resources.requests', value: {cpu: 0.05, memory: 64M}}
  - it: keeps an automatic request below the limit
    set: {poolDefaults: {resources: {limits: {cpu: 1, memory: 1Gi}}}}
    template: templates/pool.yaml
    documentIndex: 0
    asserts:
      - equal: {path: *requests, value: {cpu: 100m, memory: 128Mi}}
  - it: adds no request that the values have removed
    set: {poolDefaults: {resources: {requests: {cpu: null}}}}
    template: templates/pool.yaml
    documentIndex: 0
    asserts:
      - equal: {path: *requests, value: {memory: 128Mi}}
  - it: has the documented requests
    template: templates/pool.yaml
    documentIndex: 0
    asserts:
      - equal: {path: *requests, value: {cpu: 100m, memory: 128Mi}}
  - it: takes the approver's resources
    set:
      identity:
        approver:
          enabled: true
          resources: &resources {requests: {cpu: 1m, memory: 1Mi}, limits: {cpu: 1, memory: 1Gi}, claims: [{name: any}]}
    template: templates/approver.yaml
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].resources', value: *resources}
  - it: takes the test's resources
    set: {test: {resources: *resources}}
    template: templates/tests/pods.yaml
    asserts:
      - equal: {path: 'spec.containers[0].resources', value: *resources}
  - it: takes the resources of the hook and of the autoscaler's init container
    set:
      uninstall: {resources: *resources}
      pools: [{name: burst, size: 2, autoscale: {resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver, resources: *resources}}}]
    asserts:
      - template: templates/uninstall.yaml
        documentSelector: {path: kind, value: Job}
        equal: {path: 'spec.template.spec.containers[0].resources', value: *resources}
      - template: templates/autoscaler.yaml
        documentSelector: {path: kind, value: Deployment}
        equal: {path: 'spec.template.spec.initContainers[0].resources', value: *resources}
