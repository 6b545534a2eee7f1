# Written by TestCapture with release 0.1. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-51-59.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUmgAwIBAgIRAPpXoySOHIWx7+sGOyh4I9YwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NDY1OVoXDTI4MDEw
      NTE2NDY1OVowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQ7wfvNJpKk
      oyrhPRZd7DhqvdumqDnWUeqIy/tWE74XO16bRLRgkgFDt5tX3AVCNq7OU2xkWfXr
      2MMxBCoX18jio1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBSs2iLZIl5ooAKN6PhirnMFhDMJ
      4DAKBggqhkjOPQQDAgNIADBFAiBKpNF2AgHu48Kt7EX1FkfikWMsB9PdyNsLgg7D
      DtF6XwIhAMIQKYgjRU0hKvdgtCZf/6WAeSgYkLPwq8t97qBfb0Uf
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIJyWC+TKNK6uxQXxiKdGtzZSQglZct2+Cd+5XfRU6bVpoAoGCCqGSM49
      AwEHoUQDQgAEO8H7zSaSpKMq4T0WXew4ar3bpqg51lHqiMv7VhO+Fztem0S0YJIB
      Q7ebV9wFQjauzlNsZFn169jDMQQqF9fI4g==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.1/certs-joined/client-2027-01-05-16-51-59.pem
  certs/serving-2027-01-05-16-52-01.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBujCCAWGgAwIBAgIQYveQiVmNXEURNql13S6nUTAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY0NzAxWhcNMjgwMTA1
      MTY0NzAxWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMLzxIG9oU+n
      GtK+TEFqJQOxVpWIciMDL8Ckx+TYjSxoMcYgHFIeZ4UXYjf0zik/EdSaOXDTa+IE
      Jh9Zu9KfExWjbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFKzaItkiXmigAo3o+GKucwWEMwng
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECv6AATAKBggqhkjOPQQDAgNHADBEAiAmhu8W
      +a091RYJAarVMUAf5jQZjz9k9OPTkpduzlOBcQIgY/vNxLavc1pwYjsyJm7SslS4
      uTORhMYTVs/D+MSpvng=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIJ+w+g6R1+aJvMH03qeYPfF9V+dlCxOJQxlwMt6tgmuPoAoGCCqGSM49
      AwEHoUQDQgAEwvPEgb2hT6ca0r5MQWolA7FWlYhyIwMvwKTH5NiNLGgxxiAcUh5n
      hRdiN/TOKT8R1Jo5cNNr4gQmH1m70p8TFQ==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.1/certs-joined/serving-2027-01-05-16-52-01.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdjCCARugAwIBAgIQWHjCsi2VnDRz0dRABnr06zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ2NTlaFw0zNzAxMDIx
      NjUxNTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEXbNaTkxYfiYay469BWHdJVJOr6gp4001kbI93Cee/oOZSL4o
      QyscRpl22vKPa5pTZt/tG08ttooZEZMyRPd/YqNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFHn2tITm0CHJcd+6AEZu4eac
      dVMnMAoGCCqGSM49BAMCA0kAMEYCIQD0qKO7elehG4mjmooPZay8gzoyg3fiFxVY
      BJOdDuHzCwIhAJ98CPjMi+O3CakPGH3/feD906yw9O+PBCkaHPVVdrjr
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgVJfEMBwJYop7RdMb
      Ypi4JvgO2pnWgCOcTZmSJYnIM2KhRANCAARds1pOTFh+JhrLjr0FYd0lUk6vqCnj
      TTWRsj3cJ57+g5lIvihDKxxGmXba8o9rmlNm3+0bTy22ihkRkzJE939i
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "8c43571353e0",
         "hash": "PKgmaad+R3Lpto2lKX8X37Qln21Davx1Tfbobf0d1f4=",
         "expires": "2027-01-05T17:51:59.700598551Z",
         "used": "2027-01-05T16:51:59.937582597Z",
         "usedBy": "10.254.128.3:36392",
         "key": "jGMQ3DBJTUBt6EV5D9kXNKoKSXq+qJmipjRozLzwDnQ="
        },
        {
         "id": "2db372db9c5f",
         "hash": "zHJb/UTjQ0CIjaQ0yQVFYzvKMHXTduyiL1xKn9i6Stw=",
         "expires": "2027-01-05T17:52:01.588953506Z"
        }
       ],
       "certificates": [
        {
         "serial": "7e23f93f220f168f13464a01a79d4672",
         "issued": "2027-01-05T16:51:59.937582597Z",
         "notAfter": "2027-01-05T16:54:59Z",
         "by": "token 8c43571353e0",
         "lineage": "8c43571353e0"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlzCCATygAwIBAgIQebAS86SMnCvfDR7P4f/QujAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ2NTlaFw0zNzAxMDEx
      NjUxNTlaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHHL5bxxaAPv8GhvLodw69EPmnRZ
      bKWU0bJSEx520aoq0uALokcXeRfpoyZ5Xqq3ruGnsT/9JsYqeCpLu7ACvz2jVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFHn2tITm0CHJcd+6AEZu4eacdVMnMAoGCCqGSM49BAMC
      A0kAMEYCIQDdTgzu5u0KdCo9itkiyA72AaEdQ6GzP45ZTfaP7qjMNgIhAPESM0U1
      gfgIpA4QAKWz/cmBGSRorn+W5c93dBp7iWM0
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgBj8sgWUWwPuYOCM6
      qhIovx/O/DPk0wEqbssEwbnGADKhRANCAARxy+W8cWgD7/Boby6HcOvRD5p0WWyl
      lNGyUhMedtGqKtLgC6JHF3kX6aMmeV6qt67hp7E//SbGKngqS7uwAr89
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdjCCARugAwIBAgIQWHjCsi2VnDRz0dRABnr06zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ2NTlaFw0zNzAxMDIx
      NjUxNTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEXbNaTkxYfiYay469BWHdJVJOr6gp4001kbI93Cee/oOZSL4o
      QyscRpl22vKPa5pTZt/tG08ttooZEZMyRPd/YqNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFHn2tITm0CHJcd+6AEZu4eac
      dVMnMAoGCCqGSM49BAMCA0kAMEYCIQD0qKO7elehG4mjmooPZay8gzoyg3fiFxVY
      BJOdDuHzCwIhAJ98CPjMi+O3CakPGH3/feD906yw9O+PBCkaHPVVdrjr
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQfiP5PyIPFo8TRkoBp51GcjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ2NTlaFw0yNzAxMDUx
      NjU0NTlaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABDD/WD/gxfZTJfBZr1KUEs6CuqdJ
      wWs/WnsPErDi+BOwxdSdhER6qls22iQa2BNFFCy36ySZ7MWVNRXFvKett2KjaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFHn2tITm0CHJcd+6AEZu4eacdVMnMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEA7ljuI6fq2V7riaJO5ZuYRE9WPYYJ
      G7CxE+a54yCWO9gCIQDsMSNWYeLgJpttfNUgWwNOm/72X8N57cWtJLUt8BpUpA==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgFX0P1nRnjR5h8HUO
      qlTbsrfBRjxT2xEPJDvt6WjpzrihRANCAAQw/1g/4MX2UyXwWa9SlBLOgrqnScFr
      P1p7DxKw4vgTsMXUnYREeqpbNtokGtgTRRQst+skmezFlTUVxbynrbdi
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/token:
    perm: 384
    text: |
      8c43571353e0
  root/lock:
    perm: 384
    text: |
      27835
  root/pods:
    dir: true
    perm: 488
  token:
    perm: 384
    text: tombolo1.2db372db9c5f.CdKbW-4-lFPjqB525Ko1LqryLhXGa9lq.U4cac5eYd1VO11_C5HDAWzhFymDASjiWp12tCfmVP3E@10.254.128.1:19306
