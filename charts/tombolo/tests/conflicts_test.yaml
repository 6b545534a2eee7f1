# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: conflicts with what the cluster has
templates: [templates/gateway.yaml, templates/deployment.yaml]
release: {name: shore, namespace: coast}
set:
  platform: ""
  priorityClassName: mine
  pools: [{name: burst, size: 1}]
kubernetesProvider:
  scheme:
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
    apps/v1/DaemonSet: {gvr: {group: apps, version: v1, resource: daemonsets}, namespaced: true}
    cilium.io/v2/CiliumNetworkPolicy: {gvr: {group: cilium.io, version: v2, resource: ciliumnetworkpolicies}, namespaced: true}
  objects:
    - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: kube-proxy, namespace: kube-system}}
    - {apiVersion: v1, kind: Service, metadata: {name: traefik, namespace: kube-system}, spec: {type: LoadBalancer, ports: [{port: 443.0}]}}
    - {apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: deny, namespace: shop}}
tests:
  - it: rejects a second gateway
    template: templates/gateway.yaml
    kubernetesProvider: &firstGateway
      objects:
        - &first
          apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: tombolo--gateway, namespace: tombolo}
          spec: &gateway {selector: {matchLabels: {app.kubernetes.io/name: tombolo-gateway}}, template: {spec: {containers: [{name: gateway}]}}}
    asserts:
      - failedTemplate: {errorPattern: "set gateway.external=tombolo/tombolo--gateway,"}
  - it: accepts the first gateway as external
    template: templates/gateway.yaml
    set: {gateway: {external: tombolo/tombolo--gateway}}
    kubernetesProvider: *firstGateway
    asserts:
      - hasDocuments: {count: 0}
  - it: keeps a second gateway that exists
    template: templates/gateway.yaml
    kubernetesProvider:
      objects:
        - *first
        - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: shore-tombolo--gateway, namespace: coast}, spec: *gateway}
    asserts: &accepted
      - notFailedTemplate: {}
  - it: moves its own gateway to another namespace
    template: templates/gateway.yaml
    kubernetesProvider:
      objects:
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata:
            name: shore-tombolo--gateway
            namespace: kube-system
            annotations: {meta.helm.sh/release-name: shore, meta.helm.sh/release-namespace: coast}
          spec: *gateway
    asserts: *accepted

  - it: rejects a first installation beside other kinds of network policies
    template: templates/deployment.yaml
    capabilities: &cilium {apiVersions: [cilium.io/v2/CiliumNetworkPolicy]}
    asserts:
      - failedTemplate: {errorPattern: "cluster.ignoreOtherNetworkPolicies: .* CiliumNetworkPolicy.cilium.io,"}
  - it: accepts those policies with the value
    template: templates/deployment.yaml
    capabilities: *cilium
    set: {cluster: {ignoreOtherNetworkPolicies: true}}
    asserts: *accepted
  - it: accepts those policies in an upgrade
    template: templates/deployment.yaml
    capabilities: *cilium
    release: {upgrade: true}
    asserts: *accepted

  - it: rejects two new pools with the default port on k3s
    template: templates/deployment.yaml
    set: {platform: k3s, pools: [{name: a, size: 1}, {name: b, size: 1}]}
    asserts:
      - failedTemplate: {errorPattern: "shore-tombolo-a-link has 8470; set service.port for the Service shore-tombolo-b-link"}
  - it: accepts another port or type on k3s
    template: templates/deployment.yaml
    set: {platform: k3s, pools: [{name: a, size: 1}, {name: b, size: 1, service: {port: 8480}}, {name: c, size: 1, service: {type: NodePort}}]}
    asserts: *accepted
  - it: rejects a new pool on k3s that precedes the owner of the port
    template: templates/deployment.yaml
    set: {platform: k3s, pools: [{name: a, size: 1}, {name: b, size: 1}]}
    kubernetesProvider:
      objects:
        - &b {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-b-link, namespace: coast}, spec: &link {type: LoadBalancer, ports: [{port: 8470.0}]}}
    asserts:
      - failedTemplate: {errorPattern: "set service.port for the Service shore-tombolo-a-link"}
  - it: keeps two pools that exist on k3s
    template: templates/deployment.yaml
    set: {platform: k3s, pools: [{name: a, size: 1}, {name: b, size: 1}]}
    kubernetesProvider:
      objects:
        - *b
        - {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-a-link, namespace: coast}, spec: *link}
    asserts: *accepted
  - it: rejects the port of another Helm release on k3s
    template: templates/deployment.yaml
    set: {platform: k3s}
    kubernetesProvider:
      objects:
        - {apiVersion: v1, kind: Service, metadata: {name: tombolo-edge-link, namespace: tombolo}, spec: *link}
    asserts:
      - failedTemplate: {errorPattern: tombolo/tombolo-edge-link has 8470}
