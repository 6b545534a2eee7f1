# The suite appends these keys to the demo's configuration.
networking:
  kubeProxyMode: nftables # the suite's image of kube-proxy has no iptables
nodes:
  - role: control-plane
    image: localhost/tombolo-kind-node:test
    kubeadmConfigPatches:
      - |
        kind: InitConfiguration
        skipPhases: [preflight, addon/coredns] # see dns.yaml
      - |
        kind: KubeProxyConfiguration
        oomScoreAdj: 0 # a lower score needs CAP_SYS_RESOURCE
