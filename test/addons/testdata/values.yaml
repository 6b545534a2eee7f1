image: {repository: tombolo-dev/tombolo, tag: addons}
pools:
  - name: burst
    size: 1
    service: {type: NodePort, nodePort: 30470}
