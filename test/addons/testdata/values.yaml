image: {tag: addons}
profile: full
pools:
  - name: burst
    size: 1
    service: {type: NodePort, nodePort: 30470}
