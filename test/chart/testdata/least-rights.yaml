# Turns off every default that needs a permission.
profile: minimal
cluster:
  network: "off"
  podPool: []
  peerPort: -1
kubeletAPI:
  clientCAFromCluster: false
failover: {enabled: false}
