# deploy/pool.yaml
profile: full       # pods on the machines get the network of an ordinary node
platform: auto      # applies the settings that EKS, GKE, AKS, k3s, kind or OpenShift needs
pools:
  - name: edge      # the Nodes are named edge-0, edge-1 and so on
    size: 3         # the most machines that can join
    profile: edge   # in an outage, a machine keeps its Node and restarts its containers
