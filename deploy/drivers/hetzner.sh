#!/bin/sh
# A Tombolo driver for Hetzner Cloud. It has not been tried. README.md describes the variables.
set -eu
[ "${TOMBOLO_DRIVER_PROTOCOL:-}" = 1 ] || { echo "TOMBOLO_DRIVER_PROTOCOL must be 1" >&2; exit 2; }
label=tombolo.dev/pool=${TOMBOLO_POOL:?}
# The CLI waits for each creation and deletion. By default it polls twice a second, which counts toward the project's rate limit.
poll=--poll-interval=3s

# exists looks up the name and ignores the label, so that delete also finds a server that has lost it.
# It ends the script on any other error than the CLI's for an unknown name, so that a failure never counts as absence.
exists() {
	output=$(hcloud server describe "$1" --output 'format={{.ID}}' 2>&1 </dev/null) && return
	case $output in
	*[Ss]"erver not found: $1"*) return 1 ;;
	esac
	printf '%s\n' "$output" >&2
	exit 1
}

case ${1:-} in
create) # Hetzner rejects a second server with the same name.
	name=${2:?}
	case ${HCLOUD_FIREWALL:-} in
	'')
		echo "warning: every port of the server is open to the internet; set HCLOUD_FIREWALL to the name of a firewall, or to none" >&2
		set --
		;;
	none) set -- ;;
	*) set -- --firewall "$HCLOUD_FIREWALL" ;;
	esac
	exists "$name" || hcloud server create --name "$name" --label "$label" --user-data-from-file - \
		--type "${HCLOUD_TYPE:?must be a server type}" --location "${HCLOUD_LOCATION:?must be a location}" \
		--image "${HCLOUD_IMAGE:-debian-13}" --ssh-key "${HCLOUD_SSH_KEY:?must be the name of an SSH key}" "$poll" "$@" >/dev/null
	;;
delete) if exists "${2:?}"; then hcloud server delete "$2" "$poll" >/dev/null; fi ;;
list)
	servers=$(hcloud server list --selector "$label" --output noheader --output columns=name,status)
	printf '%s\n' "$servers" | while read -r name status; do
		if [ "${TOMBOLO_DELETE_ON_SHUTDOWN:-}" = true ] && [ "$status" = off ]; then echo "$name stopped"; else echo "$name"; fi
	done
	;;
*) echo "usage: $0 create NAME | delete NAME | list" >&2; exit 2 ;;
esac
