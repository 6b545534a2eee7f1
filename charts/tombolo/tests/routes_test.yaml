# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: routes and endpoints of pools
release: {name: shore, namespace: coast}
tests:
  - it: renders no route and states no endpoint by default
    set:
      pools: [{name: burst, size: 1}]
    asserts:
      - {template: templates/pool-route.yaml, hasDocuments: {count: 0}}
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: metadata.annotations}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: LoadBalancer}}
  - it: renders an Ingress, states its address and admits its controller
    set:
      pools:
        - name: burst
          size: 1
          service: {port: 80, annotations: {a: b}}
          sourceCIDRs: [192.0.2.0/24]
          ingress:
            host: pools.example.com
            path: /burst/
            className: nginx
            tlsSecret: pools-tls
            annotations: {c: d}
            from: [&controller {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress}}}]
    asserts:
      - {template: templates/pool-route.yaml, isKind: {of: Ingress}}
      - {template: templates/pool-route.yaml, equal: {path: metadata.annotations, value: {c: d}}}
      - template: templates/pool-route.yaml
        equal:
          path: spec
          value:
            ingressClassName: nginx
            tls: [{hosts: [pools.example.com], secretName: pools-tls}]
            rules:
              - host: pools.example.com
                http:
                  paths: [{path: /burst/, pathType: Prefix, backend: {service: {name: shore-tombolo-burst-link, port: {number: 80}}}}]
      - template: templates/pool.yaml
        documentIndex: 1
        equal: {path: metadata.annotations, value: {a: b, tombolo.dev/endpoint: 'wss://pools.example.com/burst'}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: ClusterIP}}
      - {template: templates/pool.yaml, documentIndex: 1, notExists: {path: spec.loadBalancerSourceRanges}}
      - template: templates/pool.yaml
        documentIndex: 2
        equal: {path: 'spec.ingress[0].from', value: [{ipBlock: {cidr: 192.0.2.0/24}}, *controller]}
  - it: renders an HTTPRoute, and prefers the explicit endpoint and Service type
    set:
      pools:
        - name: burst
          size: 1
          endpoint: wss://cdn.example.com:8443
          service: {type: NodePort}
          httpRoute:
            host: pools.example.com
            path: /burst
            parentRefs: [&parent {name: public, sectionName: https}]
            timeouts: {request: 0s}
            annotations: {c: d}
            from: [*controller]
    asserts:
      - {template: templates/pool-route.yaml, equal: {path: metadata.annotations, value: {c: d}}}
      - {template: templates/pool-route.yaml, isKind: {of: HTTPRoute}}
      - template: templates/pool-route.yaml
        equal:
          path: spec
          value:
            parentRefs: [*parent]
            hostnames: [pools.example.com]
            rules:
              - matches: [{path: {type: PathPrefix, value: /burst}}]
                timeouts: {request: 0s}
                backendRefs: [{name: shore-tombolo-burst-link, port: 8470}]
      - template: templates/pool.yaml
        documentIndex: 1
        equal: {path: metadata.annotations, value: {tombolo.dev/endpoint: 'wss://cdn.example.com:8443'}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: spec.type, value: NodePort}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: 'spec.ports[0].appProtocol', value: kubernetes.io/ws}}
      - {template: templates/pool.yaml, documentIndex: 2, equal: {path: 'spec.ingress[0].from', value: [*controller]}}
  - it: routes the whole host and admits every peer by default
    set:
      pools: [{name: burst, size: 1, ingress: {host: pools.example.com}}]
    asserts:
      - {template: templates/pool-route.yaml, equal: {path: 'spec.rules[0].http.paths[0].path', value: /}}
      - {template: templates/pool-route.yaml, equal: {path: spec.tls, value: [{hosts: [pools.example.com]}]}}
      - {template: templates/pool.yaml, documentIndex: 1, equal: {path: metadata.annotations, value: {tombolo.dev/endpoint: 'wss://pools.example.com'}}}
      - {template: templates/pool.yaml, documentIndex: 2, notExists: {path: 'spec.ingress[0].from'}}
  - it: rejects both kinds of route for one pool
    template: templates/deployment.yaml
    set:
      pools: [{name: burst, size: 1, ingress: {host: a}, httpRoute: {host: a, parentRefs: [{name: public}]}}]
    asserts:
      - failedTemplate: {errorPattern: 'burst sets both ingress and httpRoute'}
  - it: rejects one route for two pools
    template: templates/deployment.yaml
    set:
      pools: [{name: burst, size: 1, ingress: {host: a}}, {name: spot, size: 1, ingress: {host: a, path: /}}]
    asserts:
      - failedTemplate: {errorPattern: 'burst and spot both have the route a;'}
