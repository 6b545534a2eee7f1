#!/bin/sh
# Copyright The Tombolo Authors.
# SPDX-License-Identifier: Apache-2.0

# Stands in for systemctl on a host of the testbed, which has no init system. It runs the last ExecStart of a unit in /etc/systemd/system
# with the unit's environment files, and ignores all other settings. It does not restart a service that exits.
set -eu
verb=$1
for unit; do :; done
unit=${unit%.service}.service
pid_file=/run/$unit.pid

# settings prints the values of a key in the unit and its drop-ins.
settings() {
	for file in "/etc/systemd/system/$unit" "/etc/systemd/system/$unit.d"/*.conf; do
		[ ! -f "$file" ] || sed -e ':join' -e '/\\$/{N;s/\\\n//;b join}' "$file"
	done | sed -n "s/^$1=//p"
}

is_active() { [ -f "$pid_file" ] && grep -qs . "/proc/$(cat "$pid_file")/cmdline"; }

start() {
	! is_active || return 0
	set -a
	for file in $(settings EnvironmentFile); do
		[ ! -f "${file#-}" ] || . "${file#-}"
	done
	set +a
	PATH=@PATH@ setsid sh -c "exec $(settings ExecStart | tail -n 1)" </dev/null >>"@LOG_PREFIX@${unit%.service}.log" 2>&1 &
	echo $! >"$pid_file"
}

stop() {
	is_active || return 0
	kill "$(cat "$pid_file")"
	while is_active; do sleep 0.1; done
}

case $verb in
start) start ;;
stop) stop ;;
restart)
	stop
	start
	;;
enable) [ "$2" != --now ] || start ;;
is-active) is_active && echo active ;;
is-enabled | status) [ -f "/etc/systemd/system/$unit" ] ;;
daemon-reload | show) ;;
*)
	echo "the testbed's systemctl lacks the command $verb" >&2
	exit 1
	;;
esac
