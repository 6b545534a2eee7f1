suite: the IP families of the link Services
release: {name: shore, namespace: coast}
templates: [templates/pool.yaml, templates/reverse.yaml, templates/configmap.yaml]
set:
  platform: "" # the fake client lists only the kinds of which it has an object
  priorityClassName: high
  pools: [{name: edge, size: 1}]
  nodes: [{name: till, link: "reverse://till", tls: {existingSecret: s}}]
tests:
  - it: gives a new Service each family of the cluster
    kubernetesProvider:
      scheme: &scheme
        v1/Service: {gvr: {version: v1, resource: services}, namespaced: true}
        v1/ConfigMap: {gvr: {version: v1, resource: configmaps}, namespaced: true}
        v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
        apps/v1/StatefulSet: {gvr: {group: apps, version: v1, resource: statefulsets}, namespaced: true}
      objects:
        - &rootCA {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: coast}}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.ipFamilyPolicy, value: PreferDualStack}}
      - {template: templates/reverse.yaml, documentIndex: 0, equal: {path: spec.ipFamilyPolicy, value: PreferDualStack}}
  - it: gives a new Service no family that its source ranges would leave open
    set:
      pools: [{name: edge, size: 1, sourceCIDRs: [203.0.113.0/24]}]
      nodes: [{name: till, link: "reverse://till", tls: {existingSecret: s}, reverse: {sourceCIDRs: [203.0.113.0/24, "2001:db8::/32"]}}]
    kubernetesProvider: {scheme: *scheme, objects: [*rootCA]}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: spec.ipFamilyPolicy}}
      - {template: templates/reverse.yaml, documentIndex: 0, equal: {path: spec.ipFamilyPolicy, value: PreferDualStack}}
  - it: leaves the families of an existing Service
    kubernetesProvider: &existing
      scheme: *scheme
      objects:
        - *rootCA
        - {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-edge-link, namespace: coast}, spec: {ipFamilyPolicy: SingleStack}}
        - {apiVersion: v1, kind: Service, metadata: {name: shore-tombolo-till-link, namespace: coast}, spec: {ipFamilyPolicy: RequireDualStack}}
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: spec.ipFamilyPolicy}}
      - {template: templates/reverse.yaml, documentIndex: 0, equal: {path: spec.ipFamilyPolicy, value: RequireDualStack}}
  - it: changes the families of an existing Service if the values state them
    set:
      pools: [{name: edge, size: 1, service: {ipFamilyPolicy: PreferDualStack}}]
      nodes: [{name: till, link: "reverse://till", tls: {existingSecret: s}, reverse: {service: {ipFamilyPolicy: SingleStack}}}]
    kubernetesProvider: *existing
    asserts:
      - {template: templates/reverse.yaml, documentIndex: 0, equal: {path: spec.ipFamilyPolicy, value: SingleStack}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.ipFamilyPolicy, value: PreferDualStack}}
  - it: states no policy without access to the cluster
    asserts:
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: spec.ipFamilyPolicy}}
      - {template: templates/reverse.yaml, documentIndex: 0, notExists: {path: spec.ipFamilyPolicy}}
