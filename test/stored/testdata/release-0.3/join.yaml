# Written by TestCapture with release 0.3. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-53-33.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBojCCAUmgAwIBAgIRAN1dNordNi2LPfBEBHduCrAwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NDgzM1oXDTI4MDEw
      NTE2NDgzM1owNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATsfDQI40TA
      lPxvXeeom2+Jli6Xt7nNcqoTVWkHv1gstgA0ZRO2gdf+QXx3Ll4E444z2XuSRh12
      sD+5+Y396vjCo1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBQiOrPLflLhBj8yUxH+1ATqBY6P
      FDAKBggqhkjOPQQDAgNHADBEAiA9aMCtpgwRo443G805katIbffcJz7W2qlB/jew
      EgQ1WwIgT9wN8wCT7csiZY94Zoh4pntUgl4CHJLIHG4GIQ8L8/g=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIKZ479DpU52zJq0gL174Ph1psgOKGV+5OPyGaTWl43svoAoGCCqGSM49
      AwEHoUQDQgAE7Hw0CONEwJT8b13nqJtviZYul7e5zXKqE1VpB79YLLYANGUTtoHX
      /kF8dy5eBOOOM9l7kkYddrA/ufmN/er4wg==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.3/certs-joined/client-2027-01-05-16-53-33.pem
  certs/serving-2027-01-05-16-53-35.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBvDCCAWKgAwIBAgIRAKvRCrXwzBA8hewCCHprDgMwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NDgzNVoXDTI4MDEw
      NTE2NDgzNVowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATS1EJokI6h
      8jwoFs55VRgRf5lw+4FYA9fergqhKkowBJQUzpfOEPGrlyQ74u0nUJ4eteEhDu0+
      3QXtqf5By963o28wbTAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwEwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBQiOrPLflLhBj8yUxH+1ATqBY6P
      FDAXBgNVHREEEDAOggZqb2luZWSHBAr6gAEwCgYIKoZIzj0EAwIDSAAwRQIhAIfp
      WZ+GZ4Ofo0IH+oomQxoH7AD79VtDka74b9vVrVYMAiARl6WequBw+z3vM6vJvNyn
      Ey5To30onCKAgMXzBhbHbw==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIJraBKNIGrQd/j2pcHzQeFakbXJQ/L3iDyVJZ5EJl1u/oAoGCCqGSM49
      AwEHoUQDQgAE0tRCaJCOofI8KBbOeVUYEX+ZcPuBWAPX3q4KoSpKMASUFM6XzhDx
      q5ckO+LtJ1CeHrXhIQ7tPt0F7an+Qcvetw==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.3/certs-joined/serving-2027-01-05-16-53-35.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQKR4cq74oaDlYfbPeDph9MDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ4MzJaFw0zNzAxMDIx
      NjUzMzJaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEVU8AYs/bg3mgDdO1BSyBYi8Y3Bf/TuotoshVWVZbKBlR0w+9
      UIGZEQvOrf2D4tzF36VSHkZLO8h5boL0/oIP0KNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFBx7TO24FYijnVzkplwt9jXu
      ishFMAoGCCqGSM49BAMCA0gAMEUCIGUtF4g/RuEOTHs91p0UV6ykbczhLAonZUIE
      favPlbOOAiEAgfMctxdq4fSAJKEQlI7VFPblMCvnlandLHLKZfhGbYA=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgO1hHCjHYN7bVuGLG
      TlY8RQ9IP29Un0C8hRDueGvJQguhRANCAARVTwBiz9uDeaAN07UFLIFiLxjcF/9O
      6i2iyFVZVlsoGVHTD71QgZkRC86t/YPi3MXfpVIeRks7yHlugvT+gg/Q
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "6f51db49d999",
         "hash": "FH8cmmnmi+nMarU/J0+YlQZR+UjuhxOM/BSP8wF3CNQ=",
         "expires": "2027-01-05T17:53:33.4938129Z",
         "used": "2027-01-05T16:53:33.729998489Z",
         "usedBy": "10.250.128.3:43530",
         "key": "MifH7+rbAfnsavTLKu86xuSan7tnojMGe5O9OuNa4WA="
        },
        {
         "id": "2c252441b396",
         "hash": "6VcYB3KgiI16R98I2mlYF+qyfqsCHUUGhJUxscmMEqc=",
         "expires": "2027-01-05T17:53:34.657911909Z"
        }
       ],
       "certificates": [
        {
         "serial": "1b6d1e9230d95a80a4e9678fe92e7b8",
         "issued": "2027-01-05T16:53:33.729998489Z",
         "notAfter": "2027-01-05T16:56:33Z",
         "by": "token 6f51db49d999",
         "lineage": "6f51db49d999"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlTCCATygAwIBAgIQXADlKjYC2H5SFbU2FW0W1jAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ4MzJaFw0zNzAxMDEx
      NjUzMzJaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABIxa9TdHilxHoWm3kwVhj7yS4eS1
      AdoMx5d8OK4GFXjmg7Uyv0eBHNTNLXvN5/yFKcE/TtVlU7YpYtsPHzrRF6qjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFBx7TO24FYijnVzkplwt9jXuishFMAoGCCqGSM49BAMC
      A0cAMEQCH25XhyI1LzThO0Bb2IIX/b91B/WU55IT1jutMiSsLPUCIQCP4vZ3Ue+5
      QVuE+mdJUl1gFHTNpwll1i/0Ul+1e0xFSA==
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgYELELns7JpgHAb8m
      UilCDBAjpQFRI5Ul1HP2lsKtoQehRANCAASMWvU3R4pcR6Fpt5MFYY+8kuHktQHa
      DMeXfDiuBhV45oO1Mr9HgRzUzS17zef8hSnBP07VZVO2KWLbDx860Req
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQKR4cq74oaDlYfbPeDph9MDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ4MzJaFw0zNzAxMDIx
      NjUzMzJaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEVU8AYs/bg3mgDdO1BSyBYi8Y3Bf/TuotoshVWVZbKBlR0w+9
      UIGZEQvOrf2D4tzF36VSHkZLO8h5boL0/oIP0KNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFBx7TO24FYijnVzkplwt9jXu
      ishFMAoGCCqGSM49BAMCA0gAMEUCIGUtF4g/RuEOTHs91p0UV6ykbczhLAonZUIE
      favPlbOOAiEAgfMctxdq4fSAJKEQlI7VFPblMCvnlandLHLKZfhGbYA=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQAbbR6SMNlagKTpZ4/pLnuDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ4MzNaFw0yNzAxMDUx
      NjU2MzNaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABJ2nLE6QjCnso1DXgvmjfELOBAqK
      IoZYOxJfy1zjw+j/GlF7MuPw6AZSCdOzJ0WZrbitbV3GQe58kQz4Cn09WmWjaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFBx7TO24FYijnVzkplwt9jXuishFMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEAoKcvlRnPfmeNAQFP+CEV80ZGmOYb
      wGc/YhTCqMWBA5wCIQDwF17HaYe/OZR9E44lRAPiYGZ0RvkK/umMQhdIVPEnBQ==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgM2AtkvRH2YvyscNE
      ENI3nVruWNLk8eI1JUB3cMZ/jJihRANCAASdpyxOkIwp7KNQ14L5o3xCzgQKiiKG
      WDsSX8tc48Po/xpRezLj8OgGUgnTsydFma24rW1dxkHufJEM+Ap9PVpl
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/token:
    perm: 384
    text: |
      6f51db49d999
  root/lock:
    perm: 384
    text: |
      2262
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
    text: tombolo1.2c252441b396.0FNNjb9_kFHawBBTfM0kIr3Z5KRcSRcZ.d7KYajE_rZrYoE0rAN5J1ueV7Fdt00XRYN2FYOKWe3Y@10.250.128.1:19320
