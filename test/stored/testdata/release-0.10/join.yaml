# Written by TestCapture with release 0.10. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-49-08.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUmgAwIBAgIRAOh2KasFm0pz/GVsdyZ2BtAwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NDQwOFoXDTI4MDEw
      NTE2NDQwOFowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQDO7BnDJKp
      3OLWZPTBQOnOOMXlkURForBvlD2siaUi9GtcvY/Vml7576U+WVbLaFBVlnMrUZE3
      IuTCx6Tvr3n6o1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBT+gJjY8t31PbWzNpXcnbWWSp1i
      BDAKBggqhkjOPQQDAgNIADBFAiEA2ZM6nlcvrQSvS/FhK9ZvgqAdVMV6ZXwGriaF
      bSO3Fd4CIC6YM8kGcuf+ZlBhFCYlS+c/QzBa1lCUBtt+FXFQFb3B
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIFR+nq+KR+9lzHWsdHL01y6WGSOlZZhJLfiRsPFeg4FFoAoGCCqGSM49
      AwEHoUQDQgAEAzuwZwySqdzi1mT0wUDpzjjF5ZFERaKwb5Q9rImlIvRrXL2P1Zpe
      +e+lPllWy2hQVZZzK1GRNyLkwsek7695+g==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.10/certs-joined/client-2027-01-05-16-49-08.pem
  certs/serving-2027-01-05-16-49-14.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBujCCAWGgAwIBAgIQUQuBdrAW7E2DwFSpzuMDsjAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY0NDE0WhcNMjgwMTA1
      MTY0NDE0WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFpMyWOdYdIa
      tQ2icULzm24YzfVJBHZR+QsfYcO2kZnuN05LCv2VoTF8VZ4hi4AiHIT3MPbGaRxm
      u4OeoD9h2h+jbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFP6AmNjy3fU9tbM2ldydtZZKnWIE
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECvEAATAKBggqhkjOPQQDAgNHADBEAiBT4Y50
      abAWTJaHWEs5yJCSH0EOCEHNSnIniWffj8XJKgIgREWyLDcCpH8pmfRYuWOcRQMr
      wdMgMo0MdzvO757eSeQ=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIDQxZreG+HzPGyrH6kg9+ys/94eEl464s6oDWwGCMRPsoAoGCCqGSM49
      AwEHoUQDQgAEWkzJY51h0hq1DaJxQvObbhjN9UkEdlH5Cx9hw7aRme43TksK/ZWh
      MXxVniGLgCIchPcw9sZpHGa7g56gP2HaHw==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.10/certs-joined/serving-2027-01-05-16-49-14.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdDCCARugAwIBAgIQLVI0YTRWx77sb6oYbYpzvTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDdaFw0zNzAxMDIx
      NjQ5MDdaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEAm/BlhWDCkV1GhioJs/AXR7Nk41lD8W7wupF02oy3mmnwdu1
      s2T+ShwpmhQ3wE69WYoao47dYjeHaZpl+fkfeaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFP/9Pp4rOrudBIFeAJEVBFYv
      Nee2MAoGCCqGSM49BAMCA0cAMEQCIF1lDuzKhz16nPloGNAqdbsszzqOoZ4lgXEz
      IrNnTwFRAiAelvG78pHig8Ui4a2ptzi2hSBPn3vv3E29Cdxoef2fmA==
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgUae9ly3zUJ/tvKJE
      4rVhNxgnobdy3UjhmXex5A462BGhRANCAAQCb8GWFYMKRXUaGKgmz8BdHs2TjWUP
      xbvC6kXTajLeaafB27WzZP5KHCmaFDfATr1Zihqjjt1iN4dpmmX5+R95
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "f4cdf36a0c19",
         "hash": "rkJr+AFk0vmzOAdfCoai1gEAzslVsZLsOXexYYaS1Ug=",
         "expires": "2027-01-05T17:49:08.146316998Z",
         "used": "2027-01-05T16:49:08.259451751Z",
         "usedBy": "10.241.0.5:33170",
         "key": "3w8367FwSYCNeyYFlBVUjVVe52vULyyOc4q3enAiisM="
        },
        {
         "id": "4ca072134077",
         "hash": "N2ZRAlorpYEGpLuJySWNNP7OMCA/uC8MSyc2z+Lhi4g=",
         "expires": "2027-01-05T17:49:13.988341226Z"
        }
       ],
       "certificates": [
        {
         "serial": "24233c1d71d9675ee3fff8447f5a4c1d",
         "issued": "2027-01-05T16:49:08.259451751Z",
         "notAfter": "2027-01-05T16:52:08Z",
         "by": "token f4cdf36a0c19",
         "lineage": "f4cdf36a0c19"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBljCCATygAwIBAgIQK2P0knwmz7gjR8X32YPiQDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDdaFw0zNzAxMDEx
      NjQ5MDdaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKFIW1sJdvtn6ibSr0kpiY7Euums
      P1Pt9NguD6mo3Xk7K2xpFxEFZA3rREECrjzySSikdwGSIJMAKJre8Szabp6jVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFP/9Pp4rOrudBIFeAJEVBFYvNee2MAoGCCqGSM49BAMC
      A0gAMEUCIQDfDfPSt5rdnHBNN7y4OtRBKwNlJVUMgyzwSABAjEUajgIgZXZtawPe
      jW38F4aOCm8MnSFJLvVHbZR+iD3S93e8pF4=
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgMx3DO/NiJ3xZqsAL
      PFUnC5pUqHMS0MbWhsHTKNauLMihRANCAAShSFtbCXb7Z+om0q9JKYmOxLrprD9T
      7fTYLg+pqN15OytsaRcRBWQN60RBAq488kkopHcBkiCTACia3vEs2m6e
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdDCCARugAwIBAgIQLVI0YTRWx77sb6oYbYpzvTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDdaFw0zNzAxMDIx
      NjQ5MDdaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEAm/BlhWDCkV1GhioJs/AXR7Nk41lD8W7wupF02oy3mmnwdu1
      s2T+ShwpmhQ3wE69WYoao47dYjeHaZpl+fkfeaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFP/9Pp4rOrudBIFeAJEVBFYv
      Nee2MAoGCCqGSM49BAMCA0cAMEQCIF1lDuzKhz16nPloGNAqdbsszzqOoZ4lgXEz
      IrNnTwFRAiAelvG78pHig8Ui4a2ptzi2hSBPn3vv3E29Cdxoef2fmA==
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQJCM8HXHZZ17j//hEf1pMHTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjQ0MDhaFw0yNzAxMDUx
      NjUyMDhaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABI19zEhghA3aYOdEnkg8csWPyYOD
      VoCfS/6MuBLv96QFRHAgQcH3UwT03/PTbofIOzK9KoHGYzp4btZsFUuVbvyjaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFP/9Pp4rOrudBIFeAJEVBFYvNee2MBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEA7eMZTe1eVAQ41UkH0g96Doo5C3TG
      261OvPtOe+jaYeMCIQDpNC2iJn5+hL7mTn/SKb3o9zAFW4pHe243RClN51rIzw==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgAjFFkVMGfA6iNsMG
      pNb25ukw2uV0F6FOz1WuQmtCI9mhRANCAASNfcxIYIQN2mDnRJ5IPHLFj8mDg1aA
      n0v+jLgS7/ekBURwIEHB91ME9N/z026HyDsyvSqBxmM6eG7WbBVLlW78
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"fd407200000000000000000000000004"}
  root/link/token:
    perm: 384
    text: |
      f4cdf36a0c19
  root/lock:
    perm: 384
    text: |
      14061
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
    text: tombolo1.4ca072134077.w5bQ2qFyWyPtvf0zdun1P6f-JSTaIjVE.yYAZmsvCff8ICi2P5JbiAaFmtZFfhK8ELgSrWzW_uuE@10.241.0.1:28860
