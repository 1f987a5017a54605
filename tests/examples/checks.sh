# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# What examples.py adds to the pages' commands. It builds on tests/docs/prelude.sh.

# interrupt_after LINE COMMAND...: presses Ctrl-C once the command has printed this line.
interrupt_after() {
  local output=$STAGE/interrupted.log pid code=0
  : >"$output"
  # A background job would otherwise ignore SIGINT.
  env --default-signal=INT "${@:2}" >>"$output" 2>&1 &
  pid=$!
  eventually grep -qxF -- "$1" "$output" && kill -INT "$pid" && wait "$pid" || code=$?
  cat "$output"
  ((code == 0 || code == 130))
}

# resumes_and_skips BILLING...: it repeats no order, and commits past records that are not orders.
resumes_and_skips() {
  local output
  printf 'alice=%s\n' 'not JSON' '{}' null '' '{"item": "spoon", "cents": 150, "gift": true}' |
    weir produce orders --partition 0 --key-separator = --empty-is-null
  output=$(interrupt_after 'billed alice 150 cents for spoon' "$@") || output+=$'\nfailed'
  echo "$output"
  [[ $output != *failed ]]
  [[ $(grep -c ^billed <<<"$output") == 1 ]]
  [[ $(grep -c ^skipped <<<"$output") == 4 ]]
  weir group describe billing --format json | jq -e '., (.state == "Empty" and .lag == 0)'
}

# reports_rejection CHECKOUT...: it fails if the broker does not take the order.
reports_rejection() {
  local output
  weir topic configure orders max.message.bytes=70
  if output=$("$@" alice teapot 2400 2>&1); then return 1; fi
  grep -iE 'too.?large' <<<"$output"
}
