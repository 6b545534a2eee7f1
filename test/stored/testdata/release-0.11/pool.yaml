# Written by TestCapture with release 0.11. Never edit or regenerate this file.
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
      # If /etc/tombolo/policy.yaml exists, it restricts what pods may do to this machine (docs/host-policy.md).
      # Settings for /etc/tombolo/environment:
      #   TOMBOLO_NODE_NAME=edge-1     accept only this node; by default, the name that "tombolo pki host" put into host.crt
      #   TOMBOLO_OFFLINE_MAX=168h     restart containers and pods for this long while the node is unreachable (docs/offline.md)
      #   TOMBOLO_ALLOW_UPGRADES=true  let the cluster replace the binary (docs/host-upgrades.md)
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
          "/opt/bin",
          "/etc/systemd/system-preset"
        ]
      }
  etc/tombolo/joined.env:
    perm: 384
    text: |
      # tombolo host join --install-service rewrites this file. Add your own settings to /etc/tombolo/environment.
      TOMBOLO_ALLOW_UPGRADES="true"
      TOMBOLO_ALLOW_UPGRADES_SET_BY="owner"
      TOMBOLO_CONNECT="10.238.128.1:41703"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.61693acbc9d2.NGQk6_QUPC6xbjFVh06kw1lImpdH4m6V.H4HvD6lR3zs-TU86RfmO6uXCM8N9okZtZ3vRuXRti7I@10.238.128.1:41703
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQV25V1otkcjSHdXXuhbbhtTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDA1NzQzWhcNMzcw
      MTA2MDExMzUxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARkSpjc37a57JEvAhr0lErmOjPX2LP3+XiMSkIp
      TrrJaNu/7KZV6niSlafU5zRsG2m0J+KCj7KspgMrkmOg0/70o0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU3h2+MnSR7a7R
      jx5UYWKnwwC6o94wCgYIKoZIzj0EAwIDSAAwRQIgX1bKxVedIaX10jPDXy0LJXkF
      LexS5X6Scs7n722FincCIQCuc7INTotOaLiwv062lr6bHN+Lauo2LTlpn/XPkM5K
      fA==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQI+XCbKom5QgMxriS/QVo/DAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwODUzWhcNMjcw
      MjA4MDExMzUzWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnTUE3WTNUNjdBWUpXUEFXMlNKTEgzN05LWkkt
      NjE2OTNhY2JjOWQyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE7MzZNvA8RBVF
      vNuzkSHJur2qg+fprbz+3ANNSRtGgQ4Uu5b9COhLGu+XPNwO7cgLcAAXG8Hdyk3R
      f6rfG9iJt6NqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU3h2+MnSR7a7Rjx5UYWKnwwC6o94w
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiEA0lQuqvOv/ZGu
      xhD5Tz8OUI5uO8XfsdCSBgedvyNPKd4CIGeSw1/GQtzWjkzHiQwD/mY9wSneFEvF
      Vt/e+D9LnMsB
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgc7hcKG0QC0nQtpTE
      5d/fqC20Kk4dLAS/Pi+mESkazj6hRANCAATszNk28DxEFUW827ORIcm6vaqD5+mt
      vP7cA01JG0aBDhS7lv0I6Esa75c83A7tyAtwABcbwd3KTdF/qt8b2Im3
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"MA7Y3T67AYJWPAW2SJLH37NKZI-61693acbc9d2","machineID":"41556900000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.238.128.1:41703"}
  installed/link/token:
    perm: 384
    text: |
      61693acbc9d2
  machine/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQbKD4AgcrH3a6JhcEPYXIeDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwMjQzWhcNMzcw
      MTA2MDEwNzQzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATW/tx6AQCcwrBQjSdT2eJwUBVZnKMM2S9uiJgC
      vd+YxoaOkvuAr40U2zMXdWCD2qGYxomQjzpx8jsRYfREDct7o0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU9eNOqqCPMeoe
      K2sibpXNnykxJ7swCgYIKoZIzj0EAwIDSAAwRQIgVskXWXfXNVymx7oi/rcLohPx
      b3EXHrKfdrCPQRfhP8QCIQDOKjX3czU5xAlRUBSMfzpTd0xPvbYczvwgZQdkYz+k
      cQ==
      -----END CERTIFICATE-----
  machine/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIB/jCCAaSgAwIBAgIQAQVS6fithQ0hVBtHKbA65jAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwNTU4WhcNMjcw
      MjA4MDExMDU4WjB5MRYwFAYDVQQKEw10b21ib2xvOmhvc3RzMRswGQYDVQQLExJ0
      b21ib2xvOnBvb2w6YnVyc3QxEDAOBgNVBAMTB2J1cnN0LTExMDAuBgNVBAUTJ00z
      WUVHTlhHS1lZSE40TEVZSUVSNjRZWE00LTdkOGQzNWQ3NDdkOTBZMBMGByqGSM49
      AgEGCCqGSM49AwEHA0IABJBya4S5YrUMdVc5T30ToK99EBCYpcgpA/gBaX15xKqS
      T+UBOirYM7q/DYoBbP7pT1X8O0s4k5/1ms6t9QnhUBKjajBoMA4GA1UdDwEB/wQE
      AwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQY
      MBaAFPXjTqqgjzHqHitrIm6VzZ8pMSe7MBIGA1UdEQQLMAmCB2J1cnN0LTEwCgYI
      KoZIzj0EAwIDSAAwRQIhANQHxJllqRsJPurU864/ov05KaAGeJDRbnKIukYZxNtx
      AiAWFDSm5GqAPT1az8pKK7ONloyQIQOryOwzjWoDgbpnVA==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgTOfkxxU/8YqhIcFp
      IjUpYQdfsQwnEVLD90VP3t0WtXWhRANCAASQcmuEuWK1DHVXOU99E6CvfRAQmKXI
      KQP4AWl9ecSqkk/lAToq2DO6vw2KAWz+6U9V/DtLOJOf9ZrOrfUJ4VAS
      -----END PRIVATE KEY-----
  machine/link/lock:
    perm: 384
  machine/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","machineID":"4155690000000000000000000000001f"}
  machine/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.238.128.1:41703"}
  machine/link/protection.json:
    perm: 384
    text: |
      {"version":1,"reason":"its Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled"}
  machine/link/token:
    perm: 384
    text: |
      7d8d35d747d9
  machines/burst-6ec6a23c/burst-6ec6a23c-7d8d35d747d9:
    perm: 420
    text: "#cloud-config-archive\n- filename: tombolo\n  content: |\n    #!/bin/sh\n
      \   cat >/var/lib/cloud/instance/tombolo-self-shutdown.sh <<'END'\n    limit=86400\n
      \   # Powers off this machine once it has run for $limit seconds without a link
      to its pool.\n    period=60\n    # A protected pod postpones the shutdown for
      as long as it postpones a host upgrade.\n    postponement=86400\n    # The postponement
      ends after this many checks in a row without such a pod, which outlasts a restart
      of containerd or of the machine.\n    lapse=10\n    file=tombolo-seconds-without-link-v1\n
      \   protected=tombolo-protected-v1\n    PATH=$PATH:/opt/bin\n    \n    # field
      prints the first value of a key in the host's status, which is empty if tombolo
      is not installed.\n    field() { printf '%s\\n' \"$status\" | sed -n \"s/^ *\\\"$1\\\":
      \\([^,]*\\).*/\\1/p\" | head -n 1; }\n    \n    is_number() { case $1 in ''
      | 0?* | *[!0-9]*) false ;; esac; }\n    \n    # read_status leaves the status
      empty if the command fails, and logs its error unless that is the same as in
      the last check.\n    read_status() {\n    \tprevious=$error\n    \terror=\n
      \   \tstatus=$(timeout -k 5 50 tombolo host status --output json 2>&1) && return\n
      \   \terror=\"tombolo host status exited with status $?: $status\"\n    \tstatus=\n
      \   \t[ \"$error\" = \"$previous\" ] || printf '%s\\n' \"$error\"\n    }\n    \n
      \   # is_protected remembers the protection in a file, which applies while the
      status is unreadable.\n    is_protected() {\n    \tif [ -n \"$(field protectedBecause)\"
      ]; then\n    \t\t[ -e \"$protected\" ] || true >\"$protected\"\n    \t\treturn
      0\n    \tfi\n    \t[ -z \"$status\" ] || rm -f \"$protected\"\n    \t[ -e \"$protected\"
      ]\n    }\n    \n    shut_down() {\n    \techo \"Shutting down, because this
      machine has had no link to its pool for $seconds s\"\n    \tsystemctl stop tombolo-host.service\n
      \   \ttimeout -k 60 3600 tombolo host stop-pods\n    \trm -f \"$file\" # a machine
      that is started again gets the whole limit\n    \tif systemctl poweroff --ignore-inhibitors;
      then exit; fi\n    }\n    \n    seconds=$(cat \"$file\" 2>/dev/null)\n    is_number
      \"$seconds\" || seconds=0\n    unprotected=0\n    # The loop counts its sleeps
      and reads no clock. Each sleep overlaps the work, so that a slow machine counts
      as fast as any other.\n    sleep \"$period\" &\n    while wait $!; do\n    \tsleep
      \"$period\" &\n    \tread_status\n    \tif is_protected; then\n    \t\tseconds=0\n
      \   \t\trm -f \"$file\"\n    \t\tcontinue\n    \tfi\n    \t# A running host
      may have a link unless it reports otherwise. The link's state is the first one
      in the status.\n    \tcase $(field state) in\n    \t'\"Connected\"' | '\"Disconnected\"')
      ;;\n    \t*) if systemctl is-active --quiet tombolo-host.service; then continue;
      fi ;;\n    \tesac\n    \tbefore=$seconds\n    \tseconds=$((seconds + period))\n
      \   \toffline=$(field offlineSeconds)\n    \tif is_number \"$offline\" && [
      \"$offline\" -lt \"$seconds\" ]; then seconds=$offline; fi\n    \tif [ \"$seconds\"
      = 0 ]; then\n    \t\trm -f \"$file\"\n    \telse\n    \t\t[ \"$before\" != 0
      ] || echo \"This machine has no link to its pool, and shuts down if that lasts
      for $limit s\"\n    \t\techo \"$seconds\" >\"$file.new\" && mv \"$file.new\"
      \"$file\"\n    \tfi\n    \tunprotected=$((unprotected + 1))\n    \t[ -z \"$(field
      protectedBy)\" ] || unprotected=0\n    \tdue=$limit\n    \t[ \"$unprotected\"
      -ge \"$lapse\" ] || due=$((limit + postponement))\n    \t[ \"$seconds\" -lt
      \"$due\" ] || shut_down\n    done\n    END\n    cat >/var/lib/cloud/scripts/per-boot/tombolo-self-shutdown
      <<'END'\n    #!/bin/sh\n    [ -e /var/lib/cloud/instance/tombolo-self-shutdown.sh
      ] || exit 0\n    [ \"$(systemctl is-enabled tombolo-self-shutdown 2>/dev/null)\"
      != masked ] || exit 0\n    systemd-run --no-block --unit=tombolo-self-shutdown
      --property=Restart=always --property=RestartSec=60 \\\n      --property=WorkingDirectory=/var/lib/cloud/instance
      /bin/sh tombolo-self-shutdown.sh\n    END\n    chmod 700 /var/lib/cloud/scripts/per-boot/tombolo-self-shutdown\n
      \   sync\n    systemctl unmask --quiet tombolo-self-shutdown\n    /var/lib/cloud/scripts/per-boot/tombolo-self-shutdown\n
      \   mkdir -p /etc/systemd/system/tombolo-pool.service.d\n    cat >/etc/systemd/system/tombolo-pool.service.d/autoscaled.conf
      <<'END'\n    # Installed by the user data of tombolo autoscale. The machine's
      token is spent, so it leaves only at a power-off, and never joins again.\n    #
      A stopped host process cannot terminate pods. tombolo-self-shutdown stops it
      before it powers the machine off.\n    [Service]\n    ExecStart=\n    ExecStart=rm
      -f /etc/tombolo/pool-token\n    ExecStop=\n    ExecStop=-/bin/sh -c 'PATH=$$PATH:/opt/bin;
      \\\n      case $$(systemctl list-jobs --full --no-legend) in *\" poweroff.target
      \"* | *\" halt.target \"*) ;; *) exit 0 ;; esac; \\\n      systemctl is-active
      --quiet tombolo-host.service || exit 0; \\\n      tombolo host leave --unless-protected
      --timeout ${LEAVE_TIMEOUT}'\n    END\n    # The retries outlast a network that
      is still coming up, and a pool that is briefly full.\n    attempt=1\n    until
      echo tombolo1.7d8d35d747d9.fz8z36oifRgPTWu42xg3SYhP5DLGS6Kf.H4HvD6lR3zs-TU86RfmO6uXCM8N9okZtZ3vRuXRti7I@10.238.128.1:41703
      | sh -c \"$(set -- --proxy-cacert \"${SSL_CERT_FILE-}\"; [ -f \"$2\" ] || set
      --; curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout
      12 --retry-max-time 15 -H Tombolo-Download:7d8d35d747d9.9c0f4f4541c9e8343bbdd37c84c97668
      -k --pinnedpubkey sha256//qE2aG3ydvGyVyUc9MRUDBdNI1AXYkoIm+STgpggvB8c= https://10.238.128.1:41703/join.sh
      \"$@\"; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls,
      wait for a new load balancer, or set another --endpoint' >&2;; (90) echo 'Error:
      the pool has another key, probably after a rotation of its CA: create a new
      token' >&2;; esac; echo exit 1)\" sh --leave-on-shutdown; do\n      [ $((attempt
      += 1)) -le 60 ] || exit 1\n      sleep 10\n    done\n"
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQbKD4AgcrH3a6JhcEPYXIeDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwMjQzWhcNMzcw
      MTA2MDEwNzQzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATW/tx6AQCcwrBQjSdT2eJwUBVZnKMM2S9uiJgC
      vd+YxoaOkvuAr40U2zMXdWCD2qGYxomQjzpx8jsRYfREDct7o0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU9eNOqqCPMeoe
      K2sibpXNnykxJ7swCgYIKoZIzj0EAwIDSAAwRQIgVskXWXfXNVymx7oi/rcLohPx
      b3EXHrKfdrCPQRfhP8QCIQDOKjX3czU5xAlRUBSMfzpTd0xPvbYczvwgZQdkYz+k
      cQ==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQbQOIFprmI+/7uC/QYh82xDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwMzI1WhcNMjcw
      MjA4MDEwODI1WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnWVVKTEZXNUI3RVJDSkRINlIzVklOWjVESzYt
      NjE2OTNhY2JjOWQyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEv47pWG4WsJkT
      z4vs5c7boDlP14lj1f5OKczetU3FZMKZKh5wL1ARQ6IwRrW19go+5phUcwtz3J7N
      Zd5TqkXULKNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU9eNOqqCPMeoeK2sibpXNnykxJ7sw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiEAk/Q+VpRZcH0E
      xyJ72lyh/STObPaJY2kahwjkXCVyr54CIHSCtXQgQ3E0t/h6Q8Rz3ioql7EqHz+/
      wflIl4zWH2l8
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgnuFodMSoNCXSTT0h
      BRNZdge9xmxkPmgUhg7F5DJ8oO6hRANCAAS/julYbhawmRPPi+zlztugOU/XiWPV
      /k4pzN61TcVkwpkqHnAvUBFDojBGtbX2Cj7mmFRzC3Pcns1l3lOqRdQs
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"YUJLFW5B7ERCJDH6R3VINZ5DK6-61693acbc9d2","machineID":"41556900000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.238.128.1:41703"}
  revoked/link/token:
    perm: 384
    text: |
      61693acbc9d2
  token:
    perm: 384
    text: tombolo1.61693acbc9d2.NGQk6_QUPC6xbjFVh06kw1lImpdH4m6V.H4HvD6lR3zs-TU86RfmO6uXCM8N9okZtZ3vRuXRti7I@10.238.128.1:41703
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRYktENEFnY3JIM2E2SmhjRVBZWEllREFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEE1TURFd01qUXpXaGNOTXpjdwpNVEEyTURFd056UXpXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVFcvdHg2QVFDY3dyQlFqU2RUMmVKd1VCVlpuS01NMlM5dWlKZ0MKdmQrWXhvYU9rdnVBcjQwVTJ6TVhkV0NEMnFHWXhvbVFqenB4OGpzUllmUkVEY3Q3bzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOWVOT3FxQ1BNZW9lCksyc2licFhObnlreEo3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdWc2tYV1hmWE5WeW14N29pL3JjTG9oUHgKYjNFWEhyS2ZkckNQUVJmaFA4UUNJUURPS2pYM2N6VTV4QWxSVUJTTWZ6cFRkMHhQdmJZY3p2d2daUWRrWXorawpjUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1BmM3FLY2pzZ3dJTEpweGcKK0orQXNsZnQwRjRHVDJUUnYxRnJKTHk2YzhpaFJBTkNBQVRXL3R4NkFRQ2N3ckJRalNkVDJlSndVQlZabktNTQoyUzl1aUpnQ3ZkK1l4b2FPa3Z1QXI0MFUyek1YZFdDRDJxR1l4b21RanpweDhqc1JZZlJFRGN0NwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-a24c055a6e33: MjAyNy0wMS0wOVQwMjoxMzoxMC43ODE3NTU3NDVa
    next-ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRVjI1VjFvdGtjalNIZFhYdWhiYmh0VEFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEE1TURBMU56UXpXaGNOTXpjdwpNVEEyTURFeE16VXhXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUmtTcGpjMzdhNTdKRXZBaHIwbEVybU9qUFgyTFAzK1hpTVNrSXAKVHJySmFOdS83S1pWNm5pU2xhZlU1elJzRzJtMEorS0NqN0tzcGdNcmttT2cwLzcwbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVM2gyK01uU1I3YTdSCmp4NVVZV0tud3dDNm85NHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdYMWJLeFZlZElhWDEwalBEWHkwTEpYa0YKTGV4UzVYNlNjczduNzIyRmluY0NJUUN1YzdJTlRvdE9hTGl3djA2MmxyNmJITitMYXVvMkxUbHBuL1hQa001SwpmQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    next-ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1JnMjN5M2JwRS9lWno4YUoKNVBhTnNjbDc1dDRuZW5mRjdaaWpwejl0NDJXaFJBTkNBQVJrU3BqYzM3YTU3SkV2QWhyMGxFcm1PalBYMkxQMworWGlNU2tJcFRyckphTnUvN0taVjZuaVNsYWZVNXpSc0cybTBKK0tDajdLc3BnTXJrbU9nMC83MAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IllVSkxGVzVCN0VSQ0pESDZSM1ZJTlo1REs2LTYxNjkzYWNiYzlkMiIsImF0IjoxNzk5NDU2OTAzMjgxLCJ3aHkiOiJyZXZva2VkIn1dfX19
    rotation: eyJ2ZXJzaW9uIjoiMSIsIm1vdmluZyI6dHJ1ZX0=
    token-7d8d35d747d9: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wOVQwMToyNTo1MS45NjcxMDY4NTRaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiVVdsQU1acUR2WGNjdFlCYzhCTU94OGFuYmZQZERSaW9neitlV3N4eHlHcz0iLCJ1c2VzIjoxLCJrZXlzIjpbIjBPanFKN1ZBb21iK0tyM3UydmNNdjJKdkJuMDVSOCs3bzFrT0Rub0tjZ1k9Il0sIm1hY2hpbmUiOiJidXJzdC02ZWM2YTIzYy03ZDhkMzVkNzQ3ZDkifX0=
    token-61693acbc9d2: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wOVQwMjowODoxOC44MzU5MTcwMTRaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoibDJWV2RhL2h2Y1c5dVFVRkIwSXFBeHpjZFhDK0hGTCtOaEJYbVpNN1ZNdz0iLCJ1c2VzIjozLCJrZXlzIjpbImFXeDdhZXRwdWNEYTNBVXpXbFJKZnBDQVRDdTR0cFF5ck1UeEgyaW1qVGc9IiwiRzlZOGpSejhZdjJ4eVV4ampQMDk0ZGxaUG54YnJlZEdDRkJHRUpqWUdLYz0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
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
    creationTimestamp: "2027-01-09T01:07:37Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "950"
    uid: 978a3c35-669d-43a5-aedf-bd3a1dc73f14
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: 10.238.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"MA7Y3T67AYJWPAW2SJLH37NKZI-61693acbc9d2","node":"burst-0","key":"G9Y8jRz8Yv2xyUxjjP094dlZPnxbredGCFBGEJjYGKc=","hostname":"vm-1","token":"61693acbc9d2","peer":"10.238.130.0:57380","joined":"2027-01-09T01:09:52.906462405Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-move: '{"version":"1","claim":"MA7Y3T67AYJWPAW2SJLH37NKZI-61693acbc9d2","ca":"201e8f6f29025426","key":"cqFA2j6Pddt6WepPBxy5XPXT71ii7E39v47uV2qlR4c=","moved":true,"oldToken":true}'
      tombolo.dev/pool-next-ca: 10.238.130.0:8473 201e8f6f29025426
      tombolo.dev/pool-recorder: 10.238.130.0:8473
    creationTimestamp: "2027-01-09T01:07:40Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "955"
    uid: 2a2155fa-2e3c-4365-8740-f07107100d1b
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-absent: M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9
      tombolo.dev/pool-address: 10.238.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","node":"burst-1","key":"0OjqJ7VAomb+Kr3u2vcMv2JvBn05R8+7o1kODnoKcgY=","hostname":"vm-2","token":"7d8d35d747d9","peer":"10.238.130.0:37820","joined":"2027-01-09T01:10:57.078873271Z","machine":"burst-6ec6a23c-7d8d35d747d9"}'
      tombolo.dev/pool-machine: '{"version":"1","claim":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","protectedBecause":"its
        Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled"}'
      tombolo.dev/pool-move: '{"version":"1","claim":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","ca":"201e8f6f29025426"}'
      tombolo.dev/pool-next-ca: 10.238.130.1:8473 201e8f6f29025426
      tombolo.dev/pool-protection: '{"version":"1","claim":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","protection":"protected"}'
      tombolo.dev/pool-recorder: 10.238.130.1:8473
      tombolo.dev/pool-witnessed: M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9
    creationTimestamp: "2027-01-09T01:07:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "946"
    uid: abaf4a9e-6168-4c24-afc7-f9c45af7effb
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
    creationTimestamp: "2027-01-09T01:07:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "643"
    uid: f7ea245a-b86b-4bd7-a33b-bb503600dd52
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-09T01:07:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "644"
    uid: ce22b7c6-c056-484f-9bd3-35bd4c51e637
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-09T01:07:40Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "957"
    uid: 9f9cfe14-7e8d-4540-8661-cb11c818b72f
  spec:
    acquireTime: "2027-01-09T01:10:50.546099Z"
    holderIdentity: vm_Q4LEJOHAC6F4CJYWQUMEX5SF3Y
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-09T01:13:56.485792Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-09T01:07:40Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "302"
    uid: e8df12a8-770c-4ec7-995f-d175ac437d03
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-6ec6a23c
    state: '{"version":"1","machines":{"burst-6ec6a23c-7d8d35d747d9":{"state":"not_ready","node":"burst-1","reason":"most
      of the pool''s hosts have failed, so it stays until they return or a new one
      is Ready, at most until 2027-01-09T07:13:12Z","phase":"running","created":"2027-01-09T01:10:51.967106854Z","listed":true,"ready":"2027-01-09T01:12:08.967852263Z","settled":true,"notReady":"2027-01-09T01:12:44.4172977Z","idle":"2027-01-09T01:11:08.276332799Z","verified":"2027-01-09T01:10:00Z","linked":"2027-01-09T01:10:00Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-09T01:10:51.967106854Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"4Mi","memory":"24573648Ki","pods":"110"}},"confirmed":"2027-01-09T01:12:08.967852263Z"},"pause":{"cause":"hosts_absent","since":"2027-01-09T01:13:12.498576101Z","observed":"2027-01-09T01:13:00Z","recovered":"2027-01-09T01:13:15.781115897Z"},"slots":{"starting":2,"startingSince":"2027-01-09T01:10:51.967106854Z"},"installation":{"configMap":"b01b3436-3112-4e53-b1d8-859f050aa3eb","deployment":"7b796485-9db6-469a-9e21-e142eac03923"}}'
  kind: ConfigMap
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-09T01:07:37Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "894"
    uid: b01b3436-3112-4e53-b1d8-859f050aa3eb
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-09T01:07:37Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "272"
    uid: 546a4e6d-609b-43ab-bbdc-b10cfe4681ff
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-09T01:07:37Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "273"
    uid: bc738ecc-04be-4309-b050-f3abaf7dc408
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
      tombolo.dev/host-upgrade: Waiting
      tombolo.dev/host-upgrade-message: The host's upgrade is postponed while the
        protected pod e2e-fk6h2/job runs, at most until 2027-01-10T01:13:07Z
      tombolo.dev/host-upgrade-postponed: '{"version":"1","since":"2027-01-09T01:13:07Z"}'
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: vm-1
      tombolo.dev/peer: '{"version":1,"key":"z5J9o_Cbf_D1DKlxadMUNEGqoMVeblpz0VL7tDQbgc0","podCIDRs":["10.251.60.0/24"],"address":"10.238.130.0:8471"}'
      tombolo.dev/pool-claim-id: MA7Y3T67AYJWPAW2SJLH37NKZI-61693acbc9d2
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"e3204223-6cca-4b81-946b-6a035f07a947","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"7b6fd182-5c5d-4a86-a8cf-69b87cb0b692","tombolo.dev/hostname":"vm-1","tombolo.dev/pool-claim-id":"MA7Y3T67AYJWPAW2SJLH37NKZI-61693acbc9d2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:10:02Z"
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
    resourceVersion: "876"
    uid: e3204223-6cca-4b81-946b-6a035f07a947
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 7b6fd182-5c5d-4a86-a8cf-69b87cb0b692
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: vm-2
      tombolo.dev/peer: '{"version":1,"key":"w0MFTnr44LGXqjrP0CfDNpH4E2x9LCZUYkwMzVMXZYE","podCIDRs":["10.251.207.0/24"],"address":"10.238.130.1:8471"}'
      tombolo.dev/pool-claim-id: M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"0c54074a-f53f-408a-81c2-53f96ef8e986","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"7b6fd182-5c5d-4a86-a8cf-69b87cb0b692","tombolo.dev/hostname":"vm-2","tombolo.dev/pool-claim-id":"M3YEGNXGKYYHN4LEYIER64YXM4-7d8d35d747d9","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:11:03Z"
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
    resourceVersion: "962"
    uid: 0c54074a-f53f-408a-81c2-53f96ef8e986
  spec:
    providerID: tombolo://burst-1
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/unreachable
      timeAdded: "2027-01-09T01:13:28Z"
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      timeAdded: "2027-01-09T01:13:58Z"
