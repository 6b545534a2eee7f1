# Written by TestCapture with release 0.8. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.199.0.1:46219"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.bc7497afde45.roj684q72fkGYgoz-WW5DnnI_Cuw5LHh.vv-qYnnZe3DaknqiR9hRp-fJQfWPgNBCaU39yYFSFQw@10.199.0.1:46219
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfjCCASOgAwIBAgIQEveKfWKCfoxlsBCr9ihQjTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NTU3WhcNMzcw
      MTAyMTcwMDU3WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATHrYPxDGg5uI1t4tjF3nUW8RX/7Gie3Amo3dwH
      CksPWDZbQN+d1sLR6mezF3RPUbol+inCLLM+yfgYDy9NIlTCo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUp/DH6DMhWwN+
      foTzVvak/T17+/wwCgYIKoZIzj0EAwIDSQAwRgIhAK2bNcz2Rw3/4rT4lg2tP74U
      Hk0qtiBM2i3B0VvhKVJuAiEAtuGJUb7QaUfSfr5FSWfoOBc0AvZKMBExnk0ZjByx
      5ys=
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFDCCAbugAwIBAgIQC9lhuhnftnPZ88V0FcHFdzAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NjA2WhcNMjcw
      MjA0MTcwMTA2WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnS1UzUjdLN0VUTkpRSDRMVk9DWjVSWVhHRFkt
      YmM3NDk3YWZkZTQ1MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAErUzZI3S3eAoq
      iCFmNC7qF3lTHzSjQkS1D2G3gqzSeYsvB1wa/8w8CKTQgZygPmPVCKdx91RhXRpX
      WxzlIP2OPKNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUp/DH6DMhWwN+foTzVvak/T17+/ww
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNHADBEAiAnuniuqW2ZJEHu
      FlCNdR58afjqVdW0G3Tqq+N+Sc7z6QIgei1bkzLcFUsj3iz3hH+2WsjwiVB5fCgl
      fBqAcf6iEK4=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgW4BrJ7HNU01/vZuF
      xbyalcryRz0zSe8q4889qYyqOGWhRANCAAStTNkjdLd4CiqIIWY0LuoXeVMfNKNC
      RLUPYbeCrNJ5iy8HXBr/zDwIpNCBnKA+Y9UIp3H3VGFdGldbHOUg/Y48
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"KU3R7K7ETNJQH4LVOCZ5RYXGDY-bc7497afde45","machineID":"0a15c700000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.199.0.1:46219"}
  installed/link/token:
    perm: 384
    text: |
      bc7497afde45
  machines/burst-b6c4cb34/burst-b6c4cb34-1725ace6acb5:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.1725ace6acb5.5Xg0GuJjdN4pUxpe0jbdPT0lD6MLqAiW.vv-qYnnZe3DaknqiR9hRp-fJQfWPgNBCaU39yYFSFQw@10.199.0.1:46219 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout 12 --retry-max-time 15 -H Tombolo-Download:1725ace6acb5.83130883895c9d90ae3db248ae23bda6 -k --pinnedpubkey sha256//RCsx9mSZJG8nbRqBx8abAp/q77CRSph1iSWuujY70jo= https://10.199.0.1:46219/join.sh; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls, wait for a new load balancer, or set another --endpoint' >&2;; esac; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfjCCASOgAwIBAgIQEveKfWKCfoxlsBCr9ihQjTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NTU3WhcNMzcw
      MTAyMTcwMDU3WjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAATHrYPxDGg5uI1t4tjF3nUW8RX/7Gie3Amo3dwH
      CksPWDZbQN+d1sLR6mezF3RPUbol+inCLLM+yfgYDy9NIlTCo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQUp/DH6DMhWwN+
      foTzVvak/T17+/wwCgYIKoZIzj0EAwIDSQAwRgIhAK2bNcz2Rw3/4rT4lg2tP74U
      Hk0qtiBM2i3B0VvhKVJuAiEAtuGJUb7QaUfSfr5FSWfoOBc0AvZKMBExnk0ZjByx
      5ys=
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQV5X1TQ9Lkb62utRye53W8DAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NTU5WhcNMjcw
      MjA0MTcwMDU5WjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnQTYzUFJOV0RHVTRDWUpCNldOTE9YSEhJM0Qt
      YmM3NDk3YWZkZTQ1MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE1XrqCi5JTpU5
      HHdz7R3IXvpkgXt5hJkp5akFibDiXgSY0T0+wRLj9cxObX2fx68IV3gZNAJjzmTZ
      9Ivy31nOO6NqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAUp/DH6DMhWwN+foTzVvak/T17+/ww
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiEAw2vCU6TjAxAe
      WY+QFbCM8PPSggJdz+5M20uFLW2hGoQCIH+EfOKwi6VCDvb1PXZLY9NKZ19bI8NC
      5pRsLexh24zo
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg9JF5Obd2p6zqQPkD
      RP0bP6QooGWu5RbeirPau1uBOXShRANCAATVeuoKLklOlTkcd3PtHche+mSBe3mE
      mSnlqQWJsOJeBJjRPT7BEuP1zE5tfZ/HrwhXeBk0AmPOZNn0i/LfWc47
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"A63PRNWDGU4CYJB6WNLOXHHI3D-bc7497afde45","machineID":"0a15c700000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.199.0.1:46219"}
  revoked/link/token:
    perm: 384
    text: |
      bc7497afde45
  token:
    perm: 384
    text: tombolo1.bc7497afde45.roj684q72fkGYgoz-WW5DnnI_Cuw5LHh.vv-qYnnZe3DaknqiR9hRp-fJQfWPgNBCaU39yYFSFQw@10.199.0.1:46219
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmakNDQVNPZ0F3SUJBZ0lRRXZlS2ZXS0Nmb3hsc0JDcjlpaFFqVEFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZMU5UVTNXaGNOTXpjdwpNVEF5TVRjd01EVTNXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVEhyWVB4REdnNXVJMXQ0dGpGM25VVzhSWC83R2llM0FtbzNkd0gKQ2tzUFdEWmJRTitkMXNMUjZtZXpGM1JQVWJvbCtpbkNMTE0reWZnWUR5OU5JbFRDbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVcC9ESDZETWhXd04rCmZvVHpWdmFrL1QxNysvd3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSzJiTmN6MlJ3My80clQ0bGcydFA3NFUKSGswcXRpQk0yaTNCMFZ2aEtWSnVBaUVBdHVHSlViN1FhVWZTZnI1RlNXZm9PQmMwQXZaS01CRXhuazBaakJ5eAo1eXM9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ09RVGpibHpwazEwK21yV1EKWFRueVc0b250N0U3bjVKc051THFmb3Y5dWRlaFJBTkNBQVRIcllQeERHZzV1STF0NHRqRjNuVVc4UlgvN0dpZQozQW1vM2R3SENrc1BXRFpiUU4rZDFzTFI2bWV6RjNSUFVib2wraW5DTExNK3lmZ1lEeTlOSWxUQwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-ea0a6086538e: MjAyNy0wMS0wNVQxODowMTo0MS40MTYwNTI0NDda
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IkE2M1BSTldER1U0Q1lKQjZXTkxPWEhISTNELWJjNzQ5N2FmZGU0NSIsImF0IjoxNzk5MTY4NDU5MjIxLCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-1725ace6acb5: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoxNjoxNi4zOTQyMjAxMzNaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiUFhsRUJqMndGbWx3VldnOXpkODlHZ1lic3VQSVM3OTFGU1U1QnhOOXVRdz0iLCJ1c2VzIjoxLCJrZXlzIjpbIndXMU1aZlVLR0RLaXVaZUFHaFZ6QlgvRWVtRmQwdXAvd0FuVEVNY0MrV1k9Il0sIm1hY2hpbmUiOiJidXJzdC1iNmM0Y2IzNC0xNzI1YWNlNmFjYjUifX0=
    token-bc7497afde45: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowMDo1OS4wMjE3OTc0MzNaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiSzFTRHdmaDZjd0VVeEVWK1RDSXcrcE9MR016OUtwUnR4Q3RpZ3pDV0JCRT0iLCJ1c2VzIjozLCJrZXlzIjpbImxFNHlKemduejZlb3pBM2tmczBlZ0NiaWJuekhkRjU0M3dpWGkwaHFFUGs9IiwidUplM2FlVkdVOUovUGlqM2wvZnlLQmp3MlFoYUNaNkYzVVI2aHRXRHMvST0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/platform: ""
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-on-demand: "true"
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "601"
    uid: bedac27a-71af-48e4-93ef-21726a179910
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.199.2.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"KU3R7K7ETNJQH4LVOCZ5RYXGDY-bc7497afde45","node":"burst-0","key":"uJe3aeVGU9J/Pij3l/fyKBjw2QhaCZ6F3UR6htWDs/I=","hostname":"vm-1","token":"bc7497afde45","peer":"10.199.2.0:58580","joined":"2027-01-05T17:01:06.121709727Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.199.2.0:8473
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "457"
    uid: efa577f3-1b4d-443c-ac07-8050180b4d52
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.199.2.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"EGCLW66WOFBCHS7WXFWWMHUTEB-1725ace6acb5","node":"burst-1","key":"wW1MZfUKGDKiuZeAGhVzBX/EemFd0up/wAnTEMcC+WY=","hostname":"vm-2","token":"1725ace6acb5","peer":"10.199.2.1:36368","joined":"2027-01-05T17:01:16.577934682Z","machine":"burst-b6c4cb34-1725ace6acb5"}'
      tombolo.dev/pool-recorder: 10.199.2.1:8473
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "520"
    uid: 4f26c0ff-b206-4919-9f27-ee785ab52998
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "517"
    uid: f8e06508-ca53-4fde-9a98-c9c1ccc48643
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: ""
      tombolo.dev/pool-parked: "true"
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "519"
    uid: 65dce79e-6b11-434e-90fe-0b378715f394
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "597"
    uid: a6fa5d29-2605-4ade-90d9-0026a3589896
  spec:
    acquireTime: "2027-01-05T17:01:16.334030Z"
    holderIdentity: vm_S2UOVFZXFS53TCNM625ZESBXBQ
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:01:40.433342Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "306"
    uid: 422ffea9-b1cc-47ed-914a-ed7dc7a7d0a5
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-b6c4cb34
    state: '{"version":"1","machines":{"burst-b6c4cb34-1725ace6acb5":{"state":"ready","node":"burst-1","reason":"its
      Node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled","phase":"running","created":"2027-01-05T17:01:16.394220133Z","listed":true,"ready":"2027-01-05T17:01:28.614792362Z","idle":"2027-01-05T17:01:18.571138783Z","annotation":"cluster-autoscaler.kubernetes.io/scale-down-disabled"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:01:16.394220133Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:01:28.614792362Z"},"slots":{"starting":2,"startingSince":"2027-01-05T17:01:16.394220133Z"}}'
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "581"
    uid: c3c4ab44-9ad1-43a0-ba79-8de1dbfb81bf
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
      tombolo.dev/pool: burst
    name: tombolo-burst-driver
    namespace: tombolo
    resourceVersion: "278"
    uid: c9e5e464-0e2b-4cbf-8146-85a99e242966
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:00:56Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.8.0
      helm.sh/chart: tombolo-0.8.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "279"
    uid: 2b037a38-82d1-4948-a586-1293f2b8d821
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 4a2a2926-56ea-4ddb-bd33-1283b301f62c
      tombolo.dev/host-upgrade: Waiting
      tombolo.dev/host-upgrade-message: The host's upgrade is postponed while the
        protected pod e2e-92mwz/job runs, at most until 2027-01-06T17:01:40Z
      tombolo.dev/host-upgrade-postponed: '{"version":"1","since":"2027-01-05T17:01:40Z"}'
      tombolo.dev/host-version: released-8b41b45de6a85908e968fb25a7a6ef59702a08e2
      tombolo.dev/peer: '{"version":1,"key":"LvW34PU7WpDOljnp_Yp-ySAsoBbRqQtk3QR2NhwfRxg","podCIDRs":["10.251.60.0/24"],"address":"10.199.2.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"edfaf79f-036f-4271-8789-7d4ca3afb9e8","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"4a2a2926-56ea-4ddb-bd33-1283b301f62c","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:01:06Z"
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
    resourceVersion: "599"
    uid: edfaf79f-036f-4271-8789-7d4ca3afb9e8
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      cluster-autoscaler.kubernetes.io/scale-down-disabled: "true"
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 4a2a2926-56ea-4ddb-bd33-1283b301f62c
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-8b41b45de6a85908e968fb25a7a6ef59702a08e2
      tombolo.dev/peer: '{"version":1,"key":"AZPWrAZ34McPGR4qvHPZF-hWIgsdp07QD6VkeYLZCz0","podCIDRs":["10.251.207.0/24"],"address":"10.199.2.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"64d24e5a-b5a1-42c6-aaf5-7a1621acd281","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"4a2a2926-56ea-4ddb-bd33-1283b301f62c","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:01:16Z"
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
    resourceVersion: "570"
    uid: 64d24e5a-b5a1-42c6-aaf5-7a1621acd281
  spec:
    providerID: tombolo://burst-1
