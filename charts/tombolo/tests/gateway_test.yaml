# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: gateway
templates: [templates/gateway.yaml]
release: {name: shore, namespace: coast}
set:
  gateway: {enabled: true}
  nodes:
    - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
tests:
  - it: is absent unless it is enabled
    set: {gateway: {enabled: false}}
    asserts:
      - hasDocuments: {count: 0}
  - it: has four capabilities and no access to the node's files
    documentSelector: {path: kind, value: DaemonSet}
    asserts:
      - equal:
          path: spec.template.spec.containers[0].securityContext
          value: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL], add: [NET_ADMIN, NET_BIND_SERVICE, MKNOD, NET_RAW, SYS_ADMIN]}}
      - lengthEqual: {path: spec.template.spec.volumes, count: 1}
      - exists: {path: 'spec.template.spec.volumes[0].projected'}
  - it: has the SELinux type spc_t, whatever the node pods have
    documentSelector: {path: kind, value: DaemonSet}
    set: {podSecurityContext: {seLinuxOptions: {type: own_t}}}
    asserts:
      - equal: {path: spec.template.spec.securityContext.seLinuxOptions, value: {type: spc_t}}
  - it: has the SELinux type of the values
    documentSelector: {path: kind, value: DaemonSet}
    set: {gateway: {seLinuxType: own_t}}
    asserts:
      - equal: {path: spec.template.spec.securityContext.seLinuxOptions, value: {type: own_t}}
  - it: has no SELinux type if the value is empty
    documentSelector: {path: kind, value: DaemonSet}
    set: {gateway: {seLinuxType: ""}}
    asserts:
      - notExists: {path: spec.template.spec.securityContext.seLinuxOptions}
  - it: has no NET_RAW if the value declines it
    set: {gateway: {netRaw: false}}
    documentSelector: {path: kind, value: DaemonSet}
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].securityContext.capabilities.add', value: [NET_ADMIN, NET_BIND_SERVICE, MKNOD, SYS_ADMIN]}
  - it: runs only on ordinary Linux nodes
    documentSelector: {path: kind, value: DaemonSet}
    set: {platform: eks}
    asserts:
      - equal:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms
          value:
            - matchExpressions:
                - {key: kubernetes.io/os, operator: In, values: [linux]}
                - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
                - {key: type, operator: NotIn, values: [virtual-kubelet]}
                - {key: tombolo.dev/virtual-node, operator: DoesNotExist}
              matchFields:
                - {key: metadata.name, operator: NotIn, values: [edge-1]}
  - it: takes its settings from the values
    documentSelector: {path: kind, value: DaemonSet}
    set:
      cluster: {podPool: [10.200.0.0/16]}
      gateway: {namespace: kube-system, metricsPort: 9000, priorityClassName: '', nodeSelector: {pool: web}, tolerations: [], resources: {limits: {memory: 1Gi}}}
    asserts:
      - equal: {path: metadata.namespace, value: kube-system}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --service-account=kube-system/shore-tombolo--gateway}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --pod-network-pool=10.200.0.0/16}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '--metrics-address=127.0.0.1:9000'}
      - equal: {path: spec.template.spec.nodeSelector, value: {pool: web}}
      - equal: {path: 'spec.template.spec.containers[0].resources.limits.memory', value: 1Gi}
      - notExists: {path: spec.template.spec.priorityClassName}
      - notExists: {path: spec.template.spec.tolerations}
  - it: gets a quota for its PriorityClass on GKE
    documentSelector: {path: kind, value: ResourceQuota}
    set: {platform: gke}
    asserts:
      - equal: {path: 'spec.scopeSelector.matchExpressions[0].values', value: [system-node-critical]}
  - it: explains why a restricted namespace cannot run it
    kubernetesProvider:
      scheme:
        v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
        apps/v1/DaemonSet: {gvr: {group: apps, version: v1, resource: daemonsets}, namespaced: true}
      objects:
        - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: kube-proxy, namespace: kube-system}}
        - {apiVersion: v1, kind: Namespace, metadata: {name: coast, labels: {pod-security.kubernetes.io/enforce: restricted}}}
    asserts:
      - failedTemplate: {errorPattern: namespace coast enforces the Pod Security level restricted.* pod-security.kubernetes.io/enforce=privileged}
