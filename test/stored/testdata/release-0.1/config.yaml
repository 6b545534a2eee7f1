# Written by TestCapture with release 0.1. Never edit or regenerate this file.
files:
  config/host.yaml:
    perm: 384
    text: |
      # Settings of 'tombolo host'. What is left out has the default that is here.
      # Flags and environment variables (TOMBOLO_...) win over this file. Check it with: tombolo config check FILE
      apiVersion: tombolo.dev/v1alpha1
      kind: HostConfig

      # socket of containerd, a path or unix:///path
      containerd: /run/containerd/containerd.sock

      # directory for everything that is kept on this machine
      root: /var/lib/tombolo

      # directory of the pods' log directories
      podLogsDir: /var/log/pods

      # size from which the log file of a container is rotated, such as 50Mi
      containerLogMaxSize: 10Mi

      # most log files of a container, the current one among them; at least 2
      containerLogMaxFiles: 5

      # percentage of the disk in use from which images are removed that no container uses; 86 to 99 count as 85,
      # where DiskPressure begins, and 100 is never
      imageGcHighThreshold: 85

      # percentage of the disk in use down to which they are removed
      imageGcLowThreshold: 80

      # file that says what pods may do to this machine; without it, everything that a node asks for
      policy: ""

      # address and port to serve nodes on
      listen: :8470

      # host:port of the node to connect to, instead of serving on --listen; the node is a tombolo node --host
      # reverse://NAME
      connect: ""

      # HTTP proxy through which to connect, http://[user:password@]host:port; by default the one in HTTPS_PROXY,
      # unless NO_PROXY excludes the node (--connect)
      proxy: ""

      # serve one node on standard input and output, and end with it: what a node runs over ssh://; without
      # certificates, since who starts it is trusted
      stdio: false

      # serve nothing but what this machine and its runtime tell about themselves, beside the process that serves
      # pods (--stdio): what tombolo check runs over ssh://
      inspect: false

      # certificate of this host (tombolo pki host)
      tlsCertFile: ""

      # key of the certificate
      tlsPrivateKeyFile: ""

      # authority that the certificates of nodes must come from
      clientCAFile: ""

      # names in the certificates of the nodes that may lead this host, separated by commas (tombolo pki node
      # --name); by default every node of the authority
      nodeName: []

      # address and port for Prometheus, such as 127.0.0.1:8471; off by default
      metricsAddress: ""

      # format of the log: text or json
      logFormat: text

      # which messages are logged: debug, info, warn or error, and what is worse
      logLevel: info

      # how much the Kubernetes libraries log: 0 for what an operator needs; 4 and more also mean --log-level=debug
      v: 0
  config/node.yaml:
    perm: 384
    text: |
      # Settings of 'tombolo node'. What is left out has the default that is here.
      # Flags and environment variables (TOMBOLO_...) win over this file. Check it with: tombolo config check FILE
      apiVersion: tombolo.dev/v1alpha1
      kind: NodeConfig

      # name of the node
      name: ""

      # file that says how to reach the API server as the node; without it, the node asks for an identity of its own
      kubeconfig: ""

      # file that says how to reach the API server with an identity that may ask for the node's own; without it and
      # --kubeconfig, the service account of the pod this runs in
      bootstrapKubeconfig: ""

      # reach the API server as the node by impersonation, which the identity in --kubeconfig, or the service
      # account of the pod this runs in, must have the right to; no certificate is asked for
      impersonateNode: false

      # directory in which certificates that the cluster issued are kept; without it, each start asks for new ones
      certDir: ""

      # ask the cluster for the serving certificate of the kubelet API and renew it; somebody has to approve it, and
      # until then one is served that nobody can verify
      rotateServerCertificates: false

      # accept the client certificates that the API server accepts, by the ConfigMap
      # kube-system/extension-apiserver-authentication, which the node must be allowed to read
      clientCAFromCluster: false

      # address and port for Prometheus and for probes (/metrics, /healthz, /readyz) in the clear, such as
      # 127.0.0.1:8472; off by default
      metricsAddress: ""

      # where the host is: tls://host:port of a tombolo host, ssh://user@host[:port] of a machine with an SSH server
      # and containerd, reverse://name of a tombolo host that connects to --listen, or
      # unix:///path/of/containerd.sock for this machine
      host: ""

      # authority that the host's certificate must come from (tls://, reverse://)
      hostCAFile: ""

      # certificate of this node for the host (tombolo pki node) (tls://, reverse://)
      hostCertFile: ""

      # key of that certificate (tls://, reverse://)
      hostKeyFile: ""

      # name in the host's certificate, if it is not the one in --host (tls://)
      hostServerName: ""

      # address and port to which the host connects (reverse://)
      listen: :8470

      # directory of this node's own authority, of tokens and of what they were given for; with it, hosts join by a
      # token (tombolo token create), in place of --host-ca-file and the like; it must last, and nobody else may
      # read it (reverse://)
      joinDir: ""

      # how long the certificates of hosts that joined are valid; they are renewed when a third of it is left
      # (reverse://)
      joinValidity: 720h0m0s

      # directory for everything that is kept on the host (unix://, ssh://)
      rootDir: /var/lib/tombolo

      # directory of the pods' log directories on the host (unix://, ssh://)
      podLogsDir: /var/log/pods

      # size from which the log file of a container is rotated, such as 50Mi (unix://, ssh://)
      containerLogMaxSize: 10Mi

      # most log files of a container, the current one among them; at least 2 (unix://, ssh://)
      containerLogMaxFiles: 5

      # percentage of the disk in use from which images are removed that no container uses; 86 to 99 count as 85,
      # where DiskPressure begins, and 100 is never (unix://, ssh://)
      imageGcHighThreshold: 85

      # percentage of the disk in use down to which they are removed (unix://, ssh://)
      imageGcLowThreshold: 80

      # files in the format of OpenSSH's known_hosts that have the key of the host, and of each jump host (ssh://)
      hostSSHKnownHosts: []

      # key of the host instead, a fingerprint (SHA256:...) or a public key (ssh-ed25519 AAAA...) (ssh://)
      hostSSHHostKey: []

      # private key to log in with (ssh://)
      hostSSHKeyFile: ""

      # OpenSSH certificate of that key, if there is one (ssh://)
      hostSSHCertFile: ""

      # socket of an agent that has the key, instead of --host-ssh-key-file (ssh://)
      hostSSHAgent: ""

      # jump hosts on the way, user@host[:port] separated by commas, the nearest one first (ssh://)
      hostSSHJump: []

      # directory with tombolo-linux-ARCH for hosts of other architectures than this process (ssh://)
      hostSSHBinaryDir: ""

      # directory on the host where tombolo is put (ssh://)
      hostSSHCacheDir: ~/.cache/tombolo

      # become root on the host by sudo, which must not ask for a password (ssh://)
      hostSSHSudo: false

      # socket of containerd on the host (ssh://)
      hostContainerd: /run/containerd/containerd.sock

      # file on the host that says what pods may do to it (ssh://)
      hostPolicy: ""

      # address of this process at which the API server reaches the kubelet API; by default the one from which the
      # API server is reached
      nodeIP: ""

      # type of that address in the node's status, InternalIP or ExternalIP; ExternalIP for clusters made with kind,
      # whose network agent fails on the InternalIP of a node elsewhere
      nodeIPType: InternalIP

      # addresses at which others reach the host, at most one of each family, for status.hostIP and for pods on the
      # host's network; by default those of its default route
      hostIP: []

      # address to serve the kubelet API on
      address: 0.0.0.0

      # port to serve the kubelet API on
      port: 10250

      # serving certificate of the kubelet API; without it one is made that nobody can verify
      tlsCertFile: ""

      # key of that certificate
      tlsPrivateKeyFile: ""

      # authority of the client certificates that the kubelet API accepts; without it only tokens are accepted
      clientCAFile: ""

      # labels of the node, key=value separated by commas
      nodeLabels: {}

      # taints the node is registered with, key=value:effect separated by commas; "" for none
      registerWithTaints:
          - virtual-kubelet.io/provider=tombolo:NoSchedule

      # what the node is to the cloud of its cluster, such as tombolo://edge-1, so that the cloud's controllers
      # leave it alone; counts only when the node is made
      providerID: ""

      # number of pods the node takes
      maxPods: 110

      # what the node says it has in place of what the host has, such as cpu=2,memory=4Gi; cpu, memory and
      # ephemeral-storage, separated by commas
      capacity: {}

      # number of new pods that are started at the same time; more at once make most pods of a burst ready later
      maxParallelStarts: 8

      # number of images that the host pulls at the same time; others wait; 1 is a kubelet's default
      maxParallelPulls: 10

      # directory, on the machine this runs on, of seccomp profiles that are brought to the host for the pods that
      # name them (localhostProfile); others are below seccomp in the host's root directory
      seccompProfileDir: ""

      # make a control group for each pod and class of pods on the host; without, the container runtime makes those
      # of containers only, and nothing limits a pod as a whole
      cgroupsPerQOS: true

      # number of processes and threads a pod may have; -1 is no limit
      podMaxPIDs: -1

      # what containers may use of the host's swap: NoSwap, or LimitedSwap for a share that goes with their memory
      # requests; burstable pods only, on hosts with cgroup v2
      memorySwapBehavior: NoSwap

      # directory of manifests of static pods, on the machine this runs on
      podManifestPath: ""

      # URL of a manifest of static pods, a Pod or a PodList, read every 20 seconds
      manifestURL: ""

      # headers for --manifest-url, name:value separated by commas
      manifestURLHeader: []

      # addresses of the cluster's DNS service, separated by commas
      clusterDNS: []

      # domain of the cluster's DNS names, such as cluster.local
      clusterDomain: ""

      # what tells this cluster's pods from those of other clusters on the same host; by default the UID that the
      # Service default/kubernetes had when the node was first registered
      clusterID: ""

      # sysctls, or patterns that end with *, that pods may set besides the safe ones, separated by commas
      allowedUnsafeSysctls: []

      # format of the log: text or json
      logFormat: text

      # which messages are logged: debug, info, warn or error, and what is worse
      logLevel: info

      # how much the Kubernetes libraries log: 0 for what an operator needs; 4 and more also mean --log-level=debug
      v: 0
  pki/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBZzCCAQ2gAwIBAgIQG9iIWkS1Lq//sXe3ZpmNhTAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NDY0OVoXDTM3MDEwMjE2NTE0OVow
      EjEQMA4GA1UEAxMHdG9tYm9sbzBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGjD
      W5k1t06EUT71CZma5BwBlZ0wqzXyyT1cmrHcnNuwBlwXt3okKaLBvDKiSx2/BKbk
      MKEctRn24EEWBz+LmkejRTBDMA4GA1UdDwEB/wQEAwIBBjASBgNVHRMBAf8ECDAG
      AQH/AgEAMB0GA1UdDgQWBBS/kXsCjpUBJknF1cVsSg4+brsFhzAKBggqhkjOPQQD
      AgNIADBFAiEA0UCeyeDj/drgKYOFJyA7qd3IrcdnOFkbIx9Y2Gkgq7kCIBdVqxNN
      1gu1Q+I7QvF8YAR0jnAQFHJM1SqpFVwUCP5T
      -----END CERTIFICATE-----
  pki/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgKLu/nJsX1HQX9AMc
      OQTQfk/B1fz/ta+zWzpYt/tJ4DWhRANCAARow1uZNbdOhFE+9QmZmuQcAZWdMKs1
      8sk9XJqx3JzbsAZcF7d6JCmiwbwyoksdvwSm5DChHLUZ9uBBFgc/i5pH
      -----END PRIVATE KEY-----
  pki/host-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUqgAwIBAgIQcmDLkKz3FvATVJMGkWu0IzAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NDY0OVoXDTI4MDEwNTE2NTE0OVow
      JzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABJXlAWjivXMY3HUiIwlhuYOzz71ftd7fwlWtFDAV
      Yr2smPATJbvKhhKx+SCXzrRPs7obH3HCxN42OR7sL+r7ClKjbTBrMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFL+RewKOlQEmScXVxWxKDj5uuwWHMBUGA1UdEQQOMAyCBGVkZ2WHBMAA
      AgowCgYIKoZIzj0EAwIDRwAwRAIgMo15r4ZQ8f1JMLHzZpFplC3YYjzUjMMH9U7y
      KHDfemUCIFl1xDJtFb81lN1W5CxLvRHqZc7gnS5aYjRHxlGdJQnr
      -----END CERTIFICATE-----
  pki/host-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgsGIcvGcd2rvQVnWX
      iMNyXvKx4r+yG9Ow+OJ8XH1Ii2mhRANCAASV5QFo4r1zGNx1IiMJYbmDs8+9X7Xe
      38JVrRQwFWK9rJjwEyW7yoYSsfkgl860T7O6Gx9xwsTeNjke7C/q+wpS
      -----END PRIVATE KEY-----
  pki/node-edge.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBjTCCATOgAwIBAgIQNLvQ1E14z8ylzpAlm+XA3jAKBggqhkjOPQQDAjASMRAw
      DgYDVQQDEwd0b21ib2xvMB4XDTI3MDEwNTE2NDY1MFoXDTI4MDEwNTE2NTE1MFow
      JzEWMBQGA1UEChMNdG9tYm9sbzpub2RlczENMAsGA1UEAxMEZWRnZTBZMBMGByqG
      SM49AgEGCCqGSM49AwEHA0IABL/4PesGXabwsO1swov/dCbArsJiB2Ng8/DWAvC4
      E+Kx51SDiLpplKfVcrSiMat+n6jvTzLAb4jwzTeBp494Zf+jVjBUMA4GA1UdDwEB
      /wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8EAjAAMB8GA1Ud
      IwQYMBaAFL+RewKOlQEmScXVxWxKDj5uuwWHMAoGCCqGSM49BAMCA0gAMEUCIHnR
      rv0GNI2X1mcKE304NwBLn4dEd8BOwUXSF2WXHDtEAiEA7tusLccI7am0jeoTYocf
      /ZhwE6elGVB3j4MdjpJYhL4=
      -----END CERTIFICATE-----
  pki/node-edge.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg0QaO31xrkiJp5f3O
      A42Y23rUK0WUtXLLZxbHK3hSfcuhRANCAAS/+D3rBl2m8LDtbMKL/3QmwK7CYgdj
      YPPw1gLwuBPisedUg4i6aZSn1XK0ojGrfp+o708ywG+I8M03gaePeGX/
      -----END PRIVATE KEY-----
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
        capabilities: [NET_ADMIN]
        devices: [/dev/ttyUSB0, /dev/snd]
