# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: services, policies and metrics
templates: [templates/deployment.yaml, templates/networkpolicy.yaml, templates/metrics.yaml, templates/reverse.yaml, templates/poddisruptionbudget.yaml]
release: {name: shore}
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: admits only the kubelet API and metrics while the cluster network is off
    template: templates/networkpolicy.yaml
    set: {cluster: {network: 'off'}}
    asserts:
      - equal: {path: spec.policyTypes, value: [Ingress]}
      - equal:
          path: spec.ingress
          value: [{ports: [{port: 10250}]}, {ports: [{port: 8472}], from: [{namespaceSelector: {}}]}]
  - it: lets in who is named, and out what is named
    template: templates/networkpolicy.yaml
    set:
      cluster: {peerPort: -1, nodePorts: false}
      networkPolicy:
        apiServerCIDRs: [192.0.2.0/24]
        metricsFrom: [{podSelector: {}}]
        egress: [{to: [{ipBlock: {cidr: 192.0.2.10/32}}]}]
    asserts:
      - equal: {path: spec.policyTypes, value: [Ingress, Egress]}
      - equal:
          path: spec.ingress
          value:
            - {ports: [{port: 10250}], from: [{ipBlock: {cidr: 192.0.2.0/24}}]}
            - {ports: [{port: 8472}], from: [{podSelector: {}}]}
      - equal:
          path: spec.egress
          value:
            - to: [{ipBlock: {cidr: 192.0.2.10/32}}]
            - ports: [{port: 8476}]
              to: [{podSelector: {matchLabels: {app.kubernetes.io/name: tombolo-failover, app.kubernetes.io/instance: shore}}}]
  - it: lets everything in and out
    set: {networkPolicy: {enabled: false}}
    asserts:
      - hasDocuments: {count: 0}
        template: templates/networkpolicy.yaml
  - it: has metrics on another port
    set:
      metrics: {port: 9000, service: {enabled: true}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: '--metrics-address=:9000'}
        template: templates/deployment.yaml
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: metrics, containerPort: 9000}}
        template: templates/deployment.yaml
      - equal: {path: spec.ports, value: [{name: metrics, port: 9000, targetPort: metrics}]}
        template: templates/metrics.yaml
      - equal: {path: 'spec.ingress[1].ports', value: [{port: 9000}]}
        template: templates/networkpolicy.yaml
  - it: is scraped when told to
    template: templates/metrics.yaml
    set:
      metrics: {service: {enabled: true}, serviceMonitor: {enabled: true, interval: 5m, labels: {release: prometheus}}}
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: metadata.labels.release, value: prometheus}
        documentIndex: 1
      - equal: {path: 'spec.endpoints', value: [{port: metrics, interval: 5m}]}
        documentIndex: 1
  - it: is not scraped by itself
    asserts:
      - hasDocuments: {count: 0}
        template: templates/metrics.yaml
  - it: is not monitored without a Service
    set: {metrics: {serviceMonitor: {enabled: true}}}
    template: templates/deployment.yaml
    asserts:
      - failedTemplate: {errorPattern: metrics.service.enabled}
  - it: lets a drain stop one process at a time
    set: {podDisruptionBudget: {enabled: true}}
    template: templates/poddisruptionbudget.yaml
    asserts:
      - equal: {path: spec.maxUnavailable, value: 1}
  - it: lets a drain stop all
    template: templates/poddisruptionbudget.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: gives hosts that connect a Service
    template: templates/reverse.yaml
    set:
      nodes: [{name: edge-3, link: 'reverse://edge-3', tls: {existingSecret: edge-3-link}}]
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: spec.type, value: LoadBalancer}
        documentIndex: 0
      - equal: {path: spec.ports, value: [{name: link, port: 8470, targetPort: link}]}
        documentIndex: 0
      - equal: {path: spec.ingress, value: [{ports: [{port: link}]}]}
        documentIndex: 1
  - it: gives hosts that connect the Service they need
    template: templates/reverse.yaml
    set:
      nodes:
        - name: edge-3
          link: reverse://edge-3
          tls: {existingSecret: edge-3-link}
          reverse:
            sourceCIDRs: [198.51.100.0/24]
            service: {port: 443, annotations: {example.com/pool: outer}, loadBalancerClass: example.com/outer, externalTrafficPolicy: Local}
    asserts:
      - equal: {path: metadata.annotations, value: {example.com/pool: outer}}
        documentIndex: 0
      - equal: {path: spec.loadBalancerClass, value: example.com/outer}
        documentIndex: 0
      - equal: {path: spec.loadBalancerSourceRanges, value: [198.51.100.0/24]}
        documentIndex: 0
      - equal: {path: spec.externalTrafficPolicy, value: Local}
        documentIndex: 0
      - equal: {path: 'spec.ports[0].port', value: 443}
        documentIndex: 0
      - equal: {path: spec.ingress, value: [{ports: [{port: link}], from: [{ipBlock: {cidr: 198.51.100.0/24}}]}]}
        documentIndex: 1
  - it: gives hosts that connect a port of each machine
    template: templates/reverse.yaml
    set:
      nodes:
        - {name: edge-3, link: 'reverse://edge-3', tls: {existingSecret: x}, reverse: {sourceCIDRs: [198.51.100.0/24], service: {type: NodePort, nodePort: 30470}}}
      networkPolicy: {enabled: false}
    asserts:
      - hasDocuments: {count: 1}
      - equal: {path: spec.type, value: NodePort}
      - equal: {path: 'spec.ports[0].nodePort', value: 30470}
      - notExists: {path: spec.loadBalancerSourceRanges}
