# Written by TestCapture with release 0.5. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-17-05-21.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUigAwIBAgIQFcOjiwl3OEp0gF5VWm9qyTAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTcwMDIxWhcNMjgwMTA1
      MTcwMDIxWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABOY+LvE+xNXn
      3l+QQQPD5ye76GmLB6pYpQPEHGiLVynXgQcGy8bSVJxDYiBLoYU+E9lesa/8Ymd1
      ZkB3u3SgWwejVjBUMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      AjAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFE6NOjzLeeMwNXzSZfMdPFNitB1I
      MAoGCCqGSM49BAMCA0kAMEYCIQCLSBH3zpEx+aDuo/2cDaJDgGUTS/fOltSj6C+t
      Wf++2gIhAIBV1zsSaGUlGdA27VhKvLC1619gBIJHa6MsgNc41a8z
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIPeLttOoZD1Oj7i2P+ATSwl2NpHYT5utf8qApeW93B0NoAoGCCqGSM49
      AwEHoUQDQgAE5j4u8T7E1efeX5BBA8PnJ7voaYsHqlilA8QcaItXKdeBBwbLxtJU
      nENiIEuhhT4T2V6xr/xiZ3VmQHe7dKBbBw==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.5/certs-joined/client-2027-01-05-17-05-21.pem
  certs/serving-2027-01-05-17-05-22.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBuzCCAWGgAwIBAgIQe6TcH5Pk5PicZrNcB18vbzAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTcwMDIyWhcNMjgwMTA1
      MTcwMDIyWjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABP373oayHpGc
      f06PXiX2js/yZfpM7j2Wv0RbB+TXRFKfXLtt05kRvE9dglLyN5N4qvc2e3+4iZ1R
      //0vQKh3VkijbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFE6NOjzLeeMwNXzSZfMdPFNitB1I
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECuKAATAKBggqhkjOPQQDAgNIADBFAiA47QLi
      oyVPNHiP/Y+ztUxs2YR0NrJubxa47gtBNY5rKgIhALV017WfFwlgX3LumX/X4HeH
      kttjJzF+vPJe1ue1oMYf
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEII4w4uwohEoBQcdv0roI1m5+PNpGKl/yGFgH6gFByHuooAoGCCqGSM49
      AwEHoUQDQgAE/fvehrIekZx/To9eJfaOz/Jl+kzuPZa/RFsH5NdEUp9cu23TmRG8
      T12CUvI3k3iq9zZ7f7iJnVH//S9AqHdWSA==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.5/certs-joined/serving-2027-01-05-17-05-22.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQdd1E2D25FV+uy/DRtJDhwzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNzAwMjFaFw0zNzAxMDIx
      NzA1MjFaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEUWJkrtgHv+h53g8o4tc6T6XI5C/5L/8fKl/KZIgjLx0R9Mm1
      mo6sRP5uTejqnLWHjLwdC8a33dotk4mN+cq36qNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFMRVj2LoLGXKUbglqAYlqvzv
      Ts3wMAoGCCqGSM49BAMCA0gAMEUCIQCrLGRPN0mEQwOKSMrdlbyaaTs7jacyogbT
      +swxptnNtAIgFYxNS7IZDAYyRrVusIV5PihhPPSeTSzeqsbkxwRLCl0=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgCKMOb7cV6W1T8pzm
      IqLWL30HkLYMGzT7Uwg9OZq4ED6hRANCAARRYmSu2Ae/6HneDyji1zpPpcjkL/kv
      /x8qX8pkiCMvHRH0ybWajqxE/m5N6OqctYeMvB0Lxrfd2i2TiY35yrfq
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "51211dd587cc",
         "hash": "BjxYUcX64Uiopb2WLhfBSbkO/6bla96Oh6NZnW1gAh8=",
         "expires": "2027-01-05T18:05:22.077894479Z",
         "used": "2027-01-05T17:05:22.213167244Z",
         "usedBy": "10.226.128.4:38210",
         "key": "rJbm17VL6uz/hE+Wa7q46TZ8lqOvC7r2mfvBhSZfGHw="
        },
        {
         "id": "1faefb3d9804",
         "hash": "jDZFPUIsqDdmS9Ay+8DoAC4oeRRzthDD4GqFf0AGAKE=",
         "expires": "2027-01-05T18:05:22.531042652Z"
        }
       ],
       "certificates": [
        {
         "serial": "12e3df88d0dc9a85d2328ef70ceefd30",
         "issued": "2027-01-05T17:05:22.213167244Z",
         "notAfter": "2027-01-05T17:08:22Z",
         "by": "token 51211dd587cc",
         "lineage": "51211dd587cc"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBlzCCATygAwIBAgIQUnEisHG631Pgj+xVQ3LRijAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNzAwMjFaFw0zNzAxMDEx
      NzA1MjFaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFes6lN5JaOqC69MpKmq9OLM9Ixq
      SyxwpTtzNLTCSy3l14gIT3inLlxb+T1vp91MC0ljCvb7IhBVThzqgzh+b5GjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFMRVj2LoLGXKUbglqAYlqvzvTs3wMAoGCCqGSM49BAMC
      A0kAMEYCIQDxrU3y3Je8nyvDDjV/Yn3yw1Ej6PCZ94m3ud0aJoPGLgIhAJuralO0
      vnMuwcZEQL52qYgCMXykT2xWC8/U78zUErXc
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgFBSl/9Vt77wG1yS6
      2jVsXPDxzwJRWLD12F35M+Dv/OKhRANCAARXrOpTeSWjqguvTKSpqvTizPSMakss
      cKU7czS0wkst5deICE94py5cW/k9b6fdTAtJYwr2+yIQVU4c6oM4fm+R
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQdd1E2D25FV+uy/DRtJDhwzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNzAwMjFaFw0zNzAxMDIx
      NzA1MjFaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEUWJkrtgHv+h53g8o4tc6T6XI5C/5L/8fKl/KZIgjLx0R9Mm1
      mo6sRP5uTejqnLWHjLwdC8a33dotk4mN+cq36qNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFMRVj2LoLGXKUbglqAYlqvzv
      Ts3wMAoGCCqGSM49BAMCA0gAMEUCIQCrLGRPN0mEQwOKSMrdlbyaaTs7jacyogbT
      +swxptnNtAIgFYxNS7IZDAYyRrVusIV5PihhPPSeTSzeqsbkxwRLCl0=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqjCCAU+gAwIBAgIQEuPfiNDcmoXSMo73DO79MDAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNzAwMjJaFw0yNzAxMDUx
      NzA4MjJaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABFF15lzIkgB00RplhJoEz5YDLE+Q
      T7hgwXLxc+cBmBJXNAihJetd7u/PjUToAsVV2fPiWwqXuw+/JGoIwz3OiSajaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFMRVj2LoLGXKUbglqAYlqvzvTs3wMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNJADBGAiEA1/S8N0t9d3P2KJvkMEQ8akWHt0LA
      YqXt/j7UNKP0tpkCIQCPqkYko3P5d/ewq87CUDHYKnYfKneGchHmkeWwBFh6dA==
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgxLhBVgWJyGrJNyJg
      YowJjX2vl+j/8V61mVVk+NxA52WhRANCAARRdeZcyJIAdNEaZYSaBM+WAyxPkE+4
      YMFy8XPnAZgSVzQIoSXrXe7vz41E6ALFVdnz4lsKl7sPvyRqCMM9zokm
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"6654c200000000000000000000000003"}
  root/link/token:
    perm: 384
    text: |
      51211dd587cc
  root/lock:
    perm: 384
    text: |
      30530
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
    text: tombolo1.1faefb3d9804.5QWnAYU3bEtGNef64yPZtDsKchhZTADT.khlbEAhEXUizbKq49FSNrXJ6KVcfloShszDdSWM3WtI@10.226.128.1:16937
