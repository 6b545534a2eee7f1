#!/bin/sh
# A Tombolo driver that powers your own servers on and off. It has not been tried on a BMC. README.md describes the setup.
set -eu
[ "${TOMBOLO_DRIVER_PROTOCOL:-}" = 1 ] || { echo "TOMBOLO_DRIVER_PROTOCOL must be 1" >&2; exit 2; }
# Each server has a directory, named after its BMC, with its NoCloud seed. The server is in use while that has a meta-data file.
cd "${IPMI_SEED_DIR:?must be the directory of the seeds}/${TOMBOLO_POOL:?}"
exec 9<.
flock 9
retries=

power() { ipmitool -I lanplus -H "$bmc" -U "${IPMI_USER:?}" -E $retries chassis power "$1" </dev/null; }
is_off() { [ "$(power status)" = "Chassis Power is off" ]; }
name_of() { [ ! -e "$bmc/meta-data" ] || sed -n 's/^instance-id: //p' "$bmc/meta-data"; }

# find_server sets $bmc to the server that has the name $1.
find_server() {
	for bmc in *; do
		name=$(name_of) || exit
		[ "$name" != "$1" ] || return 0
	done
	return 1
}

# attempts prints each server after the serial number of its last attempt, the least recently tried first.
attempts() {
	for server in *; do
		serial=$(cat "$server/attempt" 2>/dev/null) || true
		echo "${serial:-0} $server"
	done | sort -n
}

# assign_server takes the servers in turn, so that one that never joins, or whose BMC does not respond, does not get every retry.
assign_server() {
	last=$(attempts | sed -n '$s/ .*//p')
	for bmc in $(attempts | cut -d ' ' -f 2); do
		if [ ! -d "$bmc" ] || [ -e "$bmc/meta-data" ]; then continue; fi
		last=$((last + 1))
		echo "$last" >"$bmc/attempt"
		if is_off; then
			cat >"$bmc/user-data"
			echo "instance-id: $1" >"$bmc/new" # a new ID makes cloud-init run the user data
			mv "$bmc/new" "$bmc/meta-data"
			return
		fi
	done
	echo "no server in $PWD is unused and powered off" >&2
	exit 1
}

# describe prints the line of list for the name $1. A BMC that does not respond soon does not fail the list, and its server counts as running.
describe() {
	retries='-N 1 -R 3'
	if [ "${TOMBOLO_DELETE_ON_SHUTDOWN:-}" = true ] && is_off; then echo "$1 stopped"; else echo "$1"; fi
}

case ${1:-} in
create)
	find_server "${2:?}" || assign_server "$2"
	power on >/dev/null
	;;
delete)
	find_server "${2:?}" || exit 0
	flock -u 9 # a slow BMC must not hold up the calls for other servers; this one stays in use until its seed is removed
	is_off || power off >/dev/null
	until is_off; do sleep 2; done
	flock 9
	find_server "$2" || exit 0
	rm -f "$bmc/user-data" "$bmc/meta-data"
	;;
list)
	for bmc in *; do
		name=$(name_of)
		if [ -n "$name" ]; then describe "$name" & fi
	done
	wait
	;;
*) echo "usage: $0 create NAME | delete NAME | list" >&2; exit 2 ;;
esac
