# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: source IPs
templates: [templates/gateway.yaml, templates/networkpolicy.yaml, templates/NOTES.txt]
set:
  gateway: {enabled: true}
  cluster: {preserveSourceIP: true}
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: passes the node name to the gateway
    template: templates/gateway.yaml
    documentSelector: {path: kind, value: DaemonSet}
    asserts:
      - contains:
          path: spec.template.spec.containers[0].env
          content: {name: TOMBOLO_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  - it: lets the gateway watch pods
    template: templates/gateway.yaml
    documentSelector: {path: kind, value: ClusterRole}
    asserts:
      - contains: {path: rules, content: &pods {apiGroups: [""], resources: [pods], verbs: [list, watch]}}
  - it: omits that permission without the value
    template: templates/gateway.yaml
    documentSelector: {path: kind, value: ClusterRole}
    set: {cluster: {preserveSourceIP: false}}
    asserts:
      - notContains: {path: rules, content: *pods}
  - it: adds nothing to the egress rules
    template: templates/networkpolicy.yaml
    set: {failover: {enabled: false}, networkPolicy: {egress: [{ports: [{port: 443}]}], peerCIDRs: [10.0.0.0/16]}}
    asserts:
      - equal:
          path: spec.egress
          value: [{ports: [{port: 443}]}]
  - it: warns that the value contradicts the egress rules
    template: templates/NOTES.txt
    set: {networkPolicy: {egress: [{ports: [{port: 443}]}]}}
    asserts:
      - matchRegexRaw: {pattern: cluster.preserveSourceIP contradicts networkPolicy.egress}
  - it: is omitted by the profile if there are egress rules
    template: templates/gateway.yaml
    documentSelector: {path: kind, value: ClusterRole}
    set: {profile: full, cluster: {preserveSourceIP: null}, networkPolicy: {egress: [{ports: [{port: 443}]}]}}
    asserts:
      - notContains: {path: rules, content: *pods}
