# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: cluster network and pod pool
templates: [templates/deployment.yaml, templates/rbac-network.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: passes no setting by default
    template: templates/deployment.yaml
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLUSTER_NETWORK}, any: true}
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_NETWORK_POOL}, any: true}
  - it: accepts the boolean that an unquoted on becomes
    template: templates/deployment.yaml
    set: {cluster: {network: true}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLUSTER_NETWORK, value: 'on'}}
  - it: accepts the boolean that an unquoted off becomes
    template: templates/deployment.yaml
    set: {cluster: {network: false}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLUSTER_NETWORK, value: 'off'}}
  - it: lets a node override the mode
    template: templates/deployment.yaml
    set:
      cluster: {network: 'on'}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}, clusterNetwork: false}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLUSTER_NETWORK, value: 'on'}}
        documentIndex: 0
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLUSTER_NETWORK, value: 'off'}}
        documentIndex: 1
  - it: passes a dual-stack pool
    template: templates/deployment.yaml
    set: {cluster: {podPool: [10.200.0.0/16, 'fd00:1::/48']}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_NETWORK_POOL, value: '10.200.0.0/16,fd00:1::/48'}}
  - it: disables the built-in pod network with an empty pool
    template: templates/deployment.yaml
    set: {cluster: {podPool: []}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_NETWORK_POOL, value: ''}}
  - it: treats the list that --set cluster.podPool={} produces as empty
    template: templates/deployment.yaml
    set: {cluster: {podPool: ['']}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_NETWORK_POOL, value: ''}}
  - it: grants the default permissions
    template: templates/rbac-network.yaml
    asserts:
      - hasDocuments: {count: 6}
      - equal: {path: metadata.name, value: 'shore-tombolo-coast:cluster-network'}
        documentIndex: 0
      - equal: {path: metadata.namespace, value: kube-node-lease}
        documentIndex: 2
  - it: binds each node only to the roles that its mode needs
    template: templates/rbac-network.yaml
    set:
      cluster: {network: 'on'}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}, clusterNetwork: false}
    asserts:
      - hasDocuments: {count: 8}
      - equal: {path: subjects, value: [{kind: ServiceAccount, name: shore-tombolo-edge-1, namespace: coast}]}
        documentIndex: 1
      - equal: {path: subjects, value: [{kind: ServiceAccount, name: shore-tombolo-edge-2, namespace: coast}]}
        documentIndex: 3
      - equal: {path: subjects, value: [{kind: ServiceAccount, name: shore-tombolo-edge-1, namespace: coast}, {kind: ServiceAccount, name: shore-tombolo-edge-2, namespace: coast}]}
        documentIndex: 5
  - it: grants no access to Leases without a pool
    template: templates/rbac-network.yaml
    set: {profile: minimal, cluster: {network: 'on', podPool: []}}
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: metadata.name, value: 'shore-tombolo-coast:cluster-network'}
        documentIndex: 0
  - it: grants nothing in auto mode without a pool
    template: templates/rbac-network.yaml
    set: {cluster: {podPool: []}}
    asserts:
      - hasDocuments: {count: 0}
  - it: grants nothing in off mode without a pool
    template: templates/rbac-network.yaml
    set: {cluster: {network: 'off', podPool: []}}
    asserts:
      - hasDocuments: {count: 0}
  - it: lets a node without the cluster network read the policies, which it enforces by default
    set: {cluster: {network: 'off'}}
    asserts:
      - contains: {path: rules, content: {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, watch]}}
        template: templates/rbac-network.yaml
        documentIndex: 0
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_NETWORK_POLICY}, any: true}
        template: templates/deployment.yaml
  - it: turns the policies off for a node without the cluster network
    set: {cluster: {network: 'off', enforceNetworkPolicy: false}}
    asserts:
      - lengthEqual: {path: rules, count: 1}
        template: templates/rbac-network.yaml
        documentIndex: 0
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_NETWORK_POLICY, value: 'false'}}
        template: templates/deployment.yaml
  - it: grants nothing without rbac.create
    template: templates/rbac-network.yaml
    set: {profile: full, rbac: {create: false}}
    asserts:
      - hasDocuments: {count: 0}
  - it: grants nothing without nodes
    template: templates/rbac-network.yaml
    set: {nodes: []}
    asserts:
      - hasDocuments: {count: 0}
