# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: upgrades of the gateway
templates: [templates/gateway.yaml, templates/NOTES.txt]
set:
  gateway: {enabled: true}
tests:
  - it: never runs two gateways on a node
    set: {gateway: {updateStrategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 2}}}}
    asserts:
      - template: templates/gateway.yaml
        documentSelector: {path: kind, value: DaemonSet}
        equal: {path: spec.updateStrategy, value: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 2}}}
      - {template: templates/NOTES.txt, notMatchRegexRaw: {pattern: --wait=legacy}}
  - it: takes OnDelete, and names the flag that Helm 4 then needs
    set: {gateway: {updateStrategy: {type: OnDelete}}}
    asserts:
      - template: templates/gateway.yaml
        documentSelector: {path: kind, value: DaemonSet}
        equal: {path: spec.updateStrategy, value: {type: OnDelete}}
      - {template: templates/NOTES.txt, matchRegexRaw: {pattern: --wait=legacy}}
