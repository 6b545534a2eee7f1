#!/bin/sh
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Checks that this machine can run a make target that starts a testbed, and reports each problem with its remedy.
# Usage: preflight.sh TARGET GIGABYTES, where GIGABYTES is the size of the caches after the target's first run.
set -u
target=$1
gigabytes=$2
temporary=${TMPDIR:-/tmp}
PATH=$PATH:/usr/sbin:/sbin
status=0

problem() {
	echo "make $target: $*" >&2
	status=1
}

fatal() {
	problem "$@"
	exit 1
}

has() {
	command -v "$1" >/dev/null
}

check_system() {
	as_root="sudo env \"PATH=\$PATH\" make $target"
	[ "$(uname -s)" = Linux ] || fatal "this is $(uname -s), but containerd needs Linux. Use a Linux VM."
	[ "$(id -u)" = 0 ] || fatal "root is required, to create namespaces and run containerd. Run: $as_root"
	[ -n "${HOME:-}${XDG_CACHE_HOME:-}${TOMBOLO_CACHE:-}" ] || fatal "HOME is not set. Set it to the directory for the caches."
	has go || fatal "go is not on the PATH. Install Go. If sudo has reset the PATH, run: $as_root"
	output=$(go list -m 2>&1) || fatal "$output. Install the Go version that go.mod names."
	[ -d "$temporary" ] || fatal "$temporary is not a directory. Create it, or set TMPDIR to another one."
}

check_programs() {
	programs="unshare nsenter mount hostname"
	has apt-get || programs="$programs ip iptables busybox"
	for program in $programs; do
		has "$program" || fatal "$program is not on the PATH. Install it with the distribution's package manager."
	done
	if ! has apt-get && ldd "$(command -v busybox)" 2>/dev/null | grep -q '=>'; then
		problem "busybox is dynamically linked, so it cannot run in an image. Install the distribution's static busybox."
	fi
}

check_namespaces() {
	output=$(unshare --net --uts --cgroup --mount true 2>&1) ||
		fatal "creating namespaces failed ($output). Use a VM, or a privileged container."
	grep -Eq ' cgroup2? rw' /proc/self/mounts ||
		problem "no cgroup file system is writable. Use a VM, or a privileged container."
	scratch=$(mktemp -d "$temporary/tombolo-preflight.XXXXXX") || fatal "$temporary is not writable. Set TMPDIR to another directory."
	mkdir "$scratch/upper" "$scratch/work"
	unshare --mount mount -t overlay -o "lowerdir=/etc,upperdir=$scratch/upper,workdir=$scratch/work" overlay /etc 2>/dev/null ||
		problem "mounting an overlay in $temporary failed. Run modprobe overlay, and set TMPDIR to a directory on ext4 or XFS."
	rm -rf "$scratch"
}

# Without the kernel's configuration, Tombolo's own events name a missing module later.
check_kernel() {
	release=$(uname -r)
	printf '5.4\n%s\n' "$release" | sort --version-sort --check=quiet || problem "Linux $release is too old. Boot Linux 5.4 or later."
	config=$(zcat /proc/config.gz 2>/dev/null || cat "/boot/config-$release" 2>/dev/null) || return 0
	missing=
	for option in VETH BRIDGE BRIDGE_NETFILTER IP_MULTIPLE_TABLES NF_CONNTRACK_MARK NF_TABLES_INET NFT_CT NFT_NAT NFT_MASQ NFT_TPROXY \
		NFT_REJECT_INET NF_CT_NETLINK NETFILTER_XT_MATCH_COMMENT NETFILTER_XT_MATCH_STATISTIC; do
		printf '%s\n' "$config" | grep "^CONFIG_$option=" >/dev/null || missing="$missing CONFIG_$option"
	done
	[ -z "$missing" ] || problem "the kernel lacks$missing. Boot a kernel that has these options, such as Debian's."
}

# Docker and ufw set policies that drop the traffic on the testbed's bridge, whose name starts with tb-.
check_firewall() {
	chains=INPUT
	[ "$(cat /proc/sys/net/bridge/bridge-nf-call-iptables 2>/dev/null)" != 1 ] || chains="INPUT FORWARD"
	for chain in $chains; do
		case $(iptables -S "$chain" 2>/dev/null) in
		*"-i tb-+ -j ACCEPT"*) ;;
		"-P $chain DROP"*) problem "the firewall would drop the cluster's packets. Run: iptables -I $chain -i tb-+ -j ACCEPT" ;;
		esac
	done
}

# disk prints a column of df, in MiB, for a directory that may not exist yet.
disk() {
	directory=$2
	until [ -e "$directory" ]; do
		directory=$(dirname "$directory")
	done
	df --block-size=1M --output="$1" "$directory" | tail -n 1
}

check_disk() {
	cache=${TOMBOLO_CACHE:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/tombolo}
	build_cache=$(go env GOCACHE)
	running=1024
	used=$(du --summarize --total --block-size=1M "$cache" "$build_cache" "$(go env GOMODCACHE)/cache" 2>/dev/null | tail -n 1 | cut -f 1)
	growth=$((gigabytes * 1024 - used))
	[ "$growth" -gt 0 ] || growth=0
	require_space "$cache" "$growth" TOMBOLO_CACHE "for the programs"
	require_space "$build_cache" "$growth" GOCACHE "for the build"
	[ "$(disk source "$temporary")" = "$(disk source "$build_cache")" ] || growth=0
	reserve=$(($(disk size "$temporary") * 15 / 100))
	require_space "$temporary" $((reserve + running + growth)) TMPDIR "because a node accepts no pods unless 15% of its disk stays free"
}

# Usage: require_space DIRECTORY MEBIBYTES VARIABLE REASON
require_space() {
	shortfall=$(($2 - $(disk avail "$1")))
	[ "$shortfall" -le 0 ] || problem "$1 needs $((shortfall / 1024 + 1)) GB more $4. Free that space, or set $3 to a directory on another disk."
}

check_system
check_programs
check_namespaces
check_kernel
check_firewall
check_disk
exit $status
