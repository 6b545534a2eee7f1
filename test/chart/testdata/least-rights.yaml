# Turns off every default that needs a permission.
cluster:
  network: "off"
  podPool: []
  peerPort: -1
kubeletAPI:
  clientCAFromCluster: false
identity:
  autoApprove: false
failover: {enabled: false}
