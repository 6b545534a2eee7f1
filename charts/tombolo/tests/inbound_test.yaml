# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: peers, NodePorts and exposed Services
templates: [templates/deployment.yaml, templates/networkpolicy.yaml, templates/expose.yaml]
release: {name: shore, namespace: coast}
set:
  nodes:
    - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
tests:
  - it: admits other node pods to the peer port, and all clients to NodePorts
    set: {gateway: {enabled: false}}
    template: templates/networkpolicy.yaml
    asserts:
      - equal:
          path: spec.ingress[2]
          value: {ports: [{port: 8471}], from: [{namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: tombolo}}}]}
      - equal:
          path: spec.ingress[3]
          value: {ports: [{protocol: UDP, port: 30000, endPort: 32767}, {protocol: TCP, port: 30000, endPort: 32767}]}
  - it: admits gateways from any address
    set: {gateway: {external: other/gateway}}
    asserts:
      - equal: {path: 'spec.ingress[2]', value: {ports: [{port: 8471}]}}
        template: templates/networkpolicy.yaml
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_GATEWAY_SERVICE_ACCOUNT, value: other/gateway}}
        template: templates/deployment.yaml
  - it: admits gateways from the given CIDRs
    template: templates/networkpolicy.yaml
    set: {gateway: {enabled: true}, networkPolicy: {peerCIDRs: [192.0.2.0/24]}}
    asserts:
      - equal: {path: 'spec.ingress[2].from[1]', value: {ipBlock: {cidr: 192.0.2.0/24}}}
  - it: keeps restricted ports out of the NodePort range
    template: templates/networkpolicy.yaml
    set: {networkPolicy: {nodePortRange: 8000-10250}}
    asserts:
      - equal:
          path: spec.ingress[3].ports
          value:
            - {protocol: UDP, port: 8000, endPort: 10250}
            - {protocol: TCP, port: 8000, endPort: 8469}
            - {protocol: TCP, port: 8473, endPort: 10249}
  - it: moves the default peer port away from a port in use
    template: templates/deployment.yaml
    set: {kubeletAPI: {port: 8471}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_PEER_PORT, value: '8473'}}
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: peer, containerPort: 8473}}
  - it: turns the peer port and NodePorts off
    template: templates/deployment.yaml
    set: {cluster: {peerPort: -1, nodePorts: false}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_PEER_PORT, value: '-1'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_NODE_PORTS, value: 'false'}}
      - lengthEqual: {path: 'spec.template.spec.containers[0].ports', count: 2}
  - it: opens the default NodePort range without a gateway
    template: templates/networkpolicy.yaml
    set: {gateway: {enabled: false}}
    asserts:
      - equal: {path: 'spec.ingress[3].ports[0]', value: {protocol: UDP, port: 30000, endPort: 32767}}
  - it: passes the features only to nodes with the cluster network
    template: templates/deployment.yaml
    set:
      cluster: {podToPod: true, enforceNetworkPolicy: true, hostNetworkRoutes: true}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}, clusterNetwork: false}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_POD_TO_POD, value: 'true'}}
        documentIndex: 0
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_NETWORK_POLICY, value: 'true'}}
        documentIndex: 0
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_NETWORK_ROUTES, value: 'true'}}
        documentIndex: 0
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_NETWORK_POLICY}, any: true}
        documentIndex: 1
  - it: passes the link timeout and the settings for addresses
    template: templates/deployment.yaml
    set:
      cluster: {hostNetworkInbound: true, hostNodePorts: true, egressCIDRs: ['10.20.0.0/16:5432', '[fd00::5]:53']}
      nodeDefaults: {linkTimeout: 2m}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_NETWORK_INBOUND, value: 'true'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_NODE_PORTS, value: 'true'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_EGRESS_CIDRS, value: '10.20.0.0/16:5432,[fd00::5]:53'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_LINK_TIMEOUT, value: 2m}}
  - it: rejects the link timeout 14s
    template: templates/deployment.yaml
    set:
      nodeDefaults: {linkTimeout: 14s}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - failedTemplate: {errorPattern: 'nodeDefaults.linkTimeout is 14s; set it from 15s to 1h'}
  - it: rejects the link timeout 1h0.5s
    template: templates/deployment.yaml
    set:
      nodeDefaults: {linkTimeout: 1h0.5s}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - failedTemplate: {errorPattern: 'nodeDefaults.linkTimeout is 1h0.5s; set it from 15s to 1h'}
  - it: accepts the link timeout 15s
    template: templates/deployment.yaml
    set:
      nodeDefaults: {linkTimeout: 15s}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_LINK_TIMEOUT, value: 15s}}
  - it: accepts the link timeout 0.5h30m
    template: templates/deployment.yaml
    set:
      nodeDefaults: {linkTimeout: 0.5h30m}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_LINK_TIMEOUT, value: 0.5h30m}}
  - it: passes the bounds on what a host reports
    template: templates/deployment.yaml
    set:
      nodeDefaults: {allowedHostCIDRs: [10.88.0.0/16, 'fd00::/8'], allowedCSIDrivers: [nfs.csi.k8s.io], allowedTopologyKeys: [rack, 'openebs.io/*']}
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_ALLOWED_HOST_CIDRS, value: '10.88.0.0/16,fd00::/8'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_ALLOWED_CSI_DRIVERS, value: nfs.csi.k8s.io}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_ALLOWED_TOPOLOGY_KEYS, value: 'rack,openebs.io/*'}}
  - it: renders one Service for the nodes that expose a name
    set:
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}, expose: [{name: syslog, port: 5140, target: 'logs/syslog:514', protocol: UDP, servicePort: 514}]}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}, expose: [{name: syslog, port: 5141, target: 'logs/syslog:514', protocol: UDP, servicePort: 514}]}
    asserts:
      - hasDocuments: {count: 2}
        template: templates/expose.yaml
      - equal: {path: spec.ports, value: [{port: 514, protocol: UDP, targetPort: syslog}]}
        template: templates/expose.yaml
        documentIndex: 0
      - equal: {path: spec.ingress, value: [{ports: [{port: syslog, protocol: UDP}]}]}
        template: templates/expose.yaml
        documentIndex: 1
      - equal: {path: 'spec.template.metadata.labels["expose.tombolo.dev/syslog"]', value: 'true'}
        template: templates/deployment.yaml
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: syslog, containerPort: 5141, protocol: UDP}}
        template: templates/deployment.yaml
        documentIndex: 1
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_EXPOSE, value: '5141=logs/syslog:514'}}
        template: templates/deployment.yaml
        documentIndex: 1
  - it: rejects one name for two targets
    template: templates/expose.yaml
    set:
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}, expose: [{name: web, port: 9000, target: 'a/b:80'}]}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}, expose: [{name: web, port: 9000, target: 'a/c:80'}]}
    asserts:
      - failedTemplate: {errorPattern: edge-2 exposes "web" differently}
