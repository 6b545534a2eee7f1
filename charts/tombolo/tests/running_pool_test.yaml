# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: changes to a pool that is in use
release: {name: shore, namespace: coast, upgrade: true}
set:
  platform: ""
  gateway: {enabled: false}
kubernetesProvider:
  scheme:
    v1/ResourceQuota: {gvr: {version: v1, resource: resourcequotas}, namespaced: true}
    apps/v1/StatefulSet: {gvr: {group: apps, version: v1, resource: statefulsets}, namespaced: true}
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
    v1/Secret: {gvr: {version: v1, resource: secrets}, namespaced: true}
    v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
    coordination.k8s.io/v1/Lease: {gvr: {group: coordination.k8s.io, version: v1, resource: leases}, namespaced: true}
  objects:
    # The fake client lists only the kinds of which it has an object.
    - {apiVersion: v1, kind: ResourceQuota, metadata: {name: unrelated, namespace: other}}
    - apiVersion: v1
      kind: Service
      metadata: {name: shore-tombolo-burst-link, namespace: coast}
      spec: {type: LoadBalancer}
    - apiVersion: coordination.k8s.io/v1
      kind: Lease
      metadata:
        name: shore-tombolo-burst-1
        namespace: coast
        annotations: {meta.helm.sh/release-name: shore, tombolo.dev/pool-claim: '{"node":"burst-1"}'}
    - apiVersion: v1
      kind: Service
      metadata: {name: shore-tombolo-empty-link, namespace: coast}
      spec: {type: LoadBalancer}
    - apiVersion: v1
      kind: ConfigMap
      metadata:
        name: shore-tombolo-empty-autoscaler
        namespace: coast
        labels: {tombolo.dev/pool: empty}
        annotations: {meta.helm.sh/release-name: shore}
      data: {state: '{"version":"1"}'}
    - apiVersion: v1
      kind: ConfigMap
      metadata:
        name: other-tombolo-spot-autoscaler
        namespace: coast
        labels: {tombolo.dev/pool: spot}
        annotations: {meta.helm.sh/release-name: other}
      data: {state: &machines '{"version":"1","machines":{"spot-1a-2b":{"phase":"running"}}}'}
tests:
  - it: keeps the Service's type when a route is added while a slot is claimed
    set:
      pools: [{name: burst, size: 2, service: {externalTrafficPolicy: Local}, sourceCIDRs: [192.0.2.0/24], ingress: {host: a.example.com}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: LoadBalancer}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.loadBalancerSourceRanges, value: [192.0.2.0/24]}}
      - {template: templates/deployment.yaml, notFailedTemplate: {}}
  - it: keeps the Service's type when the values stop stating it
    kubernetesProvider:
      objects:
        - {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-edge-link, namespace: coast}, spec: {type: NodePort}}
        - apiVersion: coordination.k8s.io/v1
          kind: Lease
          metadata: {name: shore-tombolo-edge-0, namespace: coast, annotations: {tombolo.dev/pool-claim: '{}'}}
    set:
      pools: [{name: edge, size: 1}, {name: burst, size: 2}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: NodePort}}
  - it: changes the Service's type when the values state it
    set:
      pools: [{name: burst, size: 2, service: {type: ClusterIP}, ingress: {host: a.example.com}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: ClusterIP}}
  - it: changes the Service's type when only another pool has claims
    set:
      pools: [{name: empty, size: 2, ingress: {host: a.example.com}}, {name: burst, size: 2}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: ClusterIP}}
  - it: rejects a route whose NetworkPolicy would block the hosts that use the load balancer
    set:
      networkPolicy: {enabled: true}
      pools: [{name: burst, size: 2, ingress: {host: a.example.com, from: [{podSelector: {matchLabels: {app: ingress}}}]}}]
    asserts:
      - {template: templates/deployment.yaml, failedTemplate: {errorPattern: would block the hosts that connect to its LoadBalancer Service}}

  - it: rejects the removal of autoscale while the pool has machines
    kubernetesProvider: &spot
      objects:
        - apiVersion: v1
          kind: ConfigMap
          metadata:
            name: shore-tombolo-spot-autoscaler
            namespace: coast
            labels: {tombolo.dev/pool: spot}
            annotations: {meta.helm.sh/release-name: shore}
          data: {state: *machines}
    set:
      pools: [{name: burst, size: 2}, {name: spot, size: 1}]
    asserts: &rejected
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: would remove the autoscaler of the machines spot-1a-2b;}}
  - it: rejects the renaming of a pool that has machines
    kubernetesProvider: *spot
    set:
      pools:
        - {name: burst, size: 2}
        - {name: renamed, size: 1, autoscale: &autoscale {resources: {cpu: 1, memory: 1Gi}, driver: {image: i, command: /driver}}}
    asserts: *rejected
  - it: rejects the removal of all pools while one has machines
    kubernetesProvider: *spot
    asserts: *rejected
  - it: finds a machine by its claim when the autoscaler's state is lost
    kubernetesProvider:
      objects:
        - apiVersion: coordination.k8s.io/v1
          kind: Lease
          metadata:
            name: shore-tombolo-spot-0
            namespace: coast
            annotations: {meta.helm.sh/release-name: shore, tombolo.dev/pool-claim: '{"machine":"spot-1a-2b"}'}
        - apiVersion: coordination.k8s.io/v1
          kind: Lease
          metadata: {name: shore-tombolo-spot-autoscaler, namespace: coast, annotations: {meta.helm.sh/release-name: shore}}
    set:
      pools: [{name: burst, size: 2}, {name: spot, size: 1}]
    asserts: *rejected
  - it: accepts an upgrade that keeps the autoscaler of the machines
    kubernetesProvider: *spot
    set:
      pools: [{name: burst, size: 2}, {name: spot, size: 1, autoscale: *autoscale}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: accepts the machines of an autoscaler that runs outside the release
    kubernetesProvider:
      objects:
        - apiVersion: coordination.k8s.io/v1
          kind: Lease
          metadata:
            name: shore-tombolo-spot-0
            namespace: coast
            annotations: {meta.helm.sh/release-name: shore, tombolo.dev/pool-claim: '{"machine":"spot-1a-2b"}'}
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: shore-tombolo-spot-autoscaler, namespace: coast}, data: {state: *machines}}
    set:
      pools: [{name: burst, size: 2}, {name: spot, size: 1}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}

  - it: keeps the Secret of a persistent pool at an uninstall, but not its Leases
    set:
      pools: [{name: edge, size: 1}, {name: burst, size: 2, releaseAfter: 10m}]
    asserts:
      - {template: templates/pool-state.yaml, documentIndex: 0, equal: &kept {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}}
      - {template: templates/pool-state.yaml, documentIndex: 1, notExists: &deleted {path: 'metadata.annotations["helm.sh/resource-policy"]'}}
      - {template: templates/pool-state.yaml, documentIndex: 2, notExists: *deleted}
  - it: keeps the Service only of an explicitly persistent pool, and if a new one would have another address
    set:
      networkPolicy: {enabled: false}
      pools:
        - {name: a, size: 1, releaseAfter: never}
        - {name: b, size: 1, releaseAfter: never, endpoint: "192.0.2.1:8470"}
        - {name: c, size: 1, releaseAfter: never, endpoint: "nodes.example.com:31000", service: {type: NodePort}}
        - {name: d, size: 1, releaseAfter: never, endpoint: "pool.example.com:8470"}
        - {name: e, size: 1, releaseAfter: never, ingress: {host: a.example.com}}
        - {name: burst, size: 2}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: *kept}
      - {template: templates/pool.yaml, documentIndex: 3, equal: *kept}
      - {template: templates/pool.yaml, documentIndex: 5, equal: *kept}
      - {template: templates/pool.yaml, documentIndex: 7, notExists: *deleted}
      - {template: templates/pool.yaml, documentIndex: 9, notExists: *deleted}
      - {template: templates/pool.yaml, documentIndex: 11, notExists: *deleted}
  - it: protects the Secret of a persistent pool from the prune of a GitOps tool
    set:
      pools: [{name: edge, size: 1, releaseAfter: never}, {name: burst, size: 2}]
    asserts:
      - template: templates/pool-state.yaml
        documentIndex: 0
        isSubset:
          path: metadata.annotations
          content: {argocd.argoproj.io/sync-options: Prune=false, kustomize.toolkit.fluxcd.io/prune: disabled}
  - it: rejects the removal of a pool with a claimed slot
    asserts:
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: would remove the claimed slots of}}
  - it: ignores a claimed Lease that an earlier shrink has left
    set:
      pools: [{name: burst, size: 1}]
    kubernetesProvider:
      objects:
        - apiVersion: v1
          kind: Secret
          metadata: {name: shore-tombolo-burst, namespace: coast, annotations: {tombolo.dev/pool-size: "1"}}
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}

  - it: rejects an upgrade that drops the profile of a pool with hosts
    kubernetesProvider:
      objects:
        - apiVersion: v1
          kind: Secret
          metadata: {name: shore-tombolo-burst, namespace: coast, annotations: {tombolo.dev/pool-join-flags: --allow-upgrades}}
    set:
      pools: [{name: burst, size: 5}]
    asserts:
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: "drops profile: edge from pool burst"}}
  - it: rejects an upgrade that drops the persistence of a pool with hosts
    kubernetesProvider: &persistent
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: shore-tombolo-burst, namespace: coast}
          spec: {template: {spec: {containers: [{name: node, env: [{name: TOMBOLO_POOL_RELEASE_AFTER, value: never}]}]}}}
    set:
      pools: [{name: burst, size: 5, autoscale: *autoscale}]
    asserts:
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: "drops releaseAfter: never from pool burst"}}
  - it: rejects an upgrade that drops a long releaseAfter
    kubernetesProvider:
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: shore-tombolo-burst, namespace: coast}
          spec: {template: {spec: {containers: [{name: node, env: [{name: TOMBOLO_POOL_RELEASE_AFTER, value: 1h30m}]}]}}}
    set:
      pools: [{name: burst, size: 5, autoscale: *autoscale}]
    asserts:
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: "drops releaseAfter: 1h30m from pool burst"}}
  - it: accepts an upgrade that drops a releaseAfter within the default
    kubernetesProvider:
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: shore-tombolo-burst, namespace: coast}
          spec: {template: {spec: {containers: [{name: node, env: [{name: TOMBOLO_POOL_RELEASE_AFTER, value: 600s}]}]}}}
    set:
      pools: [{name: burst, size: 5, autoscale: *autoscale}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: accepts an upgrade that keeps the profile
    kubernetesProvider: *persistent
    set:
      pools: [{name: burst, size: 5, profile: edge}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: accepts an upgrade that leaves the persistence to the default
    kubernetesProvider: *persistent
    set:
      pools: [{name: burst, size: 5}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: accepts an explicit releaseAfter
    kubernetesProvider: *persistent
    set:
      pools: [{name: burst, size: 5, releaseAfter: 5m}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: accepts an upgrade that drops the persistence of a pool without hosts
    kubernetesProvider:
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: shore-tombolo-empty, namespace: coast}
          spec: {template: {spec: {containers: [{name: node, env: [{name: TOMBOLO_POOL_RELEASE_AFTER, value: never}]}]}}}
    set:
      pools: [{name: burst, size: 5}, {name: empty, size: 1, providerIDPrefix: "aws:///"}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
  - it: rejects an upgrade that drops the flag from extraArgs
    kubernetesProvider: &flag
      objects:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: shore-tombolo-burst, namespace: coast}
          spec: {template: {spec: {containers: [{name: node, args: [--pool-release-after=24h]}]}}}
    set:
      pools: [{name: burst, size: 5, autoscale: *autoscale}]
    asserts:
      - {template: templates/upgrade-guards.yaml, failedTemplate: {errorPattern: "drops releaseAfter: 24h from pool burst"}}
  - it: accepts an upgrade that keeps the flag in extraArgs
    kubernetesProvider: *flag
    set:
      pools: [{name: burst, size: 5, autoscale: *autoscale, extraArgs: [--pool-release-after=24h]}]
    asserts:
      - {template: templates/upgrade-guards.yaml, notFailedTemplate: {}}
