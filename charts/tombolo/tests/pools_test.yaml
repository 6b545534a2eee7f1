# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: pools
release: {name: shore, namespace: coast}
set:
  pools:
    - {name: burst, size: 3}
tests:
  - it: runs one pod per slot, with the defaults of nodes and pools
    template: templates/pool.yaml
    documentIndex: 0
    set:
      nodeDefaults: {maxPods: 30}
      poolDefaults: {resources: {requests: {cpu: 7m, memory: 70Mi}, limits: {memory: 700Mi}, claims: [{name: a}]}}
      identity: {impersonate: false}
    asserts:
      - equal: {path: spec.replicas, value: 3}
      - contains: {path: &env 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POOL, value: burst}}
      - contains: {path: *env, content: {name: TOMBOLO_POOL_SECRET, value: coast/shore-tombolo-burst}}
      - contains: {path: *env, content: {name: TOMBOLO_IMPERSONATE_NODE, value: 'true'}}
      - notContains: {path: *env, content: {name: TOMBOLO_NAME}, any: true}
      - notContains: {path: *env, content: {name: TOMBOLO_HOST}, any: true}
      - contains: {path: &args 'spec.template.spec.containers[0].args', content: --max-pods=30}
      - contains: {path: *args, content: '--register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule'}
      - contains: {path: *args, content: --node-labels=tombolo.dev/virtual-node=true}
      - equal:
          path: &resources 'spec.template.spec.containers[0].resources'
          value: {requests: {cpu: 7m, memory: 70Mi}, limits: {memory: 700Mi}, claims: [{name: a}]}
  - it: lists the labels that a token may not set
    template: templates/pool-state.yaml
    documentIndex: 0
    set:
      pools:
        - {name: burst, size: 1, labels: {zone: sea}}
    asserts:
      - equal: {path: 'metadata.annotations["tombolo.dev/pool-labels"]', value: 'tombolo.dev/virtual-node,type,zone'}
  - it: passes the settings of an entry to its pods
    template: templates/pool.yaml
    documentIndex: 0
    set:
      pools:
        - name: burst
          size: 1
          releaseAfter: 1h30m
          providerIDPrefix: aws:///
          joinValidity: 24h
          labels: {zone: sea}
          taints: []
          maxPods: 5
          clusterNetwork: 'off'
          capacity: {cpu: 2, memory: 4Gi, ephemeral-storage: 50G}
          extraArgs: [--pod-max-pids=100]
          resources: &own {requests: {cpu: 1}, limits: {cpu: 2}, claims: [{name: b}]}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_POOL_RELEASE_AFTER, value: 1h30m}}
      - contains: {path: *env, content: {name: TOMBOLO_POOL_PROVIDER_ID_PREFIX, value: 'aws:///'}}
      - contains: {path: *env, content: {name: TOMBOLO_JOIN_VALIDITY, value: 24h}}
      - contains: {path: *env, content: {name: TOMBOLO_CLUSTER_NETWORK, value: 'off'}}
      - contains: {path: *args, content: --node-labels=zone=sea}
      - contains: {path: *args, content: --register-with-taints=}
      - contains: {path: *args, content: --max-pods=5}
      - contains: {path: *args, content: --capacity=cpu=2}
      - contains: {path: *args, content: --capacity=memory=4Gi}
      - contains: {path: *args, content: --capacity=ephemeral-storage=50G}
      - contains: {path: *args, content: --pod-max-pids=100}
      - equal: {path: *resources, value: *own}
  - it: applies the platform, the gateway and the certificate volume
    template: templates/pool.yaml
    documentIndex: 0
    set:
      platform: eks
      pools: [{name: burst, size: 2, service: {type: NodePort}}]
      gateway: {enabled: true}
      identity: {volume: {persistentVolumeClaim: {claimName: a}}}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_SERVING_SIGNER_NAME, value: beta.eks.amazonaws.com/app-serving}}
      - contains: {path: *env, content: {name: TOMBOLO_GATEWAY_SERVICE_ACCOUNT, value: coast/shore-tombolo--gateway}}
      - contains: {path: *env, content: {name: TOMBOLO_PEER_PORT, value: '8471'}}
      - equal: {path: 'spec.template.spec.containers[0].volumeMounts[1].subPathExpr', value: burst-$(TOMBOLO_POOL_SLOT)}
  - it: exposes the pool as configured
    template: templates/pool.yaml
    set:
      networkPolicy: {egress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}]}
      pools:
        - name: burst
          size: 1
          sourceCIDRs: [198.51.100.0/24]
          service: {type: LoadBalancer, port: 443, nodePort: 30470, annotations: {a: b}, loadBalancerClass: outer, externalTrafficPolicy: Local}
    asserts:
      - isSubset:
          path: spec
          content:
            type: LoadBalancer
            loadBalancerClass: outer
            loadBalancerSourceRanges: [198.51.100.0/24]
            externalTrafficPolicy: Local
            ports: [{name: link, port: 443, targetPort: link, nodePort: 30470}]
        documentIndex: 1
      - equal: {path: metadata.annotations, value: {a: b}}
        documentIndex: 1
      - equal: {path: 'spec.ingress[0].from', value: [{ipBlock: {cidr: 198.51.100.0/24}}]}
        documentIndex: 2
      - equal: {path: 'spec.egress[0].ports', value: [{port: pool}]}
        documentIndex: 2
  - it: keeps the pool port out of the open NodePort range
    template: templates/networkpolicy.yaml
    set: {networkPolicy: {nodePortRange: 8473-9000}}
    asserts:
      - contains: {path: 'spec.ingress[3].ports', content: {protocol: TCP, port: 8474, endPort: 9000}}
  - it: releases an absent host by default only where an autoscaler replaces it
    template: templates/pool.yaml
    set:
      networkPolicy: {enabled: false}
      pools:
        - {name: manual, size: 1}
        - {name: scaled, size: 1, autoscale: {resources: {cpu: 1, memory: 1Gi}, driver: {image: i, command: /driver}}}
        - {name: group, size: 1, providerIDPrefix: "aws:///"}
    asserts:
      - {documentIndex: 0, contains: {path: &variables 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POOL_RELEASE_AFTER, value: never}}}
      - {documentIndex: 2, contains: {path: *variables, content: {name: TOMBOLO_POOL_RELEASE_AFTER, value: 10m}}}
      # The pod's own default spares a Node with a StatefulSet's pod, and a stated value would not.
      - {documentIndex: 4, notContains: {path: *variables, content: {name: TOMBOLO_POOL_RELEASE_AFTER}, any: true}}
  - it: lets extraEnv set the time
    template: templates/pool.yaml
    set: {extraEnv: [{name: TOMBOLO_POOL_RELEASE_AFTER, value: 1h}]}
    documentIndex: 0
    asserts:
      - contains: {path: *variables, content: {name: TOMBOLO_POOL_RELEASE_AFTER}, any: true, count: 1}
  - it: creates the state without content
    template: templates/pool-state.yaml
    set: {pools: [{name: burst, size: 3, releaseAfter: 10m}]}
    asserts:
      - hasDocuments: {count: 4}
      - notExists: {path: data}
      - equal: {path: metadata.annotations, value: {tombolo.dev/platform: "", tombolo.dev/pool-labels: 'tombolo.dev/virtual-node,type', tombolo.dev/pool-size: "3", tombolo.dev/release: shore}}
        documentIndex: 0
      - notExists: {path: metadata.annotations}
        documentSelector: {path: kind, value: Lease, matchMany: true}
      - equal: {path: metadata.name, value: shore-tombolo-burst-2}
        documentIndex: 3
  - it: creates an admission policy by default
    template: templates/admission.yaml
    asserts:
      - hasDocuments: {count: 2}
  - it: creates no roles without rbac.create
    template: templates/pool-rbac.yaml
    set: {profile: full, rbac: {create: false}}
    asserts:
      - hasDocuments: {count: 0}
  - it: accepts the longest name, the shortest releaseAfter and a node with a similar name
    template: templates/deployment.yaml
    set:
      pools: [{name: burst, size: 1, releaseAfter: 30s}, {name: a2345678901234567890123456789012345678, size: 1}]
      nodes: [{name: burst-a-1, link: 'tls://a:1', tls: {existingSecret: a}}]
    asserts:
      - hasDocuments: {count: 1}
  - it: rejects two pools of one name
    template: templates/deployment.yaml
    set: {pools: [{name: a, size: 1}, {name: a, size: 2}]}
    asserts:
      - failedTemplate: {errorPattern: '"a" is listed twice'}
  - it: rejects a node with the pool's name
    template: templates/deployment.yaml
    set: {nodes: [{name: burst, link: 'tls://a:1', tls: {existingSecret: a}}]}
    asserts:
      - failedTemplate: {errorPattern: 'would share the ServiceAccount shore-tombolo-burst; rename'}
  - it: rejects a node with the name of a future slot
    template: templates/deployment.yaml
    set: {nodes: [{name: burst-7, link: 'tls://a:1', tls: {existingSecret: a}}]}
    asserts:
      - failedTemplate: {errorPattern: 'burst-7 is reserved for a slot of pool burst; rename'}
  - it: rejects a name that is too long for a StatefulSet
    template: templates/deployment.yaml
    set: {pools: [{name: a23456789012345678901234567890123456789, size: 1}]}
    asserts:
      - failedTemplate: {errorPattern: 'longer than 52 characters; shorten .* to 38 characters'}
  - it: rejects offline
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, releaseAfter: 10m, offline: {enabled: true}}]}
    asserts:
      - failedTemplate: {errorPattern: 'burst cannot use offline operation.*set releaseAfter: never'}
  - it: rejects autoscale in a persistent pool
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, releaseAfter: never, offline: {enabled: true}, autoscale: {resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: driver}}}]}
    asserts:
      - failedTemplate: {errorPattern: 'burst cannot use autoscale with releaseAfter: never.*omit autoscale'}
  - it: rejects persistSecrets alone
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, releaseAfter: never, offline: {persistSecrets: true}}]}
    asserts:
      - failedTemplate: {errorPattern: offline.persistSecrets of burst requires offline.enabled}
  - it: rejects --offline in the defaults
    template: templates/deployment.yaml
    set: {nodeDefaults: {extraArgs: [--offline]}, pools: [{name: burst, size: 1, providerIDPrefix: "aws:///"}]}
    asserts:
      - failedTemplate: {errorPattern: 'burst cannot use offline operation'}
  - it: rejects expose
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, expose: [{name: web, port: 9000, target: 'a/b:80'}]}]}
    asserts:
      - failedTemplate: {errorPattern: 'burst cannot use expose.*gateway.enabled'}
  - it: rejects a short releaseAfter
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, releaseAfter: 29s}]}
    asserts:
      - failedTemplate: {errorPattern: 'set at least 30s'}
  - it: rejects a node port on a ClusterIP Service
    template: templates/deployment.yaml
    set: {pools: [{name: burst, size: 1, service: {type: ClusterIP, nodePort: 30470}}]}
    asserts:
      - failedTemplate: {errorPattern: 'omit service.externalTrafficPolicy and service.nodePort'}
  - it: rejects another use of the pool port
    template: templates/deployment.yaml
    set: {metrics: {port: 8473}}
    asserts:
      - failedTemplate: {errorPattern: 'set metrics.port to another port'}
