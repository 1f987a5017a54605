# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Machines with Weir's packages, for a page that says `ssh MACHINE sudo ...`. A machine is a loopback
# address with its own /etc/weir and /var/lib/weir, where 0.0.0.0 stands for that address. Sourced.

# What `systemctl restart` starts: old-bin holds the programs of $WEIR_OLD_BIN, if that is set.
installed=$STAGE/old-bin

# Rewrites paths and addresses for one machine.
localize() { # MACHINE
  sed -E "s#$STAGE/(etc|var)/#$STAGE/machines/$1/\\1/#g; s#0\\.0\\.0\\.0#$1#g"
}

has_ended() { ! grep -qs . "/proc/$1/cmdline"; }

restart_service() { # MACHINE controller|storage
  local home=$STAGE/machines/$1 pid
  if [ -e "$home/pid" ]; then
    pid=$(cat "$home/pid")
    kill "$pid"
    eventually has_ended "$pid"
  fi
  localize "$1" <"$home/etc/weir/$2.conf" >"$home/running.conf"
  : >"$home/log"
  env --ignore-environment "STAGE=$STAGE" "${sanitizer_options[@]}" \
    "$installed/$2/$2" --config="$home/running.conf" </dev/null >>"$home/log" 2>&1 &
  echo $! >"$home/pid"
}
mapfile -t sanitizer_options < <(env | grep SAN_OPTIONS=)

ssh() { # MACHINE sudo COMMAND...
  local words
  mkdir -p "$STAGE/machines/$1/etc/weir"
  mapfile -t words < <(printf '%s\n' "${@:3}" | localize "$1")
  case ${words[0]} in
  systemctl) restart_service "$1" "${words[2]#weir-}" ;;
  journalctl) cat "$STAGE/machines/$1/log" ;;
  # There is no user weir here.
  install) install -D -m 600 "${words[@]: -2}" ;;
  *) "${words[@]}" ;;
  esac
}

# The numbers go to a topic until stop_producer, which fails unless all are read back once, in order.
start_producer() { # TOPIC BOOTSTRAP [SETTINGS-FILE]
  tests/docs/producer.py "$@" >"$1.log" 2>&1 &
  echo $! >"$1.pid"
  eventually grep -q producing "$1.log"
}

stop_producer() { # TOPIC
  kill "$(cat "$1.pid")"
  wait "$(cat "$1.pid")" || { cat "$1.log" && false; }
}
