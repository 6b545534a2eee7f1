# Written by TestCapture with release 0.3. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.250.128.1:40895"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.968d18f01f68.cqP4S2RUys-nUC2SezIYvjp_kE-rQxGp.hI_YhG9F5xAiV4-VcUgnz94Vyd7U7enWqimQNTviqL4@10.250.128.1:40895
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQUkhxJT2uOTZxdnooK/mBnjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0ODI3WhcNMzcw
      MTAyMTY1MzI3WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARQ1BemIfbAFD6kdd+0yMmTCDhsxLvSPdob5JLA
      PgvfmBR7NuIajXcPuJCmGDF+Ln/qugsmF2tnCzEbp8BXDpXxo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUNKWQDDMA99eX
      uGjyPvkrOgHZ+YcwCgYIKoZIzj0EAwIDSAAwRQIhAKBDpT6NzJFD0y5iyb/Z4p9t
      JbVxBurFRyiDcleh7JojAiA4kURQopXAuhIlc4CA1Xy3JYmcillpNV6sEOUY+HFf
      iA==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFjCCAbugAwIBAgIQYxDg7NgerYJz96SkVpmp8zAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0ODQwWhcNMjcw
      MjA0MTY1MzQwWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnUTREUVhFSDJXS0hHRFFLVUZYRk43SlEyUEEt
      OTY4ZDE4ZjAxZjY4MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEI+X0PVg71yki
      pri4CMiScg9iZBJXmYH0mRExSfWWb9pTJzOeHJzTJULsDAquVjLst1SGAPcF2FUo
      jw588VkpmqNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUNKWQDDMA99eXuGjyPvkrOgHZ+Ycw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNJADBGAiEA3Zj4hTZduo0y
      LKZtEAReNDqCCjzKz7JbS2DPf8hJ748CIQCE8l6SilKrM3g+YTxLIUoVsAuBzHgE
      jrUMHqeFz2vRUw==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgyV2NW9sDm5Uiz9ve
      UTCtM/PAb5yUxXknZiSvxjyfxJahRANCAAQj5fQ9WDvXKSKmuLgIyJJyD2JkEleZ
      gfSZETFJ9ZZv2lMnM54cnNMlQuwMCq5WMuy3VIYA9wXYVSiPDnzxWSma
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.250.128.1:40895"}
  installed/link/token:
    perm: 384
    text: |
      968d18f01f68
  machines/burst-46b182c6/burst-46b182c6-0b429357b8b8:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.0b429357b8b8.AoO-MfglmVkEvQg67diZ5JAuLmcaS3rH.hI_YhG9F5xAiV4-VcUgnz94Vyd7U7enWqimQNTviqL4@10.250.128.1:40895 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused -k --pinnedpubkey sha256//bXuqw/NN+yvb6Z5mL5h+AzKNDAVL4Mli6C7IfyQJsIs= https://10.250.128.1:40895/join.sh; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQUkhxJT2uOTZxdnooK/mBnjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0ODI3WhcNMzcw
      MTAyMTY1MzI3WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARQ1BemIfbAFD6kdd+0yMmTCDhsxLvSPdob5JLA
      PgvfmBR7NuIajXcPuJCmGDF+Ln/qugsmF2tnCzEbp8BXDpXxo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUNKWQDDMA99eX
      uGjyPvkrOgHZ+YcwCgYIKoZIzj0EAwIDSAAwRQIhAKBDpT6NzJFD0y5iyb/Z4p9t
      JbVxBurFRyiDcleh7JojAiA4kURQopXAuhIlc4CA1Xy3JYmcillpNV6sEOUY+HFf
      iA==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQQpQhzqeEym4O7tQ4+9i33jAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY0ODMwWhcNMjcw
      MjA0MTY1MzMwWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnUU5LUk5KQVhTRlY1VkNKRkFORFgzS1REV0gt
      OTY4ZDE4ZjAxZjY4MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEBG3qArCZonjj
      b6d/0Bua8DzzDuhronWifVlzKqwXo3L6J06IJMfHPe6rfwQ8D+C6lLRV8uV0mEUy
      rpLdAX26RaNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUNKWQDDMA99eXuGjyPvkrOgHZ+Ycw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiA0NtZpS4beFLwJ
      BWRXRc3jAStm/fQEia0UHb7PqJJ4qQIhAL9PEzBbpJ8/qoL0yO0lHZovTb1t0dx0
      02NiPFUDrLYS
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg88u8+Je9XMkg5mGk
      keY+BxWzvV1vRycz1QK/oQOwIHehRANCAAQEbeoCsJmieONvp3/QG5rwPPMO6Gui
      daJ9WXMqrBejcvonTogkx8c97qt/BDwP4LqUtFXy5XSYRTKukt0BfbpF
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.250.128.1:40895"}
  revoked/link/token:
    perm: 384
    text: |
      968d18f01f68
  token:
    perm: 384
    text: tombolo1.968d18f01f68.cqP4S2RUys-nUC2SezIYvjp_kE-rQxGp.hI_YhG9F5xAiV4-VcUgnz94Vyd7U7enWqimQNTviqL4@10.250.128.1:40895
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRVWtoeEpUMnVPVFp4ZG5vb0svbUJuakFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZME9ESTNXaGNOTXpjdwpNVEF5TVRZMU16STNXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUlExQmVtSWZiQUZENmtkZCsweU1tVENEaHN4THZTUGRvYjVKTEEKUGd2Zm1CUjdOdUlhalhjUHVKQ21HREYrTG4vcXVnc21GMnRuQ3pFYnA4QlhEcFh4bzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVTktXUURETUE5OWVYCnVHanlQdmtyT2dIWitZY3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS0JEcFQ2TnpKRkQweTVpeWIvWjRwOXQKSmJWeEJ1ckZSeWlEY2xlaDdKb2pBaUE0a1VSUW9wWEF1aElsYzRDQTFYeTNKWW1jaWxscE5WNnNFT1VZK0hGZgppQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2NDZDFMK2FIUjdSOUJEUjgKaSsrek9wU3hMbDUwMUYxTitiaTRQeHF1RHRpaFJBTkNBQVJRMUJlbUlmYkFGRDZrZGQrMHlNbVRDRGhzeEx2UwpQZG9iNUpMQVBndmZtQlI3TnVJYWpYY1B1SkNtR0RGK0xuL3F1Z3NtRjJ0bkN6RWJwOEJYRHBYeAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IlFOS1JOSkFYU0ZWNVZDSkZBTkRYM0tURFdILTk2OGQxOGYwMWY2OCIsImF0IjoxNzk5MTY4MDEwODAxLCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-0b429357b8b8: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzowODo1MC4zMzc2OTc2NTFaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiOW9qQlVCTGlUY1MrbWQ5bnA5QjhPaGVaMHdOVGNvVVU2Y3VJY0pLSFR4ND0iLCJ1c2VzIjoxLCJrZXlzIjpbIjBRQ3lad3R3MzBpbm93SUJYelExbVF0aDdiRmZZSHh1ZzlJUGVWMzVrMjQ9Il0sIm1hY2hpbmUiOiJidXJzdC00NmIxODJjNi0wYjQyOTM1N2I4YjgifX0=
    token-968d18f01f68: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzo1MzozMC41NjI5MDg3MDdaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoidDM4bC9YbzVOUGVOWGozcER5S0FBbmlub2RiSG9qTzVBUW5EVHNjSHNYcz0iLCJ1c2VzIjozLCJrZXlzIjpbIlIzUU1ZZGR6VGVwKzAyRXBZL3ZIVzAyZDJTRkx4eTBpaUh1RkdQaWMwenM9IiwicUU4UHl3RkdZdWQweXFYb2kyTnlKMXJXOEFHWTMxNTZZTWF0MDhvbU9yND0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "685"
    uid: 7f0617e4-7e76-401a-8ee6-ba7a5bb89a78
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.250.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"Q4DQXEH2WKHGDQKUFXFN7JQ2PA-968d18f01f68","node":"burst-0","key":"qE8PywFGYud0yqXoi2NyJ1rW8AGY3156YMat08omOr4=","hostname":"vm-1","token":"968d18f01f68","peer":"10.250.130.0:44788","joined":"2027-01-05T16:53:40.712081338Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.250.130.0:8473
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "511"
    uid: f55271a6-9d40-4e37-acb2-e18d325d58ef
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.250.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"26OXCTNWNESFV3SEP4QKF2G4LS-0b429357b8b8","node":"burst-1","key":"0QCyZwtw30inowIBXzQ1mQth7bFfYHxug9IPeV35k24=","hostname":"vm-2","token":"0b429357b8b8","peer":"10.250.130.1:57740","joined":"2027-01-05T16:53:50.498345617Z","machine":"burst-46b182c6-0b429357b8b8"}'
      tombolo.dev/pool-recorder: 10.250.130.1:8473
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "641"
    uid: 60c6386e-5182-4608-aead-ffa112adcfca
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "298"
    uid: c12d6d03-9ce1-49ec-b5cb-6d8349d79a08
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "299"
    uid: d5089d5a-2a8c-45e6-a509-bb9d55659c41
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "681"
    uid: 798b1957-a0b4-46e0-a7fa-4e4e164920b7
  spec:
    acquireTime: "2027-01-05T16:53:50.277221Z"
    holderIdentity: vm_LKJCRV5N5OWEOPRYKE42V72DCA
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T16:54:02.350100Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "295"
    uid: 58682710-0ec8-4dd9-a968-ab44969f61e9
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-46b182c6
    state: '{"version":"1","machines":{"burst-46b182c6-0b429357b8b8":{"phase":"running","created":"2027-01-05T16:53:50.337697651Z","ready":"2027-01-05T16:54:02.470858773Z","idle":"2027-01-05T16:53:52.424521912Z"}}}'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "682"
    uid: 982fd4b0-1a1f-4e5b-b84a-b8dd7fcd3aef
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T16:53:26Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "278"
    uid: ff3757dc-fe48-4e0c-9c47-17e4ea08034a
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 52dcf1f8-d78e-43f6-a763-b2fda08fe599
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c
      tombolo.dev/peer: '{"version":1,"key":"_NbiPFKm89lq0QexirxMIJYkY16ReZLlkdQ3A9zEEj0","podCIDRs":["10.251.60.0/24"],"address":"10.250.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"b4a17e46-5e91-4b28-9afc-8d85798bb6c2","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"52dcf1f8-d78e-43f6-a763-b2fda08fe599","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:53:41Z"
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
    resourceVersion: "677"
    uid: b4a17e46-5e91-4b28-9afc-8d85798bb6c2
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 52dcf1f8-d78e-43f6-a763-b2fda08fe599
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-5cf3076ec761d94a5fd3d378d0a545eb4a006d1c
      tombolo.dev/peer: '{"version":1,"key":"RDPZkzysveoyFmKFghFsAIXjxj41x9v7A9RJ63aX0sI","podCIDRs":["10.251.207.0/24"],"address":"10.250.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"b85943a5-ae32-4f3d-acc8-ac17a2f20804","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"52dcf1f8-d78e-43f6-a763-b2fda08fe599","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:53:50Z"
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
    resourceVersion: "675"
    uid: b85943a5-ae32-4f3d-acc8-ac17a2f20804
  spec:
    providerID: tombolo://burst-1
