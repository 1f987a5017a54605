# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# What the shell of each page begins with, and its hidden commands may use.
set -eo pipefail

expect_code() { [[ $1 == "$2" ]] || exit "$1"; }

# eventually COMMAND...: until it succeeds.
eventually() {
  local deadline=$((SECONDS + 90))
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.1
  done
}

# prints PATTERN COMMAND...: it succeeds, and a line of its output matches.
prints() {
  local output
  output=$("${@:2}") || return
  grep -E -- "$1" <<<"$output"
}

# addresses PREFIX MEMBER: of the processes of `weir dev` whose names begin so, with commas.
addresses() {
  weir dev status --dir "$STAGE/.weir" --format json |
    jq -r "map(select(.name | startswith(\"$1\")).$2) | join(\",\")"
}

start_cluster() {
  weir dev start
  weir cluster health --wait 90 --bootstrap "$(addresses node endpoint)"
  KAFKA=$(addresses node kafka)
  CONTROLLERS=$(addresses controller endpoint)
  export KAFKA CONTROLLERS
}

# await_node ID: until it serves.
await_node() { eventually prints "^$1 +active" weir node list; }

# add_node ID [FLAG...]: one more storage node, whose pid is $! afterwards.
add_node() {
  weir-storage --id="$1" --data="$STAGE/node-$1" --controllers="$(addresses controller endpoint)" \
    --{client,internal,kafka}_listen=127.0.0.1:0 "${@:2}" >>"$STAGE/node-$1.log" 2>&1 &
  await_node "$1"
}

# restores FOLDER OPTION...: the cluster of `weir dev` there restarts with these bucket options, and
# a new one that restores its backup has the same definitions.
restores() (
  local folder=$1 secure=() nodes
  shift
  unset WEIR_BOOTSTRAP WEIR_PROFILE WEIR_USER WEIR_PASSWORD WEIR_PASSWORD_FILE
  cd "$STAGE"
  weir dev stop --dir "$folder"
  if [[ $folder != .weir ]]; then rm -rf .weir && mv "$folder" .weir; fi
  if grep -q -- --authorization=enforce .weir/dev.json; then secure=(--secure); fi
  weir dev start "$@"
  eventually weir bucket backup
  weir export >before.yaml
  nodes=$(weir dev status --format json | jq 'map(select(.name | startswith("node"))) | length')
  weir dev start --force --controllers 1 --nodes "$nodes" "${secure[@]}" "$@"
  weir cluster restore --yes
  weir export | diff before.yaml -
  weir dev stop
)

# live_on ADDRESS: each cluster of `weir dev` restores, with the page's BUCKET or a store there.
live_on() {
  local found options
  cd "$STAGE"
  TMPDIR=$STAGE/tmp python3 -B -m tests.s3.store --port="${1#*:}" --credentials=last-keys &
  eventually test -s last-keys
  for found in .weir/dev.json */dev.json; do
    [[ -f $found ]] || continue
    options=(--bucket "s3://weir/of${found%/*}" --bucket-endpoint "http://$1"
      --bucket-credentials "file:$STAGE/last-keys")
    if [[ -v BUCKET ]]; then options=("${BUCKET[@]}"); fi
    restores "${found%/*}" "${options[@]}"
  done
}
