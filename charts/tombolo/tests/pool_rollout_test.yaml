suite: upgrades of a pool
templates: [pool.yaml]
capabilities: {majorVersion: 1, minorVersion: 37}
tests:
  - it: replaces as many pods at a time as the pool states
    set:
      pools: [{name: burst, size: 100, maxUnavailable: 3}]
    documentSelector: {path: kind, value: StatefulSet}
    asserts:
      - equal: {path: spec.updateStrategy, value: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 3}}}
