# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: pods of the nodes' processes
templates: [templates/deployment.yaml, templates/extra.yaml]
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: are kept off virtual nodes
    template: templates/deployment.yaml
    asserts:
      - contains:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions
          content: {key: type, operator: NotIn, values: [virtual-kubelet]}
      - contains:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions
          content: {key: tombolo.dev/virtual-node, operator: DoesNotExist}
      - matchRegex: {path: spec.template.spec.priorityClassName, pattern: -critical$}
      - equal:
          path: spec.template.spec.tolerations
          value:
            - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
            - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      - equal: {path: spec.template.spec.nodeSelector, value: {kubernetes.io/os: linux}}
  - it: run where they are told to
    template: templates/deployment.yaml
    set:
      priorityClassName: system-cluster-critical
      nodeSelector: {pool: system}
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}, {key: node.kubernetes.io/unreachable, operator: Exists}]
      affinity: {podAntiAffinity: {}}
    asserts:
      - equal: {path: spec.template.spec.priorityClassName, value: system-cluster-critical}
      - equal: {path: spec.template.spec.nodeSelector, value: {kubernetes.io/os: linux, pool: system}}
      - equal:
          path: spec.template.spec.tolerations
          value:
            - {key: node-role.kubernetes.io/control-plane, operator: Exists}
            - {key: node.kubernetes.io/unreachable, operator: Exists}
            - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      - equal: {path: spec.template.spec.affinity.podAntiAffinity, value: {}}
      - contains:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions
          content: {key: tombolo.dev/virtual-node, operator: DoesNotExist}
  - it: tolerate a lost machine for a while though they may be put anywhere
    template: templates/deployment.yaml
    set: {tolerations: [{operator: Exists, effect: NoSchedule}]}
    asserts:
      - contains:
          path: spec.template.spec.tolerations
          content: {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
  - it: tolerate everything if they are told to
    template: templates/deployment.yaml
    set: {tolerations: [{operator: Exists}]}
    asserts:
      - equal: {path: spec.template.spec.tolerations, value: [{operator: Exists}]}
  - it: have what is added
    template: templates/deployment.yaml
    set:
      podAnnotations: {example.com/note: tide}
      extraEnv: [{name: HTTPS_PROXY, value: 'http://proxy.example.com:3128'}]
      extraVolumes: [{name: more, emptyDir: {}}]
      extraVolumeMounts: [{name: more, mountPath: /more}]
    asserts:
      - equal: {path: 'spec.template.metadata.annotations["example.com/note"]', value: tide}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: HTTPS_PROXY, value: 'http://proxy.example.com:3128'}}
      - contains: {path: spec.template.spec.volumes, content: {name: more, emptyDir: {}}}
      - contains: {path: 'spec.template.spec.containers[0].volumeMounts', content: {name: more, mountPath: /more}}
  - it: come with objects in which templates work
    template: templates/extra.yaml
    release: {name: shore}
    set:
      extraObjects:
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: '{{ .Release.Name }}-more'}}
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: plain}}
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: metadata.name, value: shore-more}
        documentIndex: 0
  - it: keep keys in memory
    template: templates/deployment.yaml
    asserts:
      - contains: {path: spec.template.spec.volumes, content: {name: certificates, emptyDir: {medium: Memory, sizeLimit: 1Mi}}}
  - it: keep keys where they are told to
    template: templates/deployment.yaml
    set:
      identity: {volume: {persistentVolumeClaim: {claimName: keys}}}
    asserts:
      - contains: {path: spec.template.spec.volumes, content: {name: certificates, persistentVolumeClaim: {claimName: keys}}}
      - contains: {path: 'spec.template.spec.containers[0].volumeMounts', content: {name: certificates, mountPath: /var/lib/tombolo/certificates, subPath: edge-1}}
