#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Changes the number of storage nodes or of controllers, and loses nothing.
#
#   deploy/kubernetes/scale.sh NAMESPACE nodes|controllers COUNT
#
# Nodes are emptied before they go, and forgotten afterwards. Controllers leave the quorum before
# they go, and join it when they have come. Claims stay. If it is broken off, run it again.
set -euo pipefail
shopt -s inherit_errexit

if ! [[ $# -eq 3 && $2 =~ ^(nodes|controllers)$ && $3 =~ ^[1-9][0-9]{0,3}$ ]]; then
  sed -n '3,8s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
namespace=$1 kind=$2 count=$3
set=statefulset/weir-$kind

die() {
  echo "scale.sh: error: $*" >&2
  exit 1
}
k() { kubectl --namespace "$namespace" "$@"; }
# In a pod that stays.
weir() { k exec weir-nodes-0 -- weir "$@"; }

# The ids that a listing has under MEMBER, the highest first.
ids() { # MEMBER COMMAND...
  weir "${@:2}" --format json | sed -n "s/^ *\"$1\": \([0-9][0-9]*\),\{0,1\}\$/\1/p" | sort -rn
}
beyond_count() { awk -v count="$count" '$1 >= count'; }

# The guard refuses this if somebody else has changed the set meanwhile.
resize() {
  k patch "$set" --type merge --patch "{\"spec\": {\"replicas\": $count},
    \"metadata\": {\"annotations\": {\"weir/emptied-at-generation\": \"$generation\"}}}"
}

patiently() { # COMMAND...
  local until=$((SECONDS + 300))
  while [ $SECONDS -lt $until ]; do
    if "$@" 2>/dev/null; then return; fi
    sleep 1
  done
  "$@"
}

scale_nodes() {
  local leaving id begun=''
  leaving=$(ids node node list | beyond_count)
  # All are named before any is waited for, so that replicas do not move among them.
  for id in $leaving; do
    weir node decommission "$id" >/dev/null ||
      die "no pod was stopped${begun:+; \`weir node undrain\` takes back each of:$begun}"
    begun+=" $id"
  done
  for id in $leaving; do weir node decommission "$id" --wait 86400; done
  resize
  for id in $leaving; do
    k wait --for=delete "pod/weir-nodes-$id" --timeout=10m
    patiently weir node remove "$id"
  done
}

scale_controllers() {
  local members id
  [ $((count % 2)) -eq 1 ] || die "a quorum has 1, 3, 5 or 7 controllers, not $count"
  members=$(ids controller quorum status)
  [ -n "$members" ] || die "\`weir quorum status\` names no controller"
  for id in $(beyond_count <<<"$members"); do weir quorum remove "$id"; done
  resize
  for ((id = 0; id < count; ++id)); do
    grep -qx "$id" <<<"$members" ||
      patiently weir quorum add "weir-controllers-$id.weir-controllers:9190" \
        --seeds weir-controller-seeds:9190
  done
}

generation=$(k get "$set" --output 'jsonpath={.metadata.generation}')
"scale_$kind"
k rollout status "$set" --timeout=10m
echo "Write $count into your overlay or values too, or the next apply asks for the old number."
