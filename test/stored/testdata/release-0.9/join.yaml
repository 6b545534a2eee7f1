# Written by TestCapture with release 0.9. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-59-48.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUmgAwIBAgIRAJ5Om21U9N6zA5SjxMa3YaMwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NTQ0OFoXDTI4MDEw
      NTE2NTQ0OFowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQxgPVfSbC5
      BDQw08UnO8Vm+klFnJKbHvY/VrSMwgowQw730iJRIC0zIAOdlUhGTDog8qL/q34S
      Y/bfmY4Ai2O/o1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBSIuJI62TPfaA1wmJPITyKLWozw
      QjAKBggqhkjOPQQDAgNIADBFAiBtOxn6F6gu+oEP0Y/6cB4S1CWyY3daumgS08ZG
      cNepyQIhAMvtMaKz3JFXSlfV9C0UYdPyHOQ2mIeqvlx3b9Ujud/F
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIKMOB87b28Rcrd8daDWcQQR5+sxsuZ3MLpAAnhCx++nroAoGCCqGSM49
      AwEHoUQDQgAEMYD1X0mwuQQ0MNPFJzvFZvpJRZySmx72P1a0jMIKMEMO99IiUSAt
      MyADnZVIRkw6IPKi/6t+EmP235mOAItjvw==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.9/certs-joined/client-2027-01-05-16-59-48.pem
  certs/serving-2027-01-05-16-59-51.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBvDCCAWGgAwIBAgIQWCWHn6v7vrowregXy8kMvjAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1NDUxWhcNMjgwMTA1
      MTY1NDUxWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBVymSczLtJW
      E41QrqEGECKOGDrgSK4+vH51yhVFB25DNcwHEMNLhbPAct4IZwyhDy5r2Aq412xe
      l3YZVBCKP1ujbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFIi4kjrZM99oDXCYk8hPIotajPBC
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECvwAATAKBggqhkjOPQQDAgNJADBGAiEA2VCq
      ijgR/dhbtjnZSJ98Q0AfA8omvAIaFzmG53APsNQCIQCFDxtaWTtb5z0XoU9PaZ7i
      mmHNJ7lcwHXEQpZvKfhl8A==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIIeNFU/RJmx9OzbF8gKhnwWIQAUmRyitbWsj58FUfsTRoAoGCCqGSM49
      AwEHoUQDQgAEFXKZJzMu0lYTjVCuoQYQIo4YOuBIrj68fnXKFUUHbkM1zAcQw0uF
      s8By3ghnDKEPLmvYCrjXbF6XdhlUEIo/Ww==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.9/certs-joined/serving-2027-01-05-16-59-51.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQXphsrPgbyZcF0nPoskWlTjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU0NDhaFw0zNzAxMDIx
      NjU5NDhaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEyumf7iJsgOcQuwO5BwSX7vROVm87I958HYeeoO9Yeg7Hk/il
      9xxq4j7D3wUVbQn9wq1uFxe7HUphD4XNHGyGpaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFH5Wq6D4Zd+x1KdP0Pr0eOsl
      YqdXMAoGCCqGSM49BAMCA0gAMEUCIBQLk/WBm2fP+YrrTMIcuy2m8B59z76+mh1+
      S4M7ruXwAiEA5qmKpymnS0AX1uhryiF7UyqGce06CkwFheq/CUrdf+U=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgmIB+kY5PUQlpsYyb
      QkMUWyb90371X1+BeykcC4228PmhRANCAATK6Z/uImyA5xC7A7kHBJfu9E5Wbzsj
      3nwdh56g71h6DseT+KX3HGriPsPfBRVtCf3CrW4XF7sdSmEPhc0cbIal
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "c0a0296dac68",
         "hash": "k4lufAaAPYwrlc3Bw5VcivY1KLJfbUP6m7LZKIKJKlw=",
         "expires": "2027-01-05T17:59:48.575778823Z",
         "used": "2027-01-05T16:59:48.837869688Z",
         "usedBy": "10.252.0.2:34388",
         "key": "ZJa8HLmMFwMj2mOjslkdXPfepDCQOzot13kgSrhZ10A="
        },
        {
         "id": "69aefacb1629",
         "hash": "Vf0SlxXDAcYoHo/NgD9cuC7rtpEJW48NV3zOe2CihxA=",
         "expires": "2027-01-05T17:59:51.380656129Z"
        }
       ],
       "certificates": [
        {
         "serial": "213b4e240fd852d80752365cd2b10d7a",
         "issued": "2027-01-05T16:59:48.837869688Z",
         "notAfter": "2027-01-05T17:02:48Z",
         "by": "token c0a0296dac68",
         "lineage": "c0a0296dac68"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlTCCATygAwIBAgIQfD7+W0JBAhAS3toxHO9xGzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU0NDhaFw0zNzAxMDEx
      NjU5NDhaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABI9PjWXJOSx+sb6dwqkH6Q9B+WHs
      PfdGkBw/Y80cuJ6PMvUYgbWcdkO/MVOHi3ETU6POdb5lwYjnWLsgaih9hNujVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFH5Wq6D4Zd+x1KdP0Pr0eOslYqdXMAoGCCqGSM49BAMC
      A0cAMEQCICpjmP4pSKU6Pf10WKyRasXRx9qU5JAqRqVjypfgVHb+AiBIXn+jTOdg
      fBKPMktWfiXrmOgFYRQJ+NDTGz2N+Kp3+Q==
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg5NoykYa6BFTJOEhQ
      ONa9wLnGy9Yz0uUgGd6btto/xzKhRANCAASPT41lyTksfrG+ncKpB+kPQflh7D33
      RpAcP2PNHLiejzL1GIG1nHZDvzFTh4txE1OjznW+ZcGI51i7IGoofYTb
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQXphsrPgbyZcF0nPoskWlTjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU0NDhaFw0zNzAxMDIx
      NjU5NDhaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEyumf7iJsgOcQuwO5BwSX7vROVm87I958HYeeoO9Yeg7Hk/il
      9xxq4j7D3wUVbQn9wq1uFxe7HUphD4XNHGyGpaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFH5Wq6D4Zd+x1KdP0Pr0eOsl
      YqdXMAoGCCqGSM49BAMCA0gAMEUCIBQLk/WBm2fP+YrrTMIcuy2m8B59z76+mh1+
      S4M7ruXwAiEA5qmKpymnS0AX1uhryiF7UyqGce06CkwFheq/CUrdf+U=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQITtOJA/YUtgHUjZc0rENejAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU0NDhaFw0yNzAxMDUx
      NzAyNDhaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABNprVSKU04qq2vbnWYxqL9h5zNT2
      xEEfLWHfnmTUdNuzkK+e8yO9JvrO7KtZjsqQWaUeKI6LK8oJaAON5Iw4o6ujaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFH5Wq6D4Zd+x1KdP0Pr0eOslYqdXMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEAjyDwSMoD+awpm5Y8/tX65vK3EVX4
      6XCYMP0oQiKG2C8CIQCKPcQ7XSe6ON+lgHas3UwOAWEdhMaCSFgsy0k6cbfM7Q==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvjAnlbMFdv4iP6iM
      lQywas9daiz4Gc134iv8G+10R5ahRANCAATaa1UilNOKqtr251mMai/YeczU9sRB
      Hy1h355k1HTbs5CvnvMjvSb6zuyrWY7KkFmlHiiOiyvKCWgDjeSMOKOr
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"bc449900000000000000000000000001"}
  root/link/token:
    perm: 384
    text: |
      c0a0296dac68
  root/lock:
    perm: 384
    text: |
      29101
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
    text: tombolo1.69aefacb1629.KealnnOjvMEJ5XezS9VvfCX2Za7-ryA-.MyZj6HoJSJcIpl9i2uNBl41yGJH49bxrTaUXrNtWy6E@10.252.0.1:31397
