# Written by TestCapture with release 0.4. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-17-02-34.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBojCCAUigAwIBAgIQWq+GTR3jTTZx9g/ABKiGrzAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1NzM0WhcNMjgwMTA1
      MTY1NzM0WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABJMMhZ58Ko0r
      VXcFDLJljicwRfw2solu4+fOJLfYKvJ0U/OpPRqQJi0KvJV4EAxTI8sa36I5U9fC
      XuYfBG3+H2+jVjBUMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      AjAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFNfaM0rDLFPhcl9bDf7PrS7gJmfq
      MAoGCCqGSM49BAMCA0gAMEUCIQDWsQXEYpMc9mTqX1JQ+A90RaVdivsDeC4o5ynV
      sXDoLAIgFc/N2aahzXOaKTzyu/kTrCVbE+Xabzj4mi0S7syAzJk=
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIFkKw+I7sspBYeaLVOAKhnPV9PPRvZsoBDRiI1e/nm1UoAoGCCqGSM49
      AwEHoUQDQgAEkwyFnnwqjStVdwUMsmWOJzBF/DayiW7j584kt9gq8nRT86k9GpAm
      LQq8lXgQDFMjyxrfojlT18Je5h8Ebf4fbw==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.4/certs-joined/client-2027-01-05-17-02-34.pem
  certs/serving-2027-01-05-17-02-37.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBuzCCAWGgAwIBAgIQAORRo0UwZMlTDSAiM4pXgDAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1NzM3WhcNMjgwMTA1
      MTY1NzM3WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBM0/OPe+bLO
      C92lCIg1FqN4plQbqmF0XiE9WdPq1nAwQrekzOdIIP3Ym8sz2eLCNFPU1n4wdiwz
      Xlp2ta+MtjWjbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFNfaM0rDLFPhcl9bDf7PrS7gJmfq
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECuOAATAKBggqhkjOPQQDAgNIADBFAiEAj/rn
      QsU2aAGTrYrjhjwzY5KnVSgaB+634mWnzMysjmYCIFaF5q1CpfPhwnoUAXr3tMty
      Gs1jdqq3P5mhKWelwQ4w
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIHq0MCnwnQFpM73RYtSuHmodSttvyHCwD4TI9lkSWxx9oAoGCCqGSM49
      AwEHoUQDQgAEEzT84975ss4L3aUIiDUWo3imVBuqYXReIT1Z0+rWcDBCt6TM50gg
      /dibyzPZ4sI0U9TWfjB2LDNeWna1r4y2NQ==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.4/certs-joined/serving-2027-01-05-17-02-37.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQErNNb+YqI70n7A0db73fBTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU3MzRaFw0zNzAxMDIx
      NzAyMzRaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEaaZIWorvBYmko9ELdreuJtNq+TnoIlvoq25VG5EaKJLp3gGN
      gbNlC8zYZ8LA9cNVQNNpPVBWUULbVo1wReyBkaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFCCjWirSXEI6VSVGL2wk01So
      w4sNMAoGCCqGSM49BAMCA0gAMEUCIQD0/svTdReFcNI0CYmunwXP1S1nyf3Tx1yL
      SVFufA++uQIgQG9zJvBbm32hTDOGtZFpoOJ0CCinXo3iPv4NdUXV9VA=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgnmf50UA4TE/FOLmD
      X0+vwUuWDdR1rYLO7QDaheVpGd6hRANCAARppkhaiu8FiaSj0Qt2t64m02r5Oegi
      W+irblUbkRookuneAY2Bs2ULzNhnwsD1w1VA02k9UFZRQttWjXBF7IGR
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "dac7765d69ef",
         "hash": "S4gNv2qdCmWcr9jnlsZTUzM3eq59s+vwfio6NFA54dM=",
         "expires": "2027-01-05T18:02:34.766693263Z",
         "used": "2027-01-05T17:02:35.071590045Z",
         "usedBy": "10.227.128.4:49938",
         "key": "Qn9LvsgQBvqUh/O3Rr4Qt6DgMC7V0d/vNK8taqdjR3Q="
        },
        {
         "id": "5c84ae731ff8",
         "hash": "C559B7YahelLWXIFmw5WQyRHruUNoKr1D77pcxpuy9M=",
         "expires": "2027-01-05T18:02:36.688966139Z"
        }
       ],
       "certificates": [
        {
         "serial": "17f3f31ec7e8a648561abdc7598fd9b9",
         "issued": "2027-01-05T17:02:35.071590045Z",
         "notAfter": "2027-01-05T17:05:35Z",
         "by": "token dac7765d69ef",
         "lineage": "dac7765d69ef"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBljCCATygAwIBAgIQSvfqmnb/pW/BnwMszH6itjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU3MzRaFw0zNzAxMDEx
      NzAyMzRaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPDeO5xVDv9aGbUIFf5UWY/NOMZD
      9ZY4Cs/h0sSOzfR/tJ9MZdkfO7MdZts8J657WNaqd2ayxl36sAhu2sLvow2jVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFCCjWirSXEI6VSVGL2wk01Sow4sNMAoGCCqGSM49BAMC
      A0gAMEUCIQDFDFlaiQADaHsoGJhYaKh2B49Adt8HFnEnRBytWNyj/QIgfu9y514A
      fTZAZ0ibKGBJkDQh4bzAjeoMCQTYIOQyBSY=
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgbnNCEiX+m3CI5rQ/
      Y8DAp2/MVVtxr+T7S4n2uzmtrKWhRANCAATw3jucVQ7/Whm1CBX+VFmPzTjGQ/WW
      OArP4dLEjs30f7SfTGXZHzuzHWbbPCeue1jWqndmssZd+rAIbtrC76MN
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQErNNb+YqI70n7A0db73fBTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU3MzRaFw0zNzAxMDIx
      NzAyMzRaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEaaZIWorvBYmko9ELdreuJtNq+TnoIlvoq25VG5EaKJLp3gGN
      gbNlC8zYZ8LA9cNVQNNpPVBWUULbVo1wReyBkaNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFCCjWirSXEI6VSVGL2wk01So
      w4sNMAoGCCqGSM49BAMCA0gAMEUCIQD0/svTdReFcNI0CYmunwXP1S1nyf3Tx1yL
      SVFufA++uQIgQG9zJvBbm32hTDOGtZFpoOJ0CCinXo3iPv4NdUXV9VA=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqTCCAU+gAwIBAgIQF/PzHsfopkhWGr3HWY/ZuTAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjU3MzVaFw0yNzAxMDUx
      NzA1MzVaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABALoohMWtyof/R07Us87NgkKoK+X
      ziNJhmjlRghY52Wpgg9z8Vu0KeyFOlJp8adMP3q51kwkaFzDWhjf6GiizdejaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFCCjWirSXEI6VSVGL2wk01Sow4sNMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNIADBFAiEAi4w5nnWVKk4YzCu+BBoOoXZN5lKf
      b3pLW0XEhoEeORoCIBoHFSKi39/7U3zcNMJ+mDjRaoDHYbLyONl6HzCuMzKZ
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvXgtc7gJVkpQuK5g
      rO+AWx3XC0gFwNCfYrNijs/+o+6hRANCAAQC6KITFrcqH/0dO1LPOzYJCqCvl84j
      SYZo5UYIWOdlqYIPc/FbtCnshTpSafGnTD96udZMJGhcw1oY3+hoos3X
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"44f36500000000000000000000000003"}
  root/link/token:
    perm: 384
    text: |
      dac7765d69ef
  root/lock:
    perm: 384
    text: |
      11218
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
    text: tombolo1.5c84ae731ff8.4rwHm8wOgVISS62rmU9sidtchfN9UlF6.ukVm3MkbeLC8S6qoXSWrpdE_CVaIwIMcrA8Ypil2O64@10.227.128.1:19307
