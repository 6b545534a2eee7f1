# Written by TestCapture with release 0.2. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-49-04.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBoTCCAUigAwIBAgIQDfotQ4af83UZagcfm3naoDAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY0NDA0WhcNMjgwMTA1
      MTY0NDA0WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABNuni4JhIziG
      soIeT6MvB5nl4TaLtE3TprvS/LTJ5qt7ol+77PUKKJ0GC9RTAyBn0JbZC/D2YTBx
      6g9U9vQN3O6jVjBUMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      AjAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFGYZPq7jW0u8Sjr0hmzwCmYRPJ6M
      MAoGCCqGSM49BAMCA0cAMEQCIHgSZxeMvY8RCekiFXI9qs8Bg9cPx7f4znAoKW23
      l5n0AiA7y6UtIn8BBZdYYju1AyMhCIBsCVFfq1F27Gs0FisdJw==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIBWdWuUlsS+43FSpTnYZtptzUjwvOi0lQ3FeiW7UiAR6oAoGCCqGSM49
      AwEHoUQDQgAE26eLgmEjOIaygh5Poy8HmeXhNou0TdOmu9L8tMnmq3uiX7vs9Qoo
      nQYL1FMDIGfQltkL8PZhMHHqD1T29A3c7g==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.2/certs-joined/client-2027-01-05-16-49-04.pem
  certs/serving-2027-01-05-16-49-06.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBvDCCAWGgAwIBAgIQW0ImADnXDu699MFR/I0UejAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY0NDA2WhcNMjgwMTA1
      MTY0NDA2WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKVKDNIxtVAn
      GtOckTDi92a+UUoveVa9bKdn5LJh10eNgt7kfPNZhEpWw7TeX+Ax4/wJ5o/CgFOH
      RqFQOD8uEH6jbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFGYZPq7jW0u8Sjr0hmzwCmYRPJ6M
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECsOAATAKBggqhkjOPQQDAgNJADBGAiEArj/Y
      63FPrNiqTeFKvEBqv9R2U2H6JbFZ85Zr819GIkwCIQCwXlIXv8He6xeN+2Qo9eP5
      TyO5P4joUKhgIKG5eugPUw==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIPZJJ6cGLrsMym40mSYp7Kxh1o2qgAylcvXoY8VEFzefoAoGCCqGSM49
      AwEHoUQDQgAEpUoM0jG1UCca05yRMOL3Zr5RSi95Vr1sp2fksmHXR42C3uR881mE
      SlbDtN5f4DHj/Anmj8KAU4dGoVA4Py4Qfg==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.2/certs-joined/serving-2027-01-05-16-49-06.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQb8+FIVbhq+QvVmgyRJ+5kzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDNaFw0zNzAxMDIx
      NjQ5MDNaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAE7SOlVMighys0AnzNJ8cdStzsySnSgmwp4DOFyvDPbvlx0B/l
      JTyeNLRqJxWxFZO/uqKJmAff1Uzh7fYEFKcUZ6NFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFECGAUB7BUnBIW5RhjMJeqGa
      HTF3MAoGCCqGSM49BAMCA0gAMEUCIQDP0odcpLyhEsBRab6ghYpDi6i36yd5fhId
      iDG/VheLWgIgHx2GGSZEn4QMQg/+y3GyBu0kXnBxjKO47jfJomUym0o=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgAGou+2dpcXPr+9uB
      0ZuQ/Mu3U/xZ9e9G5DlgF2Whw+ShRANCAATtI6VUyKCHKzQCfM0nxx1K3OzJKdKC
      bCngM4XK8M9u+XHQH+UlPJ40tGonFbEVk7+6oomYB9/VTOHt9gQUpxRn
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "26ac0e831b42",
         "hash": "WOwlSsl3n6VH+9EDgopJTX7L+9+Yw60MjxPPPjbOJFA=",
         "expires": "2027-01-05T17:49:04.23531383Z",
         "used": "2027-01-05T16:49:04.335669751Z",
         "usedBy": "10.195.128.2:35952",
         "key": "QzVilbFS5bjLeXL91yyrhUi0KGGaCOaSpd2NMJpR/eg="
        },
        {
         "id": "2e596ebcdff8",
         "hash": "wjrGdKdCfENEpk6XJNdUw5cfcU4D9TOiVMj13glI2kY=",
         "expires": "2027-01-05T17:49:06.007504983Z"
        }
       ],
       "certificates": [
        {
         "serial": "3ab463b8f1765892a3ce72f87b715fd5",
         "issued": "2027-01-05T16:49:04.335669751Z",
         "notAfter": "2027-01-05T16:52:04Z",
         "by": "token 26ac0e831b42",
         "lineage": "26ac0e831b42"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlzCCATygAwIBAgIQHeFOE+Qz4qRKLqCA1EQvYDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDNaFw0zNzAxMDEx
      NjQ5MDNaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABIeJuOOpUPojq182jbAGTMJ/73pu
      yObsLrMlQBxdC8A6ZbSWf7zXxQJrIUfjkgt8R8rRZz7povRFyuvLb8W6fmyjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFECGAUB7BUnBIW5RhjMJeqGaHTF3MAoGCCqGSM49BAMC
      A0kAMEYCIQCi48iH47WM/WZMMrDXLrAN0ISFuPQ8dPSP7UsZoRKr+QIhANkpwIyr
      dRbLQeUS2PO9s0Gp4C/wjv0/mFwjuxixzLcH
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgs+MaG1bHiENDAyNG
      Wi1vu8uP8FG9/jFdXeNtmgr5Z5ShRANCAASHibjjqVD6I6tfNo2wBkzCf+96bsjm
      7C6zJUAcXQvAOmW0ln+818UCayFH45ILfEfK0Wc+6aL0Rcrry2/Fun5s
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQb8+FIVbhq+QvVmgyRJ+5kzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDNaFw0zNzAxMDIx
      NjQ5MDNaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAE7SOlVMighys0AnzNJ8cdStzsySnSgmwp4DOFyvDPbvlx0B/l
      JTyeNLRqJxWxFZO/uqKJmAff1Uzh7fYEFKcUZ6NFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFECGAUB7BUnBIW5RhjMJeqGa
      HTF3MAoGCCqGSM49BAMCA0gAMEUCIQDP0odcpLyhEsBRab6ghYpDi6i36yd5fhId
      iDG/VheLWgIgHx2GGSZEn4QMQg/+y3GyBu0kXnBxjKO47jfJomUym0o=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQOrRjuPF2WJKjznL4e3Ff1TAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDRaFw0yNzAxMDUx
      NjUyMDRaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABLviDJPvkcpEzlM7u+GuNvKaBZ6K
      x/j3KiAxcVC7TZQpPd9HbKV9Drl/KUQ5DqH9lDM0lTSLXFqirMCMnnF7wWejaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFECGAUB7BUnBIW5RhjMJeqGaHTF3MBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEA3tGlS9B73DITGHzYY2P6mHiIuFr/
      gBgzK3sq2ocyZxMCIQCtsGTJPO0PxYflhCMcPKnWC+Vo+ZrjFhGyifGib58Jaw==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgVoeDhMlDS1rD292X
      5Odv9VEBYQs4fRynXqk0N3kwAAOhRANCAAS74gyT75HKRM5TO7vhrjbymgWeisf4
      9yogMXFQu02UKT3fR2ylfQ65fylEOQ6h/ZQzNJU0i1xaoqzAjJ5xe8Fn
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/token:
    perm: 384
    text: |
      26ac0e831b42
  root/lock:
    perm: 384
    text: |
      13458
  root/plugins:
    dir: true
    perm: 488
  root/plugins_registry:
    dir: true
    perm: 488
  root/pods:
    dir: true
    perm: 488
  token:
    perm: 384
    text: tombolo1.2e596ebcdff8.NqdeagQgU7Ns3MVfnBrInhuHNBT0qIh1.5RvyFGw5Vrk3p9ynXXrW7fQ-j7T-UF9ZfZuJ4t8qC5I@10.195.128.1:27043
