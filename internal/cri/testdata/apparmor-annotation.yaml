# The container's field wins over the annotation, the annotation over the pod's field.
pod:
  metadata:
    name: p
    namespace: ns
    uid: u1
    annotations:
      container.apparmor.security.beta.kubernetes.io/annotated: localhost/mine
      container.apparmor.security.beta.kubernetes.io/field: localhost/mine
  spec:
    securityContext: {appArmorProfile: {type: RuntimeDefault}}
    containers:
      - {name: annotated, image: "a:1"}
      - {name: field, image: "a:1", securityContext: {appArmorProfile: {type: Unconfined}}}
      - {name: neither, image: "a:1"}
  status: {qosClass: BestEffort}
resolvConf: "nameserver 192.0.2.1\n"
nodeMemoryBytes: 8589934592
containers:
  annotated: {imageRef: "sha256:aaaa"}
  field: {imageRef: "sha256:aaaa"}
  neither: {imageRef: "sha256:aaaa"}
