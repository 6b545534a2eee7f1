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

# words prints the items of the list $2, or "-" for the launch template's value if it has none. $1 names the variable.
words() {
	case $2 in
	*[!A-Za-z0-9.,[:space:]-]*) echo "$1 must be a list that commas or spaces separate" >&2; exit 2 ;;
	*[A-Za-z0-9]*) echo "$2" | tr , ' ' ;;
	*) echo - ;;
	esac
}

# watcher prints a script that makes the instance leave its pool at EC2's notice, which comes two minutes before the termination.
watcher() {
	printf '%s\n' '#!/bin/sh' "cat >/etc/tombolo-spot-notice.sh <<'END'" "url='$metadata/latest'"
	cat <<'SCRIPT'
PATH=$PATH:/opt/bin
request() { curl -fsg --noproxy '*' --max-time 2 "$@"; }
noticed() {
  session=$(request -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$url/api/token") || return
  notice=$(request -H "X-aws-ec2-metadata-token: $session" "$url/meta-data/spot/instance-action") || return
  case $notice in *'"action"'*) echo "EC2 reclaims this instance: $notice" ;; *) false ;; esac
}
until noticed && tombolo host leave --timeout 110s; do sleep 5; done
END
cat >/etc/systemd/system/tombolo-spot-notice.service <<'END'
[Unit]
Description=Tombolo spot notice: leaves the pool when EC2 reclaims this instance
[Service]
EnvironmentFile=-/etc/tombolo/environment
EnvironmentFile=-/etc/tombolo/joined.env
ExecStart=/bin/sh /etc/tombolo-spot-notice.sh
Restart=on-failure
RestartSec=5
[Install]
WantedBy=multi-user.target
END
systemctl enable --quiet --now --no-block tombolo-spot-notice.service
SCRIPT
}

# with_watcher prints $data as a cloud-config archive that also has the watcher. Its file's name makes it run after the join.
with_watcher() {
	newline='
'
	case $data in
	"Content-Type: text/cloud-config-archive$newline"* | "#cloud-config-archive$newline- "*) printf '%s\n' "${data%"$newline"}" ;;
	"#cloud-config$newline"* | '#!'* | '## template:'*)
		printf '#cloud-config-archive\n- content: |\n'
		printf '%s\n' "${data%"$newline"}" | sed 's/^/    /'
		;;
	*)
		echo "warning: the instance will ignore its spot notice, because the user data is neither a cloud-config nor a script" >&2
		printf %s "$data"
		return
		;;
	esac
	printf '%s\n' '- filename: tombolo-spot-notice' '  content: |'
	watcher | sed 's/^/    /'
}

# launch starts the instance $name with $tags, $type and $subnet. EC2 lists it only after a delay, and the client token prevents a second
# one meanwhile. Each choice has its own token, because even a rejected request binds its token to its parameters.
launch() {
	request=$tags
	[ "$type" = - ] || { request="$request $type"; set -- "$@" --instance-type "$type"; }
	[ "$subnet" = - ] || { request="$request $subnet"; set -- "$@" --subnet-id "$subnet"; }
	token=$(printf %s "$request" | sha256sum) || return
	printf %s "$data" | aws ec2 run-instances --count 1 --client-token "${token%% *}" --user-data file:///dev/stdin "$@" \
		--launch-template "LaunchTemplateName=$template" \
		--tag-specifications "ResourceType=instance,Tags=[{Key=Name,Value=$name},$tags]" >/dev/null
}

# launch_anywhere tries each type in each subnet, and ends the script unless EC2 rejects $tags. The file $sold_out makes a repeated create
# skip the choices that had no capacity, so that it repeats the request that may have started an instance.
launch_anywhere() {
	for type in $types; do
		for subnet in $subnets; do
			if grep -qsxF -e "$type $subnet" "$sold_out"; then continue; fi
			if problem=$(launch "$@" 2>&1); then exit 0; fi
			printf '%s\n' "$problem" >&2
			case $problem in
			*'(Insufficient'*'Capacity)'* | *'(UnfulfillableCapacity)'* | *'(InsufficientFreeAddressesInSubnet)'* | *'(Unsupported)'*) ;;
			*'(SpotMaxPriceTooLow)'* | *'(MaxSpotInstanceCountExceeded)'* | *'(VcpuLimitExceeded)'* | *'(InstanceLimitExceeded)'*) ;;
			*UnauthorizedOperation* | *InvalidParameter* | *"tag key"*) return 0 ;;
			*) exit 1 ;; # the instance may have started
			esac
			echo "$type $subnet" >>"$sold_out"
		done
	done
	rm -f "$sold_out"
	exit 1
}

sold_out=${TMPDIR:-/tmp}/tombolo-sold-out-${2:-}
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
	types=$(words EC2_INSTANCE_TYPES "${EC2_INSTANCE_TYPES:-}")
	subnets=$(words EC2_SUBNETS "${EC2_SUBNETS:-}")
	data=$(cat && echo .) # the dot preserves trailing newlines
	data=${data%.}
	if [ "${EC2_SPOT:-}" = true ]; then
		metadata=${EC2_METADATA_URL:-http://169.254.169.254}
		metadata=${metadata%/}
		case $metadata in *[\'[:space:]]*) echo "EC2_METADATA_URL must be a URL" >&2; exit 2 ;; esac
		data=$(with_watcher && echo .)
		data=${data%.}
	fi
	plain="{Key=tombolo-machine,Value=$name},{Key=tombolo-pool,Value=$TOMBOLO_POOL}"
	slashed="{Key=tombolo.dev/machine,Value=$name},{Key=tombolo.dev/pool,Value=$TOMBOLO_POOL}"
	# IAM conditions may require either pair of keys, even if only to terminate the instance, and may forbid the other. EC2 rejects a
	# slash in a key if the instance metadata includes tags.
	for tags in "$plain,$slashed" "$plain" "$slashed"; do
		launch_anywhere "$@"
	done
	exit 1
	;;
delete)
	found=$(tagged machine "${2:?}")
	for id in $(echo "$found" | cut -f 1); do
		aws ec2 terminate-instances --instance-ids "$id" >/dev/null
	done
	rm -f "$sold_out"
	;;
list)
	found=$(tagged pool "$TOMBOLO_POOL")
	echo "$found" | cut -f 2
	;;
*) echo "usage: $0 create NAME | delete NAME | list" >&2; exit 2 ;;
esac
