name: Bug report
description: Tombolo does not behave as documented, or differs from the kubelet.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability privately, on the repository's **Security** tab.
        Remove join tokens, private keys and the contents of Secrets from what you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Include the manifests, and the chart values or flags that differ from the defaults.
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Status
      description: Paste the output of `kubectl tombolo status NODE`. If the Node does not exist, omit `NODE`.
      render: text
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Environment
      description: Name Tombolo's version, the Kubernetes distribution and version, the CNI, and the host's operating system.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: Paste the relevant lines from the node pod's log, and from `journalctl -u tombolo-host` on the host.
      render: text
