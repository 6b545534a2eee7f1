#!/bin/sh
# A Tombolo driver that runs each machine as a QEMU process on this machine. README.md describes the variables.
set -eu
[ "${TOMBOLO_DRIVER_PROTOCOL:-}" = 1 ] || { echo "TOMBOLO_DRIVER_PROTOCOL must be 1" >&2; exit 2; }
pool=${QEMU_STATE_DIR:-/var/lib/tombolo-qemu}/${TOMBOLO_POOL:?}

# running sets $pid. The command line identifies the process, because PIDs are reused.
running() { pid=$(cat "$1/pid" 2>/dev/null) && grep -qsaF "$1/pid" "/proc/$pid/cmdline"; }

case ${1:-} in
create)
	name=${2:?} dir=$pool/$2
	if running "$dir"; then exit; fi
	umask 077 # the user data contains a token
	mkdir -p "$dir/seed"
	cat >"$dir/seed/user-data"
	printf 'instance-id: %s\nlocal-hostname: %s\n' "$name" "$name" >"$dir/seed/meta-data"
	eval "set -- ${QEMU_ARGS:--accel kvm -cpu host -smp 2 -m 2G -nic user,model=virtio-net-pci}"
	# -daemonize leaves the driver's process group. The disk's changes go to an unlinked file in TMPDIR.
	TMPDIR=$dir "${QEMU:-qemu-system-x86_64}" -name "$name" -daemonize -pidfile "$dir/pid" \
		-nodefaults -display none -serial "file:$dir/console.log" \
		-drive "if=virtio,snapshot=on,format=${QEMU_IMAGE_FORMAT:-qcow2},file=${QEMU_IMAGE:?must be the path of a cloud image}" "$@" \
		-drive "if=virtio,readonly=on,driver=vvfat,label=CIDATA,dir=$dir/seed"
	;;
delete)
	dir=$pool/${2:?}
	while running "$dir"; do
		kill -s KILL "$pid" || ! running "$dir"
		sleep 0.1
	done
	rm -rf "$dir"
	;;
list)
	for dir in "$pool"/*; do
		if running "$dir"; then echo "${dir##*/}"; fi
	done
	;;
*) echo "usage: $0 create NAME | delete NAME | list" >&2; exit 2 ;;
esac
