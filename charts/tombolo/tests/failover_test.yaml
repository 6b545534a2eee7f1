# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: failover
templates: [templates/failover.yaml]
release: {name: shore, namespace: coast}
set:
  pools: [{name: burst, size: 1}]
tests:
  - it: runs by default
    documentSelector: &deployment {path: kind, value: Deployment}
    asserts:
      - equal: {path: spec.replicas, value: 2}
      - equal: {path: 'spec.template.spec.containers[0].resources.requests.memory', value: 128Mi}
      - contains:
          path: spec.template.spec.tolerations
          content: {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0}
  - it: takes resources
    set:
      failover:
        resources: &resources {requests: {cpu: 1m, memory: 1Mi}, limits: {cpu: 1, memory: 1Gi}, claims: [{name: any}]}
    documentSelector: *deployment
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].resources', value: *resources}
  - it: can be turned off
    set: {failover: {enabled: false}}
    asserts: &absent
      - hasDocuments: {count: 0}
  - it: is off without the chart's roles
    set: {rbac: {create: false}}
    asserts: *absent
  - it: is off without the chart's accounts
    set: {serviceAccount: {create: false}}
    asserts: *absent
  - it: can be turned on with the user's own roles
    set: {rbac: {create: false}, failover: {enabled: true}}
    documentSelector: *deployment
    asserts:
      - equal: {path: spec.template.spec.serviceAccountName, value: shore-tombolo--failover}
  - it: runs the shared watch, whose port only the node pods reach
    set: {networkPolicy: {enabled: true}}
    documentSelector: {path: kind, value: NetworkPolicy}
    asserts:
      - equal:
          path: spec.ingress
          value:
            - ports: [{port: 8476}]
              from: [{podSelector: {matchLabels: {app.kubernetes.io/name: tombolo, app.kubernetes.io/instance: shore}}}]
  - it: has no shared watch with the user's own roles
    set: {rbac: {create: false}, failover: {enabled: true}}
    documentSelector: *deployment
    asserts: &unshared
      - notExists: {path: 'spec.template.spec.containers[0].readinessProbe'}
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --pod-ip=$(POD_IP)}
  - it: has no shared watch if the nodes need no pods
    set: {cluster: {podToPod: false, enforceNetworkPolicy: false, preserveSourceIP: false}}
    documentSelector: *deployment
    asserts: *unshared
