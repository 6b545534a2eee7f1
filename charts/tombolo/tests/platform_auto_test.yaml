# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: platform auto
templates: [templates/pool-state.yaml]
release: {name: shore, namespace: coast}
set:
  pools: [{name: burst, size: 1}]
kubernetesProvider:
  scheme:
    v1/Node: {gvr: {version: v1, resource: nodes}, namespaced: false}
    v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
  objects:
    - {apiVersion: v1, kind: Node, metadata: {name: plain}}
tests:
  - it: applies no preset to a plain cluster
    documentIndex: 0
    asserts:
      - equal: {path: &preset 'metadata.annotations["tombolo.dev/platform"]', value: ""}
  - it: detects AKS by a label of its Nodes, and applies its preset
    documentIndex: 0
    kubernetesProvider:
      objects:
        - &aks {apiVersion: v1, kind: Node, metadata: {name: aks, labels: {kubernetes.azure.com/cluster: MC_a_b_c}}}
    asserts:
      - equal: {path: *preset, value: aks}
      - matchRegex: {path: 'metadata.annotations["tombolo.dev/pool-labels"]', pattern: kubernetes.azure.com/managed}
  - it: detects kind by a provider ID
    documentIndex: 0
    kubernetesProvider:
      objects:
        - {apiVersion: v1, kind: Node, metadata: {name: kind}, spec: {providerID: "kind://docker/kind/kind-worker"}}
    asserts:
      - equal: {path: *preset, value: kind}
  - it: detects nothing for an empty value
    documentIndex: 0
    set: {platform: ""}
    kubernetesProvider:
      objects: [*aks]
    asserts:
      - equal: {path: *preset, value: ""}
