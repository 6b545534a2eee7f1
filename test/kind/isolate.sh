#!/bin/bash
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Runs a command with a private Docker and podman, in new network, mount and PID namespaces. The network has no route to this machine,
# and all containers are killed when the command exits. The command starts dockerd itself.
# Usage: isolate.sh COMMAND...
set -euo pipefail

if (($$ != 1)); then
	TOMBOLO_KIND_PACKAGES=$("$(dirname "$0")/packages.sh")
	export TOMBOLO_KIND_PACKAGES
	work=$(mktemp -d -t tombolo-kind.XXXXXX)
	podman_cgroups() { find /sys/fs/cgroup -maxdepth 2 -name libpod_parent; }
	foreign=$(podman_cgroups)
	export TOMBOLO_KIND_CGROUP=${work##*/}
	# kind's kubelets set these sysctls, which belong to no namespace. This machine would afterwards reboot on any kernel oops.
	declare -A sysctls
	for file in /proc/sys/kernel/panic{,_on_oops} /proc/sys/vm/{overcommit_memory,panic_on_oom}; do
		sysctls[$file]=$(<"$file")
	done
	clean() {
		rm -rf "$work"
		[[ -n $foreign ]] || podman_cgroups | xargs -I{} find {} -depth -type d -delete
		find /sys/fs/cgroup -maxdepth 2 -name "$TOMBOLO_KIND_CGROUP" | xargs -I{} find {} -depth -type d -delete
		for file in "${!sysctls[@]}"; do
			[[ $(<"$file") == "${sysctls[$file]}" ]] || echo "${sysctls[$file]}" >"$file"
		done
	}
	trap clean EXIT
	TMPDIR=$work unshare --net --mount --pid --fork --kill-child --mount-proc "$0" "$@"
	exit
fi

# Usage: overlay DIRECTORY LOWERDIRS
overlay() {
	mkdir -p "$TMPDIR/upper$1" "$TMPDIR/work$1"
	mount -t overlay -o "lowerdir=$2,upperdir=$TMPDIR/upper$1,workdir=$TMPDIR/work$1" overlay "$1"
}
overlay /usr "$TOMBOLO_KIND_PACKAGES/podman/usr:/usr"
overlay /etc "$TOMBOLO_KIND_PACKAGES/podman/etc:/etc"
overlay /var/lib /var/lib

# Both engines store their data on a sparse disk, which the test can fill without using up this machine's.
truncate --size 100G "$TMPDIR/disk"
mkfs.ext4 -q -m 0 -O ^has_journal -E lazy_itable_init "$TMPDIR/disk"
mkdir -p /var/lib/containers
mount -o loop,noinit_itable,nobarrier "$TMPDIR/disk" /var/lib/containers
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm

# The containers reach this namespace at 192.0.2.1. The engines would replace a nameserver on 127.0.0.1 with public ones.
ip link set lo up
ip address add 192.0.2.1/32 dev lo
rm -f /etc/resolv.conf
echo 'nameserver 192.0.2.1' >/etc/resolv.conf

# podman's default limits need CAP_SYS_RESOURCE, and its other defaults need systemd.
files=$(ulimit -Hn)
processes=$(ulimit -Hu | sed s/unlimited/-1/)
cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$files:$files", "nproc=$processes:$processes"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[engine.runtimes]
runc = ["$(command -v runc)"]
END
cat >/etc/containers/storage.conf <<END
[storage]
driver = "overlay"
graphroot = "/var/lib/containers/storage"
runroot = "/run/containers/storage"
END

# Docker's containerd stays off the PATH, where it would hide the one of the parts.
mkdir -p /etc/docker "$TMPDIR/bin"
ln -s "$TOMBOLO_KIND_PACKAGES/docker/usr/bin/docker" "$TMPDIR/bin"
PATH=$TMPDIR/bin:$PATH
unset "${!DOCKER_@}"
export DOCKER_CONFIG=$TMPDIR/docker-config # the user's context could select another daemon
mkdir "$DOCKER_CONFIG"
echo "{}" >"$DOCKER_CONFIG/config.json" # podman requires the file
cat >/etc/docker/daemon.json <<END
{"data-root": "/var/lib/containers/docker", "cgroup-parent": "/$TOMBOLO_KIND_CGROUP", "log-level": "warn"}
END

# This shell stays PID 1, and reaps the containers' monitors.
"$@" &
wait $!
