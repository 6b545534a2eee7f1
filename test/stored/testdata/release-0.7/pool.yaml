# Written by TestCapture with release 0.7. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.215.128.1:40471"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.8becb06a80a2.x-Nx-6ljPxSsjhvvn7BIWt9FMls1q0Bp.p6D1qeFn7C8sWggXCIDtpmX60q3MCf56t4iRvYMNLjE@10.215.128.1:40471
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQH6GK97lJo8L9ja3Gz4MaeDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1MzQxWhcNMzcw
      MTAyMTY1ODQxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAQ4ryMtO7SdvKtRbnHEwjeIN4hFAcAAh51XOoTh
      18BrmJoH0j1il47PIjtRaG8zFxyknrey2jMhOagviTFw23GHo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUdrRqa40RYoNY
      TU0weBKsU7xUik8wCgYIKoZIzj0EAwIDSAAwRQIgH0y4f5OQMIx3nDNa5rC51Mft
      qbuVAGwjLa0kHHAVi8gCIQCiJBG4cf6T/bkfXa6cfXW7ixDzFeDt9REEouQju0aF
      /A==
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFDCCAbugAwIBAgIQJeZafkTKd2v0dTQISFqLaTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1MzU0WhcNMjcw
      MjA0MTY1ODU0WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnRVpIRlVZSDdRNVYyM1ZGQ1M1Q0VYV0pBMlEt
      OGJlY2IwNmE4MGEyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEvvbfHqO6NcsZ
      8kqTcZnoTefEPrXn9Cn2CyykGHkfY7StVitIc0H5oEvmU8M6Kiu5AiL5C+QVlmC4
      X6LmV6OvOKNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUdrRqa40RYoNYTU0weBKsU7xUik8w
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBEAiB2RSR9ULyo+whb
      cv42nW/Lkoic9FcV8PbgdWu9PVIf+wIgGuwcbQRdrCOtdJjVVV8fMMH6bl8ckU8B
      2AhYcmipGZc=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgd4EZ1tmtAkp1IAaG
      n0dU1Xy+M7Dw61PUbgOjEQrkyd2hRANCAAS+9t8eo7o1yxnySpNxmehN58Q+tef0
      KfYLLKQYeR9jtK1WK0hzQfmgS+ZTwzoqK7kCIvkL5BWWYLhfouZXo684
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"EZHFUYH7Q5V23VFCS5CEXWJA2Q-8becb06a80a2","machineID":"aedc8300000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.128.1:40471"}
  installed/link/token:
    perm: 384
    text: |
      8becb06a80a2
  machines/burst-5eafef67/burst-5eafef67-b2c6ece1f92e:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.b2c6ece1f92e.-JWtTWgZUGmicA8REfDHDTd4nYf-YrUo.p6D1qeFn7C8sWggXCIDtpmX60q3MCf56t4iRvYMNLjE@10.215.128.1:40471 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout 12 --retry-max-time 15 -H Tombolo-Download:b2c6ece1f92e.7e0e9442bd809d07d35893d21d3666b2 -k --pinnedpubkey sha256//FhcLgZxv3kXn/gKyQ5iT391IMj9IW2Eys8Q027Ctl58= https://10.215.128.1:40471/join.sh; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls, wait for a new load balancer, or set another --endpoint' >&2;; esac; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQH6GK97lJo8L9ja3Gz4MaeDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1MzQxWhcNMzcw
      MTAyMTY1ODQxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAQ4ryMtO7SdvKtRbnHEwjeIN4hFAcAAh51XOoTh
      18BrmJoH0j1il47PIjtRaG8zFxyknrey2jMhOagviTFw23GHo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUdrRqa40RYoNY
      TU0weBKsU7xUik8wCgYIKoZIzj0EAwIDSAAwRQIgH0y4f5OQMIx3nDNa5rC51Mft
      qbuVAGwjLa0kHHAVi8gCIQCiJBG4cf6T/bkfXa6cfXW7ixDzFeDt9REEouQju0aF
      /A==
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFDCCAbugAwIBAgIQS96t2rIDR5iwbUENGppBGDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1MzQ2WhcNMjcw
      MjA0MTY1ODQ2WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnNDQ0RDdMQzI3SkhWNUxRM1JWT1M2S0IzRzYt
      OGJlY2IwNmE4MGEyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEvqvZ4zrqiJn/
      jUejBNrtUyTC15T3W/MEhglCHJfqf/270YhwPqsJqgXZa5qApZrqFUlGywOEYBAr
      fvyrklcxH6NqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUdrRqa40RYoNYTU0weBKsU7xUik8w
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBEAiB+CAJOtS01Y4sW
      0t1ba1Vuu0GsKh5wFEXB2oJODMKDMgIgJFREOWhBJJtTxVpUWYBxdQDqImc/VKa/
      mJ0DaDQNVdw=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgPTPt4zmbmhdWHnM7
      nYRkS1umxM5ceGmMryVEoSn/bA2hRANCAAS+q9njOuqImf+NR6ME2u1TJMLXlPdb
      8wSGCUIcl+p//bvRiHA+qwmqBdlrmoClmuoVSUbLA4RgECt+/KuSVzEf
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"444D7LC27JHV5LQ3RVOS6KB3G6-8becb06a80a2","machineID":"aedc8300000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.215.128.1:40471"}
  revoked/link/token:
    perm: 384
    text: |
      8becb06a80a2
  token:
    perm: 384
    text: tombolo1.8becb06a80a2.x-Nx-6ljPxSsjhvvn7BIWt9FMls1q0Bp.p6D1qeFn7C8sWggXCIDtpmX60q3MCf56t4iRvYMNLjE@10.215.128.1:40471
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRSDZHSzk3bEpvOEw5amEzR3o0TWFlREFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZMU16UXhXaGNOTXpjdwpNVEF5TVRZMU9EUXhXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUTRyeU10TzdTZHZLdFJibkhFd2plSU40aEZBY0FBaDUxWE9vVGgKMThCcm1Kb0gwajFpbDQ3UElqdFJhRzh6Rnh5a25yZXkyak1oT2FndmlURncyM0dIbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVZHJScWE0MFJZb05ZClRVMHdlQktzVTd4VWlrOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdIMHk0ZjVPUU1JeDNuRE5hNXJDNTFNZnQKcWJ1VkFHd2pMYTBrSEhBVmk4Z0NJUUNpSkJHNGNmNlQvYmtmWGE2Y2ZYVzdpeER6RmVEdDlSRUVvdVFqdTBhRgovQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1c1UjZFck1MTzErcFFsekEKeVdzenp6cW0rVlA0RUxDWjhFMDB4cjlnb3FHaFJBTkNBQVE0cnlNdE83U2R2S3RSYm5IRXdqZUlONGhGQWNBQQpoNTFYT29UaDE4QnJtSm9IMGoxaWw0N1BJanRSYUc4ekZ4eWtucmV5MmpNaE9hZ3ZpVEZ3MjNHSAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-9b188bf57712: MjAyNy0wMS0wNVQxNzo1OToyOC40MDc4NDM3Mzha
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IjQ0NEQ3TEMyN0pIVjVMUTNSVk9TNktCM0c2LThiZWNiMDZhODBhMiIsImF0IjoxNzk5MTY4MzI1OTQ1LCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-8becb06a80a2: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzo1ODo0NS42NTU1NDE3MTlaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiVmJ0OFJwa2V0U3lZeXliWUNIOW1IVXhHZHpMcUgyZkh4Qi9wUWlVa2hJaz0iLCJ1c2VzIjozLCJrZXlzIjpbInN3MUtKQmkrYXVqT3c1dXhrOVVHdG04R1dENEMzejRyRTFoN0JlRDZQWHM9Iiwib2h5SktmRmZNYlVxbzhBSmxQNEV0elRHOU9zWVR0S3ZtKzFydlVrdUFGYz0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    token-b2c6ece1f92e: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoxNDowNC4xNTA3NjcxMzJaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiZGpFNHJPRXJocGY2R2VYU0RySUphNDJ5ZnFoaTVOTDVEQkVVcEdwTGlLdz0iLCJ1c2VzIjoxLCJrZXlzIjpbImUxU1gvcDNCRDREVy9JQ2JTc1ZzV0haWjg0QWgyNHVnRmo4MXdSQmdnRGc9Il0sIm1hY2hpbmUiOiJidXJzdC01ZWFmZWY2Ny1iMmM2ZWNlMWY5MmUifX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/platform: ""
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "585"
    uid: e6640cc9-2bc8-4dcf-823a-2a8ac74538b9
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.215.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"EZHFUYH7Q5V23VFCS5CEXWJA2Q-8becb06a80a2","node":"burst-0","key":"ohyJKfFfMbUqo8AJlP4EtzTG9OsYTtKvm+1rvUkuAFc=","hostname":"vm-1","token":"8becb06a80a2","peer":"10.215.130.0:39412","joined":"2027-01-05T16:58:54.646261928Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.215.130.0:8473
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "456"
    uid: 608be263-e3bc-469a-b160-bf5c2d8ce3f9
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.215.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"VE4T2PGJBWKQCPBD3I6YGX7I54-b2c6ece1f92e","node":"burst-1","key":"e1SX/p3BD4DW/ICbSsVsWHZZ84Ah24ugFj81wRBggDg=","hostname":"vm-2","token":"b2c6ece1f92e","peer":"10.215.130.1:41266","joined":"2027-01-05T16:59:04.330161229Z","machine":"burst-5eafef67-b2c6ece1f92e"}'
      tombolo.dev/pool-recorder: 10.215.130.1:8473
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "507"
    uid: 131ecf02-296c-4732-9672-ea67f3541467
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "309"
    uid: 4515377b-e27c-4ca4-9e82-3bedb3266ea2
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "310"
    uid: d3f71177-6a6a-43ee-b302-e9469226ecb7
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "583"
    uid: b22b6cee-7be4-4f23-b6fb-210d1c1855c6
  spec:
    acquireTime: "2027-01-05T16:59:04.037168Z"
    holderIdentity: vm_ZGT634YIUYCINLDGECRJT7TA5E
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T16:59:28.174850Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "306"
    uid: 9f2043d9-baab-44b2-a8a4-b51bcabc38f4
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-5eafef67
    state: '{"version":"1","machines":{"burst-5eafef67-b2c6ece1f92e":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T16:59:04.150767132Z","listed":true,"ready":"2027-01-05T16:59:16.285978258Z","idle":"2027-01-05T16:59:06.243207644Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T16:59:04.150767132Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T16:59:16.285978258Z"}}'
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "567"
    uid: 04fcb986-1910-4b42-abaf-30fbc791e278
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "278"
    uid: 95a42c3e-3222-4eea-8919-1a0730d3b730
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T16:58:41Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.7.0
      helm.sh/chart: tombolo-0.7.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "279"
    uid: cb89c4c1-6328-4370-ab3f-ef624690d4ae
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 7294d4e4-f882-4314-8cf0-a615a7fba809
      tombolo.dev/host-upgrade: Waiting
      tombolo.dev/host-upgrade-message: The host's upgrade is postponed while the
        protected pod e2e-5xf7z/job runs, at most until 2027-01-06T16:59:28Z
      tombolo.dev/host-upgrade-postponed: '{"version":"1","since":"2027-01-05T16:59:28Z"}'
      tombolo.dev/host-version: released-b2e62eff5002811a6a066d47ff1474bde8719fa4
      tombolo.dev/peer: '{"version":1,"key":"CmcMk_s6qiMd7kEFMMTTKKSC6w3_zdQSn3HWEPh8BcY","podCIDRs":["10.251.60.0/24"],"address":"10.215.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"88681103-3732-4b3d-b98e-cc8ac3d05def","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"7294d4e4-f882-4314-8cf0-a615a7fba809","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:58:55Z"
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
    resourceVersion: "582"
    uid: 88681103-3732-4b3d-b98e-cc8ac3d05def
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 7294d4e4-f882-4314-8cf0-a615a7fba809
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-b2e62eff5002811a6a066d47ff1474bde8719fa4
      tombolo.dev/peer: '{"version":1,"key":"FQnUvUQk6nnbspn8NyC8c-oLEO6ZYZ9dquqiyNGtfvI","podCIDRs":["10.251.207.0/24"],"address":"10.215.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"3b74b529-b9a7-4375-b6e9-bd5e355f4e18","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"7294d4e4-f882-4314-8cf0-a615a7fba809","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T16:59:04Z"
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
    resourceVersion: "553"
    uid: 3b74b529-b9a7-4375-b6e9-bd5e355f4e18
  spec:
    providerID: tombolo://burst-1
