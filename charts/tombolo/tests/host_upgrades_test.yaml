suite: host upgrades
templates: [templates/host-upgrades.yaml]
release: {name: edge, namespace: tombolo}
set:
  pools: [{name: site, size: 2}]
tests:
  - it: upgrades one host at a time, and leaves the record to the nodes
    documentIndex: 0
    asserts:
      - equal: {path: metadata.name, value: edge-tombolo-host-upgrades}
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "1", tombolo.dev/host-upgrade-soak-time: 5m}}
  - it: pauses upgrades and sets the soak time
    set: {hostUpgrades: {maxParallel: 0, soakTime: 1h}}
    documentIndex: 0
    asserts:
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "0", tombolo.dev/host-upgrade-soak-time: 1h}}
  - it: repeats the settings on a ConfigMap, which Argo CD applies
    set: {hostUpgrades: {maxParallel: 0, soakTime: 1h}}
    documentIndex: 1
    asserts:
      - isKind: {of: ConfigMap}
      - equal: {path: metadata.name, value: edge-tombolo-host-upgrades}
      - equal:
          path: metadata.annotations
          value: {tombolo.dev/max-parallel-host-upgrades: "0", tombolo.dev/host-upgrade-soak-time: 1h, tombolo.dev/release: edge}
  - it: has a limit by default
    documentIndex: 0
    asserts:
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "1", tombolo.dev/host-upgrade-soak-time: 5m}}
  - it: creates only the Lease and the ConfigMap without RBAC
    set: {rbac: {create: false}}
    asserts:
      - hasDocuments: {count: 2}
