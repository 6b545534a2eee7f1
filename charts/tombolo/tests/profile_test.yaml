# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: profile
templates: [templates/deployment.yaml, templates/approver.yaml, templates/gateway.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: turns on every switch by default
    template: templates/deployment.yaml
    asserts:
      - contains: {path: &env 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_TO_POD, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_NETWORK_POLICY, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_HOST_NETWORK_ROUTES, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_HOST_NETWORK_INBOUND, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_DIRECT_ENDPOINTS, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_PRESERVE_SOURCE_IP, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_GATEWAY_SERVICE_ACCOUNT, value: coast/shore-tombolo--gateway}}
  - it: prefers an explicit false
    set: {cluster: {preserveSourceIP: false, directEndpoints: false}}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_PRESERVE_SOURCE_IP, value: 'true'}}
        template: templates/deployment.yaml
      - notContains: {path: *env, content: {name: TOMBOLO_DIRECT_ENDPOINTS, value: 'true'}}
        template: templates/deployment.yaml
  - it: preserves no source IPs with Cilium
    template: templates/deployment.yaml
    capabilities: {apiVersions: [cilium.io/v2]}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_PRESERVE_SOURCE_IP, value: 'true'}}
  - it: keeps an explicit --host-ip
    template: templates/deployment.yaml
    set: {nodeDefaults: {extraArgs: [--host-ip=10.8.0.2]}}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_HOST_NETWORK_INBOUND, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_HOST_NETWORK_ROUTES, value: 'true'}}
  - it: uses another Helm release's gateway
    template: templates/gateway.yaml
    set: {gateway: {external: other/gateway}}
    asserts: &absent
      - hasDocuments: {count: 0}
  - it: omits the gateway without a pod pool
    template: templates/gateway.yaml
    set: {cluster: {podPool: []}}
    asserts: *absent
  - it: omits the approver on GKE
    template: templates/approver.yaml
    set: {platform: gke}
    asserts: *absent
  - it: omits the approver without serving certificates
    template: templates/approver.yaml
    set: {identity: {servingCertificate: false}}
    asserts: *absent
  - it: turns every switch off with minimal
    set: {profile: minimal}
    asserts:
      - {template: templates/deployment.yaml, contains: {path: *env, content: {name: TOMBOLO_NETWORK_POLICY, value: 'false'}}}
      - {template: templates/deployment.yaml, notContains: {path: *env, content: {name: TOMBOLO_POD_TO_POD, value: 'true'}}}
      - {template: templates/gateway.yaml, hasDocuments: {count: 0}}
      - {template: templates/approver.yaml, hasDocuments: {count: 0}}
