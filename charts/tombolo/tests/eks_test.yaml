# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: load balancers on EKS
release: {name: shore, namespace: coast}
set:
  platform: eks
  gateway: {enabled: false}
  networkPolicy: {enabled: false}
kubernetesProvider:
  scheme:
    v1/ResourceQuota: {gvr: {version: v1, resource: resourcequotas}, namespaced: true}
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
    coordination.k8s.io/v1/Lease: {gvr: {group: coordination.k8s.io, version: v1, resource: leases}, namespaced: true}
    v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
  objects:
    # The fake client lists only the kinds of which it has an object.
    - {apiVersion: v1, kind: ResourceQuota, metadata: {name: unrelated, namespace: other}}
    - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
    - {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-pending-link, namespace: coast}, spec: {type: LoadBalancer}}
    - apiVersion: v1
      kind: Service
      metadata:
        name: shore-tombolo-private-link
        namespace: coast
        annotations: &older {service.beta.kubernetes.io/aws-load-balancer-internal: "true"}
      spec: {type: LoadBalancer}
    - apiVersion: v1
      kind: Service
      metadata: {name: shore-tombolo-old-link, namespace: coast}
      spec: {type: LoadBalancer}
      status: &provisioned {loadBalancer: {ingress: [{hostname: lb.example.com}]}}
    - apiVersion: v1
      kind: Service
      metadata:
        name: shore-tombolo-public-link
        namespace: coast
        annotations: &public {service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing}
      spec: {type: LoadBalancer}
      status: *provisioned
    - apiVersion: v1
      kind: Service
      metadata:
        name: shore-tombolo-both-link
        namespace: coast
        annotations: &both
          service.beta.kubernetes.io/aws-load-balancer-scheme: internal
          service.beta.kubernetes.io/aws-load-balancer-internal: "true"
      spec: {type: LoadBalancer}
    - apiVersion: v1
      kind: Service
      metadata:
        name: shore-tombolo-scheme-link
        namespace: coast
        annotations: &internal {service.beta.kubernetes.io/aws-load-balancer-scheme: internal}
      spec: {type: LoadBalancer}
tests:
  - it: makes the load balancers of pools and reverse links internet-facing
    set:
      pools: [{name: new, size: 1}, {name: public, size: 1}]
      nodes: [{name: edge-1, link: "reverse://edge-1", tls: {existingSecret: s}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: *public}}
      - {template: templates/pool.yaml, documentIndex: 3, equal: {path: metadata.annotations, value: *public}}
      - {template: templates/reverse.yaml, documentIndex: 0, equal: {path: metadata.annotations, value: *public}}
  - it: lets the values choose an internal one, also with the older annotation
    set:
      pools:
        - {name: a, size: 1, service: {annotations: *internal}}
        - {name: b, size: 1, service: {annotations: *older}}
        - {name: c, size: 1, service: {type: NodePort}}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: *both}}
      - {template: templates/pool.yaml, documentIndex: 3, equal: {path: metadata.annotations, value: *older}}
      - {template: templates/pool.yaml, documentIndex: 5, notExists: {path: metadata.annotations}}
  - it: keeps the scheme of an existing load balancer
    set:
      pools: [{name: old, size: 1}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: metadata.annotations}}
  - it: keeps the scheme of a load balancer that has no address yet, or the older annotation
    set:
      pools: [{name: pending, size: 1}, {name: private, size: 1}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: metadata.annotations}}
      - {template: templates/pool.yaml, documentIndex: 3, equal: {path: metadata.annotations, value: *older}}
  - it: keeps both annotations of an internal load balancer
    set:
      pools: [{name: both, size: 1, service: {annotations: *internal}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: *both}}
  - it: leaves an existing load balancer that has only the scheme
    set:
      pools: [{name: scheme, size: 1, service: {annotations: *internal}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: *internal}}
  - it: drops both annotations for the scheme internet-facing
    set:
      pools: [{name: both, size: 1, service: {annotations: *public}}]
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: *public}}
