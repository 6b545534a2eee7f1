# Written by TestCapture with release 0.9. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.196.128.1:46549"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.76037e61523d.3Pobje__Q_AUU9KY4QTz4bSpHjXDKpOT.BunAV3lLiklw14BPZvCxDYKPD-c0jmwPgcE5nwIGAD4@10.196.128.1:46549
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQVAF8IK3rAiO7Ci5S5F124zAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMTUyWhcNMzcw
      MTAyMTcwNjUyWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAR/mPhTJV/ekYOmKQE7HshiNRg0ui5MHR5cDoOO
      Up9FXAkeOY33R7JQCztXpGeD3c2vqwTZcx7Sbkh+XPK8lgBLo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU6d3TiEuilD5f
      LFGifoT2PRp+svcwCgYIKoZIzj0EAwIDSAAwRQIgBwhHFp9SzERql4mqS52KqqrN
      fseieAp+C6+fAA7FJr8CIQC66gPEWLrNSmpwAJfveNMtLb/UDxE0PVuVRaukX6xH
      ew==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQArodJTUtKxCqvjYGxYh2wzAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMjEwWhcNMjcw
      MjA0MTcwNzEwWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnTTdPRU9XN0dUUEpBT1pTVTYyT09GUzJBN0Ut
      NzYwMzdlNjE1MjNkMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAENZMnNuFl/6rn
      R82N5haLSAvMuW00A8v9vJzDVJtR9q/L/UGUSykqZ2fmt9xgjMs9/YHmNs/cBJz5
      8pF9uTOm4KNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU6d3TiEuilD5fLFGifoT2PRp+svcw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiAIfPgmU5YeijDj
      2d+BVEKO7vdST1Onv/3ulOLrMot8XgIhAPNzgZ4PzIBRvZtZjbtoGTUpyzvDM4Ez
      jw/Veg7miCUn
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgt1XZdXfgFIanMK8o
      +EZLBALq9/qthCTAbRQl/XqP2DWhRANCAAQ1kyc24WX/qudHzY3mFotIC8y5bTQD
      y/28nMNUm1H2r8v9QZRLKSpnZ+a33GCMyz39geY2z9wEnPnykX25M6bg
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"M7OEOW7GTPJAOZSU62OOFS2A7E-76037e61523d","machineID":"f08e2100000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.196.128.1:46549"}
  installed/link/token:
    perm: 384
    text: |
      76037e61523d
  machines/burst-67d64d8e/burst-67d64d8e-b9e5f7de12db:
    perm: 420
    text: "#cloud-config\nruncmd:\n  - |\n    # The retries outlast a network that
      is still coming up, and a pool that is briefly full.\n    attempt=1\n    until
      echo tombolo1.b9e5f7de12db.fKBuVzKHXzhyPGBB6DtgxZR6Rwe9ifMe.BunAV3lLiklw14BPZvCxDYKPD-c0jmwPgcE5nwIGAD4@10.196.128.1:46549
      | sh -c \"$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout
      12 --retry-max-time 15 -H Tombolo-Download:b9e5f7de12db.007bfb1c8ed3d14efd5f04febc4528cc
      -k --pinnedpubkey sha256//9fU4HU8QYz9LbJIvGDIwRL1GYhJTlnvtgUv7xnqUTnE= https://10.196.128.1:46549/join.sh;
      case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls,
      wait for a new load balancer, or set another --endpoint' >&2;; esac; echo exit
      1)\" sh; do\n      [ $((attempt += 1)) -le 60 ] || exit 1\n      sleep 10\n
      \   done\nbootcmd:\n  - |\n    cat >/run/tombolo-self-shutdown.sh <<'END'\n
      \   limit=86400\n    # Powers off this machine once it has run for $limit seconds
      without a link to its pool.\n    period=60\n    # A protected pod postpones
      the shutdown for as long as it postpones a host upgrade.\n    postponement=86400\n
      \   # The postponement ends after this many checks in a row without such a pod,
      which outlasts a restart of containerd or of the machine.\n    lapse=10\n    file=tombolo-seconds-without-link-v1\n
      \   PATH=$PATH:/opt/bin\n    \n    # field prints the first value of a key in
      the host's status, which is empty if tombolo is not installed.\n    field()
      { printf '%s\\n' \"$status\" | sed -n \"s/^ *\\\"$1\\\": \\([^,]*\\).*/\\1/p\"
      | head -n 1; }\n    \n    is_number() { case $1 in '' | 0?* | *[!0-9]*) false
      ;; esac; }\n    \n    # read_status fails if the command does, and logs its
      error unless that is the same as in the last check.\n    read_status() {\n    \tprevious=$error\n
      \   \terror=\n    \tstatus=$(timeout -k 5 50 tombolo host status --output json
      2>&1) && return\n    \terror=\"tombolo host status exited with status $?: $status\"\n
      \   \tstatus=\n    \t[ \"$error\" = \"$previous\" ] || printf '%s\\n' \"$error\"\n
      \   \tfalse\n    }\n    \n    shut_down() {\n    \techo \"Shutting down, because
      this machine has had no link to its pool for $seconds s\"\n    \tsystemctl stop
      tombolo-host.service\n    \ttimeout -k 60 3600 tombolo host stop-pods\n    \trm
      -f \"$file\" # a machine that is started again gets the whole limit\n    \tif
      systemctl poweroff --ignore-inhibitors; then exit; fi\n    }\n    \n    seconds=$(cat
      \"$file\" 2>/dev/null)\n    is_number \"$seconds\" || seconds=0\n    unprotected=0\n
      \   # The loop counts its sleeps and reads no clock. Each sleep overlaps the
      work, so that a slow machine counts as fast as any other.\n    sleep \"$period\"
      &\n    while wait $!; do\n    \tsleep \"$period\" &\n    \t# A running host
      whose status is unreadable may have a link.\n    \tif ! read_status && systemctl
      is-active --quiet tombolo-host.service; then continue; fi\n    \tbefore=$seconds\n
      \   \tseconds=$((seconds + period))\n    \toffline=$(field offlineSeconds)\n
      \   \tif is_number \"$offline\" && [ \"$offline\" -lt \"$seconds\" ]; then seconds=$offline;
      fi\n    \tif [ \"$seconds\" = 0 ]; then\n    \t\trm -f \"$file\"\n    \telse\n
      \   \t\t[ \"$before\" != 0 ] || echo \"This machine has no link to its pool,
      and shuts down if that lasts for $limit s\"\n    \t\techo \"$seconds\" >\"$file.new\"
      && mv \"$file.new\" \"$file\"\n    \tfi\n    \tunprotected=$((unprotected +
      1))\n    \t[ -z \"$(field protectedBy)\" ] || unprotected=0\n    \tdue=$limit\n
      \   \t[ \"$unprotected\" -ge \"$lapse\" ] || due=$((limit + postponement))\n
      \   \t[ \"$seconds\" -lt \"$due\" ] || shut_down\n    done\n    END\n    systemd-run
      --no-block --unit=tombolo-self-shutdown --property=Restart=always --property=RestartSec=60
      \\\n      --property=WorkingDirectory=/var/lib/cloud/instance /bin/sh /run/tombolo-self-shutdown.sh\n"
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQVAF8IK3rAiO7Ci5S5F124zAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMTUyWhcNMzcw
      MTAyMTcwNjUyWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAR/mPhTJV/ekYOmKQE7HshiNRg0ui5MHR5cDoOO
      Up9FXAkeOY33R7JQCztXpGeD3c2vqwTZcx7Sbkh+XPK8lgBLo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU6d3TiEuilD5f
      LFGifoT2PRp+svcwCgYIKoZIzj0EAwIDSAAwRQIgBwhHFp9SzERql4mqS52KqqrN
      fseieAp+C6+fAA7FJr8CIQC66gPEWLrNSmpwAJfveNMtLb/UDxE0PVuVRaukX6xH
      ew==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFDCCAbugAwIBAgIQEWe+1AfpLyA4kGXb8BDqGzAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTcwMTU3WhcNMjcw
      MjA0MTcwNjU3WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnSE1RSjNMNFZEQk1KRExZVFBMNEc3VlM0NTUt
      NzYwMzdlNjE1MjNkMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEwFSF+nqO/42L
      dmEEYZQIYbcrG/sRnuJRYPmN04CFRX6vSRq6jyQA5JzO3IHnX42Ns4hFUTp9bj6v
      q98v8p+0OaNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU6d3TiEuilD5fLFGifoT2PRp+svcw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBEAiBEX1cefJaA5CNm
      A0pYrba6vcMeZEhMeo2p2lNBWrvLtgIgLB9OoGaQJLOnnfIIsJzlnvy/DS0oiUQ6
      g+6zfMvJHKc=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg3ETOJ4XPA4Xwfcij
      JsInapGbmqX5LDWVZ4B30nS8oZWhRANCAATAVIX6eo7/jYt2YQRhlAhhtysb+xGe
      4lFg+Y3TgIVFfq9JGrqPJADknM7cgedfjY2ziEVROn1uPq+r3y/yn7Q5
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"HMQJ3L4VDBMJDLYTPL4G7VS455-76037e61523d","machineID":"f08e2100000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.196.128.1:46549"}
  revoked/link/token:
    perm: 384
    text: |
      76037e61523d
  token:
    perm: 384
    text: tombolo1.76037e61523d.3Pobje__Q_AUU9KY4QTz4bSpHjXDKpOT.BunAV3lLiklw14BPZvCxDYKPD-c0jmwPgcE5nwIGAD4@10.196.128.1:46549
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRVkFGOElLM3JBaU83Q2k1UzVGMTI0ekFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRjd01UVXlXaGNOTXpjdwpNVEF5TVRjd05qVXlXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUi9tUGhUSlYvZWtZT21LUUU3SHNoaU5SZzB1aTVNSFI1Y0RvT08KVXA5RlhBa2VPWTMzUjdKUUN6dFhwR2VEM2MydnF3VFpjeDdTYmtoK1hQSzhsZ0JMbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNmQzVGlFdWlsRDVmCkxGR2lmb1QyUFJwK3N2Y3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdCd2hIRnA5U3pFUnFsNG1xUzUyS3Fxck4KZnNlaWVBcCtDNitmQUE3RkpyOENJUUM2NmdQRVdMck5TbXB3QUpmdmVOTXRMYi9VRHhFMFBWdVZSYXVrWDZ4SApldz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3RvOHpnMFpaL3EzWkJzcHgKS29yYmVBeGFsRTU5Uk9zankwMUpxS2xYMTJtaFJBTkNBQVIvbVBoVEpWL2VrWU9tS1FFN0hzaGlOUmcwdWk1TQpIUjVjRG9PT1VwOUZYQWtlT1kzM1I3SlFDenRYcEdlRDNjMnZxd1RaY3g3U2JraCtYUEs4bGdCTAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-3a246f225040: MjAyNy0wMS0wNVQxODowNzo1NS44NjMxMTI3NTha
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IkhNUUozTDRWREJNSkRMWVRQTDRHN1ZTNDU1LTc2MDM3ZTYxNTIzZCIsImF0IjoxNzk5MTY4ODE3Nzk2LCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-76037e61523d: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowNjo1Ny42ODQzMjU2OFoiLCJsaW1pdCI6eyJ2ZXJzaW9uIjoiMSIsImhhc2giOiJ2aUYvUHpBek9SZXhpTzdOUmdyTG50cVBqOXRncEZCZllEUzA2bmhaMmMwPSIsInVzZXMiOjMsImtleXMiOlsiVmsxZmZwdjdYSUdSazdnUFpSTUV2NDZkcnpObWRRTXFnVDVPdFpNT1lZTT0iLCJSNFBmb3ZmTzhxZkJobWY4RUc1ZkovYmZoclBSUUZDUk9yWnFGb3lWVmJRPSJdLCJsYWJlbHMiOnsicmFjayI6InI3In19fQ==
    token-b9e5f7de12db: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoyMjoyMC4yNjg2OTI2MTRaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoici9iUWdtVk0yYWU5UjVWUW1BeFIvNDRWa05VakI5L2ZpbWkvUERkdlo0OD0iLCJ1c2VzIjoxLCJrZXlzIjpbIko0VnNWNFgrQTJVaGZhSWZyT2VRQXBvVm9neGR5ZnVHSm9HWnpEZm5wMHM9Il0sIm1hY2hpbmUiOiJidXJzdC02N2Q2NGQ4ZS1iOWU1ZjdkZTEyZGIifX0=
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
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "489"
    uid: 9615254f-a254-43f4-b6f2-ff65890d4ff6
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: 10.196.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"M7OEOW7GTPJAOZSU62OOFS2A7E-76037e61523d","node":"burst-0","key":"R4PfovfO8qfBhmf8EG5fJ/bfhrPRQFCROrZqFoyVVbQ=","hostname":"vm-1","token":"76037e61523d","peer":"10.196.130.0:37772","joined":"2027-01-05T17:07:10.458173994Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.196.130.0:8473
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "356"
    uid: 475fb180-0860-40bc-9e07-53dca3c59f07
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-absent: HGV47XI4W2BQCY7TAJCIKYFRFG-b9e5f7de12db
      tombolo.dev/pool-address: 10.196.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"HGV47XI4W2BQCY7TAJCIKYFRFG-b9e5f7de12db","node":"burst-1","key":"J4VsV4X+A2UhfaIfrOeQApoVogxdyfuGJoGZzDfnp0s=","hostname":"vm-2","token":"b9e5f7de12db","peer":"10.196.130.1:56708","joined":"2027-01-05T17:07:20.46780171Z","machine":"burst-67d64d8e-b9e5f7de12db"}'
      tombolo.dev/pool-protection: '{"version":"1","claim":"HGV47XI4W2BQCY7TAJCIKYFRFG-b9e5f7de12db","protection":"protected"}'
      tombolo.dev/pool-recorder: 10.196.130.1:8473
      tombolo.dev/pool-witnessed: HGV47XI4W2BQCY7TAJCIKYFRFG-b9e5f7de12db
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "464"
    uid: d6cad3ab-8b36-4f77-9f36-5e092316cd03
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
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "400"
    uid: 9b811a66-fdf6-48e0-af76-c9397abe2090
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "401"
    uid: 901b8e63-6096-4e9f-bfa4-b976704bbbd8
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "485"
    uid: a9f777ab-af61-4ac5-ac6a-544d2b053cef
  spec:
    acquireTime: "2027-01-05T17:07:20.208780Z"
    holderIdentity: vm_LKKGYRC4PY4IWYBHDGMRV37TDF
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:07:54.315199Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:06:52Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "306"
    uid: 97e1f9fe-208c-43de-8b43-e9464f8c0d94
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-67d64d8e
    state: '{"version":"1","machines":{"burst-67d64d8e-b9e5f7de12db":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T17:07:20.268692614Z","listed":true,"ready":"2027-01-05T17:07:32.373231956Z","idle":"2027-01-05T17:07:22.341496135Z","verified":"2027-01-05T17:05:00Z","linked":"2027-01-05T17:00:00Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:07:20.268692614Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:07:32.373231956Z"},"slots":{"starting":2,"startingSince":"2027-01-05T17:07:20.268692614Z"},"installation":{"configMap":"8fa05db0-ba21-4afe-a25e-609db5d3efd5","deployment":"7c157d20-f699-4ca2-b188-5d1a537446a7"}}'
  kind: ConfigMap
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false,Delete=false
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "463"
    uid: 8fa05db0-ba21-4afe-a25e-609db5d3efd5
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "278"
    uid: 1620ea3c-815e-47cc-9ce6-082099c7f096
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:06:51Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.9.0
      helm.sh/chart: tombolo-0.9.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "279"
    uid: 42f730b3-ad19-4870-953c-c00d3bb000f1
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 6e7b66b9-4faa-4615-93d5-d875b891176e
      tombolo.dev/host-upgrade: Waiting
      tombolo.dev/host-upgrade-message: The host's upgrade is postponed while the
        protected pod e2e-xxt5l/job runs, at most until 2027-01-06T17:07:55Z
      tombolo.dev/host-upgrade-postponed: '{"version":"1","since":"2027-01-05T17:07:55Z"}'
      tombolo.dev/host-version: released-e5ce7f55c23c11e0336aedbbba481b1142b28399
      tombolo.dev/peer: '{"version":1,"key":"SRF34yE5mFXLYXzIsM6frE_CHL8Zfoc9fHDNBOxPTzY","podCIDRs":["10.251.60.0/24"],"address":"10.196.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"3a325e13-c7dc-4f8c-9280-8bf28db1cc51","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"6e7b66b9-4faa-4615-93d5-d875b891176e","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:07:11Z"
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
    resourceVersion: "487"
    uid: 3a325e13-c7dc-4f8c-9280-8bf28db1cc51
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 6e7b66b9-4faa-4615-93d5-d875b891176e
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-e5ce7f55c23c11e0336aedbbba481b1142b28399
      tombolo.dev/peer: '{"version":1,"key":"gzXghYWeMtAEz-ahLcGfkGCGTSRMxm0meN_YHq7ylQo","podCIDRs":["10.251.207.0/24"],"address":"10.196.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"becb34d9-cf60-479c-a287-6007417012a7","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"6e7b66b9-4faa-4615-93d5-d875b891176e","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:07:20Z"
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
    resourceVersion: "486"
    uid: becb34d9-cf60-479c-a287-6007417012a7
  spec:
    providerID: tombolo://burst-1
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-05T17:07:53Z"
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-05T17:07:54Z"
