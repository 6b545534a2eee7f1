// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prebuilt

// A Component is a group of programs that are released together.
type Component struct {
	// Programs are the file names of the binaries.
	Programs []string
	// BuildMinutes estimates a build from source on 2 CPUs. It is 0 if package builder has no such parts.
	BuildMinutes int
	// sources are the packages that have the programs, in the order of preference.
	sources []source
}

// Catalog returns the components with their pinned versions.
func Catalog() []Component {
	return []Component{
		{
			Programs:     []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl"},
			BuildMinutes: 13,
			sources:      []source{conda("bin", "1.34.3", "kubernetes-server", "kubernetes-node", "kubernetes-client")},
		},
		{Programs: []string{"etcd"}, BuildMinutes: 1, sources: []source{conda("bin", "3.4.16", "etcd")}},
		{Programs: []string{"coredns"}, BuildMinutes: 1, sources: []source{conda("bin", "1.8.4", "coredns")}},
		{Programs: []string{"helm"}, BuildMinutes: 3, sources: []source{conda("bin", "4.2.0", "kubernetes-helm")}},
		{Programs: []string{"buf"}, BuildMinutes: 3, sources: []source{conda("bin", "1.66.0", "buf")}},
		{Programs: []string{"helm3"}, sources: []source{conda("bin", "3.19.0", "kubernetes-helm").withAlias("helm", "helm3")}},
		{
			Programs:     []string{"containerd", "containerd-shim-runc-v2", "ctr"},
			BuildMinutes: 3,
			sources:      []source{deb("usr/bin", "containerd", "1.6.", "1.7.")},
		},
		{
			Programs:     []string{"runc"},
			BuildMinutes: 1,
			sources:      []source{conda("bin", "1.4.1", "runc"), deb("usr/sbin", "runc", "1.1.")},
		},
		{
			Programs:     []string{"bridge", "host-local", "loopback", "portmap", "bandwidth"},
			BuildMinutes: 1,
			sources:      []source{conda("lib/cni", "1.3.0", "cni-plugins"), deb("usr/lib/cni", "containernetworking-plugins", "1.1.")},
		},
		// Debian 13 moved busybox from /bin to /usr/bin.
		{Programs: []string{"busybox"}, sources: []source{deb("bin", "busybox-static", "1:1."), deb("usr/bin", "busybox-static", "1:1.")}},
		{Programs: []string{"promtool"}, sources: []source{deb("usr/bin", "prometheus", "2."), deb("usr/bin", "promtool", "2.")}},
		// Debian 12 builds Prometheus without Kubernetes discovery.
		{Programs: []string{"prometheus"}, sources: []source{conda("bin", "2.34.0", "prometheus")}},
		{Programs: []string{"ray"}, sources: []source{conda("bin", "2.54.0", "ray-core")}},
	}
}
