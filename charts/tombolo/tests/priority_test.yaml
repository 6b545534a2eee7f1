# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: priority
templates: [templates/pool.yaml, templates/priorityclass.yaml]
release: {name: shore, namespace: coast}
set:
  platform: "" # the fake client lists only the kinds of which it has an object
  pools: [{name: burst, size: 1}]
tests:
  - it: creates a class that no ordinary workload exceeds
    asserts:
      - &named {template: templates/pool.yaml, documentIndex: 0, equal: {path: spec.template.spec.priorityClassName, value: shore-tombolo-coast-critical}}
      - {template: templates/priorityclass.yaml, equal: {path: metadata.name, value: shore-tombolo-coast-critical}}
      - {template: templates/priorityclass.yaml, equal: {path: value, value: 1000000000}}
      - {template: templates/priorityclass.yaml, equal: {path: metadata.annotations, value: {argocd.argoproj.io/sync-wave: "-1"}}}
  - it: creates no class for an explicit name
    set: {priorityClassName: mine}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 0, equal: {path: spec.template.spec.priorityClassName, value: mine}}
      - &noClass {template: templates/priorityclass.yaml, hasDocuments: {count: 0}}
  - it: takes an empty name for no class
    set: {priorityClassName: ""}
    asserts:
      - &unnamed {template: templates/pool.yaml, documentIndex: 0, notExists: {path: spec.template.spec.priorityClassName}}
      - *noClass
  - it: creates no class without rbac.create
    set: {profile: full, rbac: {create: false}}
    asserts:
      - *unnamed
      - *noClass
  - it: creates no class under a quota on all priorities
    kubernetesProvider:
      scheme: &scheme
        v1/ResourceQuota: {gvr: {version: v1, resource: resourcequotas}, namespaced: true}
        v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
        v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
        v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
        apps/v1/StatefulSet: {gvr: {group: apps, version: v1, resource: statefulsets}, namespaced: true}
        apps/v1/Deployment: {gvr: {group: apps, version: v1, resource: deployments}, namespaced: true}
        scheduling.k8s.io/v1/PriorityClass: {gvr: {group: scheduling.k8s.io, version: v1, resource: priorityclasses}, namespaced: false}
      objects:
        - &all
          apiVersion: v1
          kind: ResourceQuota
          metadata: {name: no-priority, namespace: coast}
          spec: {hard: {pods: "0"}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: Exists}]}}
    asserts:
      - *unnamed
      - *noClass
  - it: creates no class under a quota that lists the allowed ones
    kubernetesProvider:
      scheme: *scheme
      objects:
        - apiVersion: v1
          kind: ResourceQuota
          metadata: {name: only-low, namespace: coast}
          spec: {hard: {pods: "0"}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [low]}]}}
    asserts: [*unnamed, *noClass]
  - it: ignores a quota on other classes, such as that of the gateway on GKE
    kubernetesProvider:
      scheme: *scheme
      objects:
        - apiVersion: v1
          kind: ResourceQuota
          metadata: {name: system, namespace: coast}
          spec: {hard: {pods: 100k}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]}}
    asserts: [*named]
  - it: keeps a class that precedes the quota
    kubernetesProvider:
      scheme: *scheme
      objects:
        - *all
        - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: shore-tombolo-coast-critical}}
    asserts:
      - *named
      - {template: templates/priorityclass.yaml, hasDocuments: {count: 1}}
