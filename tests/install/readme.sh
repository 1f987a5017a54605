#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs README's two commands on a clone of HEAD in a fresh Debian, as an ordinary user. The root has
# only Debian's required packages and sudo, so this finds any package that the scripts forget.
#
#   tests/install/readme.sh [--root DIR] [--only quickstart|test] RELEASE
#
#   RELEASE       12 or 13
#   --root DIR    keep the root in DIR. A second run updates its clone, and continues with its build
#   --only NAME   run only that command
#
# Needs root, and takes as long as a build and all tests.
set -euo pipefail
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=tests/install/root.sh
. "$repository/tests/install/root.sh"

usage() { sed -n '3,/^[^#]/s/^# \{0,1\}//p' "$0"; }
say() { printf '\n#### %s %s\n' "$(date +%T)" "$*"; }

folder='' only='' release=''
while [ $# -gt 0 ]; do
  case $1:${2:-} in
  --root:?*) folder=$(realpath -m "$2") && shift ;;
  --only:quickstart | --only:test) only=$2 && shift ;;
  -h:* | --help:*) usage && exit ;;
  -*) usage >&2 && exit 2 ;;
  *) [ -z "$release" ] || { usage >&2 && exit 2; }; release=$1 ;;
  esac
  shift
done
[ -n "$release" ] || { usage >&2 && exit 2; }
codename=$(root_codename "$release")
root_check_host
if [ -z "$folder" ]; then
  # /tmp may be in memory, and too small for a build.
  folder=$(mktemp -d -p /var/tmp)
  trap 'root_remove "$folder"' EXIT
fi
user=newcomer
clone=/srv/$user/weir
# Names the release, and shows that this script has finished making the root.
stamp=$folder/etc/weir-readme-root

make_root() {
  say "Making a root of $codename in $folder"
  root_make "$folder" "$codename" sudo
  root_run "$folder" -- useradd --create-home --base-dir /srv --shell /bin/bash "$user"
  echo "$user ALL=(ALL) NOPASSWD: ALL" >"$folder/etc/sudoers.d/$user"
  git init --quiet "$folder$clone"
  echo "$codename" >"$stamp"
}

# With the host's git, because the root has none.
update_clone() {
  local git=(git -c "safe.directory=$(realpath "$folder$clone")" -C "$folder$clone")
  say "Cloning $(git -C "$repository" log -1 --format='%h %s')"
  "${git[@]}" fetch --quiet --update-shallow "$repository" HEAD
  "${git[@]}" checkout --quiet --force --detach FETCH_HEAD
  chown -R --from=0 --reference="$folder/srv/$user" "$folder$clone"
}

readme_commands() {
  (cd "$repository" && /usr/bin/python3 -B -c '
import sys
from tests.docs.page import Page
text = sys.stdin.read()
for step in Page(text[text.index("<!-- tested-by: .ci/run -->") :], script=".ci/run").steps[:2]:
    print(step.command)') <"$folder$clone/README.md"
}

# The functions below run in the root.

# Bazel's sandbox mounts /proc. The kernel lets an ordinary user do that only where all of a /proc
# is visible, and systemd-nspawn covers parts of its own.
enter_as_root() { # USER COMMAND...
  mkdir /run/proc
  mount -t proc proc /run/proc
  exec setpriv --reuid "$1" --regid "$1" --init-groups --reset-env env LANG=C.UTF-8 "${@:2}"
}

# In one session, so that the tests run beside the cluster that the quickstart leaves.
run_commands() { # COMMAND...
  local command started status=0 summary=''
  for command; do
    say "\$ $command"
    started=$SECONDS
    bash -c "$command" || status=$?
    summary+=$(printf '\n%-14s exit code %d after %d min %02d s' "${command%% *}" "$status" \
      $(((SECONDS - started) / 60)) $(((SECONDS - started) % 60)))
    [ "$status" -eq 0 ] || break
  done
  say "Debian $(cat /etc/debian_version), $(nproc) cores$summary"
  # Without its sandbox, Bazel silently ignores the tag block-network.
  if [ "$status" -eq 0 ] && ! unshare --map-root-user --net --pid --fork --mount-proc true; then
    echo "warning: this user cannot create namespaces, so Bazel had no sandbox" >&2
  fi
  return "$status"
}

if [ ! -e "$stamp" ]; then
  make_root
elif [ "$(cat "$stamp")" != "$codename" ]; then
  root_error "$folder is a root of $(cat "$stamp"), not of $codename"
fi
update_clone
mapfile -t commands < <(readme_commands)
[[ ${#commands[@]} -eq 2 && ${commands[0]} == ./quickstart* && ${commands[1]} == ./test* ]] ||
  root_error "README's build commands are not ./quickstart and ./test: ${commands[*]}"
# A second run in the same root must not pass on the results of the first.
echo 'test --nocache_test_results' >"$folder/srv/$user/.bazelrc"
case $only in
quickstart) unset 'commands[1]' ;;
test) unset 'commands[0]' ;;
esac

# An ordinary machine has no filter of system calls.
root_run "$folder" --chdir "$clone" --system-call-filter=@known -- \
  bash -ec "$(declare -f enter_as_root); enter_as_root \"\$@\"" - "$user" \
  bash -c "$(declare -f say run_commands); run_commands \"\$@\"" - "${commands[@]}"
echo "passed: ${only:-both commands} on $codename"
