# Written by TestCapture with release 0.5. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.226.128.1:39523"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.b796a4796ac4.RYSAmwQO_hSMW-2lnhpUagYqStQ2VLhx.pxVza3c_AnEzgdUK-RkyaD405J4gx1RlqdVNPlouems@10.226.128.1:39523
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQLDPsP+NRQIaY+NYDdZZbNTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMDEyWhcNMzcw
      MTAyMTcwNTEyWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAASfFzk3GpqZ/E6ZNNn5hFs2U60s9hcE8Q+v+40G
      wG3MGHEKo+AXtlKDtcs9fIeG8bBEL2j8ZIcnGm5kBAEV9BEso0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUSDWGtK9Zowb7
      RgIL7j/ts7irP2UwCgYIKoZIzj0EAwIDSAAwRQIgWFiy850LwjvPyDVjNhqGP8Ge
      LlAellf9gXQm/igqNGMCIQCUrj9xt2FzYcbjp0gvUcMlvTPEqZw+qBxbUu9ShdRc
      og==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICEzCCAbqgAwIBAgIPUmQ95nKHJK+INMw/PkQ+MAoGCCqGSM49BAMCMB0xGzAZ
      BgNVBAMTEnRvbWJvbG8gcG9vbCBidXJzdDAeFw0yNzAxMDUxNzAwMjdaFw0yNzAy
      MDQxNzA1MjdaMIGPMRYwFAYDVQQKEw10b21ib2xvOmhvc3RzMTEwFAYDVQQLEw1s
      YWJlbCByYWNrPXI3MBkGA1UECxMSdG9tYm9sbzpwb29sOmJ1cnN0MRAwDgYDVQQD
      EwdidXJzdC0wMTAwLgYDVQQFEydZSURIM1BXN1lUUlZBSlFSNTdBSEdKN1FPMi1i
      Nzk2YTQ3OTZhYzQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAT47N+Gkoj5e7PQ
      1m2ZXRiTxxfd6IBdfSiZwqSiVVMpaX2JPmYhlFckllYnRX3NQkdMwcy1xwALn+1t
      71KNVraWo2owaDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUHAwEw
      DAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBRINYa0r1mjBvtGAgvuP+2zuKs/ZTAS
      BgNVHREECzAJggdidXJzdC0wMAoGCCqGSM49BAMCA0cAMEQCIEaeYwdtOCdPASFF
      /+uBRbuE54r404Izg6Ae5RNUY0vIAiAJnSKNJZbQrn6Vab4P2gstzssn6/EBC5l6
      tWPrp5Rxmw==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgM+wnVGSBW8NplwQt
      xL+f+y2llnx8hvD6eBmTMeqDhc2hRANCAAT47N+Gkoj5e7PQ1m2ZXRiTxxfd6IBd
      fSiZwqSiVVMpaX2JPmYhlFckllYnRX3NQkdMwcy1xwALn+1t71KNVraW
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"YIDH3PW7YTRVAJQR57AHGJ7QO2-b796a4796ac4","machineID":"6654c200000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.226.128.1:39523"}
  installed/link/token:
    perm: 384
    text: |
      b796a4796ac4
  machines/burst-b9e46885/burst-b9e46885-63ac17a2b281:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.63ac17a2b281.t1eJ70pUzLQcKg80Hy0bEAJBbZx3IWML.pxVza3c_AnEzgdUK-RkyaD405J4gx1RlqdVNPlouems@10.226.128.1:39523 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused -H Tombolo-Download:63ac17a2b281.d978bb8e8169b40821131835d293f0de -k --pinnedpubkey sha256//7eMOAeI0WWWQOesFZsWe2g20q3RBZjT9D0KApzRzzMs= https://10.226.128.1:39523/join.sh; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQLDPsP+NRQIaY+NYDdZZbNTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMDEyWhcNMzcw
      MTAyMTcwNTEyWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAASfFzk3GpqZ/E6ZNNn5hFs2U60s9hcE8Q+v+40G
      wG3MGHEKo+AXtlKDtcs9fIeG8bBEL2j8ZIcnGm5kBAEV9BEso0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUSDWGtK9Zowb7
      RgIL7j/ts7irP2UwCgYIKoZIzj0EAwIDSAAwRQIgWFiy850LwjvPyDVjNhqGP8Ge
      LlAellf9gXQm/igqNGMCIQCUrj9xt2FzYcbjp0gvUcMlvTPEqZw+qBxbUu9ShdRc
      og==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFDCCAbugAwIBAgIQZ8UHavGIMmqdpD6dmEKovTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMDE3WhcNMjcw
      MjA0MTcwNTE3WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnRVpMNVlVNUpDU0o3VFdDNFFXTkM3Slk1VEst
      Yjc5NmE0Nzk2YWM0MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEXJ7YhHlTtjVN
      ozui2NL7eNx8vpwZwC+az6iX+xPfVAf8V1PKaqIGlsZMXrE+FDGT0I9O++3R9zL4
      pOoJs6Xa+KNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUSDWGtK9Zowb7RgIL7j/ts7irP2Uw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBEAiA6pJ9CaUiXhSM/
      ktOkTScKjC2Zu96yop72dUDkSpII4wIgY5P3AKFlqcZvsC3m9gdFMBAo0Q666RzL
      sydw6QqLdpc=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgtK9SwMHHdDgg1Jlh
      /2IF+vSnG7WsuWMFQ5mEDn7aOcehRANCAARcntiEeVO2NU2jO6LY0vt43Hy+nBnA
      L5rPqJf7E99UB/xXU8pqogaWxkxesT4UMZPQj0777dH3Mvik6gmzpdr4
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"EZL5YU5JCSJ7TWC4QWNC7JY5TK-b796a4796ac4","machineID":"6654c200000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.226.128.1:39523"}
  revoked/link/token:
    perm: 384
    text: |
      b796a4796ac4
  token:
    perm: 384
    text: tombolo1.b796a4796ac4.RYSAmwQO_hSMW-2lnhpUagYqStQ2VLhx.pxVza3c_AnEzgdUK-RkyaD405J4gx1RlqdVNPlouems@10.226.128.1:39523
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRTERQc1ArTlJRSWFZK05ZRGRaWmJOVEFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRjd01ERXlXaGNOTXpjdwpNVEF5TVRjd05URXlXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU2ZGemszR3BxWi9FNlpOTm41aEZzMlU2MHM5aGNFOFErdis0MEcKd0czTUdIRUtvK0FYdGxLRHRjczlmSWVHOGJCRUwyajhaSWNuR201a0JBRVY5QkVzbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVU0RXR3RLOVpvd2I3ClJnSUw3ai90czdpclAyVXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdXRml5ODUwTHdqdlB5RFZqTmhxR1A4R2UKTGxBZWxsZjlnWFFtL2lncU5HTUNJUUNVcmo5eHQyRnpZY2JqcDBndlVjTWx2VFBFcVp3K3FCeGJVdTlTaGRSYwpvZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0Z1cloxVCtYSHJhV1V6engKd3Y1RUtKVmJiUWs0Mlh2OUdRcGR1dDRudTR1aFJBTkNBQVNmRnprM0dwcVovRTZaTk5uNWhGczJVNjBzOWhjRQo4USt2KzQwR3dHM01HSEVLbytBWHRsS0R0Y3M5ZkllRzhiQkVMMmo4WkljbkdtNWtCQUVWOUJFcwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-892009f2bf4f: MjAyNy0wMS0wNVQxODowNTo1OS43MjM0Njc5Mzda
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IkVaTDVZVTVKQ1NKN1RXQzRRV05DN0pZNVRLLWI3OTZhNDc5NmFjNCIsImF0IjoxNzk5MTY4NzE2OTUyLCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-63ac17a2b281: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoyMDozNy4xMzc2MzQwNzJaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoibUJyMHdaNDMvQmU3UWM0OUc0S1RFRDlJY3pZUTZ3THlxbUpIV0ZkUWxQaz0iLCJ1c2VzIjoxLCJrZXlzIjpbIk0rMnd6MTFhTTl4WWZtYk02Y1BqS2N6TWdjSFdDVUdwc1I2WDlTVmd2MW89Il0sIm1hY2hpbmUiOiJidXJzdC1iOWU0Njg4NS02M2FjMTdhMmIyODEifX0=
    token-b796a4796ac4: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowNToxNi43MTc5NjYyNDVaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoid082SHpnelhTYTNsM2U4NUJCZ1paRkdoVVBad012QkFvZjhsN0NXVU9VTT0iLCJ1c2VzIjozLCJrZXlzIjpbInBGRkJHY2JwVXlERTg2emVIOXVFT0xLTGtQKzFFYmU4TWxuYUV1ZzM0Nkk9IiwiZjBxMmNtOTJaKzM4VmhoUWF3cldCNTIySE95ckdWMll6ZDQrWE1xQmJVWT0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "756"
    uid: 775376d2-194c-40df-9a3c-a0a450c6106d
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.226.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"YIDH3PW7YTRVAJQR57AHGJ7QO2-b796a4796ac4","node":"burst-0","key":"f0q2cm92Z+38VhhQawrWB522HOyrGV2Yzd4+XMqBbUY=","hostname":"vm-1","token":"b796a4796ac4","peer":"10.226.130.0:38904","joined":"2027-01-05T17:05:27.50532009Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.226.130.0:8473
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "523"
    uid: 00547ae8-79d8-46b9-a1ed-a4039c3e8d71
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.226.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"I2IIMB2FCMUWM7PXHESQVRCFJ6-63ac17a2b281","node":"burst-1","key":"M+2wz11aM9xYfmbM6cPjKczMgcHWCUGpsR6X9SVgv1o=","hostname":"vm-2","token":"63ac17a2b281","peer":"10.226.130.1:53106","joined":"2027-01-05T17:05:37.272312482Z","machine":"burst-b9e46885-63ac17a2b281"}'
      tombolo.dev/pool-recorder: 10.226.130.1:8473
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "663"
    uid: 7b553dc4-0d1e-40ff-8d75-04c2a5ddff0b
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "318"
    uid: 03acb8cf-23e9-4413-a708-b964407ea5ef
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "319"
    uid: 710e789f-7e8c-4244-80a5-53f0f5f9625c
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "753"
    uid: 3aed0a12-e37b-4bb4-82f6-01cf75ff4924
  spec:
    acquireTime: "2027-01-05T17:05:37.081693Z"
    holderIdentity: vm_J26BQT4D2VX6O6RYZECVXUPZJS
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:05:59.145331Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "315"
    uid: 14f9207e-f297-437f-9593-00cca77c36f9
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-b9e46885
    state: '{"version":"1","machines":{"burst-b9e46885-63ac17a2b281":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T17:05:37.137634072Z","listed":true,"ready":"2027-01-05T17:05:49.224388796Z","idle":"2027-01-05T17:05:39.200278052Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:05:37.137634072Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:05:49.224388796Z"}}'
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "754"
    uid: b24dd76e-a4f1-4f9d-8140-f019ccb25a46
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "293"
    uid: 59c8bfc8-fa9d-4ce3-874c-aebd83c06286
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:05:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.5.0
      helm.sh/chart: tombolo-0.5.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "294"
    uid: ae049358-4dc5-425a-a9db-98fdc708c590
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284
      tombolo.dev/peer: '{"version":1,"key":"W-5-24uQcpxt5gVGB6T1qHgIxcz6S8bLib2YzAXgJM0","podCIDRs":["10.251.60.0/24"],"address":"10.226.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"930c2131-e45f-489b-9744-41d9ae840ddc","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"eebce637-0992-418d-8be7-ad53b75b7529","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:28Z"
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
    resourceVersion: "657"
    uid: 930c2131-e45f-489b-9744-41d9ae840ddc
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: eebce637-0992-418d-8be7-ad53b75b7529
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e6f1f6ece9ca3e39f46f76cf239f893b35e32284
      tombolo.dev/peer: '{"version":1,"key":"_Yn8TjgWS2J595sZ4S7k7mvDOyfmkKNTIf7XhlRWC0w","podCIDRs":["10.251.207.0/24"],"address":"10.226.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"b56235bf-ed23-4b4d-8637-8db0ba21eadb","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"eebce637-0992-418d-8be7-ad53b75b7529","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:05:37Z"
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
    resourceVersion: "738"
    uid: b56235bf-ed23-4b4d-8637-8db0ba21eadb
  spec:
    providerID: tombolo://burst-1
