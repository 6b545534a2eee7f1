# Powers off this machine once it has run for $limit seconds without a link to its pool.
period=60
# A protected pod postpones the shutdown for as long as it postpones a host upgrade.
postponement=86400
file=tombolo-seconds-without-link-v1
PATH=$PATH:/opt/bin

# field prints the first value of a key in the host's status, which is empty if tombolo is not installed.
field() { printf '%s\n' "$status" | sed -n "s/^ *\"$1\": \([^,]*\).*/\1/p" | head -n 1; }

is_number() { case $1 in '' | 0?* | *[!0-9]*) false ;; esac; }

shut_down() {
	echo "Shutting down, because this machine has had no link to its pool for $seconds s"
	systemctl stop tombolo-host.service
	timeout -k 60 3600 tombolo host stop-pods
	rm -f "$file" # a machine that is started again gets the whole limit
	if systemctl poweroff --ignore-inhibitors; then exit; fi
}

seconds=$(cat "$file" 2>/dev/null)
is_number "$seconds" || seconds=0
# The loop counts its sleeps and reads no clock. Each sleep overlaps the work, so that a slow machine counts as fast as any other.
sleep "$period" &
while wait $!; do
	sleep "$period" &
	seconds=$((seconds + period))
	status=$(timeout -k 5 50 tombolo host status --output json 2>/dev/null)
	offline=$(field offlineSeconds)
	if is_number "$offline" && [ "$offline" -lt "$seconds" ]; then seconds=$offline; fi
	if [ "$seconds" = 0 ]; then
		rm -f "$file"
	else
		echo "$seconds" >"$file.new" && mv "$file.new" "$file"
	fi
	due=$limit
	[ -z "$(field protectedBy)" ] || due=$((limit + postponement))
	[ "$seconds" -lt "$due" ] || shut_down
done
