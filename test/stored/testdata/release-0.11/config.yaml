# Written by TestCapture with release 0.11. Never edit or regenerate this file.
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

      # Tombolo's state directory on this machine, which holds data such as pod directories and volumes
      root: /var/lib/tombolo

      # directory for pod logs
      podLogsDir: /var/log/pods

      # size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation
      containerLogMaxSize: 10Mi

      # maximum number of log files per container, including the current one; at least 2
      containerLogMaxFiles: 5

      # percent of disk usage at which unused images are garbage collected; 100 disables image garbage collection.
      # Values from 86 to 99 are treated as 85, because DiskPressure begins at 85 percent
      imageGcHighThreshold: 85

      # percent of disk usage at which image garbage collection stops
      imageGcLowThreshold: 80

      # path on the host of the CredentialProviderConfig, which selects the plugins that supply registry
      # credentials; either a file, or a directory of .yaml, .yml and .json files
      imageCredentialProviderConfig: ""

      # directory on the host that contains the credential provider plugins
      imageCredentialProviderBinDir: ""

      # containerd's registry config_path, e.g. /etc/containerd/certs.d, where Tombolo adds a temporary hosts.toml
      # to pull an image through the cluster. Not needed if 'tombolo host install' set up containerd
      registryConfigDir: ""

      # support CSI drivers, device plugins and DRA drivers, and redirect hostPath volumes under /var/lib/kubelet to
      # Tombolo's state directory on the host
      plugins: true

      # CIDR of a trusted LAN, e.g. 192.168.1.0/24, over which the host exchanges pod traffic directly with hosts
      # whose Nodes have the same tombolo.dev/site label. The direct traffic is neither encrypted nor authenticated
      siteCidr: ""

      # reject the pods' TCP connections to the cloud's metadata service, which serves the machine's user data and
      # credentials; DNS and hostNetwork pods are exempt
      blockMetadata: false

      # HostPolicy file that restricts what pods may do on this machine; defaults to /etc/tombolo/policy.yaml if
      # that exists. Without a policy, the cluster may run any pod here, including privileged ones
      policy: ""

      # address:port on which to accept the mTLS connection from 'tombolo node'
      listen: :8470

      # connect to 'tombolo node' at this address instead of listening on --listen: host:port, or
      # wss://host[:port][/path] through an ingress. 'tombolo node' must run with --host reverse://NAME or --pool
      connect: ""

      # proxy through which to reach the --connect address, as SCHEME://[user:password@]host:port with the scheme
      # http, https or socks5; defaults to HTTPS_PROXY, unless NO_PROXY matches that address
      proxy: ""

      # how long this host keeps restarting containers and pods after it loses its connection to the cluster, e.g.
      # 168h; 0 disables offline operation. Requires --offline on 'tombolo node'
      offlineMax: 0s

      # file with at least 32 random bytes, used to encrypt the Secrets that --offline-persist-secrets of 'tombolo
      # node' stores on this host. Keep it on a different storage device than the Secrets
      offlineKeyFile: ""

      # let 'tombolo node' replace this host's binary with its own version. The cluster can then run any program as
      # root on this machine, regardless of --policy
      allowUpgrades: false

      # how long to wait after an upgrade for 'tombolo node' to confirm that the new binary works; without a
      # confirmation, the host reverts to the old binary
      upgradeTimeout: 5m0s

      # TLS certificate of this host, created by 'tombolo pki host'
      tlsCertFile: ""

      # private key for --tls-cert-file
      tlsPrivateKeyFile: ""

      # CA bundle used to verify the certificate of 'tombolo node'
      clientCAFile: ""

      # comma-separated names of the Nodes that may control this host, as given to 'tombolo pki node --name';
      # defaults to the name that 'tombolo pki host' put into --tls-cert-file, and is required with any other
      # certificate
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

      # kubeconfig with the credentials of the node process; if unset, the node process requests a client
      # certificate through TLS bootstrapping
      kubeconfig: ""

      # kubeconfig with which to request a client certificate (TLS bootstrapping); ignored if the file in
      # --kubeconfig exists. If neither flag is set, the node process uses the service account of its pod
      bootstrapKubeconfig: ""

      # impersonate the user system:node:<name> instead of requesting a client certificate. The identity in
      # --kubeconfig, or the service account of the node process's pod, needs the RBAC permission to impersonate
      # that user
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
      # kube-system/extension-apiserver-authentication; the node process needs the RBAC permission to read that
      # ConfigMap
      clientCAFromCluster: false

      # address:port on which to serve /metrics, /healthz and /readyz over plain HTTP, e.g. 127.0.0.1:8472; disabled
      # if unset
      metricsAddress: ""

      # URL of the machine that runs the pods: tls://ADDRESS:PORT (connect to 'tombolo host' over mTLS),
      # reverse://NAME (wait on --listen for 'tombolo host' to connect), ssh://USER@ADDRESS[:PORT] (log in to a
      # machine that has containerd) or unix:///path/to/containerd.sock (use this machine)
      host: ""

      # CA bundle used to verify the host's certificate. Only with --host tls:// or reverse://
      hostCAFile: ""

      # certificate with which the node process authenticates itself to the host, created by 'tombolo pki node'.
      # Only with --host tls:// or reverse://
      hostCertFile: ""

      # private key for --host-cert-file. Only with --host tls:// or reverse://
      hostKeyFile: ""

      # server name to verify in the host's certificate, if it differs from the name in --host. Only with --host
      # tls://
      hostServerName: ""

      # address:port on which the node process accepts the connection from its host. Only with --pool, or with
      # --host reverse://
      listen: :8470

      # how long the connection to the host stays open without receiving data, from 15s to 1h. The pods' connections
      # survive an outage that is at least 15s shorter. The Node becomes NotReady after 15s of an outage, but some
      # pod tolerations keep it Ready until this timeout. Has no effect with --host unix://
      linkTimeout: 1m0s

      # namespace/name of an existing Lease with which node processes upgrade their hosts one at a time, and stop at
      # the first failure. If unset, the host is upgraded as soon as it allows upgrades. Only with --pool, or with
      # --host tls:// or reverse://
      hostUpgradeLease: ""

      # persistent, private directory for the node process's CA, join tokens and records of issued certificates. The
      # host then joins with a token from 'tombolo token create', so omit --host-ca-file, --host-cert-file and
      # --host-key-file. Only with --host reverse://
      joinDir: ""

      # lifetime of the certificate that a host receives when it joins with a token; the host renews the certificate
      # when a third of its lifetime is left. Only with --pool, or with --host reverse://
      joinValidity: 720h0m0s

      # name of a pool of interchangeable hosts, instead of --name and --host. The node process serves one slot (a
      # place for one host). While a host occupies the slot, the process registers and impersonates the Node
      # <pool>-<slot>
      pool: ""

      # index of the pool's slot that this node process serves, which is the ordinal of its StatefulSet pod. Only
      # with --pool
      poolSlot: 0

      # namespace/name of the Secret, initially empty, in which the pool stores its CA and join tokens. Leases named
      # <name>-0, <name>-1 and so on record which hosts have joined. Only with --pool
      poolSecret: ""

      # address:port on which to accept host connections forwarded by the pool's other node processes, which dial
      # this port at --node-ip. Only with --pool
      poolListen: :8473

      # how long a host may stay disconnected before the pool deletes its Node, revokes its certificate and frees
      # its place for another host. The default is "never", which --offline requires, or 10m in a pool with an
      # autoscaler or --pool-provider-id-prefix. Only with --pool
      poolReleaseAfter: ""

      # prefix, e.g. aws:///, that the --provider-id of a joining host must have; the ID becomes the Node's
      # spec.providerID. Without a prefix, the pool rejects every host that sets --provider-id. Only with --pool
      poolProviderIDPrefix: ""

      # Tombolo's state directory on the host, which holds data such as pod directories and volumes. Only with
      # --host unix:// or ssh://
      rootDir: /var/lib/tombolo

      # directory for pod logs on the host. Only with --host unix:// or ssh://
      podLogsDir: /var/log/pods

      # size at which a container log file is rotated, e.g. 50Mi; a negative size disables rotation. Only with
      # --host unix:// or ssh://
      containerLogMaxSize: 10Mi

      # maximum number of log files per container, including the current one; at least 2. Only with --host unix://
      # or ssh://
      containerLogMaxFiles: 5

      # percent of disk usage at which unused images are garbage collected; 100 disables image garbage collection.
      # Values from 86 to 99 are treated as 85, because DiskPressure begins at 85 percent. Only with --host unix://
      # or ssh://
      imageGcHighThreshold: 85

      # percent of disk usage at which image garbage collection stops. Only with --host unix:// or ssh://
      imageGcLowThreshold: 80

      # path on the host of the CredentialProviderConfig, which selects the plugins that supply registry
      # credentials; either a file, or a directory of .yaml, .yml and .json files. Only with --host unix:// or
      # ssh://
      imageCredentialProviderConfig: ""

      # directory on the host that contains the credential provider plugins. Only with --host unix:// or ssh://
      imageCredentialProviderBinDir: ""

      # containerd's registry config_path, e.g. /etc/containerd/certs.d, where Tombolo adds a temporary hosts.toml
      # to pull an image through the cluster. Not needed if 'tombolo host install' set up containerd. Only with
      # --host unix:// or ssh://
      registryConfigDir: ""

      # support CSI drivers, device plugins and DRA drivers, and redirect hostPath volumes under /var/lib/kubelet to
      # Tombolo's state directory on the host. Only with --host unix:// or ssh://
      plugins: true

      # CIDR of a trusted LAN, e.g. 192.168.1.0/24, over which the host exchanges pod traffic directly with hosts
      # whose Nodes have the same tombolo.dev/site label. The direct traffic is neither encrypted nor authenticated.
      # Only with --host unix:// or ssh://
      siteCidr: ""

      # OpenSSH known_hosts files with the keys of the host and of every jump host. Only with --host ssh://
      hostSSHKnownHosts: []

      # pinned host key, instead of a known_hosts file: a fingerprint (SHA256:...) or a public key (ssh-ed25519
      # AAAA...). Only with --host ssh://
      hostSSHHostKey: []

      # private key for SSH authentication. Only with --host ssh://
      hostSSHKeyFile: ""

      # optional OpenSSH certificate for --host-ssh-key-file. Only with --host ssh://
      hostSSHCertFile: ""

      # socket of an SSH agent to authenticate with, instead of --host-ssh-key-file. Only with --host ssh://
      hostSSHAgent: ""

      # comma-separated jump hosts, as user@host[:port], in the order of connection. Only with --host ssh://
      hostSSHJump: []

      # directory with binaries named tombolo-linux-ARCH, one of which the node process uploads if the host has a
      # different CPU architecture. Only with --host ssh://
      hostSSHBinaryDir: ""

      # directory on the host to which the tombolo binary is uploaded. Only with --host ssh://
      hostSSHCacheDir: ~/.cache/tombolo

      # use sudo, which must be passwordless, to run Tombolo as root on the host. Only with --host ssh://
      hostSSHSudo: false

      # containerd socket on the host. Only with --host ssh://
      hostContainerd: /run/containerd/containerd.sock

      # HostPolicy file on the host that restricts what pods may do there. Only with --host ssh://
      hostPolicy: ""

      # IP address of the node process, at which the API server reaches the kubelet API, or a comma-separated
      # dual-stack pair; defaults to the source address used to reach the API server. To detect the address but
      # prefer one IP family, set 0.0.0.0 for IPv4 or :: for IPv6
      nodeIP: ""

      # type of --node-ip in the Node's status.addresses: InternalIP, ExternalIP, Hostname or auto. The value auto
      # selects ExternalIP with kindnet, Hostname with k3s, RKE2 and some modes of Calico, and InternalIP otherwise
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

      # serve the host's /var/log at /logs/ on the kubelet API. If the host has a HostPolicy, the policy must set
      # allow.nodeLogs
      enableSystemLogHandler: false

      # serve the Go profiles of the node process at /debug/pprof/ on the kubelet API
      enableProfilingHandler: true

      # record the block profile, if profiling is enabled
      contentionProfiling: false

      # labels to set on the Node, as comma-separated key=value pairs
      nodeLabels: {}

      # taints to register the Node with, as comma-separated key=value:effect; "" for none
      registerWithTaints:
          - virtual-kubelet.io/provider=tombolo:NoSchedule

      # spec.providerID of a new Node; the value "none" leaves the field empty. Defaults to tombolo://<name>,
      # because cloud controllers delete a NotReady Node that has no ID. An existing Node keeps its ID
      providerID: ""

      # override the capacity detected on the host, e.g. cpu=2,memory=4Gi; supports cpu, memory and
      # ephemeral-storage
      capacity: {}

      # maximum number of pods on the node
      maxPods: 110

      # maximum number of new pods that start in parallel; 0 selects 8 or more, depending on the host's CPU count
      # and network latency
      maxParallelStarts: 0

      # maximum number of parallel image pulls; further pulls are queued. The kubelet's default is 1
      maxParallelPulls: 10

      # directory of seccomp profiles that the node process copies to the host when a pod references one
      # (localhostProfile). Other profiles must already be on the host, in the seccomp subdirectory of Tombolo's
      # state directory
      seccompProfileDir: ""

      # create QoS and pod cgroups on the host; if false, only the runtime's container cgroups exist and pod-level
      # limits are not enforced
      cgroupsPerQOS: true

      # maximum number of PIDs (processes and threads) per pod; -1 or 0 for no limit
      podMaxPIDs: -1

      # swap available to containers: NoSwap, or LimitedSwap for a share proportional to the memory request
      # (Burstable pods on cgroup v2 hosts only)
      memorySwapBehavior: NoSwap

      # comma-separated unsafe sysctls, or patterns ending in *, that pods may set in addition to the safe sysctls
      allowedUnsafeSysctls: []

      # comma-separated IP addresses of the cluster DNS service; discovered by default if --cluster-network is in
      # effect
      clusterDNS: []

      # DNS domain of the cluster; defaults to the one in the search list of this process's pod, or else to
      # cluster.local in a pod or if --cluster-network is in effect
      clusterDomain: ""

      # resolver configuration file on the host that is the basis for the pods' DNS configuration; "" to inherit
      # nothing. If the default file points to the local stub of systemd-resolved, pods get systemd-resolved's
      # upstream DNS servers instead
      resolvConf: /etc/resolv.conf

      # thresholds on the host's eviction signals at which pods are evicted immediately; a value replaces all
      # default thresholds, and "" disables hard eviction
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

      # maximum termination grace period, in seconds, of pods evicted for a soft threshold; 0 means 1 second, and a
      # negative value means no limit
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

      # comma-separated registries whose images the host pulls through the node process instead of directly, e.g.
      # ghcr.io,*.example.com,http://registry.ci.svc:5000, or * for all. Only an entry with http:// allows plain
      # HTTP
      imagesViaCluster: []

      # comma-separated repositories from which the host may pull its sandbox (pause) image through the node
      # process; their registry must also be listed in --images-via-cluster
      imagesPauseRepositories:
          - registry.k8s.io/pause

      # Docker config file with credentials for the registries in --images-via-cluster. The node process reads the
      # file at each pull and uses it for any pod of this Node, but never sends the credentials to the host
      imagesCredentialsFile: ""

      # CA bundle used to verify the registries in --images-via-cluster, in addition to the system CAs of the node
      # process; the file is read again at each pull
      imagesCAFile: ""

      # how long a shutdown of the host is delayed while pods terminate; requires systemd-logind on the host. 0
      # disables graceful shutdown
      shutdownGracePeriod: 0s

      # the part of --shutdown-grace-period that is reserved for critical pods, which terminate last
      shutdownGracePeriodCriticalPods: 0s

      # shutdown grace periods by pod priority, as comma-separated priority=duration pairs, e.g. 0=60s,100000=10s;
      # replaces --shutdown-grace-period. A pod gets the period of the highest listed priority that does not exceed
      # its own. Pods with the lowest priority terminate first
      shutdownGracePeriodByPodPriority: []

      # store a checkpoint of the pods on the host, so that the host can restart containers and pods while it is
      # disconnected from the cluster. Requires --offline-max on the host, and is not supported if --host starts
      # with ssh:// or unix://
      offline: false

      # let the host store the Secrets of its pods, encrypted, on its disk, so that those pods can start if the host
      # reboots while it is disconnected from the cluster; requires --offline-key-file on the host
      offlinePersistSecrets: false

      # directory of static pod manifests, or a single manifest, in the filesystem of the node process (not of the
      # host)
      podManifestPath: ""

      # URL of a static pod manifest (a Pod or PodList), polled every 20 seconds
      manifestURL: ""

      # HTTP headers for --manifest-url, as comma-separated name:value pairs
      manifestURLHeader: []

      # whether the host's pods reach Services, cluster DNS and the API server through the node process: on, off or
      # auto. The value auto means on if the host uses Tombolo's built-in CNI plugin, and off if the host has its
      # own CNI
      clusterNetwork: auto

      # CIDRs, at most one per IP family, from which Tombolo's built-in CNI plugin gets a /24 (IPv4) or /64 (IPv6)
      # for each host. The plugin is installed if the host has no CNI configuration; "" never installs it
      podNetworkPool:
          - 10.251.0.0/16

      # fixed pod CIDRs for Tombolo's built-in CNI plugin on this host, at most one per IP family; if unset, they
      # are allocated from --pod-network-pool. No other node in the cluster may use these addresses
      podCidr: []

      # port on which to accept traffic for the host's pods from 'tombolo gateway' and other Tombolo nodes; 0
      # selects a free port, and -1 disables that traffic in both directions
      peerPort: 0

      # namespace/name of the service account with which 'tombolo gateway' authenticates; if unset, the node process
      # rejects all gateways
      gatewayServiceAccount: ""

      # namespace/name of the Secret in which 'tombolo failover' announces its shared watch. The node process then
      # gets all pods and Nodes from that watch, and watches them itself only while no replica serves it
      sharedWatchSecret: ""

      # keep the source IP of the host's pods when they connect to a pod on an ordinary (kubelet) node, by sending
      # the connection through 'tombolo gateway' on that node; the node process then watches all pods
      preserveSourceIP: false

      # ports on which the node process listens and forwards connections to a Service's backend pods on the host, as
      # comma-separated port=namespace/service:port
      expose: []

      # serve the NodePorts of Services at the --node-ip address; applies only while --cluster-network is in effect
      nodePorts: true

      # let the host's pods reach every pod IP in the cluster, and the NodePorts and kubelet port of every Node; the
      # node process then watches all pods
      podToPod: false

      # let the host's pods reach Service endpoints that are not pod IPs, such as the API server's, at the
      # endpoint's own IP and port
      directEndpoints: false

      # enforce NetworkPolicy for the pods on the built-in pod network; the node process then watches all pods,
      # namespaces and policies. An explicit true also filters the traffic that it relays for a host with its own
      # CNI
      # networkPolicy: true

      # let hostNetwork pods, and therefore every process on the host, reach Services, pod IPs and cluster DNS. If
      # the host has a HostPolicy, the policy must set allow.network.hostRoutes
      hostNetworkRoutes: false

      # let the cluster reach the ports that hostNetwork pods declare; status.hostIP then becomes the first address
      # of the host's pod CIDR. If the host has a HostPolicy, the policy must set allow.network.hostInbound
      hostNetworkInbound: false

      # serve NodePorts at the host's own addresses, and forward them only to backend pods on that host. If the host
      # has a HostPolicy, the policy must list the ports in allow.network.nodePorts
      hostNodePorts: false

      # destinations outside the cluster that the host's pods reach through the node process, as comma-separated
      # CIDRs or IPs, each with an optional :port or :first-last port range, e.g. 10.20.0.0/16:5432
      egressCidrs: []

      # comma-separated CIDRs that restrict which IP addresses the host may report for itself and, if it has its own
      # CNI, for its pods; if unset, the addresses are not restricted to any CIDR
      allowedHostCidrs: []

      # comma-separated CSI drivers, or patterns ending in *, that may register and receive volumes; if unset, all
      # drivers may
      allowedCsiDrivers: []

      # comma-separated topology keys, or patterns ending in *, that a CSI driver may add to the Node's labels, in
      # addition to well-known keys and keys in the driver's own domain. Defaults to none with --pool, and to all
      # keys otherwise
      allowedTopologyKeys: []

      # ID that distinguishes this cluster's pods from those of other clusters on the same host; defaults to the UID
      # that the Service default/kubernetes had when the Node was first registered
      clusterID: ""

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
      MIIBZjCCAQ2gAwIBAgIQZuhf7CXk2Do5P7YlqVEF9jAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwOTAxMDIyNloXDTM3MDEwNjAxMDcyNlow
      EjEQMA4GA1UEAxMHdG9tYm9sbzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKyr
      qH0B3+b757NdLng5EJfNoBdloYmcQv52xoElTMdjCPqgrGjuqqsUpVMLArrCjRB9
      NLfF9n9LQfu/E8sVkiujRTBDMA4GA1UdDwEB/wQEAwIBBjASBgNVHRMBAf8ECDAG
      AQH/AgEAMB0GA1UdDgQWBBTGhDt/8lGjurej5vkjOFAu6BzfsjAKBggqhkjOPQQD
      AgNHADBEAiBJfU6rXeKozKy41HhzAsyyPAFBaxQWuFaMdnhW+qAnDgIgZm9TxL8/
      fq+xBjnArRncquYFryd2Y90En3UtgBkk6I8=
      -----END CERTIFICATE-----
  pki/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgQZj51wOhpjQFan44
      nQ2vlB0wniK+5XAPqvCGP0AGzFehRANCAASsq6h9Ad/m++ezXS54ORCXzaAXZaGJ
      nEL+dsaBJUzHYwj6oKxo7qqrFKVTCwK6wo0QfTS3xfZ/S0H7vxPLFZIr
      -----END PRIVATE KEY-----
  pki/host-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBpTCCAUqgAwIBAgIQHqszdlIHvemkOXdu0iaEVzAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwOTAxMDIyN1oXDTI4MDEwOTAxMDcyN1ow
      JzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABE8CTVNFxT9+c9LSNGx4JTCdxJ1zRg9DgWAp2JW1
      IcNWs8tVgHc/VMX4IYafN6MaZlrVbJYWATaVSq45BG9Gz0ajbTBrMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFMaEO3/yUaO6t6Pm+SM4UC7oHN+yMBUGA1UdEQQOMAyCBGVkZ2WHBMAA
      AgowCgYIKoZIzj0EAwIDSQAwRgIhAIhctWEK1n5khj6m4YErmeqb8N227L+uJYO8
      sEc/SaU5AiEAiv15zV3ZYtKdse65Id65AQcZ1BnldHPKf2r+c0cCyUo=
      -----END CERTIFICATE-----
  pki/host-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgkYV5zosVRhU3Io9j
      RgQbr0rMhPq3LBlgs1CmjquUo2yhRANCAARPAk1TRcU/fnPS0jRseCUwncSdc0YP
      Q4FgKdiVtSHDVrPLVYB3P1TF+CGGnzejGmZa1WyWFgE2lUquOQRvRs9G
      -----END PRIVATE KEY-----
  pki/node-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBjDCCATOgAwIBAgIQVVfBEFfsu5OsI5B5/iNEXTAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwOTAxMDIyOVoXDTI4MDEwOTAxMDcyOVow
      JzEWMBQGA1UEChMNdG9tYm9sbzpub2RlczENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABKr5gz3Cv7nRKXCwfYvo5A5/BFSIFLYC/tHJKE1+
      2aI/axfrdmpDDZqWOUYekEO7phu37saQ0JwfvACK/Zb4O16jVjBUMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFMaEO3/yUaO6t6Pm+SM4UC7oHN+yMAoGCCqGSM49BAMCA0cAMEQCIFnq
      79Jq8/ukibo19ms6PYH5z4Qb6zUi4MvT82lp8J2bAiAUmIN9r8LnhFrBJ73SarhE
      1eiMsrf6yri2ODP7rb5rDA==
      -----END CERTIFICATE-----
  pki/node-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgVP51HOnjWg5R8RLZ
      40oOfv47Oo/K/DT1xB0B9HBc4YChRANCAASq+YM9wr+50SlwsH2L6OQOfwRUiBS2
      Av7RyShNftmiP2sX63ZqQw2aljlGHpBDu6Ybt+7GkNCcH7wAiv2W+Dte
      -----END PRIVATE KEY-----
  policy/gpus-11.yaml:
    perm: 384
    text: |
      apiVersion: tombolo.dev/v1alpha1
      kind: HostPolicy
      allow:
        privileged: true
        hostPaths: [{path: /dev}]
        plugins: {devicePlugins: [devic.es/fuse]}
        devices: [/dev/fuse]
  policy/host-policy-1.yaml:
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
  policy/host-policy-3.yaml:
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
