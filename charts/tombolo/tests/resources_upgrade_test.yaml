# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: requests in an upgrade
templates: [templates/pool.yaml, templates/gateway.yaml, templates/failover.yaml]
release: {name: shore, namespace: coast, upgrade: true}
set:
  platform: "" # the fake client lists only the kinds of which it has an object
  gateway: {enabled: false}
  priorityClassName: mine
  pools: [{name: old, size: 2}]
kubernetesProvider:
  scheme:
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
    v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
    apps/v1/StatefulSet: {gvr: {group: apps, version: v1, resource: statefulsets}, namespaced: true}
    apps/v1/Deployment: {gvr: {group: apps, version: v1, resource: deployments}, namespaced: true}
    apps/v1/DaemonSet: {gvr: {group: apps, version: v1, resource: daemonsets}, namespaced: true}
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: coast}}
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: shore-tombolo-old, namespace: coast}
      spec: {template: {spec: {containers: [{resources: {requests: {cpu: 5m, memory: 48Mi}}}]}}}
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: shore-tombolo-tuned, namespace: coast}
      spec: {template: {spec: {containers: [{resources: {requests: {cpu: 20m, memory: 96Mi}}}]}}}
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: shore-tombolo--gateway, namespace: gateways}
      spec: {template: {spec: {containers: [{resources: {requests: {cpu: 20m, memory: 48Mi}}}]}}}
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: shore-tombolo--failover, namespace: coast}
      spec: {template: {spec: {containers: [{resources: {requests: {cpu: 5m, memory: 32Mi}}}]}}}
tests:
  - it: keeps the requests of release 0.5
    template: templates/pool.yaml
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: &requests 'spec.template.spec.containers[0].resources.requests', value: {cpu: 5m, memory: 48Mi}}
  - it: keeps those of a controller
    template: templates/failover.yaml
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal: {path: *requests, value: {cpu: 5m, memory: 32Mi}}
  - it: keeps those of a gateway in another namespace
    set: {gateway: {enabled: true, namespace: gateways}}
    template: templates/gateway.yaml
    documentSelector: {path: kind, value: DaemonSet}
    asserts:
      - equal: {path: *requests, value: {cpu: 20m, memory: 48Mi}}
  - it: applies an explicit request, and keeps the other one
    set: {poolDefaults: {resources: {requests: {cpu: 100m}}}}
    template: templates/pool.yaml
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: *requests, value: {cpu: 100m, memory: 48Mi}}
  - it: lowers a kept request to the limit
    set: {poolDefaults: {resources: {limits: {memory: 40Mi}}}}
    template: templates/pool.yaml
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: *requests, value: {cpu: 5m, memory: 40Mi}}
  - it: replaces any other requests with the defaults
    set: {pools: [{name: tuned, size: 2}]}
    template: templates/pool.yaml
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: *requests, value: {cpu: 100m, memory: 128Mi}}
  - it: gives a new pool the defaults without a PriorityClass
    set: {priorityClassName: "", pools: [{name: new, size: 2}]}
    template: templates/pool.yaml
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: *requests, value: {cpu: 100m, memory: 128Mi}}
