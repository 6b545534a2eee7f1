# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: slots on demand
release: {name: shore, namespace: coast}
capabilities: {majorVersion: 1, minorVersion: 37}
set:
  pools:
    - name: burst
      size: 50
      autoscale: {spareSlots: 2, resources: {cpu: 1, memory: 1Gi}, driver: {image: i, command: /driver}}
tests:
  - it: leaves the replicas to the autoscaler, and replaces a tenth of the existing pods at a time
    template: templates/pool.yaml
    documentIndex: 0
    asserts:
      - notExists: {path: spec.replicas}
      - equal: {path: 'metadata.annotations["tombolo.dev/pool-size"]', value: "50"}
      - equal: {path: spec.updateStrategy.rollingUpdate.maxUnavailable, value: 10%}
  - it: passes the value to the autoscaler
    template: templates/autoscaler.yaml
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - contains: {path: "spec.template.spec.containers[0].args", content: --spare-slots=2}
  - it: keeps Helm waiting until a new autoscaler has scaled the StatefulSet
    template: templates/autoscaler.yaml
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal: {path: spec.minReadySeconds, value: 5}
  - it: lets the autoscaler scale only its pool
    template: templates/autoscaler-rbac.yaml
    documentSelector: {path: kind, value: Role}
    asserts:
      - contains:
          path: rules
          content: {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [shore-tombolo-burst], verbs: [get, update]}
