#!/bin/sh
# Sets the image of every site in a wave, in the current namespace. It waits for no site, and is safe to repeat.
set -eu
[ $# = 2 ] || { echo "usage: $0 WAVE IMAGE" >&2; exit 2; }
wave=$1
image=$2

# Each DaemonSet has the name of its Helm release.
sites=$(kubectl get daemonsets --selector "app=shop,wave=$wave" --output 'jsonpath={.items[*].metadata.name}')
[ -n "$sites" ] || { echo "No site is in the wave $wave" >&2; exit 1; }

# Without this flag, Helm 4 fails at a DaemonSet whose image kubectl has changed, as kubectl rollout undo does.
case $(helm version --short) in
  v3.*) force= ;;
  *) force=--force-conflicts ;;
esac

# One site's failure must not keep an undo from the others.
failed=
for site in $sites; do
  if helm upgrade "$site" "$(dirname "$0")" --reset-then-reuse-values --set-string "image=$image" ${force:+"$force"} >/dev/null; then
    echo "$site: set to $image"
  else
    failed="$failed $site"
  fi
done
[ -z "$failed" ] || { echo "Failed to upgrade:$failed" >&2; exit 1; }
