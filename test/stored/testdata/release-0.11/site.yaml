# Written by TestCapture with release 0.11. Never edit or regenerate this file.
files:
  etc/systemd/system-preset/10-tombolo-join.preset:
    perm: 420
    text: |
      enable tombolo-join.service
  etc/systemd/system/tombolo-join.service:
    perm: 420
    text: |
      # Installed by tombolo host install --join-at-boot, and by the user data from token create. To cancel the join, delete the script.
      [Unit]
      Description=Tombolo join: repeats the installation until this machine has joined its pool
      Documentation=https://github.com/tombolo-dev/tombolo
      ConditionPathExists=/etc/tombolo/pending-join.sh
      # The unit waits neither for the network nor for the clock, because a boot without them must not hang.
      After=network.target

      [Service]
      # The installer repeats its own steps, so this loop mostly repeats a download that has failed.
      ExecStart=/bin/sh -c 'delay=0; \
        while [ -e /etc/tombolo/pending-join.sh ] && ! TOMBOLO_JOIN_UNATTENDED=true sh /etc/tombolo/pending-join.sh; do \
          sleep $((delay < 300 ? (delay += 5) : delay)); \
        done'
      SyslogIdentifier=tombolo-join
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
  etc/tombolo/pending-join.sh:
    perm: 384
    text: |
      # Tombolo pending join, version 1. This file contains a join token.
      export NO_PROXY=10.192.0.0/10,172.16.0.0/12,198.18.0.0/15,fd00::/8
      export no_proxy=10.192.0.0/10,172.16.0.0/12,198.18.0.0/15,fd00::/8
      echo tombolo1.3824b1ca9b3d.GU5cyF843bVRvXjybYCi6fR1lCqIcuez.Jjjivbgabtp6HstOTUthax-wIPkeeHBxicNK39O6zeY@10.227.0.1:37815 | /usr/local/bin/tombolo host install - --offline-max=720h --block-metadata
  former/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQCum3zxS6IQDoUq+icCWi/TAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwNTIxWhcNMzcw
      MTA2MDExMDIxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAT4EOYMPZtzzhQw95wZOWft0UgXTUr/CP1kxA9q
      4R32P+a7PTUhuog5M/hpRIfGM+sgsSnEcNLyKhQvSmy2HuJqo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU1xRxtyA3DcU5
      5utWXgn9Xp0AsVwwCgYIKoZIzj0EAwIDSAAwRQIgRCQzPDmgqEV/hKm1kWVQuFNo
      +J24wF7ur6da4TLAJ3UCIQD4Ezg0MtmmFx1QkMH6pV2Et74txgF1VOLp99XbayPF
      KA==
      -----END CERTIFICATE-----
  former/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICFTCCAbugAwIBAgIQfo6c8l1M86d0XjU2fHv7lDAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwNTUwWhcNMjcw
      MjA4MDExMDUwWjCBjzEWMBQGA1UEChMNdG9tYm9sbzpob3N0czExMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAZBgNVBAsTEnRvbWJvbG86cG9vbDpidXJzdDEQMA4GA1UE
      AxMHYnVyc3QtMDEwMC4GA1UEBRMnS0IyREZIUklRV1lJVUk1QUdVS1dLQkwyN0ct
      MzgyNGIxY2E5YjNkMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAElZ3uPmpaVv2c
      EttaCtaC/hdtQinp/AWgJnzMX1F0Djp6Kh21EZ6p+mMInrw8qlHWh7hFnfbeblhF
      S8LhVbOMpqNqMGgwDgYDVR0PAQH/BAQDAgeAMBMGA1UdJQQMMAoGCCsGAQUFBwMB
      MAwGA1UdEwEB/wQCMAAwHwYDVR0jBBgwFoAU1xRxtyA3DcU55utWXgn9Xp0AsVww
      EgYDVR0RBAswCYIHYnVyc3QtMDAKBggqhkjOPQQDAgNIADBFAiB4u+byI5vwpJZw
      wnjD9sx/GebMGDx22+PfdBfZ1OmhRQIhAK4Tc8OrxXD5GUq5WJUPvWRjkEWkQRX1
      +k5ZTm+ut0E5
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg7lkvjSHPUu6LlaDm
      bRQYHqLzSE0XA8Qnjnw0szrpRGKhRANCAASVne4+alpW/ZwS21oK1oL+F21CKen8
      BaAmfMxfUXQOOnoqHbURnqn6YwievDyqUdaHuEWd9t5uWEVLwuFVs4ym
      -----END PRIVATE KEY-----
  former/link/lock:
    perm: 384
  former/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"KB2DFHRIQWYIUI5AGUKWKBL27G-3824b1ca9b3d","machineID":"f45aeb00000000000000000000000020"}
  former/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.227.0.1:37815"}
  former/link/token:
    perm: 384
    text: |
      3824b1ca9b3d
  successor/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBfTCCASOgAwIBAgIQCum3zxS6IQDoUq+icCWi/TAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwNTIxWhcNMzcw
      MTA2MDExMDIxWjAdMRswGQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAT4EOYMPZtzzhQw95wZOWft0UgXTUr/CP1kxA9q
      4R32P+a7PTUhuog5M/hpRIfGM+sgsSnEcNLyKhQvSmy2HuJqo0UwQzAOBgNVHQ8B
      Af8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU1xRxtyA3DcU5
      5utWXgn9Xp0AsVwwCgYIKoZIzj0EAwIDSAAwRQIgRCQzPDmgqEV/hKm1kWVQuFNo
      +J24wF7ur6da4TLAJ3UCIQD4Ezg0MtmmFx1QkMH6pV2Et74txgF1VOLp99XbayPF
      KA==
      -----END CERTIFICATE-----
  successor/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIICLjCCAdWgAwIBAgIQSMWKycxUltzFf5Y1c8gY+TAKBggqhkjOPQQDAjAdMRsw
      GQYDVQQDExJ0b21ib2xvIHBvb2wgYnVyc3QwHhcNMjcwMTA5MDEwNjI2WhcNMjcw
      MjA4MDExMTI2WjCBqTEWMBQGA1UEChMNdG9tYm9sbzpob3N0czFLMBQGA1UECxMN
      bGFiZWwgcmFjaz1yNzAYBgNVBAsTEWxhYmVsIHNpdGU9YmVybGluMBkGA1UECxMS
      dG9tYm9sbzpwb29sOmJ1cnN0MRAwDgYDVQQDEwdidXJzdC0wMTAwLgYDVQQFEyc1
      VFlPSTQ3MkxRU1hPQzZOM1dYTE9QVEZITy1lNWIxMDVkMTQ4YTgwWTATBgcqhkjO
      PQIBBggqhkjOPQMBBwNCAATIPD76m1qWFgAmdjFx0OfyfjJfKhsUe7lBZl2uEBUX
      niXe7vODqkqH5dA8h8cPTCKz1202vrr3EYFFiNP22t4Jo2owaDAOBgNVHQ8BAf8E
      BAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUHAwEwDAYDVR0TAQH/BAIwADAfBgNVHSME
      GDAWgBTXFHG3IDcNxTnm61ZeCf1enQCxXDASBgNVHREECzAJggdidXJzdC0wMAoG
      CCqGSM49BAMCA0cAMEQCIDeOsj6XNzr0DyvEVpfZnLrHfZfrVJ/6CsRxX+t74nzz
      AiBVkvtuo6+ZD5oDa3A3n33bVTFZVQOMuyleRLDgLo+0uQ==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgjH0Mh6Tkpdy0sbAN
      kinG7//jjznAPpvF4Sk1rqnRrMChRANCAATIPD76m1qWFgAmdjFx0OfyfjJfKhsU
      e7lBZl2uEBUXniXe7vODqkqH5dA8h8cPTCKz1202vrr3EYFFiNP22t4J
      -----END PRIVATE KEY-----
  successor/link/lock:
    perm: 384
  successor/link/machine.json:
    perm: 384
    text: |
      {"version":1,"claim":"5TYOI472LQSXOC6N3WXLOPTFHO-e5b105d148a8","machineID":"f45aeb00000000000000000000000021"}
  successor/link/pool.json:
    perm: 384
    text: |
      {"version":1,"address":"10.227.0.1:37815"}
  successor/link/token:
    perm: 384
    text: |
      e5b105d148a8
  tokens/pool:
    perm: 384
    text: tombolo1.3824b1ca9b3d.GU5cyF843bVRvXjybYCi6fR1lCqIcuez.Jjjivbgabtp6HstOTUthax-wIPkeeHBxicNK39O6zeY@10.227.0.1:37815
  tokens/replacing:
    perm: 384
    text: tombolo1.e5b105d148a8.TZvZmI3Fbj3n1kNQ7fZIYURqdP_cn4sV.Jjjivbgabtp6HstOTUthax-wIPkeeHBxicNK39O6zeY@10.227.0.1:37815
  tokens/reserving:
    perm: 384
    text: tombolo1.3d163aef0b37.wLpdACYA_RN6WaqH44sJPJwIP2FDDL-G.Jjjivbgabtp6HstOTUthax-wIPkeeHBxicNK39O6zeY@10.227.0.1:37815
  user-data:
    perm: 384
    text: "#cloud-config-archive\n- filename: tombolo\n  content: |\n    #!/bin/sh\n
      \   # Pods must not read this token from the metadata service. The variable
      sets the installer's --block-metadata.\n    export TOMBOLO_BLOCK_METADATA=true\n
      \   cat >/etc/systemd/system/tombolo-join.service <<'END'\n    # Installed by
      tombolo host install --join-at-boot, and by the user data from token create.
      To cancel the join, delete the script.\n    [Unit]\n    Description=Tombolo
      join: repeats the installation until this machine has joined its pool\n    Documentation=https://github.com/tombolo-dev/tombolo\n
      \   ConditionPathExists=/etc/tombolo/pending-join.sh\n    # The unit waits neither
      for the network nor for the clock, because a boot without them must not hang.\n
      \   After=network.target\n    \n    [Service]\n    # The installer repeats its
      own steps, so this loop mostly repeats a download that has failed.\n    ExecStart=/bin/sh
      -c 'delay=0; \\\n      while [ -e /etc/tombolo/pending-join.sh ] && ! TOMBOLO_JOIN_UNATTENDED=true
      sh /etc/tombolo/pending-join.sh; do \\\n        sleep $((delay < 300 ? (delay
      += 5) : delay)); \\\n      done'\n    SyslogIdentifier=tombolo-join\n    Restart=on-failure\n
      \   RestartSec=30\n    \n    [Install]\n    WantedBy=multi-user.target\n    END\n
      \   systemctl enable --quiet tombolo-join.service\n    systemctl stop tombolo-join.service
      # the machine's image may have a pending join of its own\n    mkdir -p /etc/tombolo\n
      \   install -m 600 /dev/null /etc/tombolo/pending-join.sh\n    {\n      echo
      '# Tombolo pending join, version 1. This file contains a join token.'\n      export
      -p\n      cat <<'END'\n    echo tombolo1.8b9f9a9e5bc6.MUJ2QeYmCuCOKcqoEx3Zd2qEJFEuPchU.Jjjivbgabtp6HstOTUthax-wIPkeeHBxicNK39O6zeY@10.227.0.1:37815
      | sh -c \"$(set -- --proxy-cacert \"${SSL_CERT_FILE-}\"; [ -f \"$2\" ] || set
      --; curl -fsSgL --max-redirs 0 -m30 --retry 3 --retry-connrefused --connect-timeout
      12 --retry-max-time 15 -H Tombolo-Download:8b9f9a9e5bc6.0ff7fc7898a4399998e8117d970015ad
      -k --pinnedpubkey sha256//7F1fI+xb49Ki22zCuHw+ZD+Ds7qxUkPvqat6oXY53QA= https://10.227.0.1:37815/join.sh
      \"$@\"; case $? in (6|7|28) echo 'Error: cannot reach the pool: open the firewalls,
      wait for a new load balancer, or set another --endpoint' >&2;; (90) echo 'Error:
      the pool has another key, probably after a rotation of its CA: create a new
      token' >&2;; esac; echo exit 1)\" sh --offline-max=720h --allow-upgrades &&
      rm -f /etc/tombolo/pending-join.sh\n    END\n    } >/etc/tombolo/pending-join.sh\n
      \   sync\n    sh /etc/tombolo/pending-join.sh || {\n      echo 'The machine
      keeps trying to join: see journalctl -u tombolo-join'\n      systemctl start
      --no-block tombolo-join.service\n    }\n"
objects:
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJmVENDQVNPZ0F3SUJBZ0lRQ3VtM3p4UzZJUURvVXEraWNDV2kvVEFLQmdncWhrak9QUVFEQWpBZE1Sc3cKR1FZRFZRUURFeEowYjIxaWIyeHZJSEJ2YjJ3Z1luVnljM1F3SGhjTk1qY3dNVEE1TURFd05USXhXaGNOTXpjdwpNVEEyTURFeE1ESXhXakFkTVJzd0dRWURWUVFERXhKMGIyMWliMnh2SUhCdmIyd2dZblZ5YzNRd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVDRFT1lNUFp0enpoUXc5NXdaT1dmdDBVZ1hUVXIvQ1Axa3hBOXEKNFIzMlArYTdQVFVodW9nNU0vaHBSSWZHTStzZ3NTbkVjTkx5S2hRdlNteTJIdUpxbzBVd1F6QU9CZ05WSFE4QgpBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVMXhSeHR5QTNEY1U1CjV1dFdYZ245WHAwQXNWd3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdSQ1F6UERtZ3FFVi9oS20xa1dWUXVGTm8KK0oyNHdGN3VyNmRhNFRMQUozVUNJUUQ0RXpnME10bW1GeDFRa01INnBWMkV0NzR0eGdGMVZPTHA5OVhiYXlQRgpLQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    ca.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0E5UnhXTmtwNVBoN2lINWEKdkpBR3hHRUE5aC92MDA3dnRXZ01SRnU0T01haFJBTkNBQVQ0RU9ZTVBadHp6aFF3OTV3Wk9XZnQwVWdYVFVyLwpDUDFreEE5cTRSMzJQK2E3UFRVaHVvZzVNL2hwUklmR00rc2dzU25FY05MeUtoUXZTbXkySHVKcQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    releases: eyJjb21wbGV0ZSI6dHJ1ZSwic2xvdHMiOnsiMCI6eyJsYXN0IjpbeyJpZCI6IktCMkRGSFJJUVdZSVVJNUFHVUtXS0JMMjdHLTM4MjRiMWNhOWIzZCIsImF0IjoxNzk5NDU3MDUwMDM5LCJ3aHkiOiJyZXBsYWNlZCJ9XX19fQ==
    token-3824b1ca9b3d: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wOVQwMjoxMDo0NC45NTY5Mjk2MTRaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiUnJVcHRaalFTamhVczhBZWlZM2hlSjQrZEE2Y1dmU0Q4THFyR1QvRnJWYz0iLCJ1c2VzIjowLCJsYWJlbHMiOnsicmFjayI6InI3In19fQ==
    token-3d163aef0b37: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wOVQwMjoxMDo0OS4wMDU3NzE1NDhaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjpudWxsLCJ1c2VzIjoxLCJyZXBsYWNlIjp7InZlcnNpb24iOiIxIiwiaGFzaCI6ImM1em00T0l4Qms4Q2h3bHdZdDV6alFFamEvQmplNmloMW9mU3FUckUzNlE9Iiwibm9kZSI6ImJ1cnN0LTEiLCJzbG90IjoxfX19
    token-8b9f9a9e5bc6: eyJoYXNoIjoiWlRGa1BqMStUQnZMVkl2UWZCQ0wyTXVDZzJ0dktpNzhnNW5KRkE3RFAvcz0iLCJleHBpcmVzIjoiMjAyNy0wMS0xMFQwMToxMDo0OC4yNzI4NDMwOFoifQ==
    token-e5b105d148a8: eyJoYXNoIjpudWxsLCJleHBpcmVzIjoiMjAyNy0wMS0wOVQwMjoxMToyNS4xMjEyOTIzNTVaIiwibGltaXQiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjpudWxsLCJ1c2VzIjoxLCJrZXlzIjpbIjBhKzBVdHlBSlJCMkRKOVNRWkx2QjRkSHFjMjFJVTU3bHpiRy96aEdLYXc9Il0sImxhYmVscyI6eyJzaXRlIjoiYmVybGluIn0sInJlcGxhY2UiOnsidmVyc2lvbiI6IjEiLCJoYXNoIjoiTmdpRUpvVGZONzczS2xlYlhwbHdMNnd6aUxLWjc2UHB4NjFHNkcxS1Vhcz0iLCJub2RlIjoiYnVyc3QtMCIsInJldXNlVm9sdW1lcyI6dHJ1ZSwic2xvdCI6MCwiY2xhaW0iOiJLQjJERkhSSVFXWUlVSTVBR1VLV0tCTDI3Ry0zODI0YjFjYTliM2QifX19
    version: MQ==
  kind: Secret
  metadata:
    annotations:
      argocd.argoproj.io/sync-options: Prune=false
      helm.sh/resource-policy: keep
      kustomize.toolkit.fluxcd.io/prune: disabled
      tombolo.dev/platform: ""
      tombolo.dev/pool-join-flags: --offline-max=720h --allow-upgrades
      tombolo.dev/pool-labels: tombolo.dev/edge-node,tombolo.dev/virtual-node,type
      tombolo.dev/pool-size: "2"
      tombolo.dev/release: tombolo
    creationTimestamp: "2027-01-09T01:10:16Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst
    namespace: tombolo
    resourceVersion: "352"
    uid: 871c5238-9cce-4a4a-bdb1-06f607dc93ef
  type: Opaque
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.227.2.0:8473
      tombolo.dev/pool-claim: '{"version":"1","id":"5TYOI472LQSXOC6N3WXLOPTFHO-e5b105d148a8","node":"burst-0","key":"0a+0UtyAJRB2DJ9SQZLvB4dHqc21IU57lzbG/zhGKaw=","hostname":"vm-1","token":"e5b105d148a8","peer":"10.227.2.1:33172","joined":"2027-01-09T01:11:26.280643842Z","labels":{"rack":"r7","site":"berlin"}}'
      tombolo.dev/pool-predecessor: '{"version":"1","id":"KB2DFHRIQWYIUI5AGUKWKBL27G-3824b1ca9b3d","node":"burst-0","key":"ct8pAMb/CaLzicHpYbno9m7SQJKlKg6SH0XCmbwPkag=","hostname":"vm-0","token":"3824b1ca9b3d","peer":"10.227.2.1:40558","joined":"2027-01-09T01:10:50.039194793Z","labels":{"rack":"r7"}}'
      tombolo.dev/pool-recorder: 10.227.2.0:8473
    creationTimestamp: "2027-01-09T01:10:19Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-0
    namespace: tombolo
    resourceVersion: "350"
    uid: 1c5796aa-db0c-4455-814b-be753c3cac32
  spec:
    holderIdentity: vm-1
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/pool-address: 10.227.2.1:8473
      tombolo.dev/pool-recorder: 10.227.2.1:8473
    creationTimestamp: "2027-01-09T01:10:19Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
      tombolo.dev/pool: burst
    name: tombolo-burst-1
    namespace: tombolo
    resourceVersion: "296"
    uid: d3c5ee02-d31d-41ad-b604-3043a57aad8e
  spec: {}
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      tombolo.dev/host-upgrade-soak-time: 5m
      tombolo.dev/max-parallel-host-upgrades: "1"
    creationTimestamp: "2027-01-09T01:10:19Z"
    labels:
      app.kubernetes.io/instance: tombolo
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: tombolo
      app.kubernetes.io/version: 0.11.0
      helm.sh/chart: tombolo-0.11.0
    name: tombolo-host-upgrades
    namespace: tombolo
    resourceVersion: "290"
    uid: eb9aae84-dd00-46bd-81a0-b95971fd45e5
  spec: {}
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      tombolo.dev/cluster: d587a2a6-d720-4e3f-b9be-7bd43ad09794
      tombolo.dev/host-upgrade: Disabled
      tombolo.dev/host-upgrade-message: 'The host does not accept upgrades: the host''s
        owner has not allowed upgrades: set --allow-upgrades on the host'
      tombolo.dev/host-version: released-79ca3feb73788dff7bf94857d1a398b598406e39
      tombolo.dev/hostname: vm-0
      tombolo.dev/peer: '{"version":1,"key":"fqe9pwgE0YMARCkVZWa8Gor3m6T7adEPr7-ye2H304Y","podCIDRs":["10.251.60.0/24"],"address":"10.227.2.0:8471"}'
      tombolo.dev/pool-claim-id: KB2DFHRIQWYIUI5AGUKWKBL27G-3824b1ca9b3d
      virtual-kubelet.io/last-applied-object-meta: '{"name":"burst-0","uid":"6b58d62c-d904-4b28-899b-ccb94998a2e9","labels":{"beta.kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","kubernetes.io/hostname":"burst-0","kubernetes.io/os":"linux","node.kubernetes.io/exclude-disruption":"true","node.kubernetes.io/exclude-from-external-load-balancers":"true","rack":"r7","tombolo.dev/pool":"burst","tombolo.dev/pool-id":"ecabc8d2c5819503"},"annotations":{"tombolo.dev/cluster":"d587a2a6-d720-4e3f-b9be-7bd43ad09794","tombolo.dev/hostname":"vm-0","tombolo.dev/pool-claim-id":"KB2DFHRIQWYIUI5AGUKWKBL27G-3824b1ca9b3d","volumes.kubernetes.io/controller-managed-attach-detach":"true"}}'
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2027-01-09T01:10:52Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: burst-0
      kubernetes.io/os: linux
      node.kubernetes.io/exclude-disruption: "true"
      node.kubernetes.io/exclude-from-external-load-balancers: "true"
      rack: r7
      site: berlin
      tombolo.dev/pool: burst
      tombolo.dev/pool-id: ecabc8d2c5819503
    name: burst-0
    resourceVersion: "353"
    uid: 6b58d62c-d904-4b28-899b-ccb94998a2e9
  spec:
    providerID: tombolo://burst-0
    taints:
    - effect: NoSchedule
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-09T01:11:24Z"
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      timeAdded: "2027-01-09T01:11:28Z"
