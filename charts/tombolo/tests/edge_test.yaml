# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: the edge profile
templates: [templates/pool.yaml, templates/pool-state.yaml, templates/offline.yaml, templates/deployment.yaml]
release: {name: shore, namespace: coast}
set:
  pools: [{name: site, size: 2, profile: edge}, {name: burst, size: 1}]
tests:
  - it: makes the pool persistent, with offline operation
    template: templates/pool.yaml
    documentSelector: &site {path: metadata.name, value: shore-tombolo-site, matchMany: true}
    asserts:
      - contains: {path: &env 'spec.template.spec.containers[0].env', content: &never {name: TOMBOLO_POOL_RELEASE_AFTER, value: never}}
      - contains: {path: *env, content: &offline {name: TOMBOLO_OFFLINE, value: 'true'}}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=tombolo.dev/offline-node=true}
  - it: labels the Nodes, also without offline operation
    template: templates/pool.yaml
    documentSelector: *site
    set: {pools: [{name: site, size: 2, profile: edge, offline: {enabled: false}}]}
    asserts:
      - contains: {path: &args 'spec.template.spec.containers[0].args', content: &edge --node-labels=tombolo.dev/edge-node=true}
  - it: leaves another pool as it is
    template: templates/pool.yaml
    documentSelector: {path: metadata.name, value: shore-tombolo-burst}
    asserts:
      - notContains: {path: *env, content: *offline}
      - notContains: {path: *args, content: *edge}
  - it: keeps the pool's Secret, and states the flags of the join lines in it
    template: templates/pool-state.yaml
    documentSelector: *site
    asserts:
      - equal: {path: &flags 'metadata.annotations["tombolo.dev/pool-join-flags"]', value: --offline-max=720h --allow-upgrades}
      - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
  - it: states no flags for another pool
    template: templates/pool-state.yaml
    documentSelector: {path: metadata.name, value: shore-tombolo-burst}
    asserts:
      - notExists: {path: *flags}
  - it: yields to an explicit releaseAfter, which rules out offline operation
    template: templates/pool.yaml
    documentSelector: *site
    set: {pools: [{name: site, size: 2, profile: edge, releaseAfter: 1h}]}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_POOL_RELEASE_AFTER, value: 1h}}
      - notContains: {path: *env, content: *offline}
  - it: yields to an explicit offline.enabled
    template: templates/pool-state.yaml
    documentSelector: *site
    set: {pools: [{name: site, size: 2, profile: edge, offline: {enabled: false}}]}
    asserts:
      - equal: {path: *flags, value: --allow-upgrades}
  - it: accepts persistSecrets alone
    template: templates/pool.yaml
    documentSelector: *site
    set: {pools: [{name: site, size: 2, profile: edge, offline: {persistSecrets: true}}]}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_OFFLINE_PERSIST_SECRETS, value: 'true'}}
  - it: creates no admission policy without the API
    template: templates/offline.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: creates the admission policy in the version that the cluster serves
    template: templates/offline.yaml
    documentIndex: 0
    capabilities: &beta {apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]}
    asserts:
      - isAPIVersion: {of: admissionregistration.k8s.io/v1beta1}
      - matchRegex: {path: &selects 'spec.matchConditions[0].expression', pattern: 'nodeName in \["site-0","site-1"\]'}
      - matchRegex: {path: *selects, pattern: 'tombolo.dev/pool.* in \["site"\]'}
      - matchRegex: {path: *selects, pattern: offline-node}
  - it: keeps the admission policy away from the pods of another offline pool
    template: templates/offline.yaml
    documentIndex: 0
    capabilities: *beta
    set: {pools: [{name: site, size: 1, profile: edge}, {name: old, size: 1, releaseAfter: never, offline: {enabled: true}}]}
    asserts:
      - notMatchRegex: {path: *selects, pattern: old|offline-node}
  - it: yields to an explicit offline.admissionPolicy
    template: templates/offline.yaml
    capabilities: *beta
    set: {offline: {admissionPolicy: false}}
    asserts:
      - hasDocuments: {count: 0}
