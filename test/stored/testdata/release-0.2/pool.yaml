# Written by TestCapture with release 0.2. Never edit or regenerate this file.
files:
  etc/systemd/system/cri-containerd-.scope.d/tombolo-pool.conf:
    perm: 420
    text: |
      # Installed by tombolo host join --leave-on-shutdown. systemd stops the containers only after the node has been drained.
      [Unit]
      Before=tombolo-pool.service
  etc/systemd/system/tombolo-host.service:
    perm: 420
    text: |
      [Unit]
      Description=Tombolo host: runs a Kubernetes node's pods in the local containerd
      Documentation=https://github.com/tombolo-dev/tombolo
      # Wants instead of Requires, so that tombolo host keeps running when containerd restarts.
      Wants=containerd.service
      # The service does not wait for the network to be online, so that pods also return promptly after a boot without a network.
      After=network.target containerd.service
      RequiresMountsFor=/var/lib/tombolo /var/log/pods

      [Service]
      ExecStart=/usr/local/bin/tombolo host \
        --tls-cert-file /etc/tombolo/host.crt --tls-private-key-file /etc/tombolo/host.key --client-ca-file /etc/tombolo/ca.crt
      # Settings for /etc/tombolo/environment:
      #   TOMBOLO_NODE_NAME=edge-1                 accept only this node; by default, any node with a certificate from ca.crt
      #   TOMBOLO_POLICY=/etc/tombolo/policy.yaml  restrict what pods may do to this machine
      #   TOMBOLO_OFFLINE_MAX=168h                 restart containers and pods for this long while the node is unreachable (docs/offline.md)
      EnvironmentFile=-/etc/tombolo/environment
      Restart=always
      RestartSec=2
      # The connection holder (tombolo-heir) shares this unit's cgroup and must survive a stop: it exits when the in-flight container
      # starts and hooks have finished. So must tombolo-dns, which answers the pods' DNS queries while the service is not running.
      # Pods are in other cgroups, so stopping the unit does not affect them.
      KillMode=process
      TimeoutStopSec=15
      LimitNOFILE=1048576
      OOMScoreAdjust=-999

      # The service runs as root with only these capabilities:
      #   CAP_SYS_ADMIN         mount memory-backed volumes, subPaths and, with a policy, host paths; create and enter network namespaces
      #   CAP_CHOWN             set the owner and group (fsGroup) of volume files
      #   CAP_FOWNER            change the mode of files that pods own
      #   CAP_FSETID            keep the setgid bit on fsGroup volumes
      #   CAP_DAC_OVERRIDE      read and remove files that pods wrote
      #   CAP_KILL              kill the processes in a pod's cgroup
      #   CAP_NET_BIND_SERVICE  serve DNS to pods on port 53; listen for nodes on a port below 1024
      #   CAP_NET_ADMIN         configure the pod network's interfaces, routes and nftables rules, and intercept cluster traffic
      #   CAP_NET_RAW           allow pod traffic in the FORWARD chain of iptables-legacy
      #   CAP_SYSLOG            read OOM kills from the kernel log, /dev/kmsg
      CapabilityBoundingSet=CAP_SYS_ADMIN CAP_CHOWN CAP_FOWNER CAP_FSETID CAP_DAC_OVERRIDE CAP_KILL CAP_NET_BIND_SERVICE CAP_NET_ADMIN CAP_NET_RAW CAP_SYSLOG
      NoNewPrivileges=yes
      LockPersonality=yes
      MemoryDenyWriteExecute=yes
      # The pod network has its own network namespace.
      RestrictNamespaces=net
      RestrictRealtime=yes
      RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
      SystemCallArchitectures=native
      # @system-service includes unshare and setns, which RestrictNamespaces limits to network namespaces.
      # adjtimex reports whether the clock is synchronized. Without CAP_SYS_TIME, it cannot change the clock.
      SystemCallFilter=@system-service @mount adjtimex
      # ENOSYS makes the process fall back to older system calls if an old systemd blocks a new one, such as fchmodat2.
      SystemCallErrorNumber=ENOSYS
      # ProtectSystem, ProtectHome, PrivateTmp, PrivateDevices, ReadOnlyPaths, InaccessiblePaths, ProtectKernelTunables,
      # ProtectKernelModules, ProtectKernelLogs, ProtectControlGroups and ProtectProc must stay unset. Each gives the service a private
      # mount namespace, which would hide its volume mounts from containerd.

      [Install]
      WantedBy=multi-user.target
  etc/systemd/system/tombolo-host.service.d/joined.conf:
    perm: 420
    text: |
      # Drop-in for a host that joined with a token, and so keeps its certificate in its root directory.
      # tombolo host join --install-service installs it as /etc/systemd/system/tombolo-host.service.d/joined.conf and writes joined.env.
      # If you install it by hand, set TOMBOLO_CONNECT=node.example.com:8470 in /etc/tombolo/environment. Omit TOMBOLO_NODE_NAME.
      [Service]
      ExecStart=
      ExecStart=/usr/local/bin/tombolo host
      EnvironmentFile=-/etc/tombolo/joined.env

      [Unit]
      RequiresMountsFor="/var/lib/tombolo"
      ConditionPathExists=/var/lib/tombolo/link/host.pem
  etc/systemd/system/tombolo-pool.service:
    perm: 420
    text: |
      # Installed by tombolo host join --install-service --leave-on-shutdown. Starting this unit joins the pool, and stopping it leaves.
      [Unit]
      Description=Tombolo pool membership: joins the pool at boot and leaves it at shutdown
      Documentation=https://github.com/tombolo-dev/tombolo
      Wants=network-online.target
      # systemd stops units in reverse order, so everything that a drain needs still runs while this unit stops. The unit does not require
      # tombolo-host.service, so that a restart of that service does not drain the node.
      After=network-online.target nss-lookup.target systemd-resolved.service dbus.service containerd.service tombolo-host.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      # The time that pods get to terminate, which fits a shutdown notice of 30 seconds. Override it in /etc/tombolo/environment.
      Environment=LEAVE_TIMEOUT=20s
      EnvironmentFile=-/etc/tombolo/environment
      EnvironmentFile=/etc/tombolo/joined.env
      ExecStart=/bin/sh -c 'exec /usr/local/bin/tombolo host join - < /etc/tombolo/pool-token'
      # tombolo-host.service is skipped at boot if the host has no certificate yet.
      ExecStartPost=systemctl start --no-block tombolo-host.service
      ExecStop=-/usr/local/bin/tombolo host leave --timeout ${LEAVE_TIMEOUT}
      TimeoutStopSec=15min
      # A full or unreachable pool may accept the host later.
      Restart=on-failure
      RestartSec=30

      [Install]
      WantedBy=multi-user.target
  etc/tombolo/joined.env:
    perm: 384
    text: |
      # tombolo host join --install-service rewrites this file. Add your own settings to /etc/tombolo/environment.
      TOMBOLO_CONNECT="10.243.0.1:46815"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.968c97facfcf.z5RW1DXngiAi-wEA29ybQ5zlmjLvopb4.aRtnV_o6AdJNNao70zatK5Vc-ihwNbn8WIRL4xYp8tM@10.243.0.1:46815
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQRAsd+6PkfGuEnjnwgIvtmDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0NzI0WhcNMzcw
      MTAyMTY1MjI0WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAS7itnPSa8Lvjj0aaco+QGeRzi6FUSuawZr4Sll
      xS7saU/uR7RHx7ijfTy0AsibufiD0VOCcoGXEF0XWAeebrRGo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUED4TrOKIoaDS
      wljJHhlL4knC9BIwCgYIKoZIzj0EAwIDSAAwRQIhAPBAyyALrzrdrMbqRKHBm3Hv
      m8i5tl9G6j3QZ2zTYw5WAiAFHpiwnw5nNm5gDhflP3ej3T34AuDcdTvUjzL7xIL9
      xg==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIB8DCCAZegAwIBAgIQROEXCB4teGiJuLx7tGeRnDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0NzM4WhcNMjcw
      MjA0MTY1MjM4WjBsMRYwFAYDVQQKEw10b21ib2xvOmhvc3RzMRswGQYDVQQLExJ0
      b21ib2xvOnBvb2w6YnVyc3QxEDAOBgNVBAMTB2J1cnN0LTAxIzAhBgNVBAUTGkND
      VEMyT0VRUFdBSlRGNkFNM0tEM1ZVMkhCMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcD
      QgAEyidLaE1X6EqJE8465I5sOb9WEimvZAfRYNTh0X0+e5V3P3GGiJ1XSoGHXxdn
      0brNIXs9l1XH7LlzBF3vJkq4t6NqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQM
      MAoGCCsGAQUFBwMBMAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUED4TrOKIoaDS
      wljJHhlL4knC9BIwEgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBE
      AiAL1Vge+nldwdPr1I76hH7G3Fzkf4zcUwch3HIWL0I9QQIgDnI+pdTxpEWYmDci
      +qKfdz/13dxfH7rVEEPKZPMe5Tw=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgBz8jqK9vwiI56phY
      IqDtBypC6/RYLHsaAnhKMnPTf2ihRANCAATKJ0toTVfoSokTzjrkjmw5v1YSKa9k
      B9Fg1OHRfT57lXc/cYaInVdKgYdfF2fRus0hez2XVcfsuXMEXe8mSri3
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.243.0.1:46815"}
  installed/link/token:
    perm: 384
    text: |
      968c97facfcf
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQRAsd+6PkfGuEnjnwgIvtmDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0NzI0WhcNMzcw
      MTAyMTY1MjI0WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAS7itnPSa8Lvjj0aaco+QGeRzi6FUSuawZr4Sll
      xS7saU/uR7RHx7ijfTy0AsibufiD0VOCcoGXEF0XWAeebrRGo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUED4TrOKIoaDS
      wljJHhlL4knC9BIwCgYIKoZIzj0EAwIDSAAwRQIhAPBAyyALrzrdrMbqRKHBm3Hv
      m8i5tl9G6j3QZ2zTYw5WAiAFHpiwnw5nNm5gDhflP3ej3T34AuDcdTvUjzL7xIL9
      xg==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIB8DCCAZegAwIBAgIQMyUU0gcMiJXhGuPKOKlrNzAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0NzI3WhcNMjcw
      MjA0MTY1MjI3WjBsMRYwFAYDVQQKEw10b21ib2xvOmhvc3RzMRswGQYDVQQLExJ0
      b21ib2xvOnBvb2w6YnVyc3QxEDAOBgNVBAMTB2J1cnN0LTAxIzAhBgNVBAUTGkdM
      UFpOTlpFNzVZVVI1NllESVNXNUJJMzVUMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcD
      QgAEvz22bWz9wuK1SqlVnye/rGQb6IEP13BfudGRiFvn9ZWdN+9dEE+Q/ghXxzQn
      kfzQtnNSkvVD/HlVcxVGxo6f2KNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQM
      MAoGCCsGAQUFBwMBMAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUED4TrOKIoaDS
      wljJHhlL4knC9BIwEgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBE
      AiBWB7v0BKPqssWmkhQRnKKUXC71GZZsAng0568dd1MT4QIgFZIkFybFZ1jkZ4Ya
      EjNIl81/CbK2ltt4iWVERI9mpSA=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgThxHV/Xl/o2YNFze
      5nnYXuOoPUK5ctpZU1WYsTCmgBGhRANCAAS/PbZtbP3C4rVKqVWfJ7+sZBvogQ/X
      cF+50ZGIW+f1lZ03710QT5D+CFfHNCeR/NC2c1KS9UP8eVVzFUbGjp/Y
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.243.0.1:46815"}
  revoked/link/token:
    perm: 384
    text: |
      968c97facfcf
  token:
    perm: 384
    text: tombolo1.968c97facfcf.z5RW1DXngiAi-wEA29ybQ5zlmjLvopb4.aRtnV_o6AdJNNao70zatK5Vc-ihwNbn8WIRL4xYp8tM@10.243.0.1:46815
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRUkFzZCs2UGtmR3VFbmpud2dJdnRtREFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZME56STBXaGNOTXpjdwpNVEF5TVRZMU1qSTBXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUzdpdG5QU2E4THZqajBhYWNvK1FHZVJ6aTZGVVN1YXdacjRTbGwKeFM3c2FVL3VSN1JIeDdpamZUeTBBc2lidWZpRDBWT0Njb0dYRUYwWFdBZWViclJHbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVRUQ0VHJPS0lvYURTCndsakpIaGxMNGtuQzlCSXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBUEJBeXlBTHJ6cmRyTWJxUktIQm0zSHYKbThpNXRsOUc2ajNRWjJ6VFl3NVdBaUFGSHBpd253NW5ObTVnRGhmbFAzZWozVDM0QXVEY2RUdlVqekw3eElMOQp4Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzRUZEFQMFJ4cnhiSGR4R1cKalYzMUtxVjVIRXFhcGM4dkJ5OXYrKy8rbXNPaFJBTkNBQVM3aXRuUFNhOEx2amowYWFjbytRR2VSemk2RlVTdQphd1pyNFNsbHhTN3NhVS91UjdSSHg3aWpmVHkwQXNpYnVmaUQwVk9DY29HWEVGMFhXQWVlYnJSRwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    token-968c97facfcf: eyJoYXNoIjoiUmx5RDdhK0d6MVlpclNMTmdXWE1NcTRVbmVkTzBaMDQ1OWlLTTkrUDRraz0iLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzo1MjoyNy43Mzg0NTY0NjJaIn0=
    version: MQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-05T16:52:24Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "539"
    uid: f1b902a0-7256-4519-ba4e-ecd3a8e472e0
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.243.2.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"CCTC2OEQPWAJTF6AM3KD3VU2HB","node":"burst-0","key":"t7ac4zGzK6RFDBGzl1srixMf2LRATxuVxzotKtxS3z8=","hostname":"vm-1","token":"968c97facfcf","peer":"10.243.2.0:53214","joined":"2027-01-05T16:52:38.715560834Z"}'
    creationTimestamp: "2027-01-05T16:52:24Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "498"
    uid: 2dd532a3-21b8-4a1f-a88c-d1fe707f1472
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.243.2.1:8473
    creationTimestamp: "2027-01-05T16:52:24Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "289"
    uid: d270baea-9fa3-4f80-a42d-70ad44583749
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:52:24Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "285"
    uid: 6c5d9b65-6558-4e61-af68-d73f05a1bc34
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:52:24Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "286"
    uid: e8c4bb1b-1aa0-4612-b1a1-39959806b4fe
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 53669bc0-3dd7-4ae7-a71f-cb54b13c21fb
      tombolo.dev/peer: '{"version":1,"key":"CLmtJbLrnw3w_HVE9RG5Sjg5cSoYbsUQjzr5bYZU0tw","podCIDRs":["10.251.60.0/24"],"address":"10.243.2.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"21edd697-e030-484b-9d33-b88372d9beaf","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"53669bc0-3dd7-4ae7-a71f-cb54b13c21fb","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:52:40Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: burst-0
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      tombolo.dev/pool: burst
      tombolo.dev/pool-id: ecabc8d2c5819503
    name: burst-0
    resourceVersion: "537"
    uid: 21edd697-e030-484b-9d33-b88372d9beaf
  spec:
    providerID: tombolo://burst-0
