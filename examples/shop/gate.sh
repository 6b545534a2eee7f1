#!/bin/sh
# Waits until every site in a wave runs an image, and has been ready for the DaemonSet's minReadySeconds.
# kubectl rollout status is no such gate: it ignores offline Nodes, and so succeeds if all of them are offline.
set -eu
[ $# = 2 ] || { echo "usage: $0 WAVE IMAGE" >&2; exit 2; }
wave=$1
image=$2

columns='NAME:metadata.name,IMAGE:spec.template.spec.containers[0].image,GENERATION:metadata.generation'
columns="$columns,OBSERVED:status.observedGeneration,DESIRED:status.desiredNumberScheduled,MISSCHEDULED:status.numberMisscheduled"
columns="$columns,UPDATED:status.updatedNumberScheduled,AVAILABLE:status.numberAvailable"

# obstacles reads those columns, and prints a line for each site that has not passed.
obstacles() {
  while read -r site configured generation observed desired misscheduled updated available; do
    if [ "$configured" != "$image" ]; then
      echo "$site: is set to $configured"
    elif [ "$observed" != "$generation" ]; then
      echo "$site: the rollout has not started"
    elif [ "$misscheduled" != 0 ]; then # the pod of an offline Node counts as misscheduled
      echo "$site: a Node is offline or tainted"
    elif [ "$desired" = 0 ]; then
      echo "$site: has no connected Node"
    elif [ "$updated" != "$desired" ]; then
      echo "$site: the new pod does not exist yet; kubectl tombolo status shows a download and its errors"
    elif [ "$available" != "$desired" ]; then
      echo "$site: the new pod is not available"
    fi
  done
}

reported=
while :; do
  sites=$(kubectl get daemonsets --selector "app=shop,wave=$wave" --no-headers --output "custom-columns=$columns")
  [ -n "$sites" ] || { echo "No site is in the wave $wave" >&2; exit 1; }
  waiting=$(echo "$sites" | obstacles)
  [ -n "$waiting" ] || break
  [ "$waiting" = "$reported" ] || echo "$waiting"
  reported=$waiting
  sleep 2
done
echo "The wave $wave runs $image"
