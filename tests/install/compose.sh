#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Looks into the images, and runs deploy/compose by the words of its README.
#
#   tests/install/compose.sh [--without-grafana]
#
# Needs `docker compose`, an engine that has the images, `weir`, and the README's ports.
set -euo pipefail
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"
# shellcheck source=tests/docs/prelude.sh
. "$root/tests/docs/prelude.sh"

[[ $* =~ ^(--without-grafana)?$ ]] || { usage >&2 && exit 2; }
need docker:docker.io kcat:kcat jq:jq curl:curl weir:weir
certs=$root/deploy/compose/weir-certs
[ ! -e "$certs" ] || die "move $certs away: the test creates and deletes it"
work=$(mktemp -d)
# The volumes of somebody's own project `weir` stay out of this.
export COMPOSE_PROJECT_NAME=weir-try-$$ COMPOSE_FILE=$root/deploy/compose/compose.yaml
trap 'docker compose down --volumes; rm -rf "$work" "$certs"' EXIT
if [ $# -eq 1 ]; then
  echo 'services: {grafana: {profiles: [never]}}' >"$work/without.yaml"
  COMPOSE_FILE+=:$work/without.yaml
fi
cd "$root"

follow() { bash -euo pipefail -c "$(tests/install/section.py deploy/compose/README.md "$1" || echo false)" </dev/null; }
answers() { curl --silent --fail "$1" | jq --exit-status --null-input "input | $2" &>/dev/null; }

check_image() { # NAME
  local image=${WEIR_IMAGES:-localhost}/$1:${WEIR_TAG:-dev} container megabytes
  container=$(docker create "$image")
  docker export --output "$work/root.tar" "$container"
  docker rm "$container" >/dev/null
  megabytes=$(($(stat -c %s "$work/root.tar") / 1000000))
  echo "$image: $megabytes MB"
  [ "$megabytes" -lt 150 ] || die "$image is not below 150 MB"
  [ "$(docker image inspect --format '{{.Config.User}}' "$image")" = 10001:10001 ]
  tar -tf "$work/root.tar" usr/share/doc/{THIRD-PARTY.md,libc6/copyright} var/lib/dpkg/status.d/libc6 >/dev/null
  if tar -tf "$work/root.tar" | grep 'bin/.' | grep -v bin/weir; then die "$image has others' programs"; fi
}

for name in weir-controller weir-storage weir; do check_image "$name"; done
prints '^hello$' follow Start
topics=api/weir.admin.v1.Topics/ListTopics
for port in 9295 9296 9297; do
  prints '<html' curl --silent --fail "localhost:$port/" >/dev/null
  answers "localhost:$port/$topics" 'any(.topics[]; .name == "topics/greetings")'
done
prints '^127\.0\.0\.1:9295$' docker compose port node-1 9295
eventually answers 'localhost:9090/api/v1/query?query=sum(up)' '.data.result[0].value[1] == "6"'
answers localhost:9090/api/v1/rules '.data.groups | length > 0'
[ $# -eq 1 ] || eventually answers 'localhost:3000/api/search?type=dash-db' 'length == 7'
follow Stop
docker compose up --detach --wait
prints '^hello$' timeout 60 kcat -C -e -b localhost:9092 -t greetings
docker compose down --volumes
prints '^hello$' follow 'Start with security'
if kcat -L -m 2 -b localhost:9092; then die "a client without a login is served"; fi
console=(curl --silent --cacert "$certs/ca.crt" "https://localhost:9295/$topics")
prints '"unauthenticated"' "${console[@]}"
prints topics/weir-audit "${console[@]}" --fail --user "admin:$(cat "$certs/admin.password")"
eventually answers 'localhost:9090/api/v1/query?query=sum(up)' '.data.result[0].value[1] == "6"'
echo "passed: compose, in $SECONDS s"
