#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The container's side of the script `run`. It starts as root. ID is a number that names a command.
set -euo pipefail

commands=/run/weir-commands

# The container's first process, which also collects the cluster's processes when they end.
serve() { # PUBLISHED:LOOPBACK...
  local relay
  for relay; do
    setpriv --reuid nobody --regid nogroup --clear-groups --no-new-privs socat \
      "TCP-LISTEN:${relay%:*},fork,reuseaddr,nodelay" "TCP:127.0.0.1:${relay#*:},nodelay" 2>/dev/null &
  done
  trap exit TERM
  sleep infinity &
  wait $!
}

# Commands run as the owner of the clone, as the container sees it. That is the host's user with
# any engine, although a rootless one calls that user root.
set_up() { # UID GID
  [ ! -d "$commands" ] || return 0
  getent group "$2" >/dev/null || groupadd --gid "$2" owner
  getent passwd "$1" >/dev/null ||
    useradd --create-home --shell /bin/bash --uid "$1" --gid "$2" -K UID_MIN=1 -K UID_MAX="$1" owner
  [ -z "${WEIR_MOUNTED_BIN:-}" ] || ln -s "$WEIR_MOUNTED_BIN" /run/weir-bin
  if [ "$(awk '/^MemTotal:/ { print $2 }' /proc/meminfo)" -lt 3500000 ]; then
    echo "warning: building Weir needs 4 GB of memory; give the engine's virtual machine more" >&2
  fi
  mkdir "$commands"
}

run() { # ID COMMAND...
  local uid gid user home
  # A process group of its own lets a signal reach all of the command, as from a terminal.
  [ "$(ps -o pgid= $$)" -eq $$ ] || exec setsid --wait bash "$0" run "$@"
  read -r uid gid < <(stat -c '%u %g' /weir)
  { flock 9 && set_up "$uid" "$gid"; } 9>"$commands.lock"
  IFS=: read -r user _ _ _ _ home _ < <(getent passwd "$uid")
  echo $$ >"$commands/$1"
  cd /weir
  exec setpriv --reuid "$uid" --regid "$gid" --clear-groups env --default-signal \
    "USER=$user" "HOME=$home" "PATH=/run/weir-bin:/run/weir-bin/cli:/weir/bazel-bin/cli:$PATH" "${@:2}"
}

signal() { # ID SIGNAL
  kill -s "$2" -- "-$(cat "$commands/$1")"
}

# Forgets a command that has ended, and prints whether another one or a cluster still runs.
state() { # ID
  local file
  rm -f "$commands/$1"
  for file in "$commands"/*; do
    if [ -e "$file" ] && [ -d "/proc/$(cat "$file")" ]; then echo busy && return; fi
  done
  if pgrep -f -- ' --data=' >/dev/null; then echo busy; else echo idle; fi
}

case ${1:-} in
serve | run | signal | state) "$@" ;;
*) echo "inside.sh is a part of .devcontainer/run; use that" >&2 && exit 2 ;;
esac
