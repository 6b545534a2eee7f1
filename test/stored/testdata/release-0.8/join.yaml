# Written by TestCapture with release 0.8. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-17-00-59.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBojCCAUigAwIBAgIQUTeEmV0Ht+CY6bN6IYUxkDAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1NTU5WhcNMjgwMTA1
      MTY1NTU5WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHeDFOtSKKQL
      Y1Qiw4vjZwDCkQaI/xlob8RMJGcEaTPTHltO+MlW13xZ2qsqMjcftXTqehvVU4sQ
      EUpN4lG3YpCjVjBUMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      AjAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFFc5GuSPI3biHNcsIyvft5DdV8fE
      MAoGCCqGSM49BAMCA0gAMEUCIQDH8MDgPXRjESmKp2vHz42QW6w3H2aNlo/cXtPB
      T40ZXQIgUvirPLoqa36fRTVlvmWa7k4FE6Gt9IrYge+MLBUSuio=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIO7hXO/tA9p8vuCSx7i4rHbKp6V7ob02xfBlsW646dXgoAoGCCqGSM49
      AwEHoUQDQgAEd4MU61IopAtjVCLDi+NnAMKRBoj/GWhvxEwkZwRpM9MeW074yVbX
      fFnaqyoyNx+1dOp6G9VTixARSk3iUbdikA==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.8/certs-joined/client-2027-01-05-17-00-59.pem
  certs/serving-2027-01-05-17-01-02.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBuzCCAWGgAwIBAgIQfp1J6zS6pgWPCOsAP2HN/TAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1NjAyWhcNMjgwMTA1
      MTY1NjAyWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABJTUypKmgU2T
      l0WgHORm37eANMWFnt5EuOUhOc21IEdA9tUcz8Or77h3QNan2xLYU651QXu5CV0V
      X46zslRzKaSjbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFFc5GuSPI3biHNcsIyvft5DdV8fE
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECscAATAKBggqhkjOPQQDAgNIADBFAiAdn7le
      Fq11fAb7SETnXo6SzVdwoRHY3WW1JI1juK5lfAIhANJ/9mE0hoJnP2AkCcbfh2Va
      k0oZ9P6NSKUZOF2GFyz1
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIBNA3Z9p0zNQTS1gmoxu6xppFWrX3+1bBFtBRS+k49JBoAoGCCqGSM49
      AwEHoUQDQgAElNTKkqaBTZOXRaAc5Gbft4A0xYWe3kS45SE5zbUgR0D21RzPw6vv
      uHdA1qfbEthTrnVBe7kJXRVfjrOyVHMppA==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.8/certs-joined/serving-2027-01-05-17-01-02.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQRUKj4EpQgJvVurTb396XrzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU1NTlaFw0zNzAxMDIx
      NzAwNTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEB3qlBhQXcRxg5/rYFnjMIh3or7PXta76bEVnojDaF2S3Olg9
      5Q9xCCHBXBU002kK6f74CkDdJMizn/Q3wXlf16NFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFD+Mv97y+XZALprCVPQmG8tE
      8j1lMAoGCCqGSM49BAMCA0gAMEUCIDU69gqu0vRCIl5n2R4qjXJzJpofyA0IKlKu
      caOOK33dAiEAm3b+cFHt+zb3xguoEtNYJ5O2ZFasebumNAjp3Vhhf7c=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgZBIRzjyiA61PihhW
      Pr3RJZpIqnTYPRrsHHTGgUJcyeyhRANCAAQHeqUGFBdxHGDn+tgWeMwiHeivs9e1
      rvpsRWeiMNoXZLc6WD3lD3EIIcFcFTTTaQrp/vgKQN0kyLOf9DfBeV/X
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "acdc183bb02f",
         "hash": "Bgg3QrtKuDeMWfMmdfRlBEouKmiAq2I9G0OfEmtI/7A=",
         "expires": "2027-01-05T18:00:59.985219337Z",
         "used": "2027-01-05T17:01:00.383008484Z",
         "usedBy": "10.199.0.2:45142",
         "key": "PfqD5IVkB8/9yn6mG2ES5hZxaiRxqz6ru7AA8HoZssc="
        },
        {
         "id": "ff68a9641d5d",
         "hash": "ifNzPqsGJHRhD4abjIkEJg+cFuTKpxgOeWCVhNAwaDY=",
         "expires": "2027-01-05T18:01:02.514237109Z"
        }
       ],
       "certificates": [
        {
         "serial": "4f93d19e4bfc754eef34161f5d198607",
         "issued": "2027-01-05T17:01:00.383008484Z",
         "notAfter": "2027-01-05T17:04:00Z",
         "by": "token acdc183bb02f",
         "lineage": "acdc183bb02f"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlTCCATygAwIBAgIQXSBZSxzm2OebggY+TJRPHTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU1NTlaFw0zNzAxMDEx
      NzAwNTlaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABJABHDvBVlGad+1iPj//DAv9YN7i
      X+dQ8Is6JdB9TbtRorCCaV96rBUsPOLxQtDJX1jWSlDPxMoit+ju/VXjITOjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFD+Mv97y+XZALprCVPQmG8tE8j1lMAoGCCqGSM49BAMC
      A0cAMEQCIBJgZDDazwkaFZWGsO3q3rMkHYcClg8eqeyiiiYsezpTAiB2H84kYGiN
      Ze22wnT1xmSHvj5bXA5a9WkBYL5enV5kTg==
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg87bYQGEU5mkmE/gC
      CUGyZ9VsridzFkwt8FPJJKObTi2hRANCAASQARw7wVZRmnftYj4//wwL/WDe4l/n
      UPCLOiXQfU27UaKwgmlfeqwVLDzi8ULQyV9Y1kpQz8TKIrfo7v1V4yEz
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQRUKj4EpQgJvVurTb396XrzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU1NTlaFw0zNzAxMDIx
      NzAwNTlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEB3qlBhQXcRxg5/rYFnjMIh3or7PXta76bEVnojDaF2S3Olg9
      5Q9xCCHBXBU002kK6f74CkDdJMizn/Q3wXlf16NFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFD+Mv97y+XZALprCVPQmG8tE
      8j1lMAoGCCqGSM49BAMCA0gAMEUCIDU69gqu0vRCIl5n2R4qjXJzJpofyA0IKlKu
      caOOK33dAiEAm3b+cFHt+zb3xguoEtNYJ5O2ZFasebumNAjp3Vhhf7c=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqDCCAU+gAwIBAgIQT5PRnkv8dU7vNBYfXRmGBzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU2MDBaFw0yNzAxMDUx
      NzA0MDBaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHjEq/1SUrhfwO6v4CzbCJ0MT2nl
      50PXFHmNiJVTr3sMg131TTO3UvWTskU3z2S6e0j/ZdK4Zbet60PD8Jc5v5SjaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFD+Mv97y+XZALprCVPQmG8tE8j1lMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNHADBEAiAsAt12Ovrm5agcaegX2oCKxwTUgjBy
      QPoDCRtscquXUAIgVOcu7ESMxgZuoj09s3UxnfXwoSh5ueqvvCf6yznlV24=
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgZ1/0mZfTWnaVBTIA
      8Cuz30oj622d4/5Q4O9Q/YpRyuyhRANCAAR4xKv9UlK4X8Dur+As2widDE9p5edD
      1xR5jYiVU697DINd9U0zt1L1k7JFN89kuntI/2XSuGW3retDw/CXOb+U
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"0a15c700000000000000000000000001"}
  root/link/token:
    perm: 384
    text: |
      acdc183bb02f
  root/lock:
    perm: 384
    text: |
      2862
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
    text: tombolo1.ff68a9641d5d.i7GXQz54qTXrbpnMcyosM6mi-B68aZ-u.AtMKhTI8DzyjOJORMNryvnYyX3RMFXK9p7vTMkrpFRE@10.199.0.1:31404
