#!/bin/sh
# A Tombolo driver for AWS EC2. README.md describes the variables and the IAM permissions.
set -eu
[ "${TOMBOLO_DRIVER_PROTOCOL:-}" = 1 ] || { echo "TOMBOLO_DRIVER_PROTOCOL must be 1" >&2; exit 2; }
export AWS_PAGER=
: "${TOMBOLO_POOL:?}"

# instances prints the fields $2 of the instances that match the filter $1. The CLI follows the pages.
instances() {
	aws ec2 describe-instances --page-size 1000 --output text --query "Reservations[].Instances[].[$2]" --filters \
		"$1" Name=instance-state-name,Values=pending,running,stopping,stopped,shutting-down
}

# tagged prints the ID and the name of each instance whose tag $1 (pool or machine) has the value $2, under either key.
tagged() {
	new=$(instances "Name=tag:tombolo-$1,Values=$2" "InstanceId, Tags[?Key=='tombolo-machine'].Value | [0]") || exit
	old=$(instances "Name=tag:tombolo.dev/$1,Values=$2" "InstanceId, Tags[?Key=='tombolo.dev/machine'].Value | [0]") || exit
	printf '%s\n' "$new" "$old" | sort -u
}

# launch starts the instance $name with $tags. EC2 lists it only after a delay, and the client token prevents a second one meanwhile.
launch() {
	token=$(printf %s "$tags" | sha256sum) || return
	printf %s "${data%.}" | aws ec2 run-instances --count 1 --client-token "${token%% *}" --user-data file:///dev/stdin "$@" \
		--launch-template "LaunchTemplateName=$template" \
		--tag-specifications "ResourceType=instance,Tags=[{Key=Name,Value=$name},$tags]" >/dev/null
}

case ${1:-} in
create)
	name=${2:?}
	case ${EC2_SPOT:-false} in
	true) set -- --instance-market-options 'MarketType=spot,SpotOptions={SpotInstanceType=one-time,InstanceInterruptionBehavior=terminate}' ;;
	false) set -- ;;
	*) echo "EC2_SPOT must be true or false" >&2; exit 2 ;;
	esac
	# A stopped instance would still cost its disk. EC2 allows no other behavior for a one-time spot instance.
	[ "${TOMBOLO_DELETE_ON_SHUTDOWN:-}" != true ] || set -- "$@" --instance-initiated-shutdown-behavior terminate
	found=$(tagged machine "$name" </dev/null)
	[ -z "$found" ] || exit 0
	template=${EC2_LAUNCH_TEMPLATE:?must be the name of a launch template}
	data=$(cat && echo .) # the dot preserves trailing newlines
	plain="{Key=tombolo-machine,Value=$name},{Key=tombolo-pool,Value=$TOMBOLO_POOL}"
	slashed="{Key=tombolo.dev/machine,Value=$name},{Key=tombolo.dev/pool,Value=$TOMBOLO_POOL}"
	# IAM conditions may require either pair of keys, even if only to terminate the instance, and may forbid the other. EC2 rejects a
	# slash in a key if the instance metadata includes tags.
	for tags in "$plain,$slashed" "$plain" "$slashed"; do
		if problem=$(launch "$@" 2>&1); then exit 0; fi
		printf '%s\n' "$problem" >&2
		case $problem in
		*UnauthorizedOperation* | *InvalidParameter* | *"tag key"*) ;;
		*) break ;; # the instance may have started
		esac
	done
	exit 1
	;;
delete)
	found=$(tagged machine "${2:?}")
	for id in $(echo "$found" | cut -f 1); do
		aws ec2 terminate-instances --instance-ids "$id" >/dev/null
	done
	;;
list)
	found=$(tagged pool "$TOMBOLO_POOL")
	echo "$found" | cut -f 2
	;;
*) echo "usage: $0 create NAME | delete NAME | list" >&2; exit 2 ;;
esac
