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
  - it: states the type for a small pool too, so that an apply replaces a patched OnDelete
    set:
      pools: [{name: burst, size: 2}]
    documentIndex: 0
    asserts:
      - equal: {path: spec.updateStrategy, value: {type: RollingUpdate, rollingUpdate: {}}}
  - it: takes OnDelete from poolDefaults, unless a pool has its own strategy
    set:
      networkPolicy: {enabled: false}
      poolDefaults: {updateStrategy: {type: OnDelete, rollingUpdate: {partition: 1}}}
      pools: [{name: a, size: 20}, {name: b, size: 20, updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 5}}}]
    asserts:
      - {documentIndex: 0, equal: {path: spec.updateStrategy, value: {type: OnDelete, rollingUpdate: null}}}
      - {documentIndex: 2, equal: {path: spec.updateStrategy, value: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 2, partition: 5}}}}
  - it: prefers the strategy's maxUnavailable
    set:
      pools: [{name: burst, size: 20, maxUnavailable: 3, updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}}]
    documentIndex: 0
    asserts:
      - equal: {path: spec.updateStrategy.rollingUpdate, value: {maxUnavailable: 50%}}
  - it: omits the fields that poolDefaults leaves unset
    set:
      poolDefaults: {updateStrategy: {rollingUpdate: {maxUnavailable: 2}}}
      pools: [{name: burst, size: 4}]
    documentIndex: 0
    asserts:
      - equal: {path: spec.updateStrategy.rollingUpdate, value: {maxUnavailable: 2}}
