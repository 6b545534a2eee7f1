# Written by TestCapture with release 0.7. Never edit or regenerate this file.
files:
  certs/client-2027-01-05-16-58-47.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBozCCAUmgAwIBAgIRAJ9TP6m0dsfjrAnRuw7xUHcwCgYIKoZIzj0EAwIwGjEY
      MBYGA1UEAxMPdG9tYm9sby10ZXN0YmVkMB4XDTI3MDEwNTE2NTM0N1oXDTI4MDEw
      NTE2NTM0N1owNDEVMBMGA1UEChMMc3lzdGVtOm5vZGVzMRswGQYDVQQDExJzeXN0
      ZW06bm9kZTpqb2luZWQwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQ4/IRZ0VHX
      5TTOXIJhsfLBTg7kA2ClZxKUrmOSFAQHDtrNi5q8Q+TEEP3ynPy/fO0Xa2TRzd9y
      XKDKZranNfVoo1YwVDAOBgNVHQ8BAf8EBAMCB4AwEwYDVR0lBAwwCgYIKwYBBQUH
      AwIwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBS/f+ZWUmtZkIQMQS2EP092WubY
      YDAKBggqhkjOPQQDAgNIADBFAiEA7pXaNRRPDBtmdV8ktDX2a74EOUCn+XZhAGtF
      PHK5dYACIDv2I9Cl7k9dbKr39UF2wUoL6lOKeqQ16/kT2rvGINRy
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIFukAefi2G0sr8ONpP5JLcqeXwcpUGVySQnhasIyXKjJoAoGCCqGSM49
      AwEHoUQDQgAEOPyEWdFR1+U0zlyCYbHywU4O5ANgpWcSlK5jkhQEBw7azYuavEPk
      xBD98pz8v3ztF2tk0c3fclygyma2pzX1aA==
      -----END EC PRIVATE KEY-----
  certs/client-current.pem:
    link: /tmp/tombolo-capture-0.7/certs-joined/client-2027-01-05-16-58-47.pem
  certs/serving-2027-01-05-16-58-49.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBuzCCAWGgAwIBAgIQEFU689gxUiWrVvRNiJVGhzAKBggqhkjOPQQDAjAaMRgw
      FgYDVQQDEw90b21ib2xvLXRlc3RiZWQwHhcNMjcwMTA1MTY1MzQ5WhcNMjgwMTA1
      MTY1MzQ5WjA0MRUwEwYDVQQKEwxzeXN0ZW06bm9kZXMxGzAZBgNVBAMTEnN5c3Rl
      bTpub2RlOmpvaW5lZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMwdRxB+5YvX
      lqMkSb2kJN3KiWU6sRAJXbz424/no3ehv4C78rEvrS7dB9MSQG2fCb7RDbDfvD1l
      YJKKaQBQCr+jbzBtMA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcD
      ATAMBgNVHRMBAf8EAjAAMB8GA1UdIwQYMBaAFL9/5lZSa1mQhAxBLYQ/T3Za5thg
      MBcGA1UdEQQQMA6CBmpvaW5lZIcECteAATAKBggqhkjOPQQDAgNIADBFAiAKnsFs
      o0o+9TYabEcFDOPv5BuapBKvulLGF2Ie87Y1EwIhANPJzKzBais+zO7JcJLSW57t
      Pz+39Qkx6eeWfgeF5KLh
      -----END CERTIFICATE-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEIN9Ir/BWH48VbmuDeM6p35Zi/8w2Y7ekchmPonPeEdckoAoGCCqGSM49
      AwEHoUQDQgAEzB1HEH7li9eWoyRJvaQk3cqJZTqxEAldvPjbj+ejd6G/gLvysS+t
      Lt0H0xJAbZ8JvtENsN+8PWVgkoppAFAKvw==
      -----END EC PRIVATE KEY-----
  certs/serving-current.pem:
    link: /tmp/tombolo-capture-0.7/certs-joined/serving-2027-01-05-16-58-49.pem
  join/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQDQZGUXEG9Ww/ptRAQx5B7zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjUzNDdaFw0zNzAxMDIx
      NjU4NDdaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEXf5bW1UT3UTrJ04s8PsQG8tgh1yIgyAT/ErpuDnmK26JJC/0
      thQP++phLZRJNlM5TpkavlGyGvBdf21kPgnaiKNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFF/SUMHI6oYFS18sYsjnqpik
      w/cGMAoGCCqGSM49BAMCA0gAMEUCIQD1SGd8rDSbSTuUD701TNOIwN95jI9nGxky
      YDbYuC7o2AIgdeeHh5OhpmZ+YXCbUZ553Z5U85BsMCEY97kvp65sr/s=
      -----END CERTIFICATE-----
  join/ca.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgJU0w2F+JpN4MxUl/
      Yfmgui9ttHcoo6f8iz9BXMEkNAehRANCAARd/ltbVRPdROsnTizw+xAby2CHXIiD
      IBP8Sum4OeYrbokkL/S2FA/76mEtlEk2UzlOmRq+UbIa8F1/bWQ+CdqI
      -----END PRIVATE KEY-----
  join/ledger.json:
    perm: 384
    text: |
      {
       "host": "joined",
       "tokens": [
        {
         "id": "695f333de6e3",
         "hash": "bd9sKAghMKZsTwsP2AEmQjJrRcrd1drZeaVIuFzAppw=",
         "expires": "2027-01-05T17:58:47.783901625Z",
         "used": "2027-01-05T16:58:48.196082378Z",
         "usedBy": "10.215.128.2:41834",
         "key": "5LKBx45oWt2eiB5K3N63mCm+qgMvx7enlrou2WLWk/w="
        },
        {
         "id": "b77bdfdb6eef",
         "hash": "6BgXb4yURfAV9KnMMKI9DFIwl4/jA4Tx8BPd1QNXzXM=",
         "expires": "2027-01-05T17:58:49.685088011Z"
        }
       ],
       "certificates": [
        {
         "serial": "1413eb3724f9ff4e7268d8d10c7203aa",
         "issued": "2027-01-05T16:58:48.196082378Z",
         "notAfter": "2027-01-05T17:01:48Z",
         "by": "token 695f333de6e3",
         "lineage": "695f333de6e3"
        }
       ]
      }
  join/lock:
    perm: 384
  join/node-joined.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBljCCATygAwIBAgIQPOJlkIW70qEVYpewM+rXHzAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjUzNDdaFw0zNzAxMDEx
      NjU4NDdaMCkxFjAUBgNVBAoTDXRvbWJvbG86bm9kZXMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABDMtf2+apOp7DCP1dcDAGBXmqCEv
      yKQb2gZX9ZqnY3dLCSaq3G+sg0CJNJ7jrxEggM5y0ZYy4W9JwaAmmPAYrdCjVjBU
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDAjAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFF/SUMHI6oYFS18sYsjnqpikw/cGMAoGCCqGSM49BAMC
      A0gAMEUCIAjzYck2XOT5xpgy9MlTStnJUMondxRKOLjBRjqy+kDQAiEAmEulmFK1
      7eomOcoQGj0Hq8OqaGbqIdRqnWbUnMTvRUU=
      -----END CERTIFICATE-----
  join/node-joined.key:
    perm: 384
    text: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg7p+VWnIXk/SUiyao
      x6Z9HXkn9V9Z/sHVLM90h0MbLGehRANCAAQzLX9vmqTqewwj9XXAwBgV5qghL8ik
      G9oGV/Wap2N3SwkmqtxvrINAiTSe468RIIDOctGWMuFvScGgJpjwGK3Q
      -----END PRIVATE KEY-----
  root/link/ca.crt:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBdTCCARugAwIBAgIQDQZGUXEG9Ww/ptRAQx5B7zAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjUzNDdaFw0zNzAxMDIx
      NjU4NDdaMBkxFzAVBgNVBAMTDnRvbWJvbG8gam9pbmVkMFkwEwYHKoZIzj0CAQYI
      KoZIzj0DAQcDQgAEXf5bW1UT3UTrJ04s8PsQG8tgh1yIgyAT/ErpuDnmK26JJC/0
      thQP++phLZRJNlM5TpkavlGyGvBdf21kPgnaiKNFMEMwDgYDVR0PAQH/BAQDAgEG
      MBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0OBBYEFF/SUMHI6oYFS18sYsjnqpik
      w/cGMAoGCCqGSM49BAMCA0gAMEUCIQD1SGd8rDSbSTuUD701TNOIwN95jI9nGxky
      YDbYuC7o2AIgdeeHh5OhpmZ+YXCbUZ553Z5U85BsMCEY97kvp65sr/s=
      -----END CERTIFICATE-----
  root/link/host.pem:
    perm: 384
    text: |
      -----BEGIN CERTIFICATE-----
      MIIBqTCCAU+gAwIBAgIQFBPrNyT5/05yaNjRDHIDqjAKBggqhkjOPQQDAjAZMRcw
      FQYDVQQDEw50b21ib2xvIGpvaW5lZDAeFw0yNzAxMDUxNjUzNDhaFw0yNzAxMDUx
      NzAxNDhaMCkxFjAUBgNVBAoTDXRvbWJvbG86aG9zdHMxDzANBgNVBAMTBmpvaW5l
      ZDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKrmB5cdumlG+Vfg5ZiMUlR6oBof
      zPQyMCQ3Mo0aPuBN287HdWzuzT38CfotNg2R1D4ZPetWSCTI6fVRnoB4eKijaTBn
      MA4GA1UdDwEB/wQEAwIHgDATBgNVHSUEDDAKBggrBgEFBQcDATAMBgNVHRMBAf8E
      AjAAMB8GA1UdIwQYMBaAFF/SUMHI6oYFS18sYsjnqpikw/cGMBEGA1UdEQQKMAiC
      BmpvaW5lZDAKBggqhkjOPQQDAgNIADBFAiEAjJoDECFC3Y0hrKk56gZ/2jDN37bT
      pW4Dpy1swuzKZQQCIAF6m/hVXK1yijrsFwVY4PXpLVgwjRjbUO+HY2A5FHvg
      -----END CERTIFICATE-----
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg5rOw+lHSlpcCFsYL
      xodXp07GJ0XMofozu7th68kfnnShRANCAASq5geXHbppRvlX4OWYjFJUeqAaH8z0
      MjAkNzKNGj7gTdvOx3Vs7s09/An6LTYNkdQ+GT3rVkgkyOn1UZ6AeHio
      -----END PRIVATE KEY-----
  root/link/lock:
    perm: 384
  root/link/machine.json:
    perm: 384
    text: |
      {"version":1,"machineID":"aedc8300000000000000000000000001"}
  root/link/token:
    perm: 384
    text: |
      695f333de6e3
  root/lock:
    perm: 384
    text: |
      24118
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
    text: tombolo1.b77bdfdb6eef.WybBabKnlvG7MKWZ85AvMR8lyVXNeHAg.-iijvunFDCS9ZBBTHULdF-GpoLWRkqtIXUejmwvXgaI@10.215.128.1:31390
