# The values from which tombolo.yaml is generated. For your own nodes, edit them and run:
#   helm template tombolo charts/tombolo --namespace tombolo --kube-version 1.33 --values deploy/kubernetes/values.yaml
image: # replace both with those of the image that make publish pushes
  registry: registry.invalid
  repository: tombolo
nodes:
  - name: edge-1
    link: tls://192.0.2.10:8470
    tls:
      existingSecret: edge-1-link
