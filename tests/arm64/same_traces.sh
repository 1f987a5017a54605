#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Checks that two builds of the simulation give the same trace for the same seed:
#
#   tests/arm64/same_traces.sh BIN OTHER_BIN SEEDS [SCENARIO...]
#
# Both directories are laid out like bazel-bin. It runs seeds 1 to SEEDS, by default of every scenario.
set -euo pipefail

die() {
  echo "error: $1" >&2
  exit 2
}

[[ ${3:-} =~ ^[1-9][0-9]*$ ]] || die "usage: same_traces.sh BIN OTHER_BIN SEEDS [SCENARIO...]"
sims=("$(realpath -m "$1")/tests/scenario/sim" "$(realpath -m "$2")/tests/scenario/sim")
seeds=$3
scenarios=("${@:4}")
for sim in "${sims[@]}"; do
  [ -x "$sim" ] || die "there is no $sim: build //tests/scenario:sim"
done
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
[ ${#scenarios[@]} -gt 0 ] || mapfile -t scenarios < <(basename -s .txt tests/scenario/*.txt)

# Prints the line with the hash of the trace. The trace itself goes to standard error.
outcome() { "$1" --scenario="$2" --seed="$3" --trace 2>/dev/null; }

status=0
for scenario in "${scenarios[@]}"; do
  for seed in $(seq "$seeds"); do
    one=$(outcome "${sims[0]}" "$scenario" "$seed") || status=1
    other=$(outcome "${sims[1]}" "$scenario" "$seed") || status=1
    echo "$scenario, $one"
    if [[ $one != *", trace "*", all holds" ]]; then
      echo "  FAILED: run ${sims[0]} --scenario=$scenario --seed=$seed"
      status=1
    fi
    if [ "$one" != "$other" ]; then
      echo "  DIFFERENT in $2: $other"
      status=1
    fi
  done
done
exit "$status"
