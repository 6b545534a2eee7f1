# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: the uninstall hook under Helm
release: {name: shore, namespace: coast}
templates: [uninstall.yaml]
set:
  pools: [{name: burst, size: 2, autoscale: {resources: {cpu: 4, memory: 16Gi}, driver: {image: tools, command: /driver}}}]
kubernetesProvider:
  scheme:
    v1/ResourceQuota: {gvr: {version: v1, resource: resourcequotas}, namespaced: true}
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
  objects:
    # The fake client lists only the kinds of which it has an object.
    - {apiVersion: v1, kind: ResourceQuota, metadata: {name: unrelated, namespace: other}}
    - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
tests:
  - it: fails once, and before Helm's timeout, even if the Helm release's namespace did not exist at the installation
    documentSelector: {path: kind, value: Job}
    asserts:
      - equal: {path: spec.backoffLimit, value: 0}
      - equal: {path: spec.activeDeadlineSeconds, value: 285}
      - equal: {path: spec.template.spec.restartPolicy, value: Never}
