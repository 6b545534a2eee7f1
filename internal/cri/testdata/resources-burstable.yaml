# Requests and limits in every combination, on a machine of 8 GiB with cgroup v2. The sidecar is protected like the regular
# container that requests the least (1 GiB).
pod:
  metadata: {name: p, namespace: ns, uid: u1}
  spec:
    initContainers:
      - {name: sidecar, image: "a:1", restartPolicy: Always, resources: {requests: {memory: 64Mi}}}
    containers:
      - {name: both, image: "a:1", resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {cpu: "1.5", memory: 2Gi}}}
      - {name: limit-only, image: "a:1", resources: {requests: {memory: 4Gi}, limits: {cpu: 500m, memory: 4Gi}}}
      - {name: tiny, image: "a:1", resources: {requests: {cpu: 1m, memory: 8Gi}, limits: {cpu: 1m}}}
      - {name: huge, image: "a:1", resources: {requests: {cpu: "1000", memory: 2Gi}}}
    overhead: {cpu: 100m, memory: 128Mi}
  status: {qosClass: Burstable}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
cgroupVersion: 2
containers:
  sidecar: {imageRef: "sha256:aaaa"}
  both: {imageRef: "sha256:aaaa"}
  limit-only: {imageRef: "sha256:aaaa"}
  tiny: {imageRef: "sha256:aaaa"}
  huge: {imageRef: "sha256:aaaa"}
