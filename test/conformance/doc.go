// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command conformance runs Kubernetes' own end-to-end suite against Tombolo and against the real kubelet, each on its own control plane and
// host with identical settings, and prints the differences. The exception is the pod network: the kubelet uses the bridge CNI plugin, and
// Tombolo installs its built-in pod network on a bare host.
//
// A test that passes with the kubelet and fails with Tombolo counts against Tombolo, unless Tombolo rejected one of its pods for an
// unsupported field, which the report then names. The kubelet's results are cached with the parts, because they change only with the
// versions that are compared.
//
// The network group runs on the three nodes of nodes.StartPair: first with Tombolo, and then its failures with kubelets.
//
// The extended group runs on the chart's pool of nodes.StartPool, with Tombolo alone. Each failure must be listed in differences.go.
//
// The dra and csi groups deploy plugins. Their tests are selected by name after a dry run, and the kubelet's results are cached per test.
//
// With -quick only the tests listed in quick.txt run, with Tombolo alone, and each has to pass. If one of them is a network test,
// they all share the network group's cluster.
//
// The command must not depend on Tombolo's internals, apart from the reason and the message of a rejection.
//
// # Options
//
// "make conformance ARGS=-help" lists the options, such as -focus, -gates and -runs. The network, extended, dra and csi groups cannot
// be combined with -gates, nor the first two with -link unix or -bridge. -refresh discards the kubelet's cached results. The summary lists
// the tests that pass on both sides, fail on both, or pass on one. docs/conformance.md has the results.
//
// -bridge gives Tombolo the bridge CNI plugin too, with which the node and storage groups have the same results.
//
// With -quick, -focus and -skip narrow the list with regular expressions. If only sig-node tests remain, they run on a single node; -link
// unix and -bridge select only those.
//
// On 2 CPUs, the Slow tests take about 15 minutes per side with -procs 32, the dra group 12 with -procs 22, and the csi group 6 for the
// mock tests with -procs 16 and 6 for the others with -procs 12.
//
// The testbed assembles images from local binaries under the upstream names, and serves pulls from a local registry. Tests that need cgroup
// v2 fail on both sides on a cgroup v1 machine.
//
// # The plugin groups
//
// The suite's manifests name /var/lib/kubelet. That path is the kubelet's root directory on its host, and Tombolo maps it into its own.
// Plugin pods reach the API server through kube-proxy on the kubelet's side, and through the link on Tombolo's.
//
// The DRA metadata tests run first, with --kubelet-root-dir set to the node's root directory, because their driver writes host paths into
// CDI specs. The other DRA tests run on two nodes, with the v1beta1 and v1beta2 APIs enabled.
//
// These tests are not run:
//
//   - The two volumeMode tests "should not mount / map unused volumes in a pod" enter the mount namespace of PID 1. A testbed host shares
//     the machine's PID namespace, so that process is not on the host.
//   - "should support expansion of pvcs created for ephemeral pvcs" skips itself for inline volumes.
//   - The disruptive tests restart the kubelet over SSH, or also enter the mount namespace of PID 1.
//   - The testbed has no SELinux, and the stand-ins implement no snapshots, clones, storage capacity or volume attributes classes.
//   - The tests of reclaim policies, and the multi-volume and stress tests, are not selected.
//
// The images have the upstream names and tags, but not all of them contain the upstream program:
//
//   - csi-node-driver-registrar, csi-resizer, livenessprobe and sample-device-plugin are unmodified, at the version that tools/parts pins.
//     For the three sidecars, that is not the version in the tag.
//   - hostpathplugin is test/images/csistandin. It relays a socket to the suite's own DRA or CSI mock driver, or is a CSI driver for
//     directories and loop devices that rejects calls out of order.
//   - csi-provisioner and csi-attacher are stand-ins with the calls that these tests need. The stand-in for csi-snapshotter only sleeps.
//
// # The network group
//
// The kubelet node is cordoned, and runs CoreDNS, the gateway and kube-proxy in iptables mode. The hosts have no route to a Service, to
// another node's pods or to a Tombolo Node's InternalIP, and only the gateway has a route to their pods, also for the API server. Each node
// process has its own network namespace and a tls:// link, and runs with the network settings of the chart's full profile. The group takes
// 10 minutes with -procs 10.
//
// The command fails if a test other than HostPort fails only with Tombolo. Netpol runs only with Tombolo, because the bridge plugin does
// not implement NetworkPolicy. With -site, it also fails unless each host has received TCP connections over VXLAN, or if a Node has the
// event DirectPathBlocked.
//
// The images contain Debian's curl, dig, getent, nc and nslookup, so the DNS tests' musl queries also use glibc. Their shell is bash,
// because busybox drops environment variables with dashes, which two tests need. The aggregator test uses sample-apiserver v0.37.2 and the
// pinned etcd.
//
// # The extended group
//
// A tainted kubelet node runs the chart's pods, CoreDNS and kube-proxy. The images are those of the network group, with Debian's wget and
// printenv, and the testbed's CoreDNS. The group takes 20 minutes on 2 CPUs.
//
// # The Slow tests
//
// The published results of the Slow tests are with -bridge, and omit one test that waits for half an hour.
//
// # The oldest versions
//
// Both runs use the e2e suite of v1.37, the pinned runc and the cgroupfs driver. Kubernetes 1.33 lacks the API of ContainerRestartRules,
// and containerd 1.6.20 is Debian 12's.
//
//	micromamba create -p DIR -c conda-forge kubernetes-server=1.33
//	make conformance-quick ARGS="-components DIR/bin -focus sig-node -skip 'ContainerRestartRules|DRA'"
//
//	apt-get download containerd && dpkg-deb -x containerd_*.deb DIR
//	make conformance-quick ARGS="-components DIR/usr/bin -focus sig-node -skip DRA"
//
// # Failures that the testbed causes
//
// These tests fail on both sides:
//
//   - "PrivilegedPod should enable privileged commands" needs the dummy network driver.
//   - "A read only busybox container should not write to root filesystem" expects the error message of busybox sh, and the images use bash.
//   - 20 Slow pod resize tests set an OOM score adjustment of -997, which needs CAP_SYS_RESOURCE.
//
// # Concurrency
//
// One side runs at a time. While it does, one goroutine watches pods and one the output of the suite; both end with it.
package main
