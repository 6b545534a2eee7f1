apiVersion: v1
kind: Pod
metadata: {name: provider}
spec:
  nodeSelector: {tombolo.dev/pool: burst}
  tolerations: [{key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}]
  terminationGracePeriodSeconds: 1
  containers:
    - name: main
      image: registry.test/secrets-store-provider:addons
      args: [/providers/test.sock]
      volumeMounts: [{name: providers, mountPath: /providers}]
  volumes: [{name: providers, hostPath: {path: /var/run/secrets-store-csi-providers}}]
---
apiVersion: secrets-store.csi.x-k8s.io/v1
kind: SecretProviderClass
metadata: {name: test}
spec:
  provider: test
  parameters: {password: <password>}
  secretObjects: [{secretName: synchronized, type: Opaque, data: [{objectName: password, key: password}]}]
---
apiVersion: v1
kind: Pod
metadata: {name: reader}
spec:
  nodeSelector: {tombolo.dev/pool: burst}
  tolerations: [{key: virtual-kubelet.io/provider, value: tombolo, effect: NoSchedule}]
  terminationGracePeriodSeconds: 1
  containers:
    - name: main
      image: registry.k8s.io/e2e-test-images/busybox:1.37.0-2
      command: [sleep, 1d]
      volumeMounts: [{name: secrets, mountPath: /secrets, readOnly: true}]
  volumes:
    - name: secrets
      csi: {driver: secrets-store.csi.k8s.io, readOnly: true, volumeAttributes: {secretProviderClass: test}}
