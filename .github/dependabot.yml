# The modules below tools/parts are left out: each keeps the dependencies of its upstream release (tools/parts/README.md).
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /tools]
    schedule:
      interval: weekly
    groups:
      kubernetes: # the staging modules must have one version
        patterns: ["k8s.io/*", "sigs.k8s.io/*"]
      others:
        patterns: ["*"]
        exclude-patterns: ["k8s.io/*", "sigs.k8s.io/*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
