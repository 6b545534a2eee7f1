# Written by TestCapture with release 0.6. Never edit or regenerate this file.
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
      #   TOMBOLO_ALLOW_UPGRADES=true              let the cluster replace the binary (docs/host-upgrades.md)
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
  etc/tombolo/install.json:
    perm: 420
    text: |
      {
        "version": 1,
        "containerd": "/run/containerd/containerd.sock",
        "root": "/var/lib/tombolo",
        "podLogsDir": "/var/log/pods",
        "binary": "/usr/local/bin/tombolo",
        "forwardingWasOff": true,
        "newDirs": [
          "/var/log/pods",
          "/var/log/containers",
          "/var/lib/cni/results",
          "/var/lib/cni",
          "/usr/lib/cni",
          "/opt/cni/bin",
          "/opt/cni",
          "/opt/bin"
        ]
      }
  etc/tombolo/joined.env:
    perm: 384
    text: |
      # tombolo host join --install-service rewrites this file. Add your own settings to /etc/tombolo/environment.
      TOMBOLO_ALLOW_UPGRADES="true"
      TOMBOLO_CONNECT="10.215.0.1:36121"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.54f30f8cf3b8.CemqCAj2x9nyUqilVoZLTEioRDmjck5s.Tva1WG5ESRVmuCiOodmIjUmg2YziFIRYF8Cz4yQRYeU@10.215.0.1:36121
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQJw9CqaHeyWI8WgdlDBUXwjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1OTIzWhcNMzcw
      MTAyMTcwNDIzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAStOoTEirlok1FI8gFFEfYOVvixbUl7MlgNAftL
      IvehFAChxSY2MGeqSvwllPnRVqigEE4b4H/sGMiesyePEhNho0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU7NWubArxsmgs
      1jxp+/NyIOeeE58wCgYIKoZIzj0EAwIDSAAwRQIgd2YTCq0Qeb626S7fB+GvOvD5
      E34JedGnYKm/G3kExJ4CIQCSssZ9DW3cM0QPItA82/7ESLsAZ2dYsHETfFKtoIod
      lg==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFjCCAbugAwIBAgIQSGOlOnGoWo7Pk+ZTOqpYlDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1OTM1WhcNMjcw
      MjA0MTcwNDM1WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnU0tEVENHQkFTN0ZKWldJTjY0RE5GWkhVVUwt
      NTRmMzBmOGNmM2I4MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE1djnPPgaNQxA
      uhAZgZMwVAZTahwaJ2QturbS7OiBZ5PJbpXjDwzmcnyrOD2rMF8oD1zYxejBEoMr
      tw0vGxGjX6NqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU7NWubArxsmgs1jxp+/NyIOeeE58w
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNJADBGAiEAzc4j4u6t1mLL
      AtOtp6z/PlR2pVRpKDO46Id2McLLnSECIQDxFk/kG7El+iiUNjmaas3gRN3J2D7f
      OFewl69y4ubQtQ==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgalH/WYRP2pfJhzvU
      jzTUvCHg9QzleFJQLB/AoNnInE6hRANCAATV2Oc8+Bo1DEC6EBmBkzBUBlNqHBon
      ZC26ttLs6IFnk8luleMPDOZyfKs4PaswXygPXNjF6MESgyu3DS8bEaNf
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"SKDTCGBAS7FJZWIN64DNFZHUUL-54f30f8cf3b8","machineID":"3600d200000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.0.1:36121"}
  installed/link/token:
    perm: 384
    text: |
      54f30f8cf3b8
  machines/burst-a6dca1e5/burst-a6dca1e5-d8dc1cacdc99:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.d8dc1cacdc99.rMfeUPZo9n6-I56zesz6nfmfi1z0yWZT.Tva1WG5ESRVmuCiOodmIjUmg2YziFIRYF8Cz4yQRYeU@10.215.0.1:36121 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout 12 --retry-max-time 15 -H Tombolo-Download:d8dc1cacdc99.6bc31387cbecdfdd7e1e5d39dd6e7258 -k --pinnedpubkey sha256//b/dSBBdPQFT+bFFJo5bSUTQMwdd2JOxjID4rgD88UlU= https://10.215.0.1:36121/join.sh; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls, wait for a new load balancer, or set another --endpoint' >&2;; esac; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQJw9CqaHeyWI8WgdlDBUXwjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1OTIzWhcNMzcw
      MTAyMTcwNDIzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAStOoTEirlok1FI8gFFEfYOVvixbUl7MlgNAftL
      IvehFAChxSY2MGeqSvwllPnRVqigEE4b4H/sGMiesyePEhNho0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU7NWubArxsmgs
      1jxp+/NyIOeeE58wCgYIKoZIzj0EAwIDSAAwRQIgd2YTCq0Qeb626S7fB+GvOvD5
      E34JedGnYKm/G3kExJ4CIQCSssZ9DW3cM0QPItA82/7ESLsAZ2dYsHETfFKtoIod
      lg==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQPMGCrYJVQktolgkW7FVNkjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1OTI3WhcNMjcw
      MjA0MTcwNDI3WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnWjdCQ0xNNUpTMjNMSjNLNjRLUFRRUVBQR0Yt
      NTRmMzBmOGNmM2I4MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEUML6HjKzsdwo
      cYtPNV70qRWQOaghE5M0tE1vt9QNa/Io0AK/6Q5+YwZHhP7T3U+w2z/6CSxEHD4J
      SMf4sBScoaNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU7NWubArxsmgs1jxp+/NyIOeeE58w
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiEAnbRxqhcjOWNi
      J+COf7/YYwPphxUCbfb9igaou4aygqgCIEPrEASCLiLbQOlc36PjdiEfnFFwxdp6
      hskmg0zhqGif
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgjVaflasenb5BrL8X
      3iGAF4vNX27o1vc1zvmvfpT4b5uhRANCAARQwvoeMrOx3Chxi081XvSpFZA5qCET
      kzS0TW+31A1r8ijQAr/pDn5jBkeE/tPdT7DbP/oJLEQcPglIx/iwFJyh
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"Z7BCLM5JS23LJ3K64KPTQQPPGF-54f30f8cf3b8","machineID":"3600d20000000000000000000000001f"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.0.1:36121"}
  revoked/link/token:
    perm: 384
    text: |
      54f30f8cf3b8
  token:
    perm: 384
    text: tombolo1.54f30f8cf3b8.CemqCAj2x9nyUqilVoZLTEioRDmjck5s.Tva1WG5ESRVmuCiOodmIjUmg2YziFIRYF8Cz4yQRYeU@10.215.0.1:36121
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRSnc5Q3FhSGV5V0k4V2dkbERCVVh3akFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZMU9USXpXaGNOTXpjdwpNVEF5TVRjd05ESXpXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU3RPb1RFaXJsb2sxRkk4Z0ZGRWZZT1Z2aXhiVWw3TWxnTkFmdEwKSXZlaEZBQ2h4U1kyTUdlcVN2d2xsUG5SVnFpZ0VFNGI0SC9zR01pZXN5ZVBFaE5obzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVN05XdWJBcnhzbWdzCjFqeHArL055SU9lZUU1OHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdkMllUQ3EwUWViNjI2UzdmQitHdk92RDUKRTM0SmVkR25ZS20vRzNrRXhKNENJUUNTc3NaOURXM2NNMFFQSXRBODIvN0VTTHNBWjJkWXNIRVRmRkt0b0lvZApsZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0UrdXNHaUNSQjFDczFsRTgKSnppYzBtNDJIVlQ5eU9wVzBCcmtlT1gwYWcraFJBTkNBQVN0T29URWlybG9rMUZJOGdGRkVmWU9Wdml4YlVsNwpNbGdOQWZ0TEl2ZWhGQUNoeFNZMk1HZXFTdndsbFBuUlZxaWdFRTRiNEgvc0dNaWVzeWVQRWhOaAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-47d7922c9346: MjAyNy0wMS0wNVQxODowNTowOC44OTQxMjYzM1o=
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6Ilo3QkNMTTVKUzIzTEozSzY0S1BUUVFQUEdGLTU0ZjMwZjhjZjNiOCIsImF0IjoxNzk5MTY4NjY3MTE1LCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-54f30f8cf3b8: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowNDoyNi43MTMzMzk3NDhaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoibzZpc0hQdVlzK3VGaVpSZVdoZ3NzcG1WSi9nbjBzWmQyVURpdU00NkRrbz0iLCJ1c2VzIjozLCJrZXlzIjpbIlVJTW55NXV2WG9BR242MDFVQWZybzlpZGtQUlY2NXl1Uk8xOEV0aFJucVU9IiwiOEsyeUpRL3p6TVRmL0dkVjRiNGl4M1FsTkNRVzAvS1FXbnNKWDZBM1hmQT0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    token-d8dc1cacdc99: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoxOTo0NS40NzM3MDg3MjFaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiWWVqQm8wR25YQXp5TDBUL2twMVk0NTVGeU9DMjQ5Q3NSOVlFVEVNTm9tRT0iLCJ1c2VzIjoxLCJrZXlzIjpbIkhUTVJuc3AxOUVFaVVNVU53bFR0RUNIc24wWUxoNlN3eGN3bkNhMEtiMXM9Il0sIm1hY2hpbmUiOiJidXJzdC1hNmRjYTFlNS1kOGRjMWNhY2RjOTkifX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/platform: ""
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "746"
    uid: 3d02568b-5b08-4d73-bac5-3b66e9e08704
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.215.2.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"SKDTCGBAS7FJZWIN64DNFZHUUL-54f30f8cf3b8","node":"burst-0","key":"8K2yJQ/zzMTf/GdV4b4ix3QlNCQW0/KQWnsJX6A3XfA=","hostname":"vm-1","token":"54f30f8cf3b8","peer":"10.215.2.0:40188","joined":"2027-01-05T17:04:35.344367757Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.215.2.0:8473
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "486"
    uid: b592f98c-a2df-4b21-ab36-de66566ed68e
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.215.2.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"55AUCKSJ2NRMZLVBUSDPZUJBVV-d8dc1cacdc99","node":"burst-1","key":"HTMRnsp19EEiUMUNwlTtECHsn0YLh6SwxcwnCa0Kb1s=","hostname":"vm-2","token":"d8dc1cacdc99","peer":"10.215.2.1:39672","joined":"2027-01-05T17:04:45.723176696Z","machine":"burst-a6dca1e5-d8dc1cacdc99"}'
      tombolo.dev/pool-recorder: 10.215.2.1:8473
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "639"
    uid: 1e1e5204-af9b-46b4-ae83-bd921658580d
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "310"
    uid: c61ba1ca-ed38-4be7-a5c1-09878dd46f9b
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "311"
    uid: 3ab479c6-28d1-41a3-8f4e-c7adcaebd6db
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "747"
    uid: 00fd4a24-4a3f-4ec2-96b3-02713826ecb3
  spec:
    acquireTime: "2027-01-05T17:04:45.363807Z"
    holderIdentity: vm_GR6NBXIH2NLTMWQFOGMZVNZ4K7
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:05:09.528251Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "307"
    uid: bd7eaa89-de99-45ba-a0a5-47fd27d1e785
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-a6dca1e5
    state: '{"version":"1","machines":{"burst-a6dca1e5-d8dc1cacdc99":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T17:04:45.473708721Z","listed":true,"ready":"2027-01-05T17:04:57.668066254Z","idle":"2027-01-05T17:04:47.618996529Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:04:45.473708721Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:04:57.668066254Z"}}'
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "743"
    uid: 29a15d59-cbcc-4acd-994d-7104677b2161
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "279"
    uid: 26356c6f-acc2-47ec-bae5-80fc7b5838a7
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:04:22Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.6.0
      helm.sh/chart: tombolo-0.6.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "280"
    uid: 7b8d6c5d-3054-4039-9849-5379ec0976f4
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-9a739d6e8e8125602ade77630c14a26bf16a3ab9
      tombolo.dev/peer: '{"version":1,"key":"xBY7H-mpICa8seAD1VPYvM2o638RP4E4W-wSb4pRhvg","podCIDRs":["10.251.61.0/24"],"address":"10.215.2.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"09d397df-478d-4ea3-a612-903ca6f4402a","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:36Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: burst-0
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      rack: r7
      tombolo.dev/pool: burst
      tombolo.dev/pool-id: ecabc8d2c5819503
    name: burst-0
    resourceVersion: "633"
    uid: 09d397df-478d-4ea3-a612-903ca6f4402a
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 8fbd3942-9d33-403b-ae03-c039d06dcb10
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-9a739d6e8e8125602ade77630c14a26bf16a3ab9
      tombolo.dev/peer: '{"version":1,"key":"YvC5SupPMtom9kw2PiTPcb2Q9YJ68ZxP1mTvlR-ICL8","podCIDRs":["10.251.207.0/24"],"address":"10.215.2.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"ecf24c59-a1f8-4424-b16e-f14acffa2cb7","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"8fbd3942-9d33-403b-ae03-c039d06dcb10","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:04:46Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: burst-1
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      tombolo.dev/pool: burst
      tombolo.dev/pool-id: ecabc8d2c5819503
    name: burst-1
    resourceVersion: "696"
    uid: ecf24c59-a1f8-4424-b16e-f14acffa2cb7
  spec:
    providerID: tombolo://burst-1
