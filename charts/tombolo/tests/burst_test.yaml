suite: the burst admission policy
templates: [burst.yaml]
set:
  pools: [{name: burst, size: 2}]
tests:
  - it: is omitted where the cluster serves no such API
    asserts:
      - hasDocuments: {count: 0}

  - it: prefers the stable API
    capabilities: &both
      apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy, admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]
    asserts:
      - hasDocuments: {count: 2}
      - isAPIVersion: {of: admissionregistration.k8s.io/v1}

  - it: falls back to the beta API
    capabilities:
      apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]
    asserts:
      - hasDocuments: {count: 2}
      - isAPIVersion: {of: admissionregistration.k8s.io/v1beta1}

  - it: is omitted on request
    capabilities: *both
    set: {burst: {admissionPolicy: false}}
    asserts:
      - hasDocuments: {count: 0}

  - it: adds only the preference if the nodes have no taint
    capabilities: *both
    set: {nodeDefaults: {taints: []}}
    documentIndex: 0
    asserts:
      - lengthEqual: {path: spec.mutations, count: 1}
