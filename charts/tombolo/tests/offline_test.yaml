# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: offline operation
templates: [templates/deployment.yaml, templates/offline.yaml, templates/pool.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}, offline: {enabled: true, persistSecrets: true}}
    - {name: edge-2, link: 'reverse://edge-2', tls: {existingSecret: b}, offline: {enabled: true}}
    - {name: edge-3, link: 'tls://192.0.2.12:8470', tls: {existingSecret: c}}
tests:
  - it: enables and labels only the nodes that opt in
    template: templates/deployment.yaml
    asserts:
      - contains: {path: &env 'spec.template.spec.containers[0].env', content: &offline {name: TOMBOLO_OFFLINE, value: 'true'}}
        documentIndex: 0
      - contains: {path: *env, content: &secrets {name: TOMBOLO_OFFLINE_PERSIST_SECRETS, value: 'true'}}
        documentIndex: 0
      - contains: {path: *env, content: *offline}
        documentIndex: 1
      - notContains: {path: *env, content: *secrets}
        documentIndex: 1
      - contains: {path: &args 'spec.template.spec.containers[0].args', content: &label --node-labels=tombolo.dev/offline-node=true}
        documentIndex: 1
      - notContains: {path: *env, content: *offline}
        documentIndex: 2
      - notContains: {path: *args, content: *label}
        documentIndex: 2
  - it: enables and labels the nodes of a persistent pool
    template: templates/pool.yaml
    documentIndex: 0
    set: {pools: [{name: site, size: 2, releaseAfter: never, offline: {enabled: true, persistSecrets: true}}]}
    asserts:
      - contains: {path: *env, content: *offline}
      - contains: {path: *env, content: *secrets}
      - contains: {path: *env, content: {name: TOMBOLO_POOL_RELEASE_AFTER, value: never}}
      - contains: {path: *args, content: *label}
  - it: covers the slots of an offline pool with the admission policy
    template: templates/offline.yaml
    documentIndex: 0
    set:
      offline: {admissionPolicy: true}
      pools: [{name: site, size: 2, releaseAfter: never, offline: {enabled: true}}, {name: burst, size: 1}]
    capabilities: {majorVersion: 1, minorVersion: 36}
    asserts:
      - matchRegex: {path: 'spec.matchConditions[0].expression', pattern: 'nodeName in \["edge-1","edge-2","site-0","site-1"\]'}
  - it: rejects ssh://
    template: templates/deployment.yaml
    set:
      nodes:
        - {name: edge-1, link: 'ssh://root@192.0.2.10', ssh: {existingSecret: a, knownHosts: k}, offline: {enabled: true}}
    asserts:
      - failedTemplate: {errorPattern: 'offline.enabled of edge-1 needs a host process that outlives the link.*use tls:// or reverse://'}
  - it: rejects persistSecrets alone
    template: templates/deployment.yaml
    set:
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}, offline: {persistSecrets: true}}
    asserts:
      - failedTemplate: {errorPattern: offline.persistSecrets of edge-1 requires offline.enabled}
  - it: creates no admission policy by default
    template: templates/offline.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: names the missing API
    template: templates/offline.yaml
    set: {offline: {admissionPolicy: true}}
    capabilities: {majorVersion: 1, minorVersion: 35}
    asserts:
      - failedTemplate: {errorPattern: 'offline.admissionPolicy: Kubernetes v1.35.0 lacks the MutatingAdmissionPolicy API'}
  - it: binds an admission policy for the offline nodes
    template: templates/offline.yaml
    set: {offline: {admissionPolicy: true}}
    capabilities: {majorVersion: 1, minorVersion: 36}
    asserts:
      - equal: {path: metadata.name, value: shore-tombolo-coast-offline}
      - matchRegex: {path: 'spec.matchConditions[0].expression', pattern: 'nodeName in \["edge-1","edge-2"\]'}
        documentIndex: 0
      - equal: {path: spec.policyName, value: shore-tombolo-coast-offline}
        documentIndex: 1
