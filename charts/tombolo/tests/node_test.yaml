# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0
suite: nodes
templates: [templates/deployment.yaml, templates/configmap.yaml]
set:
  nodes:
    - name: edge-1
      link: tls://192.0.2.10:8470
      tls: {existingSecret: edge-1-link}
tests:
  - it: is nothing without a node
    template: templates/deployment.yaml
    set: {nodes: []}
    asserts:
      - hasDocuments: {count: 0}
  - it: is one process for each
    template: templates/deployment.yaml
    set:
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: a}}
        - {name: edge-2, link: 'tls://192.0.2.11:8470', tls: {existingSecret: b}}
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: spec.replicas, value: 1}
      - equal: {path: spec.strategy.type, value: Recreate}
      - equal: {path: 'spec.template.spec.volumes[2].secret.secretName', value: a}
        documentIndex: 0
      - equal: {path: 'spec.template.spec.volumes[2].secret.secretName', value: b}
        documentIndex: 1
  - it: reaches its host over TLS
    template: templates/deployment.yaml
    set:
      nodes:
        - {name: edge-1, link: 'tls://192.0.2.10:8470', tls: {existingSecret: edge-1-link, serverName: edge-1.example.com}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST, value: 'tls://192.0.2.10:8470'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_CERT_FILE, value: '/etc/tombolo/link/tls.crt'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SERVER_NAME, value: 'edge-1.example.com'}}
      - contains:
          path: spec.template.spec.volumes
          content: {name: link, secret: {secretName: edge-1-link, defaultMode: 288}}
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_LISTEN, value: ':8470'}}
  - it: reaches its host over SSH
    template: templates/deployment.yaml
    set:
      nodes:
        - name: edge-2
          link: ssh://admin@192.0.2.11
          ssh:
            existingSecret: edge-2-ssh
            certificate: true
            knownHosts: 192.0.2.11 ssh-ed25519 AAAA
            hostKeys: ['SHA256:abc']
            jumps: [ferry@192.0.2.1]
            sudo: true
            policy: /etc/tombolo/policy.yaml
    asserts:
      - isSubset:
          path: spec.template.spec.volumes[2]
          content: {name: ssh, secret: {secretName: edge-2-ssh, defaultMode: 288}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST, value: 'ssh://admin@192.0.2.11'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_CERT_FILE, value: '/etc/tombolo/ssh/ssh-certificate'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_KNOWN_HOSTS, value: '/etc/tombolo/known-hosts/known_hosts'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_HOST_KEY, value: 'SHA256:abc'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_JUMP, value: 'ferry@192.0.2.1'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_SUDO, value: 'true'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_POLICY, value: '/etc/tombolo/policy.yaml'}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_BINARY_DIR, value: '/usr/local/lib/tombolo'}}
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_CA_FILE, value: '/etc/tombolo/link/ca.crt'}}
  - it: keeps the known hosts in a ConfigMap
    template: templates/configmap.yaml
    set:
      nodes:
        - name: edge-2
          link: ssh://root@192.0.2.11
          ssh: {existingSecret: edge-2-ssh, knownHosts: 192.0.2.11 ssh-ed25519 AAAA}
    asserts:
      - hasDocuments: {count: 1}
      - equal: {path: data.known_hosts, value: "192.0.2.11 ssh-ed25519 AAAA"}
  - it: takes a pinned key without known hosts
    set:
      nodes:
        - {name: edge-2, link: 'ssh://root@192.0.2.11', ssh: {existingSecret: edge-2-ssh, hostKeys: ['SHA256:abc']}}
    asserts:
      - hasDocuments: {count: 0}
        template: templates/configmap.yaml
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_HOST_SSH_SUDO, value: 'true'}}
        template: templates/deployment.yaml
      - lengthEqual: {path: spec.template.spec.volumes, count: 3}
        template: templates/deployment.yaml
  - it: waits for its host
    template: templates/deployment.yaml
    set:
      nodes:
        - {name: edge-3, link: 'reverse://edge-3', tls: {existingSecret: edge-3-link}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_LISTEN, value: ':8470'}}
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: link, containerPort: 8470}}
      - notContains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_JOIN_DIR}, any: true}
  - it: lets its host join by a token
    template: templates/deployment.yaml
    set:
      nodes:
        - name: edge-4
          link: reverse://edge-4
          reverse: {join: {volume: {persistentVolumeClaim: {claimName: edge-4-join}}, validity: 48h}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_JOIN_DIR, value: /var/lib/tombolo/join/edge-4}}
      - contains: {path: 'spec.template.spec.containers[0].env', content: {name: TOMBOLO_JOIN_VALIDITY, value: 48h}}
      - contains: {path: spec.template.spec.volumes, content: {name: join, persistentVolumeClaim: {claimName: edge-4-join}}}
      - contains: {path: 'spec.template.spec.containers[0].volumeMounts', content: {name: join, mountPath: /var/lib/tombolo/join}}
  - it: has what the chart says of all
    template: templates/deployment.yaml
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=type=virtual-kubelet}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '--register-with-taints=virtual-kubelet.io/provider=tombolo:NoSchedule'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --max-pods=110}
      - equal:
          path: spec.template.spec.containers[0].resources
          value: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
  - it: has what the values say of all
    template: templates/deployment.yaml
    set:
      nodeDefaults:
        labels: {zone: shore}
        taints: ['tide=high:NoExecute', 'storm:NoSchedule']
        maxPods: 30
        extraArgs: [--pod-max-pids=1000]
        resources: {requests: {cpu: 10m}, limits: {memory: 1Gi}, claims: [{name: tide}]}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=type=virtual-kubelet}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=zone=shore}
      - contains: {path: 'spec.template.spec.containers[0].args', content: '--register-with-taints=tide=high:NoExecute,storm:NoSchedule'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --max-pods=30}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --pod-max-pids=1000}
      - equal:
          path: spec.template.spec.containers[0].resources
          value: {requests: {cpu: 10m, memory: 128Mi}, limits: {memory: 1Gi}, claims: [{name: tide}]}
  - it: has what its entry says
    template: templates/deployment.yaml
    set:
      nodes:
        - name: edge-1
          link: tls://192.0.2.10:8470
          tls: {existingSecret: edge-1-link}
          labels: {zone: far, type: edge}
          taints: []
          maxPods: 7
          capacity: {cpu: 1.5, memory: 8589934592, ephemeral-storage: 50Gi}
          extraArgs: [--pod-max-pids=9]
          resources: {requests: {cpu: 5m}, limits: {memory: 64Mi}, claims: [{name: tide}]}
      nodeDefaults:
        extraArgs: [--pod-max-pids=1000]
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=zone=far}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=type=edge}
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --node-labels=type=virtual-kubelet}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --register-with-taints=}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --max-pods=7}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --capacity=cpu=1.5}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --capacity=memory=8589934592}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --capacity=ephemeral-storage=50Gi}
      - equal: {path: 'spec.template.spec.containers[0].args[-1:]', value: --pod-max-pids=9}
      - equal: {path: 'spec.template.spec.containers[0].resources', value: {requests: {cpu: 5m}, limits: {memory: 64Mi}, claims: [{name: tide}]}}
  - it: gives pods the cluster's DNS if told
    template: templates/deployment.yaml
    set:
      cluster: {dns: [10.96.0.10, 'fd00::a'], domain: example.local, id: west}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: '--cluster-dns=10.96.0.10,fd00::a'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --cluster-domain=example.local}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --cluster-id=west}
  - it: says more, in words
    template: templates/deployment.yaml
    set: {logLevel: 4, logFormat: text}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --log-format=text}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --v=4}
