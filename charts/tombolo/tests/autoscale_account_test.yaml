suite: the account of an autoscaler
templates: [autoscaler-rbac.yaml]
set:
  pools:
    - name: burst
      size: 2
      autoscale: {resources: {cpu: 4, memory: 16Gi}, serviceAccountAnnotations: {role: cloud}, driver: {image: tools, command: driver}}
tests:
  - it: has only its own annotations
    set: {rbac: {create: false}, serviceAccount: {annotations: {role: nodes}}}
    asserts:
      - hasDocuments: {count: 1}
      - equal: {path: metadata.annotations, value: {role: cloud}}

  - it: is left to the administrator on request
    set: {rbac: {create: false}, serviceAccount: {create: false}}
    asserts:
      - hasDocuments: {count: 0}
