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
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "1"}}
  - it: pauses upgrades
    set: {hostUpgrades: {maxParallel: 0}}
    documentIndex: 0
    asserts:
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "0"}}
  - it: has a limit with the reused values of an older chart
    set: {hostUpgrades: null}
    documentIndex: 0
    asserts:
      - equal: {path: metadata.annotations, value: {tombolo.dev/max-parallel-host-upgrades: "1"}}
  - it: creates only the Lease without RBAC
    set: {rbac: {create: false}}
    asserts:
      - hasDocuments: {count: 1}
