# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: alert rules and dashboard
templates: [templates/monitoring.yaml]
release: {name: shore, namespace: tombolo}
tests:
  - it: creates neither by default
    asserts:
      - hasDocuments: {count: 0}
  - it: labels the PrometheusRule
    set: {metrics: {prometheusRule: {enabled: true, labels: {release: prometheus}}}}
    asserts:
      - hasDocuments: {count: 1}
      - containsDocument: {apiVersion: monitoring.coreos.com/v1, kind: PrometheusRule, name: shore-tombolo, namespace: tombolo}
      - equal: {path: metadata.labels.release, value: prometheus}
      - lengthEqual: {path: spec.groups, count: 5}
  - it: omits excluded alerts, and a group without alerts
    set:
      metrics:
        prometheusRule: {enabled: true, exclude: [TomboloNodeNotReady, TomboloPoolDown, TomboloPoolJoinsRejected, TomboloPoolHostAbsent, TomboloPoolReleaseBlocked]}
    asserts:
      - lengthEqual: {path: spec.groups, count: 4}
      - equal: {path: 'spec.groups[0].rules[0].alert', value: TomboloNodeUnreachable}
  - it: rejects an unknown alert
    set: {metrics: {prometheusRule: {enabled: true, exclude: [TomboloLinkDwon]}}}
    asserts:
      - failedTemplate: {errorPattern: 'metrics.prometheusRule.exclude: there is no alert "TomboloLinkDwon"; use one of .*TomboloLinkDown'}
  - it: labels the dashboard for Grafana's sidecar
    set: {metrics: {dashboard: {enabled: true}}}
    asserts:
      - hasDocuments: {count: 1}
      - containsDocument: {apiVersion: v1, kind: ConfigMap, name: shore-tombolo-dashboard, namespace: tombolo}
      - equal: {path: metadata.labels.grafana_dashboard, value: '1'}
  - it: puts the dashboard where another sidecar looks for it
    set:
      metrics:
        dashboard: {enabled: true, namespace: monitoring, labels: {grafana_dashboard: 'true'}, annotations: {grafana_folder: Nodes}}
    asserts:
      - equal: {path: metadata.namespace, value: monitoring}
      - equal: {path: metadata.labels.grafana_dashboard, value: 'true'}
      - equal: {path: metadata.annotations, value: {grafana_folder: Nodes}}
