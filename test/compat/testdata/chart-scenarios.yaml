# The values with which TestChartBehavior renders both charts. The files are those of the release, in test/chart/testdata.
empty: {}
node: {files: [one.yaml]}
least-rights: {files: [one.yaml], set: [cluster.network=off, cluster.peerPort=-1, kubeletAPI.clientCAFromCluster=false]}
full: {files: [full.yaml]}
pool: {files: [pool.yaml]}
autoscale: {files: [autoscale.yaml]}
reused-values: {files: [one.yaml, autoscale.yaml], reuseValues: true, flags: [--is-upgrade]}
reused-digest: # a published chart has its image's digest as a default
  files: [autoscale.yaml]
  reuseValues: true
  set: ["image.digest=sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"]
old-image: {files: [one.yaml, autoscale.yaml], set: [image.tag=0.4.0]}
own-rbac: {files: [one.yaml, autoscale.yaml], set: [rbac.create=false, serviceAccount.create=false]}
consolidation:
  files: [autoscale.yaml]
  set: ["pools[0].autoscale.consolidateAfter=5m", "pools[0].autoscale.min=1", "images.viaCluster={docker.io}"]
persistent: {files: [pool.yaml], set: ["pools[0].releaseAfter=never"]}
edge: {set: [profile=full, "pools[0].name=edge", "pools[0].size=3", "pools[0].profile=edge"]}
ingress: {files: [pool.yaml], set: [platform=eks, "pools[0].ingress.host=pool.example.com"]}
http-route: {files: [pool.yaml], set: ["pools[0].httpRoute.host=pool.example.com", "pools[0].httpRoute.parentRefs[0].name=outer"]}
monitoring: {files: [autoscale.yaml], set: [metrics.prometheusRule.enabled=true, metrics.serviceMonitor.enabled=true]}
kubernetes-1.37:
  files: [pool.yaml]
  set: ["pools[0].size=20", offline.admissionPolicy=true]
  flags: [--kube-version=1.37.0, --api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]
offline-policy:
  set: ["pools[0].name=edge", "pools[0].size=3", "pools[0].profile=edge"]
  flags: [--kube-version=1.37.0, --api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]

# Each platform has a reverse link, an autoscaled pool, the gateway and the approver.
aks: {files: &all [one.yaml, pool.yaml, autoscale.yaml], set: [platform=aks, &reverse "nodes[0].link=reverse://edge-1"]}
gke: {files: *all, set: [platform=gke, *reverse, gateway.namespace=gateways]}
k3s: {files: *all, set: [platform=k3s, *reverse]}
kind: {files: *all, set: [platform=kind, *reverse]}
openshift: {files: *all, set: [platform=openshift, *reverse]}
eks:
  files: *all
  set:
    - platform=eks
    - *reverse
    - nodes[0].reverse.service.annotations.service\.beta\.kubernetes\.io/aws-load-balancer-scheme=internal
    - pools[0].service.annotations.service\.beta\.kubernetes\.io/aws-load-balancer-scheme=internet-facing
