# Written by TestCapture with release 0.4. Never edit or regenerate this file.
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
      TOMBOLO_CONNECT="10.227.128.1:43829"
      TOMBOLO_OFFLINE_MAX="720h0m0s"
      TOMBOLO_ROOT="/var/lib/tombolo"
  etc/tombolo/pool-token:
    perm: 384
    text: |
      tombolo1.ba5f88d41046.xgOInU7bkLwk7T1LdALW_4O7iJRNDW7D.Tsec5VmhFgOWmhDXMtQYtgosZfegn0i_Xxi4vrwhEEA@10.227.128.1:43829
  installed/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfjCCASOgAwIBAgIQSEwJgZ/Hqhz0FlOcd3guUDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NzEzWhcNMzcw
      MTAyMTcwMjEzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARJjlCTcm3BMxNo9jMc1XBKaF27qY4ECmvcMsWt
      twI077J0WRm1XzRYnd1d9D8iJa/nX7CeF/+fsr903R1/lbqCo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU3sbtA+t7VpSl
      NfeYjzDueaU7VDIwCgYIKoZIzj0EAwIDSQAwRgIhAMnsnWoO4KX0hXKllPKCBBze
      kgb6yOV02so0fWWfU2C8AiEAjHayuxSCcPsp7JhZoF8I1GpIB9ze4eTJrc/xE9A8
      3/M=
      -----END CERTIFICATE-----
  installed/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQCiVHt1BTNr7b/EGrqeSSeDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NzMxWhcNMjcw
      MjA0MTcwMjMxWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnUFpBR0ZOVTZSREJIVUlFUkdWWERYVDU2Ulct
      YmE1Zjg4ZDQxMDQ2MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE3JMVDU+tUznB
      0MNyBTITVlcoDuMu0vhC1E1I65AFdQsAAordRc9vdUcUBoCgWUuc4X4427aWJO7R
      sZcyzrgdRqNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU3sbtA+t7VpSlNfeYjzDueaU7VDIw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiBSqjkRXtZtyOK0
      e/gg+K5txxUNoF9yxWa1NYZdDyKMLwIhAKRN2BRcBe2eN/sURSEo8pCIFBHJ+EJg
      5dopk0KUlHyW
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgZLx18LzRoMX8l/eW
      ++o0Kkah17R+4TPs9PNErUNM12uhRANCAATckxUNT61TOcHQw3IFMhNWVygO4y7S
      +ELUTUjrkAV1CwACit1Fz291RxQGgKBZS5zhfjjbtpYk7tGxlzLOuB1G
      -----END PRIVATE KEY-----
  installed/link/lock:
    perm: 384
  installed/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"PZAGFNU6RDBHUIERGVXDXT56RW-ba5f88d41046","machineID":"44f36500000000000000000000000021"}
  installed/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.227.128.1:43829"}
  installed/link/token:
    perm: 384
    text: |
      ba5f88d41046
  machines/burst-47524ae9/burst-47524ae9-2c120f28b3fb:
    perm: 420
    text: |
      #cloud-config
      runcmd:
        - |
          # The retries outlast a network that is still coming up, and a pool that is briefly full.
          attempt=1
          until echo tombolo1.2c120f28b3fb.2CDWKBLbQN6oLGMaLbxwhQfsZlbtK04O.Tsec5VmhFgOWmhDXMtQYtgosZfegn0i_Xxi4vrwhEEA@10.227.128.1:43829 | sh -c "$(curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused -H Tombolo-Download:2c120f28b3fb.f2994eaf4000cc9f3e2f1eab3096671f -k --pinnedpubkey sha256//Ot5jiOhlg129QZaGJKvlxRtVCoCjzHDGTi98Bi4EP0g= https://10.227.128.1:43829/join.sh; echo exit 1)" sh; do
            [ $((attempt += 1)) -le 60 ] || exit 1
            sleep 10
          done
  revoked/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfjCCASOgAwIBAgIQSEwJgZ/Hqhz0FlOcd3guUDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NzEzWhcNMzcw
      MTAyMTcwMjEzWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAARJjlCTcm3BMxNo9jMc1XBKaF27qY4ECmvcMsWt
      twI077J0WRm1XzRYnd1d9D8iJa/nX7CeF/+fsr903R1/lbqCo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU3sbtA+t7VpSl
      NfeYjzDueaU7VDIwCgYIKoZIzj0EAwIDSQAwRgIhAMnsnWoO4KX0hXKllPKCBBze
      kgb6yOV02so0fWWfU2C8AiEAjHayuxSCcPsp7JhZoF8I1GpIB9ze4eTJrc/xE9A8
      3/M=
      -----END CERTIFICATE-----
  revoked/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQMNtb4I/MZwHebO0JGPMVQTAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA1MTY1NzIwWhcNMjcw
      MjA0MTcwMjIwWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnMlNMWkgzSUk0TE5CS0lXUkxGSFlIQkhQQUgt
      YmE1Zjg4ZDQxMDQ2MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAESIJYCAfn+Uh5
      Hv3/+Ow/hFxDI8B/5pEgz/m7MyTZu5/T3HUSYwmhvojX2H4GJ7cXsf9EL/PLW/lN
      03SVKXoL/qNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU3sbtA+t7VpSlNfeYjzDueaU7VDIw
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiBP8pGREVFM3Pg0
      Vu6jZt2g03V89pIAoouhRUsrWOXEnwIhAPQbObSjULuXbQ1GIjBHCdbo0BAYRbyd
      X45GP9vyv+hf
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgWKgn0LE/HS7YGP8K
      6rPKOa/435H2bDuYepzaxpp05KOhRANCAARIglgIB+f5SHke/f/47D+EXEMjwH/m
      kSDP+bszJNm7n9PcdRJjCaG+iNfYfgYntxex/0Qv88tb+U3TdJUpegv+
      -----END PRIVATE KEY-----
  revoked/link/lock:
    perm: 384
  revoked/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"2SLZH3II4LNBKIWRLFHYHBHPAH-ba5f88d41046","machineID":"44f36500000000000000000000000020"}
  revoked/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.227.128.1:43829"}
  revoked/link/token:
    perm: 384
    text: |
      ba5f88d41046
  token:
    perm: 384
    text: tombolo1.ba5f88d41046.xgOInU7bkLwk7T1LdALW_4O7iJRNDW7D.Tsec5VmhFgOWmhDXMtQYtgosZfegn0i_Xxi4vrwhEEA@10.227.128.1:43829
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmakNDQVNPZ0F3SUJBZ0lRU0V3SmdaL0hxaHowRmxPY2QzZ3VVREFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEExTVRZMU56RXpXaGNOTXpjdwpNVEF5TVRjd01qRXpXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUkpqbENUY20zQk14Tm85ak1jMVhCS2FGMjdxWTRFQ212Y01zV3QKdHdJMDc3SjBXUm0xWHpSWW5kMWQ5RDhpSmEvblg3Q2VGLytmc3I5MDNSMS9sYnFDbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVM3NidEErdDdWcFNsCk5mZVlqekR1ZWFVN1ZESXdDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBTW5zbldvTzRLWDBoWEtsbFBLQ0JCemUKa2diNnlPVjAyc28wZldXZlUyQzhBaUVBakhheXV4U0NjUHNwN0poWm9GOEkxR3BJQjl6ZTRlVEpyYy94RTlBOAozL009Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0hvVjdrQUI4dlh3RGdmS2QKTVFxUjdaNjhJcVZCSUhXZWRmNGNjSzcwRVV5aFJBTkNBQVJKamxDVGNtM0JNeE5vOWpNYzFYQkthRjI3cVk0RQpDbXZjTXNXdHR3STA3N0owV1JtMVh6UlluZDFkOUQ4aUphL25YN0NlRi8rZnNyOTAzUjEvbGJxQwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    deleted-b4b5367dc4bc: MjAyNy0wMS0wNVQxODowMjo1My4xNjU4NzgyNTha
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IjJTTFpIM0lJNExOQktJV1JMRkhZSEJIUEFILWJhNWY4OGQ0MTA0NiIsImF0IjoxNzk5MTY4NTQwNTI0LCJ3aHkiOiJyZXZva2VkIn1dfX19
    token-2c120f28b3fb: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxNzoxNzo0MC4xMzYyOTYzNjlaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiampKZTFIZW5SY2xXbnlTd1hHNW1PWE1KdnRxRnBHelY4TXJKY0xiTGZFUT0iLCJ1c2VzIjoxLCJrZXlzIjpbIjlsNlZmN2h3YzF0YjJPNTJ5ZldnSUdSZEpMdzVhMkJiYk5oQ0lwUFdVb289Il0sIm1hY2hpbmUiOiJidXJzdC00NzUyNGFlOS0yYzEyMGYyOGIzZmIifX0=
    token-ba5f88d41046: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wNVQxODowMjoyMC4yODU3OTkxNzJaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiNndRbEVIUjNhSFgvSGxIZVlobzM5cmpBME5URFY0QU5DSENPNGtjeFIzRT0iLCJ1c2VzIjozLCJrZXlzIjpbImVmUjdmYVBTeDFDY2pGWW5vZE5OU3c0ZE0xbHJuMHQ3TWwwR3hyZU9reGM9IiwiTXd4YkVuUHgzNTY5VEpDZVkwcEJqNXZRQTdFWkVEeCtlRWdTaE5MUm9END0iXSwibGFiZWxzIjp7InJhY2siOiJyNyJ9fX0=
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      tombolo.dev/pool-autoscaled: "true"
      tombolo.dev/pool-labels: tombolo.dev/virtual-node,type
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:02:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "663"
    uid: 10e73fe9-af91-4d8a-8609-6d310e6bf4ea
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.227.130.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"PZAGFNU6RDBHUIERGVXDXT56RW-ba5f88d41046","node":"burst-0","key":"MwxbEnPx3569TJCeY0pBj5vQA7EZEDx+eEgShNLRoD4=","hostname":"vm-1","token":"ba5f88d41046","peer":"10.227.130.0:53438","joined":"2027-01-05T17:02:31.004826846Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.227.130.0:8473
    creationTimestamp: "2027-01-05T17:02:13Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "361"
    uid: f8eaea00-7110-4a0b-9896-9eaf90805da0
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.227.130.1:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"CVLRK6EVNYHCJZTBWJDRF6CMVJ-2c120f28b3fb","node":"burst-1","key":"9l6Vf7hwc1tb2O52yfWgIGRdJLw5a2BbbNhCIpPWUoo=","hostname":"vm-2","token":"2c120f28b3fb","peer":"10.227.130.1:42500","joined":"2027-01-05T17:02:40.488135554Z","machine":"burst-47524ae9-2c120f28b3fb"}'
      tombolo.dev/pool-recorder: 10.227.130.1:8473
    creationTimestamp: "2027-01-05T17:02:13Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "498"
    uid: 904ec3c2-8537-4273-b685-55a5ad85fc3e
  spec:
    holderIdentity: vm-2
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:13Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-2
    namespace: tombolo
    resourceVersion: "299"
    uid: c6fd2f2f-014d-4d7b-a583-7a86a9988a0f
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:13Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-3
    namespace: tombolo
    resourceVersion: "300"
    uid: 663d1cd5-6e7a-467a-8f1f-65fd517db8f8
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    creationTimestamp: "2027-01-05T17:02:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "664"
    uid: 68c64727-7673-4b3c-b288-62d3f211fbe4
  spec:
    acquireTime: "2027-01-05T17:02:39.993850Z"
    holderIdentity: vm_RPMUMHWPOD7MHISO7BTQ2TBXV5
    leaseDurationSeconds: 15
    leaseTransitions: 1
    renewTime: "2027-01-05T17:02:54.174200Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-05T17:02:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "296"
    uid: 13830d08-94fd-4342-a063-1faabc60ae53
  spec: {}
- apiVersion: v1
  data:
    driverPool: burst-47524ae9
    state: '{"version":"1","machines":{"burst-47524ae9-2c120f28b3fb":{"state":"ready","node":"burst-1","reason":"the
      pool''s minimum is 1","phase":"running","created":"2027-01-05T17:02:40.136296369Z","listed":true,"ready":"2027-01-05T17:02:52.425386638Z","idle":"2027-01-05T17:02:42.280245497Z"}},"learned":{"values":"622ff43761e12510","since":"2027-01-05T17:02:40.136296369Z","template":{"labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"{node}","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"taints":[{"key":"virtual-kubelet.io/provider","value":"tombolo","effect":"NoSchedule"}],"allocatable":{"cpu":"2","ephemeral-storage":"243497856615","hugepages-2Mi":"12Mi","memory":"24565456Ki","pods":"110"}},"confirmed":"2027-01-05T17:02:52.425386638Z"}}'
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/pool-size: "4"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:02:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
      tombolo.dev/pool: burst
    name: tombolo-burst-autoscaler
    namespace: tombolo
    resourceVersion: "650"
    uid: dd6f9182-97d4-444f-be49-7536be63412b
- apiVersion: v1
  data:
    driver: '#!'
  kind: ConfigMap
  metadata:
    creationTimestamp: "2027-01-05T17:02:12Z"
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
    uid: 5ed810aa-680e-4060-b69c-9865d6408090
- apiVersion: v1
  kind: ConfigMap
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-05T17:02:12Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.1.0
      helm.sh/chart: tombolo-0.1.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "279"
    uid: c2374cc9-fabf-4d94-9d1b-869c97570c51
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
      tombolo.dev/host-upgrade: Current
      tombolo.dev/host-version: released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d
      tombolo.dev/peer: '{"version":1,"key":"cNkQXMTqPhxvX97LUaZ5g65ykotzikUEvq5jV_eawk8","podCIDRs":["10.251.60.0/24"],"address":"10.227.130.0:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"3b557098-eade-405b-a7c1-839fde65fee1","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:32Z"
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
    uid: 3b557098-eade-405b-a7c1-839fde65fee1
  spec:
    providerID: tombolo://burst-0
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: 51387d9c-7b26-419b-8f6a-9a46afae4da2
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-95804a4b0fe31cc9f0b41762dd1a6854a22b900d
      tombolo.dev/peer: '{"version":1,"key":"0O65gLg3ulSYxDYP4OAXTzpt25JEh06dV6d4c5tWoug","podCIDRs":["10.251.207.0/24"],"address":"10.227.130.1:8471"}'
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-1","uid":"83ce5b3b-d583-4191-a4c1-13efcbce33e0","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-1","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"51387d9c-7b26-419b-8f6a-9a46afae4da2","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-05T17:02:40Z"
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
    resourceVersion: "605"
    uid: 83ce5b3b-d583-4191-a4c1-13efcbce33e0
  spec:
    providerID: tombolo://burst-1
