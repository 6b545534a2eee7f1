# Written by TestCapture with release 0.6. Never edit or regenerate this file.
files:
  config/host.yaml:
    perm: 384
    text: |
      # Configuration for 'tombolo host'. Omitted keys default to the values shown here.
      # Flags and environment variables (TOMBOLO_...) override this file. Validate it with: tombolo config check FILE
      apiVersion: tombolo.dev/v1alpha1
      kind: HostConfig

      # containerd socket, as a path or unix:///path
      containerd: /run/containerd/containerd.sock

      # root directory for Tombolo's state on this machine, such as pod directories and volumes
      root: /var/lib/tombolo

      # directory for pod logs
      podLogsDir: /var/log/pods

      # size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation
      containerLogMaxSize: 10Mi

      # maximum number of log files per container, including the current one; at least 2
      containerLogMaxFiles: 5

      # percent of disk usage at which unused images are garbage collected; 86 to 99 are treated as 85, the
      # DiskPressure threshold, and 100 disables image garbage collection
      imageGcHighThreshold: 85

      # percent of disk usage at which image garbage collection stops
      imageGcLowThreshold: 80

      # CredentialProviderConfig file on the host, or a directory of .yaml, .yml and .json files, that selects the
      # plugins that supply registry credentials
      imageCredentialProviderConfig: ""

      # directory on the host that contains the credential provider plugins
      imageCredentialProviderBinDir: ""

      # containerd's config_path, e.g. /etc/containerd/certs.d, in which the host may add a hosts.toml while it
      # pulls an image through the cluster. The containerd of tombolo host install needs none
      registryConfigDir: ""

      # run CSI drivers, device plugins and DRA drivers, and map host paths under /var/lib/kubelet to the root
      # directory
      plugins: true

      # CIDR of a trusted LAN, e.g. 192.168.1.0/24, in which the host exchanges pod traffic directly with the other
      # hosts of its site. That traffic is neither encrypted nor authenticated
      siteCidr: ""

      # HostPolicy file that restricts what pods may do on this machine; if unset, every request from the node is
      # allowed
      policy: ""

      # address:port on which to accept mTLS connections from nodes
      listen: :8470

      # host:port of the node, or wss://host[:port][/path] of its ingress, to dial instead of listening on --listen;
      # the node must run with --host reverse://NAME
      connect: ""

      # HTTP proxy for --connect, as http://[user:password@]host:port; defaults to HTTPS_PROXY unless NO_PROXY
      # matches the node
      proxy: ""

      # how long this host restarts containers and pods while its node is unreachable, e.g. 168h; the node needs
      # --offline. 0 disables offline operation
      offlineMax: 0s

      # file with at least 32 random bytes, to encrypt the Secrets that a node with --offline-persist-secrets stores
      # on this disk; keep it on another medium
      offlineKeyFile: ""

      # let the node replace this binary with its own version. The cluster can then run any program as root on this
      # machine, regardless of --policy
      allowUpgrades: false

      # how long a new binary may run without the node's confirmation before the host reverts to the old one
      upgradeTimeout: 5m0s

      # serve a single node on stdin and stdout and exit when it disconnects. Used by ssh://. No TLS: the caller is
      # trusted
      stdio: false

      # read-only mode that serves only machine and runtime information and can run next to a host process that
      # serves pods. Requires --stdio. Used by tombolo check over ssh://
      inspect: false

      # TLS certificate of this host, created by tombolo pki host
      tlsCertFile: ""

      # private key for --tls-cert-file
      tlsPrivateKeyFile: ""

      # CA bundle used to verify node certificates
      clientCAFile: ""

      # comma-separated names of the nodes that may control this host, as in their certificates (tombolo pki node
      # --name); if unset, any node with a certificate from the CA may
      nodeName: []

      # address:port on which to serve Prometheus metrics, e.g. 127.0.0.1:8471; disabled if unset
      metricsAddress: ""

      # log format: text or json
      logFormat: text

      # minimum severity to log: debug, info, warn or error
      logLevel: info

      # log verbosity of the Kubernetes libraries (klog); 4 or higher also implies --log-level=debug
      v: 0
  config/node.yaml:
    perm: 384
    text: |
      # Configuration for 'tombolo node'. Omitted keys default to the values shown here.
      # Flags and environment variables (TOMBOLO_...) override this file. Validate it with: tombolo config check FILE
      apiVersion: tombolo.dev/v1alpha1
      kind: NodeConfig

      # name of the Node object
      name: ""

      # kubeconfig with the node's credentials; if unset, the node requests a client certificate through TLS
      # bootstrapping
      kubeconfig: ""

      # kubeconfig used to request the node's client certificate (TLS bootstrapping), unless the file --kubeconfig
      # exists; if this and --kubeconfig are unset, the pod's service account is used
      bootstrapKubeconfig: ""

      # impersonate the node instead of requesting a client certificate; the identity in --kubeconfig, or the pod's
      # service account, needs the RBAC permission to impersonate it
      impersonateNode: false

      # directory in which to store certificates issued by the cluster; if unset, new ones are requested at every
      # start
      certDir: ""

      # request the kubelet API's serving certificate with a CSR and rotate it. The CSR needs approval; until then a
      # self-signed certificate is served
      rotateServerCertificates: false

      # signer of the serving certificate that --rotate-server-certificates requests; EKS needs
      # beta.eks.amazonaws.com/app-serving
      servingSignerName: kubernetes.io/kubelet-serving

      # verify client certificates on the kubelet API with the API server's client CA, from the ConfigMap
      # kube-system/extension-apiserver-authentication; the node needs the RBAC permission to read it
      clientCAFromCluster: false

      # address:port on which to serve /metrics, /healthz and /readyz over plain HTTP, e.g. 127.0.0.1:8472; disabled
      # if unset
      metricsAddress: ""

      # namespace/name/UID of the pod that runs this process, which exits once that pod is deleted or replaced; the
      # pod's service account needs the RBAC permissions to list and watch it
      ownPod: ""

      # link to the host: tls://host:port (a tombolo host, over mTLS), ssh://user@host[:port] (a machine with an SSH
      # server and containerd), reverse://name (a tombolo host that dials --listen) or
      # unix:///path/to/containerd.sock (this machine)
      host: ""

      # CA bundle used to verify the host's certificate (tls://, reverse://)
      hostCAFile: ""

      # certificate that the node presents to the host, created by tombolo pki node (tls://, reverse://)
      hostCertFile: ""

      # private key for --host-cert-file (tls://, reverse://)
      hostKeyFile: ""

      # server name to verify in the host's certificate, if it differs from the one in --host (tls://)
      hostServerName: ""

      # address:port on which to accept the host's connection (reverse://)
      listen: :8470

      # how long both ends keep a link on which nothing arrives, from 15s to 1h. The connections of pods survive a
      # shorter outage; the Node is NotReady after 15s regardless (tls://, ssh://, reverse://, --pool)
      linkTimeout: 1m0s

      # namespace/name of an existing Lease through which nodes take turns to upgrade their hosts, and stop at the
      # first failure; if unset, the node upgrades its host as soon as the host allows it (tls://, reverse://,
      # --pool)
      hostUpgradeLease: ""

      # directory for the node's own CA, join tokens and records of issued certificates. Lets hosts join with a
      # token (tombolo token create) and replaces --host-ca-file, --host-cert-file and --host-key-file. Must be
      # persistent and private (reverse://)
      joinDir: ""

      # validity of the certificates issued to joined hosts; a host renews its certificate when a third of this is
      # left (reverse://)
      joinValidity: 720h0m0s

      # name of a pool of interchangeable hosts. The process serves one slot: it runs the Node <pool>-<slot> while a
      # host holds the slot, by impersonation. Replaces --name and --host
      pool: ""

      # index of this process's slot, which is the ordinal of its StatefulSet pod (--pool)
      poolSlot: 0

      # namespace/name of the initially empty Secret for the pool's CA and tokens; the Leases <name>-<slot> hold the
      # slots (--pool)
      poolSecret: ""

      # address:port on which to accept connections from the pool's other processes, which dial it at --node-ip
      # (--pool)
      poolListen: :8473

      # how long a host may stay disconnected until its Node is deleted, its certificate is revoked and its slot is
      # freed; the value "never" keeps the slot and allows --offline (--pool)
      poolReleaseAfter: 10m0s

      # accept a host's --provider-id as its Node's spec.providerID if it starts with this prefix, e.g. aws:///; if
      # unset, such a host is rejected (--pool)
      poolProviderIDPrefix: ""

      # root directory for Tombolo's state on the host, such as pod directories and volumes (unix://, ssh://)
      rootDir: /var/lib/tombolo

      # directory for pod logs on the host (unix://, ssh://)
      podLogsDir: /var/log/pods

      # size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation (unix://,
      # ssh://)
      containerLogMaxSize: 10Mi

      # maximum number of log files per container, including the current one; at least 2 (unix://, ssh://)
      containerLogMaxFiles: 5

      # percent of disk usage at which unused images are garbage collected; 86 to 99 are treated as 85, the
      # DiskPressure threshold, and 100 disables image garbage collection (unix://, ssh://)
      imageGcHighThreshold: 85

      # percent of disk usage at which image garbage collection stops (unix://, ssh://)
      imageGcLowThreshold: 80

      # CredentialProviderConfig file on the host, or a directory of .yaml, .yml and .json files, that selects the
      # plugins that supply registry credentials (unix://, ssh://)
      imageCredentialProviderConfig: ""

      # directory on the host that contains the credential provider plugins (unix://, ssh://)
      imageCredentialProviderBinDir: ""

      # containerd's config_path, e.g. /etc/containerd/certs.d, in which the host may add a hosts.toml while it
      # pulls an image through the cluster. The containerd of tombolo host install needs none (unix://, ssh://)
      registryConfigDir: ""

      # run CSI drivers, device plugins and DRA drivers, and map host paths under /var/lib/kubelet to the root
      # directory (unix://, ssh://)
      plugins: true

      # CIDR of a trusted LAN, e.g. 192.168.1.0/24, in which the host exchanges pod traffic directly with the other
      # hosts of its site. That traffic is neither encrypted nor authenticated (unix://, ssh://)
      siteCidr: ""

      # OpenSSH known_hosts files with the keys of the host and of every jump host (ssh://)
      hostSSHKnownHosts: []

      # pinned host key, instead of a known_hosts file: a fingerprint (SHA256:...) or a public key (ssh-ed25519
      # AAAA...) (ssh://)
      hostSSHHostKey: []

      # private key for SSH authentication (ssh://)
      hostSSHKeyFile: ""

      # optional OpenSSH certificate for --host-ssh-key-file (ssh://)
      hostSSHCertFile: ""

      # socket of an SSH agent to authenticate with, instead of --host-ssh-key-file (ssh://)
      hostSSHAgent: ""

      # comma-separated jump hosts, as user@host[:port], in the order of connection (ssh://)
      hostSSHJump: []

      # directory of tombolo-linux-ARCH binaries for hosts whose architecture differs from this process's (ssh://)
      hostSSHBinaryDir: ""

      # directory on the host to which the tombolo binary is uploaded (ssh://)
      hostSSHCacheDir: ~/.cache/tombolo

      # run the host process as root with sudo, which must be passwordless (ssh://)
      hostSSHSudo: false

      # containerd socket on the host (ssh://)
      hostContainerd: /run/containerd/containerd.sock

      # HostPolicy file on the host that restricts what pods may do there (ssh://)
      hostPolicy: ""

      # IP address of this process at which the API server reaches the kubelet API, or a comma-separated dual-stack
      # pair; defaults to the source address used to reach the API server. 0.0.0.0 or :: prefers a detected address
      # of that family
      nodeIP: ""

      # type of --node-ip in the Node's status.addresses: InternalIP, ExternalIP, Hostname, or auto for InternalIP
      # except with kindnet, k3s, RKE2 and some modes of Calico, which would take it for a machine's address
      nodeIPType: auto

      # IP addresses of the host, at most one per IP family, used for status.hostIP and hostNetwork pods; defaults
      # to the addresses of the host's default route
      hostIP: []

      # IP address on which to serve the kubelet API
      address: 0.0.0.0

      # port on which to serve the kubelet API
      port: 10250

      # serving certificate for the kubelet API; if unset, a self-signed certificate is generated
      tlsCertFile: ""

      # private key for --tls-cert-file
      tlsPrivateKeyFile: ""

      # CA bundle used to verify client certificates on the kubelet API; if unset, only bearer tokens are accepted
      clientCAFile: ""

      # serve container logs, exec, attach, port-forward, /logs/ and /debug/pprof/ on the kubelet API
      enableDebuggingHandlers: true

      # serve the host's /var/log at /logs/ on the kubelet API; a host policy must also set allow.nodeLogs
      enableSystemLogHandler: false

      # serve the Go profiles of this process at /debug/pprof/ on the kubelet API
      enableProfilingHandler: true

      # record the block profile, if profiling is enabled
      contentionProfiling: false

      # labels to set on the Node, as comma-separated key=value pairs
      nodeLabels: {}

      # taints to register the Node with, as comma-separated key=value:effect; "" for none
      registerWithTaints:
          - virtual-kubelet.io/provider=tombolo:NoSchedule

      # spec.providerID of a new Node, or none; defaults to tombolo://<name>, so that cloud controllers do not
      # delete the Node. An existing Node keeps its ID
      providerID: ""

      # maximum number of pods on the node
      maxPods: 110

      # override the capacity detected on the host, e.g. cpu=2,memory=4Gi; supports cpu, memory and
      # ephemeral-storage
      capacity: {}

      # maximum number of new pods that start in parallel; 0 means 8, and more for a host with many CPUs or a long
      # round trip
      maxParallelStarts: 0

      # maximum number of parallel image pulls; further pulls are queued. The kubelet's default is 1
      maxParallelPulls: 10

      # directory of seccomp profiles on the machine that runs this process; a profile is copied to the host when a
      # pod references it (localhostProfile). Other profiles are looked up in the seccomp directory under the host's
      # root directory
      seccompProfileDir: ""

      # create QoS and pod cgroups on the host; if false, only the runtime's container cgroups exist and pod-level
      # limits are not enforced
      cgroupsPerQOS: true

      # maximum number of PIDs (processes and threads) per pod; -1 or 0 for no limit
      podMaxPIDs: -1

      # swap available to containers: NoSwap, or LimitedSwap for a share proportional to the memory request
      # (Burstable pods on cgroup v2 hosts only)
      memorySwapBehavior: NoSwap

      # thresholds on the host's signals at which pods are evicted immediately; they replace all defaults, and ""
      # disables them
      evictionHard:
          - memory.available<100Mi
          - nodefs.available<10%
          - nodefs.inodesFree<5%
          - imagefs.available<15%
          - imagefs.inodesFree<5%

      # thresholds at which pods are evicted after --eviction-soft-grace-period, e.g. memory.available<1.5Gi
      evictionSoft: []

      # how long each soft threshold must be met before pods are evicted, e.g. memory.available=1m30s
      evictionSoftGracePeriod: {}

      # maximum grace period in seconds of a pod that a soft threshold evicts; negative for the pod's own
      evictionMaxPodGracePeriod: 0

      # how far each signal must rise above its threshold before eviction stops, e.g. imagefs.available=2Gi
      evictionMinimumReclaim: {}

      # how long a pressure condition stays true after its thresholds were last met
      evictionPressureTransitionPeriod: 5m0s

      # resources of the host that are not allocatable to pods because the system uses them, e.g.
      # cpu=200m,memory=500Mi,ephemeral-storage=1Gi
      systemReserved: {}

      # resources of the host that are not allocatable to pods because containerd and Tombolo use them, e.g.
      # cpu=100m,memory=200Mi
      kubeReserved: {}

      # comma-separated registries that the host pulls from through this process, e.g.
      # ghcr.io,*.example.com,http://registry.ci.svc:5000, or * for all. Only an entry with http:// allows plain
      # HTTP
      imagesViaCluster: []

      # comma-separated repositories from which the host may pull its sandbox image through this process, if
      # --images-via-cluster has their registry
      imagesPauseRepositories:
          - registry.k8s.io/pause

      # Docker config with credentials for --images-via-cluster, which every pod on the node can use and the host
      # never receives; read for each pull
      imagesCredentialsFile: ""

      # CA bundle used to verify the registries in --images-via-cluster, in addition to the system's; read for each
      # pull
      imagesCAFile: ""

      # how long a shutdown of the host is delayed while pods terminate; requires systemd-logind on the host. 0
      # disables graceful shutdown
      shutdownGracePeriod: 0s

      # the part of --shutdown-grace-period that is reserved for critical pods, which terminate last
      shutdownGracePeriodCriticalPods: 0s

      # shutdown grace periods as comma-separated priority=duration pairs, e.g. 0=60s,100000=10s, instead of
      # --shutdown-grace-period; each applies from its priority up to the next, and the lowest priority terminates
      # first
      shutdownGracePeriodByPodPriority: []

      # store a checkpoint on the host, from which it restarts containers and pods while this node is unreachable;
      # requires tls:// or reverse://, and --offline-max on the host
      offline: false

      # allow the host to store the pods' Secrets encrypted on its disk, so that their pods start after an offline
      # reboot; requires --offline-key-file on the host
      offlinePersistSecrets: false

      # directory of static pod manifests, or a single manifest, on the machine that runs this process
      podManifestPath: ""

      # URL of a static pod manifest (a Pod or PodList), polled every 20 seconds
      manifestURL: ""

      # HTTP headers for --manifest-url, as comma-separated name:value pairs
      manifestURLHeader: []

      # comma-separated IP addresses of the cluster DNS service; discovered if the cluster network is on
      clusterDNS: []

      # DNS domain of the cluster, e.g. cluster.local, which is the default if the cluster network is on
      clusterDomain: ""

      # resolver configuration file on the host that is the basis for the pods' DNS configuration; "" to inherit
      # nothing. With the default, the upstream servers replace a systemd-resolved stub
      resolvConf: /etc/resolv.conf

      # carry the pods' traffic to Services, cluster DNS and the API server over the link: auto (on with the
      # built-in pod network, off with the host's own CNI), on or off
      clusterNetwork: auto

      # CIDRs, at most one per IP family, from which the node claims a /24 and a /64 for the built-in pod network of
      # a host without a CNI configuration; "" to never install it
      podNetworkPool:
          - 10.251.0.0/16

      # CIDRs of the built-in pod network, at most one per IP family, instead of a block from --pod-network-pool;
      # they must be unique in the cluster
      podCidr: []

      # port on which gateways and other Tombolo nodes connect to this node's pods; 0 selects a free port, and -1
      # turns that traffic off in both directions
      peerPort: 0

      # namespace/name of the service account of tombolo gateway; if unset, the node accepts no gateway
      gatewayServiceAccount: ""

      # connect pods to pods on ordinary nodes through the gateway there, which keeps their source IP; the node then
      # watches all pods
      preserveSourceIP: false

      # ports of this process that lead to a Service's backends on the host, as comma-separated
      # port=namespace/service:port
      expose: []

      # serve the NodePorts of Services at --node-ip while the cluster network is on
      nodePorts: true

      # let pods reach every pod IP and every node's NodePorts; the node then watches all pods
      podToPod: false

      # let pods reach the Service endpoints outside the pod network, such as the API server's, at their own address
      # and port
      directEndpoints: false

      # enforce NetworkPolicy for the pods on the host; the node then watches all pods, namespaces and policies
      networkPolicy: false

      # give hostNetwork pods, and so every process on the host, the cluster network over IPv4; a host policy must
      # allow it
      hostNetworkRoutes: false

      # let the cluster reach the declared ports of hostNetwork pods; status.hostIP becomes the first address of the
      # pod CIDR; a host policy must allow it
      hostNetworkInbound: false

      # serve NodePorts at the host's own addresses, with the backends on the host; a host policy must allow it
      hostNodePorts: false

      # destinations outside the cluster that pods reach through this process, as comma-separated CIDRs or IPs with
      # an optional :port or :first-last, e.g. 10.20.0.0/16:5432
      egressCidrs: []

      # comma-separated CIDRs that must contain the addresses that the host chooses: its own, and the pod IPs of its
      # own CNI; if unset, they are not restricted to any CIDR
      allowedHostCidrs: []

      # comma-separated CSI drivers, or patterns ending in *, that may register and receive volumes; if unset, all
      allowedCsiDrivers: []

      # comma-separated topology keys, or patterns ending in *, that a CSI driver may add to the Node's labels
      # besides the well-known keys and those in its own domain; if unset, none in a pool and all otherwise
      allowedTopologyKeys: []

      # ID that distinguishes this cluster's pods from those of other clusters on the same host; defaults to the UID
      # that the default/kubernetes Service had when the node first registered
      clusterID: ""

      # comma-separated unsafe sysctls, or patterns ending in *, that pods may set in addition to the safe sysctls
      allowedUnsafeSysctls: []

      # log format: text or json
      logFormat: text

      # minimum severity to log: debug, info, warn or error
      logLevel: info

      # log verbosity of the Kubernetes libraries (klog); 4 or higher also implies --log-level=debug
      v: 0
  pki/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBZzCCAQ2gAwIBAgIQTJ/TP0Kf8eRqefBOxuSTITAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NTkyMFoXDTM3MDEwMjE3MDQyMFow
      EjEQMA4GA1UEAxMHdG9tYm9sbzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPWr
      WFOxPSKT5sQaSWGEHnfmWCvjhNrDDp5ReoAfvmNw7aKXCagHhk3s0GG/IMky4bk1
      pf/qT/vgFLZCu7pv4/WjRTBDMA4GA1UdDwEB/wQEAwIBBjASBgNVHRMBAf8ECDAG
      AQH/AgEAMB0GA1UdDgQWBBR1SGc5KsgGIG1AKvge0Tm/0aooADAKBggqhkjOPQQD
      AgNIADBFAiEA5+kRis93hkRqMsK5RZWR0UH5v2TZaP7wQnoPtOIsi9gCIDEp7aFE
      Q/C8npJ2htutET6WqUaIsA/46yIyCDb61YZr
      -----END CERTIFICATE-----
  pki/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgX4KhtUb2CMw9ar1v
      oHSZq1TwbXSqkwwHiL7ju4Xk3jihRANCAAT1q1hTsT0ik+bEGklhhB535lgr44Ta
      ww6eUXqAH75jcO2ilwmoB4ZN7NBhvyDJMuG5NaX/6k/74BS2Qru6b+P1
      -----END PRIVATE KEY-----
  pki/host-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBpDCCAUqgAwIBAgIQfD0E0eRD3/eXYkQPDPEAWzAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NTkyMFoXDTI4MDEwNTE3MDQyMFow
      JzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABAbI1Ugq1qGIa15OM8TgdlJMuvCWD10aZtZNzJk1
      6dt7+KpuE0k9IXFa+xowE9sbneKzDzs6cy0VDVuKex5hwRyjbTBrMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFHVIZzkqyAYgbUAq+B7ROb/RqigAMBUGA1UdEQQOMAyCBGVkZ2WHBMAA
      AgowCgYIKoZIzj0EAwIDSAAwRQIgOU/MR72Sgmir4eBShtxk/7BKPOVG/QYGIRXr
      U6oLhU8CIQDrGQPxzzi3q8ccmrx9quO0gvG2wp7tpq3ulFZq8JpEkw==
      -----END CERTIFICATE-----
  pki/host-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgc5CcOvftOU9Iwn+n
      gdQrDrGogVD0Q7eVvxfxRrgeDI2hRANCAAQGyNVIKtahiGteTjPE4HZSTLrwlg9d
      GmbWTcyZNenbe/iqbhNJPSFxWvsaMBPbG53isw87OnMtFQ1binseYcEc
      -----END PRIVATE KEY-----
  pki/node-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBjDCCATOgAwIBAgIQcZaFzUMdXUIwCGDEGEmb8TAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NTkyMVoXDTI4MDEwNTE3MDQyMVow
      JzEWMBQGA1UEChMNdG9tYm9sbzpub2RlczENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABDGPZKY8otBU+WL7PIWaAqeyJc3+iP9GjorLh0Pz
      F3HWjWo/1kD6E32o32JUw3A8puq6Xg6T0v7LLWSNZsnyinGjVjBUMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFHVIZzkqyAYgbUAq+B7ROb/RqigAMAoGCCqGSM49BAMCA0cAMEQCIFlX
      Y7u25CkdIzGBgDdD9zfRtcihTEHyMVzq0VQ8nk6IAiAevXPut9GgnpAIvKspTX7h
      5OWubTAu52vvFhH893v72A==
      -----END CERTIFICATE-----
  pki/node-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgXSVXaOIrylWjiOj7
      jXh3o5MeTKkhBnYJhPqON6kiQhGhRANCAAQxj2SmPKLQVPli+zyFmgKnsiXN/oj/
      Ro6Ky4dD8xdx1o1qP9ZA+hN9qN9iVMNwPKbqul4Ok9L+yy1kjWbJ8opx
      -----END PRIVATE KEY-----
  policy/gpus-9.yaml:
    perm: 384
    text: |
      apiVersion: tombolo.dev/v1alpha1
      kind: HostPolicy
      allow:
        privileged: true
        hostPaths: [{path: /dev}]
        plugins: {devicePlugins: [devic.es/fuse]}
        devices: [/dev/fuse]
  policy/host-policy-3.yaml:
    perm: 384
    text: |
      apiVersion: tombolo.dev/v1alpha1
      kind: HostPolicy
      allow:
        privileged: false
        hostNamespaces: [network]
        hostPaths:
          - path: /srv/data
          - path: /var/log
            readOnly: true
        nfsServers: [nas.example.com, 192.168.1.0/24]
        hostPorts: [443, 8000-8100]
        capabilities: [NET_ADMIN]
        devices: [/dev/ttyUSB0, /dev/snd]
        network:
          installCNI: true
          capturedCIDRs: [10.96.0.0/12, 10.251.0.0/16]
          inbound: true
  policy/host-policy-5.yaml:
    perm: 384
    text: |
      apiVersion: tombolo.dev/v1alpha1
      kind: HostPolicy
      allow:
        privileged: true
        hostNamespaces: [network]
        capabilities: [SYS_ADMIN]
        plugins:
          csi: [nfs.csi.k8s.io]
          devicePlugins: [nvidia.com/gpu]
        cdiDevices: [nvidia.com/gpu]
