# deploy/pool.yaml
pools:
  - name: edge      # the Nodes are named edge-0, edge-1 and so on
    size: 3         # the most machines that can join
    profile: edge   # in an outage, a machine keeps its Node and restarts its containers
