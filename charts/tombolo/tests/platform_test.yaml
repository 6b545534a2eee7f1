# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: platforms and the approver
templates: [templates/deployment.yaml, templates/approver.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: requests certificates from the EKS signer, without an approver
    set: {platform: eks, profile: minimal}
    asserts:
      - contains: {path: &env 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
        template: templates/deployment.yaml
      - contains: {path: *env, content: {name: TOMBOLO_SERVING_SIGNER_NAME, value: beta.eks.amazonaws.com/app-serving}}
        template: templates/deployment.yaml
      - hasDocuments: {count: 0}
        template: templates/approver.yaml
  - it: prefers an explicit signer
    template: templates/deployment.yaml
    set: {platform: eks, identity: {servingSigner: example.com/nodes}}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_SERVING_SIGNER_NAME, value: example.com/nodes}}
  - it: prefers an explicit false
    template: templates/deployment.yaml
    set: {platform: eks, identity: {servingCertificate: false}}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
  - it: requests certificates on k3s
    template: templates/deployment.yaml
    set: {platform: k3s}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
      - contains: {path: *env, content: {name: TOMBOLO_SERVING_SIGNER_NAME, value: kubernetes.io/kubelet-serving}}
  - it: requests no certificates on GKE
    template: templates/deployment.yaml
    set: {platform: gke}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
  - it: marks nodes as unmanaged on AKS
    template: templates/deployment.yaml
    set: {platform: aks}
    asserts:
      - contains: {path: &args 'spec.template.spec.containers[0].args', content: --node-labels=kubernetes.azure.com/managed=false}
  - it: prefers an explicit label
    template: templates/deployment.yaml
    set: {platform: aks, nodeDefaults: {labels: {kubernetes.azure.com/managed: 'true'}}}
    asserts:
      - notContains: {path: *args, content: --node-labels=kubernetes.azure.com/managed=false}
  - it: reports no InternalIP on kind
    template: templates/deployment.yaml
    set: {platform: kind}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_NODE_IP_TYPE, value: ExternalIP}}
  - it: prefers an explicit variable
    template: templates/deployment.yaml
    set: {platform: kind, extraEnv: [{name: TOMBOLO_NODE_IP_TYPE, value: InternalIP}]}
    asserts:
      - notContains: {path: *env, content: {name: TOMBOLO_NODE_IP_TYPE, value: ExternalIP}}
  - it: lets OpenShift assign the IDs
    template: templates/deployment.yaml
    set: {platform: openshift}
    asserts:
      - equal:
          path: spec.template.spec.securityContext
          value: {runAsNonRoot: true, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
      - contains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
  - it: prefers an explicit security context
    template: templates/deployment.yaml
    set: {platform: openshift, podSecurityContext: {runAsUser: 1000680000}}
    asserts:
      - equal: {path: spec.template.spec.securityContext, value: {runAsUser: 1000680000}}
  - it: keeps the approver off the Helm release's nodes under any affinity
    template: templates/approver.yaml
    documentSelector: {path: kind, value: Deployment}
    set:
      identity: {approver: {enabled: true}}
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}
    asserts:
      - contains: {path: *args, content: --nodes=edge-1=shore-tombolo-edge-1}
      - equal:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms
          value:
            - matchExpressions:
                - {key: pool, operator: Exists}
                - {key: type, operator: NotIn, values: [virtual-kubelet]}
                - {key: tombolo.dev/virtual-node, operator: DoesNotExist}
  - it: requests certificates if the approver is enabled
    template: templates/deployment.yaml
    set: {identity: {approver: {enabled: true}}}
    asserts:
      - contains: {path: *env, content: {name: TOMBOLO_ROTATE_SERVER_CERTIFICATES, value: 'true'}}
  - it: rejects the approver if a node can become any node
    template: templates/deployment.yaml
    set: {identity: {impersonate: false, autoApprove: true, approver: {enabled: true}}}
    asserts:
      - failedTemplate: {errorPattern: 'identity.approver.enabled: with identity.autoApprove'}
  - it: rejects an approver that has nothing to approve
    template: templates/deployment.yaml
    set: {identity: {servingCertificate: false, approver: {enabled: true}}}
    asserts:
      - failedTemplate: {errorPattern: 'set identity.servingCertificate to true'}
