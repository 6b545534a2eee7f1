# The values from which tombolo.yaml is generated. For your own nodes, edit them and run:
#   helm template tombolo charts/tombolo --namespace tombolo --values deploy/kubernetes/values.yaml
nodes:
  - name: edge-1
    link: tls://192.0.2.10:8470
    tls:
      existingSecret: edge-1-link
