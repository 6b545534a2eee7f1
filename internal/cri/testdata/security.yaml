# The container wins over the pod, field by field.
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    securityContext:
      runAsUser: 1000
      runAsGroup: 1000
      runAsNonRoot: true
      fsGroup: 2000
      supplementalGroups: [3000, 3001]
      supplementalGroupsPolicy: Strict
      seccompProfile: {type: RuntimeDefault}
      appArmorProfile: {type: RuntimeDefault}
      seLinuxOptions: {type: pod_t, level: "s0:c1"}
      sysctls: [{name: net.ipv4.ip_local_port_range, value: "1024 65535"}, {name: net/ipv4/conf/eth0.1/forwarding, value: "1"}]
    containers:
      - {name: inherits, image: "a:1"}
      - name: overrides
        image: "a:1"
        securityContext:
          runAsUser: 0
          runAsNonRoot: false
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          procMount: Unmasked
          capabilities: {add: [NET_ADMIN, SYS_TIME], drop: [ALL]}
          seccompProfile: {type: Localhost, localhostProfile: profiles/audit.json}
          appArmorProfile: {type: Localhost, localhostProfile: mine}
          seLinuxOptions: {type: container_t}
      - {name: unconfined, image: "a:1", securityContext: {seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}}}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
seccompDir: /var/lib/tombolo/seccomp
containers:
  inherits: {imageRef: "sha256:aaaa"}
  overrides: {imageRef: "sha256:aaaa"}
  unconfined: {imageRef: "sha256:aaaa"}
