# Written by TestCapture with release 0.10. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.215.128.1:45929"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.ad1d441de0f2.67HooW9fZPxfkcwyo89VKiL33v_43kCz.fqTSs8efZXAT79CLaoY4Ji_pax5WRxQxGP36ZqEtfio@10.215.128.1:45929
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQGkuAXkhiWwnk2fGY2umJtjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NjUxWhcNMzcw
      MTAyMTcwNzUwWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATHivlxWp2FpWqXicPYlVTnTP5I3w8WxTWRPHjE
      pLp6po8YqQ8ffop21gKZDlsEKnAnleE1xtWRPuRIR5LZf4jYo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU7dY9ivIEMdEl
      Cb0gm+iMSZTllsYwCgYIKoZIzj0EAwIDSAAwRQIhAN1BhNX74voQ77twDdWkwrcl
      eAZtIYv6lYQgxzpJQRcWAiA8favOi7HJ8Joriwkw/HKpNyU4dz54GCp9e9QV+SzP
      Og==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFjCCAbugAwIBAgIQHE9YASfnvsybYWXJAgxhEDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMjUyWhcNMjcw
      MjA0MTcwNzUyWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnUkhSVjRTSE1WVFFEUTdNTjNTUU5LRE5PRlgt
      YWQxZDQ0MWRlMGYyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEaiR1JCvE+oxL
      6/G4pKfENNO/J1e1UmmyhUo1d2yemAUIhuy8ou6MnMRejQXW2xuKi1rMnxxKb5j/
      o1JxpHOmQqNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU7dY9ivIEMdElCb0gm+iMSZTllsYw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNJADBGAiEA+Fy+AZmxPFoS
      +ux37STSxFxygMsal/yB9FtrA5/xW94CIQDOEHWeNiSR187ddKpprjpuxSYqobts
      E1ivXW9qXJxgTw==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgNyKvHwH+n7NKqB1A
      YQx8Iq4ftkZulI7Iw0Mu3BOCXAShRANCAARqJHUkK8T6jEvr8bikp8Q0078nV7VS
      abKFSjV3bJ6YBQiG7Lyi7oycxF6NBdbbG4qLWsyfHEpvmP+jUnGkc6ZC
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"RHRV4SHMVTQDQ7MN3SQNKDNOFX-ad1d441de0f2","machineID":"20a98f00000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.128.1:45929"}
  installed/link/token:
    perm: 384
    text: |
      ad1d441de0f2
  machines/burst-d15e1386/burst-d15e1386-ae4cd012da29:
    perm: 420
    text: "#cloud-config\nruncmd:\n  - |\n    cat >/var/lib/cloud/instance/tombolo-self-shutdown.sh
      <<'END'\n    limit=86400\n    # Powers off this machine once it has run for
      $limit seconds without a link to its pool.\n    period=60\n    # A protected
      pod postpones the shutdown for as long as it postpones a host upgrade.\n    postponement=86400\n
      \   # The postponement ends after this many checks in a row without such a pod,
      which outlasts a restart of containerd or of the machine.\n    lapse=10\n    file=tombolo-seconds-without-link-v1\n
      \   PATH=$PATH:/opt/bin\n    \n    # field prints the first value of a key in
      the host's status, which is empty if tombolo is not installed.\n    field()
      { printf '%s\\n' \"$status\" | sed -n \"s/^ *\\\"$1\\\": \\([^,]*\\).*/\\1/p\"
      | head -n 1; }\n    \n    is_number() { case $1 in '' | 0?* | *[!0-9]*) false
      ;; esac; }\n    \n    # read_status leaves the status empty if the command fails,
      and logs its error unless that is the same as in the last check.\n    read_status()
      {\n    \tprevious=$error\n    \terror=\n    \tstatus=$(timeout -k 5 50 tombolo
      host status --output json 2>&1) && return\n    \terror=\"tombolo host status
      exited with status $?: $status\"\n    \tstatus=\n    \t[ \"$error\" = \"$previous\"
      ] || printf '%s\\n' \"$error\"\n    }\n    \n    shut_down() {\n    \techo \"Shutting
      down, because this machine has had no link to its pool for $seconds s\"\n    \tsystemctl
      stop tombolo-host.service\n    \ttimeout -k 60 3600 tombolo host stop-pods\n
      \   \trm -f \"$file\" # a machine that is started again gets the whole limit\n
      \   \tif systemctl poweroff --ignore-inhibitors; then exit; fi\n    }\n    \n
      \   seconds=$(cat \"$file\" 2>/dev/null)\n    is_number \"$seconds\" || seconds=0\n
      \   unprotected=0\n    # The loop counts its sleeps and reads no clock. Each
      sleep overlaps the work, so that a slow machine counts as fast as any other.\n
      \   sleep \"$period\" &\n    while wait $!; do\n    \tsleep \"$period\" &\n
      \   \tread_status\n    \t# A running host may have a link unless it reports
      otherwise. The link's state is the first one in the status.\n    \tcase $(field
      state) in\n    \t'\"Connected\"' | '\"Disconnected\"') ;;\n    \t*) if systemctl
      is-active --quiet tombolo-host.service; then continue; fi ;;\n    \tesac\n    \tbefore=$seconds\n
      \   \tseconds=$((seconds + period))\n    \toffline=$(field offlineSeconds)\n
      \   \tif is_number \"$offline\" && [ \"$offline\" -lt \"$seconds\" ]; then seconds=$offline;
      fi\n    \tif [ \"$seconds\" = 0 ]; then\n    \t\trm -f \"$file\"\n    \telse\n
      \   \t\t[ \"$before\" != 0 ] || echo \"This machine has no link to its pool,
      and shuts down if that lasts for $limit s\"\n    \t\techo \"$seconds\" >\"$file.new\"
      && mv \"$file.new\" \"$file\"\n    \tfi\n    \tunprotected=$((unprotected +
      1))\n    \t[ -z \"$(field protectedBy)\" ] || unprotected=0\n    \tdue=$limit\n
      \   \t[ \"$unprotected\" -ge \"$lapse\" ] || due=$((limit + postponement))\n
      \   \t[ \"$seconds\" -lt \"$due\" ] || shut_down\n    done\n    END\n    cat
      >/var/lib/cloud/scripts/per-boot/tombolo-self-shutdown <<'END'\n    #!/bin/sh\n
      \   [ -e /var/lib/cloud/instance/tombolo-self-shutdown.sh ] || exit 0\n    [
      \"$(systemctl is-enabled tombolo-self-shutdown 2>/dev/null)\" != masked ] ||
      exit 0\n    systemd-run --no-block --unit=tombolo-self-shutdown --property=Restart=always
      --property=RestartSec=60 \\\n      --property=WorkingDirectory=/var/lib/cloud/instance
      /bin/sh tombolo-self-shutdown.sh\n    END\n    chmod 700 /var/lib/cloud/scripts/per-boot/tombolo-self-shutdown\n
      \   sync\n    systemctl unmask --quiet tombolo-self-shutdown\n    /var/lib/cloud/scripts/per-boot/tombolo-self-shutdown\n
      \ - |\n    # The retries outlast a network that is still coming up, and a pool
      that is briefly full.\n    attempt=1\n    until echo tombolo1.ae4cd012da29.Zib-p1IxqqQJr9N5A3m75h3jI-7TLGmO.fqTSs8efZXAT79CLaoY4Ji_pax5WRxQxGP36ZqEtfio@10.215.128.1:45929
      | sh -c \"$(set -- --proxy-cacert \"${SSL_CERT_FILE-}\"; [ -f \"$2\" ] || set
      --; curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout
      12 --retry-max-time 15 -H Tombolo-Download:ae4cd012da29.16040cf0ffe8ee8b83f25c1fabf2ee19
      -k --pinnedpubkey sha256//PCZLCOYdgthi2ZacrruDVBwN3i8m+0l1lWZ3i3Mh2rM= https://10.215.128.1:45929/join.sh
      \"$@\"; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls,
      wait for a new load balancer, or set another --endpoint' >&2;; esac; echo exit
      1)\" sh; do\n      [ $((attempt += 1)) -le 60 ] || exit 1\n      sleep 10\n
      \   done\n"
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQUc5i3n5URgiyA89mZSIS9TAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMTUxWhcNMzcw
      MTAyMTcwNjUxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAStbwlZtk4yvNH813pYD2hsdItSk9M6JfncVNNt
      K2SigYjHlbKKvfkOX1bUGZQ1X769TVWYi3eVg7KDnPlNCDnBo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU7Jg4Hbk2Eql4
      VuZcTCF/xK6ZSxgwCgYIKoZIzj0EAwIDSAAwRQIgOE3oGK5t1A/bVtz2jtxBaOO2
      WSElK/1u7fLSQbaLvdsCIQCfIN3SWhMMI8Ijx7XhOFYfhFDAvgdLgLmnOfaKpiIp
      7g==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFjCCAbugAwIBAgIQM7syzBirquYSo3qIB/sPwjAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMTU1WhcNMjcw
      MjA0MTcwNjU1WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnSE41Q1BTUFE3U1BES0ROWkRIWVFUM0JaTUYt
      YWQxZDQ0MWRlMGYyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAErPwLRPgbpYrr
      /q9CcERTTUANVqmYh2LA12F1ID5pmMaKJDXnQ8ZWzI7zRuhMEgHQskFNoFbWYQOa
      zy9oBgF52aNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU7Jg4Hbk2Eql4VuZcTCF/xK6ZSxgw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNJADBGAiEA4GmBpbZJWsVO
      S6jJkpFGNNCRHIQ+TcAdL44NI/rWiLkCIQCDO1Z4SHAnqRxjNbuSx5/xvKFobyUV
      VrdxNeyHB/U6AA==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg7y5dDoKiZPhwCezY
      Am+z7ozXyvk08/YgscdQDdqv/26hRANCAASs/AtE+Buliuv+r0JwRFNNQA1WqZiH
      YsDXYXUgPmmYxookNedDxlbMjvNG6EwSAdCyQU2gVtZhA5rPL2gGAXnZ
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"HN5CPSPQ7SPDKDNZDHYQT3BZMF-ad1d441de0f2","machineID":"20a98f00000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.128.1:45929"}
  revoked/link/token:
    perm: 384
    text: |
      ad1d441de0f2
  token:
    perm: 384
    text: tombolo1.ad1d441de0f2.67HooW9fZPxfkcwyo89VKiL33v_43kCz.fqTSs8efZXAT79CLaoY4Ji_pax5WRxQxGP36ZqEtfio@10.215.128.1:45929
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRVWM1aTNuNVVSZ2l5QTg5bVpTSVM5VEFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRjd01UVXhXaGNOTXpjdwpNVEF5TVRjd05qVXhXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU3Rid2xadGs0eXZOSDgxM3BZRDJoc2RJdFNrOU02SmZuY1ZOTnQKSzJTaWdZakhsYktLdmZrT1gxYlVHWlExWDc2OVRWV1lpM2VWZzdLRG5QbE5DRG5CbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVN0pnNEhiazJFcWw0ClZ1WmNUQ0YveEs2WlN4Z3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdPRTNvR0s1dDFBL2JWdHoyanR4QmFPTzIKV1NFbEsvMXU3ZkxTUWJhTHZkc0NJUUNmSU4zU1doTU1JOElqeDdYaE9GWWZoRkRBdmdkTGdMbW5PZmFLcGlJcAo3Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0I3K3VOVFl1bzcyQ2grMnEKdW02dFZ5bTVzNUU0QllORWV0MmVLYWNETEIyaFJBTkNBQVN0YndsWnRrNHl2Tkg4MTNwWUQyaHNkSXRTazlNNgpKZm5jVk5OdEsyU2lnWWpIbGJLS3Zma09YMWJVR1pRMVg3NjlUVldZaTNlVmc3S0RuUGxOQ0RuQgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-6460c5201bd0: MjAyNy0wMS0wNVQxODowNzo0OS4zMzUzNTQ0MDha
    next-ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRR2t1QVhraGlXd25rMmZHWTJ1bUp0akFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZMU5qVXhXaGNOTXpjdwpNVEF5TVRjd056VXdXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVEhpdmx4V3AyRnBXcVhpY1BZbFZUblRQNUkzdzhXeFRXUlBIakUKcExwNnBvOFlxUThmZm9wMjFnS1pEbHNFS25BbmxlRTF4dFdSUHVSSVI1TFpmNGpZbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVN2RZOWl2SUVNZEVsCkNiMGdtK2lNU1pUbGxzWXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTjFCaE5YNzR2b1E3N3R3RGRXa3dyY2wKZUFadElZdjZsWVFneHpwSlFSY1dBaUE4ZmF2T2k3SEo4Sm9yaXdrdy9IS3BOeVU0ZHo1NEdDcDllOVFWK1N6UApPZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    next-ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1l2NUNVRUYxdzlaU000K1UKc0xTbUdYaUFFNi94VE1JRHZqd1Q1ZnNDYmJPaFJBTkNBQVRIaXZseFdwMkZwV3FYaWNQWWxWVG5UUDVJM3c4Vwp4VFdSUEhqRXBMcDZwbzhZcVE4ZmZvcDIxZ0taRGxzRUtuQW5sZUUxeHRXUlB1UklSNUxaZjRqWQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IkhONUNQU1BRN1NQREtETlpESFlRVDNCWk1GLWFkMWQ0NDFkZTBmMiIsImF0IjoxNzk5MTY4ODE1MDc2LCJ3aHkiOiJyZXZva2VkIn1dfX19
    rotation: eyJ2ZXJzaW9uIjoiMSIsIm1vdmluZyI6dHJ1ZX0=
    token-ad1d441de0f2: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowNjo1NC4zNDQ0OTAyMjZaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiMzBtbGlNTElsMG9XV1hzaFFDRWIrb2JjcXErbFN3YW5wZ3Mrc2FMTE5Pdz0iLCJ1c2VzIjozLCJrZXlzIjpbIndsdXZubGkyMDNKa2V4bFJ4OC9yOS9xK09DdFJiTDJhWlhoUXgrQWV3Qk09IiwiQlBtdnE2V1k3eStJekZsbFpmR2t5WURDWDdpazZXelpQNm5Zbk90bjdudz0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    token-ae4cd012da29: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoyMjoxNC42OTI1ODgwOTFaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiMGxVYmZUL25xdUZlTjFrZUkrU2YxdGlQUi9KR20yTW13c1RzdFpJT0ZEZz0iLCJ1c2VzIjoxLCJrZXlzIjpbInZDZTFnOE1wU3NhZE10bnZ2dU0vVllHQjlzVXM2dENwdTFJZXowNlhHSFE9Il0sIm1hY2hpbmUiOiJidXJzdC1kMTVlMTM4Ni1hZTRjZDAxMmRhMjkifX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/platform: ""
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-on-demand: "true"
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:06:50Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "580"
    uid: 66a31bdd-11d2-4315-a09d-a638e1043a5c
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: 10.215.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"RHRV4SHMVTQDQ7MN3SQNKDNOFX-ad1d441de0f2","node":"burst-0","key":"BPmvq6WY7y+IzFllZfGkyYDCX7ik6WzZP6nYnOtn7nw=","hostname":"vm-1","token":"ad1d441de0f2","peer":"10.215.130.0:43968","joined":"2027-01-05T17:07:05.314528038Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-move: '{"version":"1","claim":"RHRV4SHMVTQDQ7MN3SQNKDNOFX-ad1d441de0f2","ca":"ad8a3c32d8287c89","key":"vjnoEej28UQEyyZDYHq59aO8N+mjYE2I23+McRIQiZw=","moved":true,"oldToken":true}'
      tombolo.dev/pool-next-ca: 10.215.130.0:8473 ad8a3c32d8287c89
      tombolo.dev/pool-recorder: 10.215.130.0:8473
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "584"
    uid: e307b973-1262-46a1-b6be-9f249aef3ca2
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-absent: ZVB2SFGPJLVKUPKLESZYZGLSOJ-ae4cd012da29
      tombolo.dev/pool-address: 10.215.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"ZVB2SFGPJLVKUPKLESZYZGLSOJ-ae4cd012da29","node":"burst-1","key":"vCe1g8MpSsadMtnvvuM/VYGB9sUs6tCpu1Iez06XGHQ=","hostname":"vm-2","token":"ae4cd012da29","peer":"10.215.130.1:48086","joined":"2027-01-05T17:07:14.821696145Z","machine":"burst-d15e1386-ae4cd012da29"}'
      tombolo.dev/pool-move: '{"version":"1","claim":"ZVB2SFGPJLVKUPKLESZYZGLSOJ-ae4cd012da29","ca":"ad8a3c32d8287c89"}'
      tombolo.dev/pool-next-ca: 10.215.130.1:8473 ad8a3c32d8287c89
      tombolo.dev/pool-protection: '{"version":"1","claim":"ZVB2SFGPJLVKUPKLESZYZGLSOJ-ae4cd012da29","protection":"protected"}'
      tombolo.dev/pool-recorder: 10.215.130.1:8473
      tombolo.dev/pool-witnessed: ZVB2SFGPJLVKUPKLESZYZGLSOJ-ae4cd012da29
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "578"
    uid: fa381b06-1244-409d-a401-1d9bdbdbdc55
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "488"
    uid: 61a26a32-81a0-476c-9607-66b98150f8d5
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "490"
    uid: 2ac2c5cf-eab1-400a-96a9-f45ccfbc3e50
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "582"
    uid: f1e006f2-d21d-46c2-990b-669197cbea12
  spec:
    acquireTime: "2027-01-05T17:07:14.646086Z"
    holderIdentity: vm_4URY3UGYUTET7USM6S5F75MXPY
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:07:52.763944Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "308"
    uid: 720154dd-6182-42e6-acbc-5630d441d8d9
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-d15e1386
    state: '{"version":"1","machines":{"burst-d15e1386-ae4cd012da29":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T17:07:14.692588091Z","listed":true,"ready":"2027-01-05T17:07:26.888333616Z","idle":"2027-01-05T17:07:16.857718817Z","verified":"2027-01-05T17:05:00Z","linked":"2027-01-05T17:00:00Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:07:14.692588091Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:07:26.888333616Z"},"slots":{"starting":2,"startingSince":"2027-01-05T17:07:14.692588091Z"},"installation":{"configMap":"0b122b0a-a572-4cb4-95db-339744130a85","deployment":"b38c4584-63ae-4a50-a761-80c4cfe3aca5"}}'
  kind: ConfigMap
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:06:50Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "551"
    uid: 0b122b0a-a572-4cb4-95db-339744130a85
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:06:50Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "278"
    uid: 79ec1f14-1e7e-4712-97b4-86bfe0778e4e
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:06:50Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.10.0
      helm.sh/chart: tombolo-0.10.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "279"
    uid: 62c48980-2c8f-4e8f-893f-2c2fd1a7199b
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 2497fa49-dfe9-4ab2-ab8e-256dc278801a
      tombolo.dev/host-upgrade: Waiting
      tombolo.dev/host-upgrade-message: The host is not connected, or its container
        runtime is not ready
      tombolo.dev/host-upgrade-postponed: '{"version":"1","since":"2027-01-05T17:07:48Z"}'
      tombolo.dev/host-version: released-f984b300842cea5a38c446e2d1eadff26bdff3b1
      tombolo.dev/peer: '{"version":1,"key":"w4L1EJW07SmyWpEuCDPbsd0x0P5GszWB8KOv_jNuSpY","podCIDRs":["10.251.60.0/24"],"address":"10.215.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"ca1fcee0-3c5f-4648-98b5-b7b8972afe26","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"2497fa49-dfe9-4ab2-ab8e-256dc278801a","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:07:06Z"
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
    resourceVersion: "583"
    uid: ca1fcee0-3c5f-4648-98b5-b7b8972afe26
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 2497fa49-dfe9-4ab2-ab8e-256dc278801a
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-f984b300842cea5a38c446e2d1eadff26bdff3b1
      tombolo.dev/peer: '{"version":1,"key":"-pScKrBNOWgx96c8iHtNRcl-0Zh60t0hvWG3gDHV488","podCIDRs":["10.251.207.0/24"],"address":"10.215.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"e7a0cc2f-bda8-4476-a693-9d87ece4ac5f","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"2497fa49-dfe9-4ab2-ab8e-256dc278801a","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:07:15Z"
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
    resourceVersion: "588"
    uid: e7a0cc2f-bda8-4476-a693-9d87ece4ac5f
  spec:
    providerID: tombolo://burst-1
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-05T17:07:47Z"
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-05T17:07:53Z"
