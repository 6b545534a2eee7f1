# The user comes from the image where the pod leaves it open; AppArmor from the older annotation.
pod:
  metadata:
    name: p
    namespace: ns
    uid: u1
    annotations:
      container.apparmor.security.beta.kubernetes.io/by-uid: localhost/old-profile
      container.apparmor.security.beta.kubernetes.io/by-name: unconfined
  spec:
    containers:
      - {name: by-uid, image: "a:1", securityContext: {runAsNonRoot: true}}
      - {name: by-name, image: "b:1"}
  status: {qosClass: BestEffort}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
nodeMemoryBytes: 8589934592
containers:
  by-uid: {imageRef: "sha256:aaaa", image: {id: "sha256:aaaa", uid: {value: "1234"}}}
  by-name: {imageRef: "sha256:bbbb", image: {id: "sha256:bbbb", username: app}}
