# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: who may do what
templates: [templates/rbac.yaml, templates/serviceaccount.yaml, templates/deployment.yaml, templates/configmap.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: let each account act as its own node, and the nodes read the authority of callers
    template: templates/rbac.yaml
    asserts:
      - hasDocuments: {count: 3}
      - equal:
          path: rules
          value:
            - {apiGroups: [""], resources: [users], resourceNames: ["system:node:edge-1"], verbs: [impersonate]}
            - {apiGroups: [""], resources: [groups], resourceNames: ["system:nodes"], verbs: [impersonate]}
        documentIndex: 0
      - equal:
          path: subjects
          value: [{kind: ServiceAccount, name: shore-tombolo-edge-1, namespace: coast}]
        documentIndex: 1
  - it: are two roles for certificates and a binding to one that every cluster has
    template: templates/rbac.yaml
    set: {identity: {impersonate: false, autoApprove: true}}
    asserts:
      - hasDocuments: {count: 5}
      - contains:
          path: rules
          content: {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/nodeclient], verbs: [create]}
        documentIndex: 0
  - it: are those for certificates if the values are of a release that knew no other
    template: templates/rbac.yaml
    set: {identity: {impersonate: null}}
    asserts:
      - hasDocuments: {count: 5}
  - it: asks for a certificate with such values
    template: templates/deployment.yaml
    set: {identity: {impersonate: null}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_IMPERSONATE_NODE, value: 'false'}}
  - it: leave the approval of the first certificate to people
    template: templates/rbac.yaml
    set: {identity: {impersonate: false, autoApprove: false}}
    documentSelector: {path: '$[?(@.kind == "ClusterRole")].metadata.name', value: shore-tombolo-coast-request}
    asserts:
      - lengthEqual: {path: rules, count: 1}
  - it: do not let a node pod become any node by default
    template: templates/rbac.yaml
    set: {identity: {impersonate: false}}
    documentIndex: 0
    asserts:
      - equal:
          path: rules
          value: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get, list, watch]}]
  - it: are made by somebody else
    set: {profile: full, rbac: {create: false}}
    template: templates/rbac.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: is an account without a token for each node
    template: templates/serviceaccount.yaml
    set:
      serviceAccount: {annotations: {example.com/owner: coast}}
    asserts:
      - equal: {path: metadata.name, value: shore-tombolo-edge-1}
      - equal: {path: automountServiceAccountToken, value: false}
      - equal: {path: metadata.annotations, value: {example.com/owner: coast}}
  - it: are accounts made by somebody else
    set: {profile: full, serviceAccount: {create: false}}
    asserts:
      - hasDocuments: {count: 0}
        template: templates/serviceaccount.yaml
      - equal: {path: spec.template.spec.serviceAccountName, value: shore-tombolo-edge-1}
        template: templates/deployment.yaml
  - it: asks for serving certificates
    template: templates/deployment.yaml
    set: {identity: {servingCertificate: true}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --rotate-server-certificates}
  - it: knows the API server by the cluster
    template: templates/deployment.yaml
    set: {profile: minimal}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLIENT_CA_FROM_CLUSTER, value: 'true'}}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --port=10250}
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --rotate-server-certificates}
  - it: knows the API server by an authority, on another port
    set:
      kubeletAPI: {port: 10350, clientCAFromCluster: false, clientCA: "-----BEGIN CERTIFICATE-----\ncHVibGlj\n-----END CERTIFICATE-----\n"}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_CLIENT_CA_FILE, value: /etc/tombolo/client-ca/ca.crt}}
        template: templates/deployment.yaml
      - contains: {path: 'spec.template.spec.containers[0].args', content: --port=10350}
        template: templates/deployment.yaml
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: kubelet-api, containerPort: 10350}}
        template: templates/deployment.yaml
      - equal: {path: 'data["ca.crt"]', value: "-----BEGIN CERTIFICATE-----\ncHVibGlj\n-----END CERTIFICATE-----\n"}
        template: templates/configmap.yaml
      - hasDocuments: {count: 2}
        template: templates/rbac.yaml
  - it: does not know the API server twice
    template: templates/deployment.yaml
    set:
      kubeletAPI: {clientCA: "-----BEGIN CERTIFICATE-----\ncHVibGlj\n-----END CERTIFICATE-----\n"}
    asserts:
      - failedTemplate: {errorPattern: 'kubeletAPI.clientCA: set kubeletAPI.clientCAFromCluster to false'}
