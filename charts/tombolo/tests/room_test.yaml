# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: an upgrade of a pool that has the requests of release 0.5
templates: [templates/pool.yaml, templates/NOTES.txt]
release: {name: shore, namespace: coast, upgrade: true}
set:
  pools: [{name: burst, size: 2}]
kubernetesProvider:
  scheme:
    v1/ResourceQuota: {gvr: {version: v1, resource: resourcequotas}, namespaced: true}
    v1/LimitRange: {gvr: {version: v1, resource: limitranges}, namespaced: true}
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
    v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
    v1/Node: {gvr: {version: v1, resource: nodes}, namespaced: false}
    apps/v1/StatefulSet: {gvr: {group: apps, version: v1, resource: statefulsets}, namespaced: true}
    apps/v1/Deployment: {gvr: {group: apps, version: v1, resource: deployments}, namespaced: true}
    apps/v1/DaemonSet: {gvr: {group: apps, version: v1, resource: daemonsets}, namespaced: true}
    scheduling.k8s.io/v1/PriorityClass: {gvr: {group: scheduling.k8s.io, version: v1, resource: priorityclasses}, namespaced: false}
  objects:
    # The fake client lists only the kinds of which it has an object.
    - {apiVersion: v1, kind: ResourceQuota, metadata: {name: unrelated, namespace: other}}
    - {apiVersion: v1, kind: LimitRange, metadata: {name: unrelated, namespace: other}}
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: coast}}
    - {apiVersion: v1, kind: Node, metadata: {name: worker, labels: &linux {kubernetes.io/os: linux}}, status: {allocatable: {cpu: "8", memory: 16000000Ki}}}
    - {apiVersion: v1, kind: Node, metadata: {name: burst-0, labels: {<<: *linux, tombolo.dev/virtual-node: "true"}}, status: {allocatable: {cpu: "64", memory: 1Ti}}}
    - apiVersion: v1
      kind: Node
      metadata: {name: gpu, labels: *linux}
      spec: {taints: [{key: gpu, effect: NoSchedule}]}
      status: {allocatable: {cpu: "64", memory: 1Ti}}
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: shore-tombolo-burst, namespace: coast}
      spec: {template: {spec: {containers: [{resources: {requests: {cpu: 5m, memory: 48Mi}}}]}}}
tests:
  - it: raises the requests without an obstacle
    asserts:
      - &raised
        template: templates/pool.yaml
        documentIndex: 0
        equal: {path: &requests 'spec.template.spec.containers[0].resources.requests', value: {cpu: 100m, memory: 128Mi}}
      - {template: templates/NOTES.txt, notMatchRegexRaw: {pattern: former requests}}
  - it: raises the requests if they just fit the quota
    kubernetesProvider:
      objects:
        - apiVersion: v1
          kind: ResourceQuota
          metadata: &quota {name: compute, namespace: coast}
          spec: {hard: {requests.cpu: 300m, memory: 1Gi, pods: "4"}}
          status: {used: {requests.cpu: 110m, memory: 864Mi, pods: "4"}}
    asserts: [*raised]
  - it: keeps the requests if the quota lacks CPU
    kubernetesProvider:
      objects:
        - &tight {apiVersion: v1, kind: ResourceQuota, metadata: *quota, spec: {hard: {requests.cpu: 300m}}, status: {used: {requests.cpu: 111m}}}
    asserts:
      - &kept {template: templates/pool.yaml, documentIndex: 0, equal: {path: *requests, value: {cpu: 5m, memory: 48Mi}}}
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: because ResourceQuota coast/compute has too little requests.cpu left}}
  - it: keeps the requests if the quota lacks memory
    kubernetesProvider:
      objects:
        - {apiVersion: v1, kind: ResourceQuota, metadata: *quota, spec: {hard: {memory: 1Gi}}, status: {used: {memory: 865Mi}}}
    asserts: [*kept]
  - it: applies explicit requests despite the quota
    set: {poolDefaults: {resources: {requests: {cpu: 100m, memory: 128Mi}}}}
    kubernetesProvider:
      objects: [*tight]
    asserts: [*raised]
  - it: counts every gateway against the quota of its namespace
    set: {gateway: {enabled: true, namespace: gateways}}
    kubernetesProvider:
      objects:
        - {apiVersion: v1, kind: ResourceQuota, metadata: {name: compute, namespace: gateways}, spec: {hard: {cpu: 299m}}, status: {used: {cpu: 60m}}}
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: shore-tombolo--gateway, namespace: gateways}
          spec: {template: {spec: {containers: [{resources: {requests: {cpu: 20m, memory: 48Mi}}}]}}}
          status: {desiredNumberScheduled: 3.0} # the fake client takes no integer
    asserts:
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: because ResourceQuota gateways/compute has too little cpu left}}
  - it: keeps the requests under a lower default limit
    kubernetesProvider:
      objects:
        - &range {apiVersion: v1, kind: LimitRange, metadata: {name: small, namespace: coast}, spec: {limits: [{type: Container, default: {cpu: 50m}}]}}
    asserts:
      - *kept
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: because LimitRange coast/small sets a cpu limit below 100m}}
  - it: ignores the default limit if the values set one
    set: {poolDefaults: {resources: {limits: {cpu: 1}}}}
    kubernetesProvider:
      objects: [*range]
    asserts: [*raised]
  - it: keeps the requests without a PriorityClass
    set: {rbac: {create: false}}
    asserts:
      - *kept
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: because larger pods without a PriorityClass may find no room}}
  - it: raises the requests with the administrator's PriorityClass
    set: {rbac: {create: false}, priorityClassName: mine}
    asserts: [*raised]
  - it: gives a new pool the full requests without a PriorityClass
    set: {rbac: {create: false}, pools: [{name: new, size: 2}]}
    asserts: [*raised]
  - it: raises the requests of a large pool in a large cluster
    set: {pools: [{name: burst, size: 21}]}
    asserts: [*raised]
  - it: keeps the requests of a pool that is large for its cluster
    set: {pools: [{name: burst, size: 22}]}
    asserts:
      - *kept
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: exceed a quarter of the cpu of their nodes}}
  - it: counts a Node whose taint the pods tolerate
    set: {pools: [{name: burst, size: 22}], tolerations: [{key: gpu, operator: Exists}]}
    asserts: [*raised]
  - it: counts only the Nodes that nodeSelector selects
    set: {pools: [{name: burst, size: 21}], nodeSelector: {role: slots}}
    asserts: [*kept]
  - it: counts no Node under a required affinity
    set:
      pools: [{name: burst, size: 21}]
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}
    asserts: [*kept]
  - it: keeps the memory of a large pool whose CPU is explicit
    set: {pools: [{name: burst, size: 50}], poolDefaults: {resources: {requests: {cpu: 5m}}}}
    asserts:
      - *kept
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: exceed a quarter of the memory of their nodes}}
  - it: raises the requests of the slots if only the gateway has no PriorityClass
    set: {gateway: {enabled: true, priorityClassName: ""}}
    kubernetesProvider:
      objects:
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: shore-tombolo--gateway, namespace: coast}
          spec: {template: {spec: {containers: [{resources: {requests: {cpu: 20m, memory: 48Mi}}}]}}}
    asserts:
      - *raised
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: because larger pods without a PriorityClass may find no room}}
