# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: the admission policy for the Deployments of kube-system
templates: [system-pods.yaml]
set:
  pools: [{name: burst, size: 2, taints: [gpu=a100:NoSchedule]}]
tests:
  - it: is omitted where the cluster serves no such API
    capabilities: {majorVersion: 1, minorVersion: 35}
    asserts:
      - hasDocuments: {count: 0}

  - it: is omitted without nodes
    capabilities: &served
      apiVersions: [admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]
    set: {pools: []}
    asserts:
      - hasDocuments: {count: 0}

  - it: blocks no pod when it fails, and knows the taints of the pools
    capabilities: *served
    set: {burst: {admissionPolicy: false}}
    documentIndex: 0
    asserts:
      - equal: {path: spec.failurePolicy, value: Ignore}
      - matchRegex: {path: metadata.name, pattern: -system-pods$} # kubectl tombolo status looks for this suffix
      - matchRegex: {path: 'spec.matchConditions[3].expression', pattern: virtual-kubelet.io/provider.*gpu}
