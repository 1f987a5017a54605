#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Makes the fixture of a format version: two clusters as the programs of that version leave them
# behind, what must be read of them, and what those programs offer. compat_test opens all of them.
#
#   tests/compat/make_fixture.sh PROGRAMS VERSION     as in: make_fixture.sh /tmp/built v2
#
# PROGRAMS has that version's weir, controller and storage, and may have //tests/compat:fixture.
# It takes five minutes, needs an idle machine, and ends what it started.
#
# The fixture must contain what its version adds, and additions_test.py must say where. If these
# clusters do not store it, extend this script, or make a small archive with make_additions.py.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
programs=${1:?where are the programs?}
out=$here/${2:?which version?}
work=$(mktemp -d /tmp/weir-fixture.XXXXXX)

# As Bazel lays them out, so that the programs are found as in a test.
for program in weir controller storage; do
  folder=$work/bin/weir/$program
  if [ "$program" = weir ]; then folder=$work/bin/weir/cli; fi
  mkdir -p "$folder"
  cp "$programs/$program" "$folder/$program"
  PATH=$folder:$PATH
done
mkdir -p "$work/tests" "$out"
export PATH TEST_SRCDIR=$work/bin TEST_TMPDIR=$work/tests

fixture=$programs/fixture
if [ ! -x "$fixture" ]; then
  (cd "$here/../.." && "${BAZEL:-bazel}" build //tests/compat:fixture)
  fixture=$here/../../bazel-bin/tests/compat/fixture
fi

# Ends the processes of the cluster in $1 at once.
kill_all() {
  local pids
  pids=$(grep -o '"pid": [0-9]*' "$1/dev.json" | grep -o '[0-9]*$') || true
  for pid in $pids; do
    if [ "$(readlink "/proc/$pid/exe" | cut -c -${#work})" = "$work" ]; then kill -9 "$pid"; fi
  done
}
store=
trap '[ -z "$store" ] || kill "$store"; for folder in "$work"/*/; do [ ! -f "$folder/dev.json" ] || kill_all "$folder"; done; rm -rf "$work"' EXIT

# The cluster moves to other ports if another program has taken one of its own.
launch() {
  weir dev start --dir "$WEIR_FOLDER" "$@" 2> "$work/said" > "$work/started" || { cat "$work/said"; exit 1; }
  WEIR_BOOTSTRAP=$(sed -n 's/^Bootstrap: *//p' "$work/started")
  export WEIR_FOLDER WEIR_BOOTSTRAP
}

# $1: --save or --load, with the folder for its objects.
serve_bucket() {
  rm -f "$work/endpoint"
  PYTHONPATH=$here/../.. /usr/bin/python3 -B -m tests.s3.store --credentials="$work/keys" "$1" \
    > "$work/endpoint" &
  store=$!
  until [ -s "$work/endpoint" ]; do sleep 0.1; done
  bucket=(--bucket s3://weir/fixture --bucket-endpoint "$(cat "$work/endpoint")"
    --bucket-credentials "file:$work/keys")
}
stop_bucket() {
  kill "$store"
  wait "$store"
  store=
}
start() {
  WEIR_FOLDER=$work/$1
  launch
  # ACLs need authorization, and the tests call without a login.
  weir dev stop --dir "$WEIR_FOLDER" 2> /dev/null
  jq '.processes[].command += ["--authorization=enforce", "--super_users=User:ANONYMOUS"]
    | (.processes[] | select(.name | startswith("node"))).command += ["--rack=zone"]' \
    "$WEIR_FOLDER/dev.json" > "$work/dev.json"
  mv "$work/dev.json" "$WEIR_FOLDER/dev.json"
  serve_bucket --save="$WEIR_FOLDER/bucket"
  launch "${bucket[@]}"
  # Whatever the time is when the fixture is opened: nothing is too old to stay, nor too new to come.
  weir config set retention.ms=-1 message.timestamp.after.max.ms=9223372036854775807 \
    offsets.retention.minutes=2147483647 offsets.topic.num.partitions=2 \
    transaction.state.log.num.partitions=2 > /dev/null
}
create() {
  local topic=$1
  shift
  weir topic create "$topic" --replicas 3 "$@" > /dev/null
}
write() {
  "$fixture" "$WEIR_BOOTSTRAP" write "$@"
}
read_all() {
  # shellcheck disable=SC2046
  "$fixture" "$WEIR_BOOTSTRAP" read $(weir topic list --format json | sed -n 's/.*"topic": "\([^_].*\)".*/\1/p')
}
# A log on a disk is mostly room for what comes. The programs' own logs and the sockets' are left out.
pack() {
  if grep -rqa mirror-password "$WEIR_FOLDER/logs"; then echo "a log has a secret" >&2; exit 1; fi
  rm -f "$WEIR_FOLDER"/logs/*
  stop_bucket
  if grep -rqa mirror-password "$WEIR_FOLDER/bucket"; then echo "the bucket has a secret" >&2; exit 1; fi
  jq '.processes[].command |= map(select(startswith("--bucket") | not))' \
    "$WEIR_FOLDER/dev.json" > "$work/dev.json"
  mv "$work/dev.json" "$WEIR_FOLDER/dev.json"
  tar -C "$WEIR_FOLDER" --sort=name --owner=0 --group=0 --numeric-owner \
    --sparse --hole-detection=raw -cf - . | xz -9e > "$out/$1.tar.xz"
}
begin_of() {
  weir topic offsets "$1" --format json | sed -n 's/.*"log_start": \([0-9]*\).*/\1/p' | head -1
}
# Small segments, so that there is something to clean and to delete.
small=(-c internal.segment.bytes=2048)
forever=3153600000000

# A transaction that commits, one that is aborted, and a group that has read what there is. The
# arguments are those of `create`.
transact() {
  local kcat=(kcat -q -b "$(sed -n 's/.*bootstrap.servers=//p' "$work/started")") producer
  create "$@"
  echo committed | "${kcat[@]}" -P -t "$1" -k key -X transactional.id=teller
  # kcat reads its input by the kilobyte, and commits at its end.
  "${kcat[@]}" -P -t "$1" -k key -X transactional.id=teller \
    < <(printf 'aborted%300s\n' 1 2 3 4 5 6 7 8; sleep 30) &
  producer=$!
  until [ "$("$fixture" "$WEIR_BOOTSTRAP" read "$1" | wc -l)" -gt 1 ]; do sleep 0.1; done
  kill -9 "$producer"
  echo committed | "${kcat[@]}" -P -t "$1" -k key -X transactional.id=teller
  until weir transaction list | grep -q CompleteCommit; do sleep 0.1; done
  write "$1" 10 none
  "${kcat[@]}" -G readers -X auto.offset.reset=earliest -e "$1"
  weir config set --group billing consumer.session.timeout.ms=55000
}
# Every kind of security record, for the user $1 and her role.
admit() {
  echo first-password | weir user create "$1" --new-password-file -
  echo second-password | weir user set-password "$1" --keep-previous --new-password-file -
  weir role create "$1-role" "$1" Group:readers
  weir acl allow "Role:$1-role" read 'topic:p*'
  weir acl deny "$1" all topic:packed --host 127.0.0.1
  weir quota set "user:$1,client:*" producer_byte_rate=1234567
  weir user create gone --generate
  weir role create gone gone
  weir acl allow Role:gone write topic:plain
  weir role delete gone --yes
  weir user delete gone --yes
  local active token
  active=$(weir quorum status --format json | jq -r '.. | objects | select(.role? == "leader").endpoint')
  token='"owner": "User:'$1'", "requester": "User:'$1'", "periodMs": '$forever', "lifetimeMs": '$forever
  echo "> at $active weir.node.v1.DelegationTokens/CreateToken {\"tokenId\": \"of-$1\", $token}" > "$work/call"
  "$fixture" "$WEIR_BOOTSTRAP" record "$work/call" | grep -q expiresAtMs
}
# A queue with a record in each state that is stored, a route that has copied one record, and a
# subscription to client metrics.
enqueue() {
  create jobs
  create dlq.workers -c errors.deadletterqueue.group.enable=true
  weir config set --group workers share.auto.offset.reset=earliest weir.share.order.by.key=true \
    errors.deadletterqueue.topic.name=dlq.workers
  printf '%s\n' a:accepted b:rejected c:released c:blocked | weir produce jobs --key-separator :
  echo delayed | weir produce jobs --header weir-deliver-at=2400-01-01T00:00:00Z
  weir queue receive workers --topic jobs --wait 20s
  weir queue receive workers --reject --wait 20s
  weir queue receive workers --release --wait 20s
  until [ "$(weir queue describe workers --format json | jq .dead_letters)" = 1 ]; do sleep 0.1; done
  create events
  create routed
  weir route create picker --source events --rule 'routed={"value": {"pick": [true]}}'
  printf '{"pick": %s}\n' true false | weir produce events
  until weir consume routed | grep pick; do sleep 0.1; done
  weir config set --client-metrics billing interval.ms=45000
  # The test repeats each partition's last batch, which must therefore be a producer's.
  for topic in dlq.workers routed; do write "$topic" 1 none; done
}
# Schemas of each format, a reference, a context, both kinds of deletion, settings at each level, and
# an ACL on a subject.
register() {
  local order='"type": "record", "name": "Order", "fields": [{"name": "price", "type": "Money"}'
  echo '{"type": "fixed", "name": "Money", "size": 8}' > "$work/money.avsc"
  echo "{$order]}" > "$work/order-1.avsc"
  echo "{$order, "'{"name": "note", "type": ["null", "string"], "default": null}]}' > "$work/order-2.avsc"
  echo 'syntax = "proto3"; import "google/protobuf/timestamp.proto";
    message Click { string page = 1; google.protobuf.Timestamp at = 2; }' > "$work/click.proto"
  echo '{"type": "object", "properties": {"name": {"type": "string"}}}' > "$work/user.json"
  echo '"long"' > "$work/gone.avsc"
  weir schema config set compatibility=BACKWARD_TRANSITIVE
  weir schema config set compatibility=FULL --subject orders-value
  weir schema config set 'default_metadata={"properties": {"owner": "lab"}}' --context .lab
  weir schema register money "$work/money.avsc"
  weir schema register orders-value "$work/order-1.avsc" --reference Money=money@1
  weir schema register orders-value "$work/order-2.avsc" --reference Money=money@1
  weir schema delete orders-value --version 1 --yes
  weir schema register clicks-value "$work/click.proto"
  weir schema register users-value "$work/user.json" --type json
  weir schema register :.lab:users-value "$work/user.json" --type json
  weir schema mode set READONLY --subject money
  weir schema register gone "$work/gone.avsc"
  weir schema delete gone --yes
  weir schema delete gone --permanent --yes
  weir acl allow alice read subject:money
}
# Records that are only in the bucket, an aborted transaction there, a compacted topic, and a backup
# of all that and of the schemas.
tier() {
  local tiered=(-c remote.storage.enable=true -c local.retention.bytes=2048 "${small[@]}") topic
  weir config set weir.remote.loss.window.ms=2000 --yes
  create tiered "${tiered[@]}"
  create compacted-tiered "${tiered[@]}" -c cleanup.policy=compact \
    -c min.cleanable.dirty.ratio=0.01 -c delete.retention.ms=$forever
  write tiered 3000 none
  write compacted-tiered 300 none
  transact tiered-transacted -c remote.storage.enable=true -c local.retention.ms=1
  for topic in tiered compacted-tiered tiered-transacted; do
    until weir topic describe "$topic" | awk '/^TIERED/ { t = 1 }
      t && $1 == "0" && $3 == $5 && $4 > 0 { done = 1 } END { exit !done }'; do sleep 0.2; done
  done
  # The claim to a restored topic's id stays in the bucket.
  until weir topic restore tiered --as restored --dry-run; do sleep 0.5; done
  weir topic restore tiered --as restored --yes
  weir topic delete restored --yes
  # For a compaction, and a backup after it.
  sleep 10
}
fill_source() {
  local topic
  weir user create copier --new-password-file "$work/password"
  weir role create copied-role carol
  weir quota set user:carol consumer_byte_rate=7654321
  for topic in mirrored promoted; do
    weir topic create "$topic" -p 1 -c retention.ms=-1
    write "$topic" 20 lz4
  done
}
# A paused mirror with a read-only topic, in which a transaction is open, and a promoted one. Its
# source is another cluster, which is gone afterwards.
mirror() {
  local source=$WEIR_FOLDER-source kafka producer
  weir dev start --nodes 1 --controllers 1 --dir "$source" 2> /dev/null > "$work/source"
  kafka=$(sed -n 's/.*bootstrap.servers=//p' "$work/source")
  echo mirror-password > "$work/password"
  WEIR_BOOTSTRAP=$(sed -n 's/^Bootstrap: *//p' "$work/source") fill_source
  # With a login, so that the mirror has a secret.
  weir dev stop --dir "$source" 2> /dev/null
  jq '(.processes[] | select(.name == "node-1")).command += ["--listener_security=kafka=SASL_PLAINTEXT"]
    | .processes[].command += ["--authorization=enforce", "--super_users=User:copier;User:ANONYMOUS"]' \
    "$source/dev.json" > "$work/dev.json"
  mv "$work/dev.json" "$source/dev.json"
  weir dev start --dir "$source" > /dev/null 2>&1
  WEIR_BOOTSTRAP=$(sed -n 's/^Bootstrap: *//p' "$work/source") \
    weir acl allow Role:copied-role read topic:mirrored
  kcat -q -b "$kafka" -P -t mirrored -k key -X transactional.id=teller -X sasl.mechanism=PLAIN \
    -X security.protocol=SASL_PLAINTEXT -X sasl.username=copier -X sasl.password=mirror-password \
    < <(printf 'open%300s\n' 1 2 3 4 5 6 7 8; sleep 30) &
  producer=$!
  weir mirror create origin --source "$kafka" --sync-interval 200ms \
    --source-mechanism SCRAM-SHA-256 --source-user copier --source-password-file "$work/password"
  until weir consume mirrored 2> /dev/null | grep -a ^open; do sleep 0.1; done
  kill -9 "$producer"
  weir mirror promote origin --topic promoted --yes
  weir mirror pause origin
  weir role list | grep carol
  weir quota list | grep carol
  kill_all "$source"
  rm -r "$source"
  write promoted 10 none
}
fill() {
  transact transacted
  admit alice
  enqueue
  register
  mirror
  create plain -p 2 -c min.insync.replicas=2
  create cached -c weir.durability=cache -c min.insync.replicas=2
  create compacted "${small[@]}" -c cleanup.policy=compact -c min.cleanable.dirty.ratio=0.01 \
    -c delete.retention.ms=$forever
  create stamped -c message.timestamp.type=LogAppendTime -c weir.leader.racks=zone
  weir config set weir.client.racks=127.0.0.0/8=zone
  create packed -c compression.type=zstd -c confluent.schema.validation.context.name=.lab
  for topic in plain cached compacted stamped packed; do write "$topic" 100 none; done
  create codecs
  for codec in gzip snappy lz4 zstd none; do write codecs 30 "$codec"; done
  tier
}
# Held up, so that it is under way when the cluster ends.
begin_rebalance() {
  weir topic create lopsided --replicas 1 -p 13 > /dev/null
  weir partition reassign lopsided/{0..12}=1 --wait 60 > /dev/null
  # A batch to each: an empty one would move at once.
  write lopsided 117 none > /dev/null
  weir config set leader.replication.throttled.rate=0 > /dev/null
  weir cluster rebalance --throttle 1KiB --moves-per-node 1 --tolerance 1 --yes > /dev/null
}
expect_rebalance() {
  [[ $(weir operation list --filter 'kind = rebalance') == *running* ]] ||
    { echo "the rebalance has ended too soon" >&2; exit 1; }
}

start stopped
# While there is nothing to move.
weir node drain 3 > /dev/null
weir node undrain 3 > /dev/null
fill > /dev/null
create bounded "${small[@]}" -c retention.bytes=2048
create shortened
create gone
create reborn
weir topic create moved --replicas 2 > /dev/null
create widened
for topic in bounded shortened gone reborn moved widened; do write "$topic" 200 none > /dev/null; done
weir records delete shortened --partition 0 --before 150 --yes > /dev/null
weir topic delete gone reborn --yes > /dev/null
create reborn
write reborn 10 gzip > /dev/null
replicas=$(weir partition list moved --format json | tr -d ' \n' |
  sed 's/.*"replicas":\[\([0-9]\),\([0-9]\)\].*/\1 \2/')
read -r first second <<< "$replicas"
weir partition reassign "moved/0=$((6 - first - second)),$second" --wait 60 > /dev/null
weir topic add-partitions widened 2 > /dev/null
write widened 50 lz4 > /dev/null
# Before the snapshot that the changes bring about.
begin_rebalance
"$fixture" "$WEIR_BOOTSTRAP" change 10100
# A restart moves the changes from RocksDB's log into a table, which packs to an eighth of the size.
for controller in controller-{1..3}; do
  weir dev restart --dir "$WEIR_FOLDER" "$controller" 2> /dev/null
  until weir config set segment.jitter.ms=1 > /dev/null; do sleep 0.1; done
done
# Behind the snapshot, in the log.
admit bob > /dev/null
for topic in compacted bounded; do
  for ((tries = 0; tries < 120; ++tries)); do
    case $topic in
      bounded) [ "$(begin_of bounded)" -eq 0 ] || break ;;
      compacted) [ "$("$fixture" "$WEIR_BOOTSTRAP" read compacted | wc -l)" -gt 90 ] || break ;;
    esac
    sleep 1
  done
  [ "$tries" -lt 120 ] || { echo "nothing was cleaned in $topic" >&2; exit 1; }
done
read_all > "$out/stopped.jsonl"
"$fixture" "$WEIR_BOOTSTRAP" schemas > "$out/stopped-schemas.jsonl"
expect_rebalance
weir dev stop --dir "$WEIR_FOLDER" 2> /dev/null
for name in '*.txnindex' '*.batchindex'; do
  [ -n "$(find "$WEIR_FOLDER" -name "$name")" ] || { echo "no log has $name" >&2; exit 1; }
done
pack stopped

# What the same programs answer of that folder, and in it.
serve_bucket --load="$WEIR_FOLDER/bucket"
launch "${bucket[@]}"
"$fixture" "$WEIR_BOOTSTRAP" record "$here/session.txt" > "$out/session.txt" 2> "$work/trouble"
if grep -q '^exit [^0]' "$out/session.txt"; then
  cat "$work/trouble" >&2
  echo "a command of the session failed" >&2
  exit 1
fi
kill_all "$WEIR_FOLDER"
stop_bucket
"$fixture" surface > "$out/surface.txt"

start killed
fill > /dev/null
create killed -p 2
create killed-packed -c compression.type=gzip
begin_rebalance
read_all > "$out/killed.jsonl"
"$fixture" "$WEIR_BOOTSTRAP" schemas > "$out/killed-schemas.jsonl"
expect_rebalance
"$fixture" "$WEIR_BOOTSTRAP" write killed 100000 none > "$work/one" 2> /dev/null &
writers=$!
"$fixture" "$WEIR_BOOTSTRAP" write killed-packed 100000 lz4 > "$work/other" 2> /dev/null &
writers="$writers $!"
until [ "$(cat "$work/one" "$work/other" | wc -l)" -gt 200 ]; do sleep 0.02; done
kill_all "$WEIR_FOLDER"
# What they had printed was acknowledged.
# shellcheck disable=SC2086
kill $writers
# shellcheck disable=SC2086
wait $writers || true
cat "$work/one" "$work/other" >> "$out/killed.jsonl"
pack killed
xz -9e "$out"/*.jsonl "$out"/*.txt
ls -l "$out"
