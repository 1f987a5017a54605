#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Makes sure that this is Debian 12 and that all of debian-packages.txt is installed.
# With --servers, also the servers and the browser that tests start; with --linters, the linters.
# With --trial, only what the quickstart needs for programs that are already built.
# Says nothing where nothing is missing. Exits 2 where this machine cannot do, 1 where apt fails.
set -euo pipefail

list=$(dirname "${BASH_SOURCE[0]}")/debian-packages.txt
# Debian starts a server when it installs it, and at each boot. So these are only unpacked, into a
# folder where tests/stage/stage.py looks for them. Each is a package and a program in it.
servers=(prometheus:usr/bin/prometheus krb5-kdc:usr/sbin/krb5kdc
  krb5-admin-server:usr/sbin/kadmin.local)
unpacked=/var/cache/weir-tests
[ "${1:-}" = --servers ] || servers=()
browser=(chromium chromium-driver python3-selenium)
# GTK depends on a session bus. Apt's first choice would install and start the system bus too.
command -v dbus-daemon >/dev/null || browser+=(dbus-x11)
[ "${1:-}" = --servers ] || browser=()
linters=(clang-format-19 clang-tidy-19 git python3-venv shellcheck)
# Node's own packages include npm, and conflict with Debian's.
command -v npm >/dev/null || linters+=(npm)
[ "${1:-}" = --linters ] || linters=()

die() {
  echo "error: $2" >&2
  exit "$1"
}

check_system() {
  local ID=unknown VERSION_ID='' PRETTY_NAME='' machine
  # shellcheck source=/dev/null
  if [ -r /etc/os-release ]; then . /etc/os-release; fi
  machine=$(dpkg --print-architecture 2>/dev/null || uname -m)
  if [ "$ID $VERSION_ID $machine" = "debian 12 arm64" ]; then
    echo "warning: Weir is tested on amd64, and has not been tried on arm64" >&2
  elif [ "$ID $VERSION_ID $machine" != "debian 12 amd64" ]; then
    die 2 "Weir is built on Debian 12 (bookworm) on amd64, and this is ${PRETTY_NAME:-$ID} on $machine.
A container or virtual machine of Debian 12 will do; it needs 2 cores, 4 GB of memory, 6 GB of disk."
  fi
}

missing_packages() {
  local package
  local extra=("${browser[@]}" "${linters[@]}")
  printf '%s\n' "${extra[@]}" | grep -hv -e '^#' -e '^$' "$list" - | while read -r package; do
    if [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" != installed ]; then
      echo "$package"
    fi
  done
}

missing_servers() {
  local server
  for server in "${servers[@]}"; do
    [ -x "/${server#*:}" ] || [ -x "$unpacked/${server#*:}" ] || echo "${server%:*}"
  done
}

if [ "${1:-}" = --trial ]; then
  list=/dev/null
  command -v kcat >/dev/null || browser=(kcat)
else
  check_system
fi
mapfile -t to_unpack < <(missing_servers)
mapfile -t missing < <(missing_packages)
[ ${#missing[@]} -gt 0 ] || [ ${#to_unpack[@]} -gt 0 ] || exit 0

as_root=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null ||
    die 2 "these packages are missing, and installing them needs root or sudo:
  apt-get install --no-install-recommends ${missing[*]} ${to_unpack[*]}"
  as_root=(sudo)
fi

# apt speaks only when it fails.
quiet() {
  local log
  log=$(mktemp)
  if ! "$@" >"$log" 2>&1 </dev/null; then
    cat "$log" >&2
    rm -f "$log"
    die 1 "\"$*\" failed; what it said is above"
  fi
  rm -f "$log"
}

[ ${#missing[@]} -eq 0 ] || echo "Installing ${#missing[@]} Debian packages: ${missing[*]}" >&2
[ ${#to_unpack[@]} -eq 0 ] || echo "Unpacking into $unpacked: ${to_unpack[*]}" >&2
# Asked for here, where a password can still be typed.
[ ${#as_root[@]} -eq 0 ] || sudo true || die 2 "installing packages needs sudo"
apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300)
quiet "${apt[@]}" update
[ ${#missing[@]} -eq 0 ] || quiet "${apt[@]}" install --yes --no-install-recommends "${missing[@]}"

downloads=$(mktemp -d)
trap 'rm -rf "$downloads"' EXIT
cd "$downloads"
for server in "${to_unpack[@]}"; do
  quiet "${apt[@]}" download "$server"
  quiet "${as_root[@]}" dpkg-deb --extract "$server"_*.deb "$unpacked"
done
