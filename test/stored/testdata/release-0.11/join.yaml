# Written by TestCapture with release 0.11. Never edit or regenerate this file.
files:
  certs/client-2027-01-09-01-08-21.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBpDCCAUmgAwIBAgIRAOeIPhIkEwUXEr3vXj1NB94wCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwOTAxMDMyMFoXDTI4MDEw
      OTAxMDMyMFowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARdokZ+hOAj
      CwzOfR4IEAaAmgX+bg8zH5u6wYAG2eyAjnlqe4ZnJea0C3cbM8fhMLo/jIp+BNB1
      5bpXm0ouQWLho1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBRUL6QDZ3hG4lrkkdVoDLDq3bGJ
      IDAKBggqhkjOPQQDAgNJADBGAiEAy41tNU52wRAxL5JkJDQ8QaPMckKHocFKKPrz
      f2t8jJ8CIQD8zwF4P0/7EQYXU8wY6ciECm7y2hVq5MgfE7IItCeiBw==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIDycCY9z0uNlyrpeg71SHdVtfcwdcjN2YZT0L36WXy6coAoGCCqGSM49
      AwEHoUQDQgAEXaJGfoTgIwsMzn0eCBAGgJoF/m4PMx+busGABtnsgI55anuGZyXm
      tAt3GzPH4TC6P4yKfgTQdeW6V5tKLkFi4Q==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.11/certs-joined/client-2027-01-09-01-08-21.pem
  certs/serving-2027-01-09-01-09-02.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBuzCCAWGgAwIBAgIQU/df5HDkJID1gAl5c5yhqjAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA5MDEwNDAxWhcNMjgwMTA5
      MDEwNDAxWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBVhEwvkeC8t
      +21v39An3U6piWGCH4Evthq2ough4w8VGRACDY38mH1LEZ3khYV3lvP2dX99f1Fb
      3688D4TpJTqjbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFFQvpANneEbiWuSR1WgMsOrdsYkg
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECu6AATAKBggqhkjOPQQDAgNIADBFAiEAlDvn
      deTApJgurh8KQ1etCs/XthkJm2XU8B0g5zcZNqgCIBp0rcXTmocIj+2PiWRuhCJ7
      6jSnWVIczItOLt3njwSJ
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEINC2Xfyea6qv0RbQzIyYdUXgnJV1zwmnkXfDofvppoP2oAoGCCqGSM49
      AwEHoUQDQgAEFWETC+R4Ly37bW/f0CfdTqmJYYIfgS+2Grai6CHjDxUZEAINjfyY
      fUsRneSFhXeW8/Z1f31/UVvfrzwPhOklOg==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.11/certs-joined/serving-2027-01-09-01-09-02.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQZ0n9HVDnZxFjdjkljMir3zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDkwMTAzMTlaFw0zNzAxMDYw
      MTA4MTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEL91fKVnkpQqEBxeH3BKahJRtM0De9T6AqiagptN0sQ4RG40a
      xe78BRn4RoxJs51wKr+9vS6iRu6VtY8pQI11qqNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFHyh7jHS1BBZxECOC1nJ1tCs
      hCLHMAoGCCqGSM49BAMCA0gAMEUCIQDUWBWNoubkl0tksUXKXHPUnB5PoqkEVOO3
      RUNRFEx9GQIgLRU/S/UDqT4GC255SzFci0sHSNE2aaC5U5mvKSst0pc=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgCxRfO22+Fk82rh6D
      HU+balHqu8RTwXd6hdO61vvqOi6hRANCAAQv3V8pWeSlCoQHF4fcEpqElG0zQN71
      PoCqJqCm03SxDhEbjRrF7vwFGfhGjEmznXAqv729LqJG7pW1jylAjXWq
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "7b2347394449",
         "hash": "luhoNklOOSykBdUK82OA+DzpxXEaubleB3h/sWLmGdA=",
         "expires": "2027-01-09T02:08:19.946125552Z",
         "used": "2027-01-09T01:08:22.788973107Z",
         "usedBy": "10.238.128.3:36860",
         "key": "JQ9yPgkJq79wwCxspkEZu0I/W5VUIZv4EB1BcoblBFI="
        },
        {
         "id": "2ee15b9e4296",
         "hash": "0RxT4uFmyP8P+QqD92p8fIoN2SAKM5elXsVm4McOjXM=",
         "expires": "2027-01-09T02:08:58.97361753Z"
        }
       ],
       "certificates": [
        {
         "serial": "16ae5e35311eb9a904a523daa0052892",
         "issued": "2027-01-09T01:08:22.788973107Z",
         "notAfter": "2027-01-09T01:11:22Z",
         "by": "token 7b2347394449",
         "lineage": "7b2347394449"
        },
        {
         "serial": "2108ee088abaa0f06c42208f38f8e2a7",
         "issued": "2027-01-09T01:08:43.891210572Z",
         "notAfter": "2027-01-09T01:11:43Z",
         "by": "certificate 16ae5e35311eb9a904a523daa0052892",
         "lineage": "7b2347394449"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBljCCATygAwIBAgIQCjqvJvAamPGiuwCRz+uRYTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDkwMTAzMTlaFw0zNzAxMDUw
      MTA4MTlaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABEgiKW0djlNb/vSM37trSoNYgkql
      h2ifpg/qMdKEk3v9ooTS7aayW6KBQRn4vPVzH0cEo2CkJQCOQWUjKLHThXyjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFHyh7jHS1BBZxECOC1nJ1tCshCLHMAoGCCqGSM49BAMC
      A0gAMEUCIQDlECDb9gXP5bzOX9KlCH5EEAWgZa9i+x0svuy6dhk3WAIgAYuK7NQF
      H/ZQlhCeSOATc/ugLFJYjjw+pxEq9Bm2dsg=
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgFLus6dSghl2+7Y4b
      HhcpFs86LtF2poFNa7ouYV6A2guhRANCAARIIiltHY5TW/70jN+7a0qDWIJKpYdo
      n6YP6jHShJN7/aKE0u2msluigUEZ+Lz1cx9HBKNgpCUAjkFlIyix04V8
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQZ0n9HVDnZxFjdjkljMir3zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDkwMTAzMTlaFw0zNzAxMDYw
      MTA4MTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEL91fKVnkpQqEBxeH3BKahJRtM0De9T6AqiagptN0sQ4RG40a
      xe78BRn4RoxJs51wKr+9vS6iRu6VtY8pQI11qqNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFHyh7jHS1BBZxECOC1nJ1tCs
      hCLHMAoGCCqGSM49BAMCA0gAMEUCIQDUWBWNoubkl0tksUXKXHPUnB5PoqkEVOO3
      RUNRFEx9GQIgLRU/S/UDqT4GC255SzFci0sHSNE2aaC5U5mvKSst0pc=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqTCCAU+gAwIBAgIQIQjuCIq6oPBsQiCPOPjipzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDkwMTAzNDNaFw0yNzAxMDkw
      MTExNDNaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABOk2HYUfsHt3+ITaSm3x9bR4O56P
      c3XK4k23AiI2pS7Yh3yUWboiscxkHQB5S4nHegarCohxT8DLSCrs/qmRYlijaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFHyh7jHS1BBZxECOC1nJ1tCshCLHMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNIADBFAiAlsy6PXyGZz9fxyAMPxvidqD53CKBz
      8DlBasv00XKaywIhANj69b3VX+FGShQwkEkv+OQqThmUqtu8G/uJyDV2TER+
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgAJp0S+gOb9f6bn1d
      gfS8aLMK5aDNXd5FDqW/2ZoXBNOhRANCAATpNh2FH7B7d/iE2kpt8fW0eDuej3N1
      yuJNtwIiNqUu2Id8lFm6IrHMZB0AeUuJx3oGqwqIcU/Ay0gq7P6pkWJY
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"41556900000000000000000000000002"}
  root/link/token:
    perm: 384
    text: |
      7b2347394449
  root/lock:
    perm: 384
    text: |
      22946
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
    text: tombolo1.2ee15b9e4296.q68gOBLdc4jViDqGGwWqzt_KdypKv6v9.gF4SOQqO-KOmGcthPpGyGpOD2kvqPfpf7kXCQVvXpu8@10.238.128.1:13826
