# Written by TestCapture with release 0.6. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-17-04-29.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBojCCAUigAwIBAgIQF5szCMMbRDizb00XZkoi+zAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1OTI5WhcNMjgwMTA1
      MTY1OTI5WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABN4ft0NOdk1q
      WyK4YR9UZj4I9468QhFEUx08O/v4PISaOMnhXT9T7Jc2y39pqPm4cJQX5z7aIdfM
      4tmHNGvVWb6jVjBUMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      AjAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFMgDeTEet2WX13/PbpAwm3LcAzCW
      MAoGCCqGSM49BAMCA0gAMEUCIH3Ghxamt/7Xrke1KYLBd8Y9x5yofMbyTDSr2xzk
      iU57AiEAn8zBTUe2XStE3BOqTSvgfViJ3eHxL+MwzwpqyQv8To4=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIDfnshBAEsuiGHQTqFizWaqHuOiK5F8OMoPHH+itnlsvoAoGCCqGSM49
      AwEHoUQDQgAE3h+3Q052TWpbIrhhH1RmPgj3jrxCEURTHTw7+/g8hJo4yeFdP1Ps
      lzbLf2mo+bhwlBfnPtoh18zi2Yc0a9VZvg==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.6/certs-joined/client-2027-01-05-17-04-29.pem
  certs/serving-2027-01-05-17-04-31.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBvDCCAWKgAwIBAgIRAKSr4ruQ6WkP0/UBI1bC4bYwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NTkzMVoXDTI4MDEw
      NTE2NTkzMVowNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQfEfk735Zq
      /snXPVU+BCOuL3W1Va8SjoMWMjima6PXOFQkBJlp52fh/QROCSLLAFoPhV4XLEIi
      4JohRIlciZaAo28wbTAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwEwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBTIA3kxHrdll9d/z26QMJty3AMw
      ljAXBgNVHREEEDAOggZqb2luZWSHBArXAAEwCgYIKoZIzj0EAwIDSAAwRQIgSR9+
      qzw7QwQ/31/+uchjWhVMic0pcRReiCEU9+uXxYwCIQCo1gEbqGC7DVydRuh7MlIo
      VK125OwVnTF4gI9IhIJYOA==
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEII0bGdC6d2yb2oAmCbOJb5x1Jm0PHTodgkva2AOksPDyoAoGCCqGSM49
      AwEHoUQDQgAEHxH5O9+Wav7J1z1VPgQjri91tVWvEo6DFjI4pmuj1zhUJASZaedn
      4f0ETgkiywBaD4VeFyxCIuCaIUSJXImWgA==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.6/certs-joined/serving-2027-01-05-17-04-31.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdjCCARugAwIBAgIQNKr1F/jqRNLe4SkOVclUUDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU5MjlaFw0zNzAxMDIx
      NzA0MjlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEycV0Ge/JXFUnjdxb0fJTVMozCxU3Q0UvCXESZnNxtRhtUXgz
      wg4EGXx73qrVsI0f6u0hUPnGTunkNk7YCMnWGKNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFIITKEJnixh0+p9uefzvmzHq
      Lfs/MAoGCCqGSM49BAMCA0kAMEYCIQCsri6lv0IEYq+fN8mTp5ynegnPq6PJ46zm
      qd3cgDP2OAIhAKpvog5EihXucWnaCM05poluzVRdxZEWweW9daxmfTVC
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg/fbDTu9OuOLa5COp
      w3MMOjBwG8BH5cSVKdo8ui97fryhRANCAATJxXQZ78lcVSeN3FvR8lNUyjMLFTdD
      RS8JcRJmc3G1GG1ReDPCDgQZfHveqtWwjR/q7SFQ+cZO6eQ2TtgIydYY
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "e146ba085100",
         "hash": "fAJ0jBxy/ffjxdRVCi+bnhMuIUibOkuSiTJIjyPEFs0=",
         "expires": "2027-01-05T18:04:29.752164977Z",
         "used": "2027-01-05T17:04:29.857800428Z",
         "usedBy": "10.215.0.3:37914",
         "key": "IlmMMrQMrGpnIFJC5ccmPrTCiYUnvj8NpxYj57gXzxo="
        },
        {
         "id": "609117296f4c",
         "hash": "/MHMsAMl89hbR5KtBN3UJGz2O5TydDeifaPZ5kqW+Zw=",
         "expires": "2027-01-05T18:04:30.972057768Z"
        }
       ],
       "certificates": [
        {
         "serial": "6037df00ee781a470f9027958b1a4a12",
         "issued": "2027-01-05T17:04:29.857800428Z",
         "notAfter": "2027-01-05T17:07:29Z",
         "by": "token e146ba085100",
         "lineage": "e146ba085100"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBljCCATygAwIBAgIQZPSRbbJwD0E7v4N6ZFexXjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU5MjlaFw0zNzAxMDEx
      NzA0MjlaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABLEZMUbNZEHlL5Fj+c6j+ovoHYP7
      CkGH+6sau5wCIkzej4k6Vj4AZp01AyY4+C7xULvr24le6wD6eh3H12t6gayjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFIITKEJnixh0+p9uefzvmzHqLfs/MAoGCCqGSM49BAMC
      A0gAMEUCIQC5M5JygqdaHpzveQAwO8swoJPclZTXSGBA20jWVTMSRgIgP+zv+p2I
      XhQ5C4hQoe6eD7S5jrPnCgzi4yrT87k1K5M=
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgfH9a+L/R8LrudWPP
      LXSMDeghkrMEER6IL4o134MqbzGhRANCAASxGTFGzWRB5S+RY/nOo/qL6B2D+wpB
      h/urGrucAiJM3o+JOlY+AGadNQMmOPgu8VC769uJXusA+nodx9dreoGs
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdjCCARugAwIBAgIQNKr1F/jqRNLe4SkOVclUUDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU5MjlaFw0zNzAxMDIx
      NzA0MjlaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEycV0Ge/JXFUnjdxb0fJTVMozCxU3Q0UvCXESZnNxtRhtUXgz
      wg4EGXx73qrVsI0f6u0hUPnGTunkNk7YCMnWGKNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFIITKEJnixh0+p9uefzvmzHq
      Lfs/MAoGCCqGSM49BAMCA0kAMEYCIQCsri6lv0IEYq+fN8mTp5ynegnPq6PJ46zm
      qd3cgDP2OAIhAKpvog5EihXucWnaCM05poluzVRdxZEWweW9daxmfTVC
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqTCCAU+gAwIBAgIQYDffAO54GkcPkCeVixpKEjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU5MjlaFw0yNzAxMDUx
      NzA3MjlaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABF2vtJucZZxD4Jq3ZxbxQRdTi7bp
      KmFN5aWOWL0cm0EHblg0hdxcnf1UezyUqzqyF2pSuaZ/d06PVwKaUDCNlIejaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFIITKEJnixh0+p9uefzvmzHqLfs/MBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNIADBFAiAu8/G40hoyvokhCFQ+01hSxVQVBPFV
      sGWAK+ML0Koc8QIhALSFkI6gT/z7E8RxBWI5mIomInPMH9VFGvVGIHKOqLB4
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQge2neA/GhkwC5sGD4
      TSFwewJMnxA7uh7mtlwaWlW0puihRANCAARdr7SbnGWcQ+Cat2cW8UEXU4u26Sph
      TeWljli9HJtBB25YNIXcXJ39VHs8lKs6shdqUrmmf3dOj1cCmlAwjZSH
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"3600d200000000000000000000000002"}
  root/link/token:
    perm: 384
    text: |
      e146ba085100
  root/lock:
    perm: 384
    text: |
      21656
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
    text: tombolo1.609117296f4c.f-_VDPjBoDQsBE8TOTw7AV4Ka1OuEnbZ.RfIhV52-Wt7tbdpDLXPX9VaKEOOEV9Bj3a9-Qkzcrw4@10.215.0.1:16925
