image: {repository: tombolo-dev/tombolo, pullPolicy: Never}
nodeSelector: {kubernetes.io/hostname: worker}
pools:
  - name: edge
    size: 1
    service: {type: NodePort, nodePort: 30470}
