#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Makes sure that this system can build Weir, and that all of debian-packages.txt is installed.
# With --servers, also the servers and the browser that tests start; with --linters, the linters.
# With --trial, only what the quickstart needs for programs that are already built.
# Says nothing where nothing is missing. Exits 2 where this machine cannot do, 1 where apt fails.
set -euo pipefail

here=$(CDPATH='' cd -- "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=bazel/system.sh
. "$here/system.sh"

# Debian starts a server when it installs it, and at each boot. So these are only unpacked, into a
# folder where tests/stage/stage.py looks for them. Each is a package, or its alternatives, and a
# program in it.
servers=(prometheus:usr/bin/prometheus "promtool prometheus:usr/bin/promtool"
  krb5-kdc:usr/sbin/krb5kdc krb5-admin-server:usr/sbin/kadmin.local)
unpacked=$system_root/var/cache/weir-tests
in_container="WEIR_CONTAINER=docker (or podman) makes ./quickstart and ./test use a container instead."

die() {
  echo "error: $2" >&2
  exit "$1"
}

check_system() {
  case $(system_kind) in
  similar)
    echo "warning: Weir is tested on Debian 12 and 13; trying the same packages on $(system_name)." >&2
    echo "If that fails, $in_container" >&2
    ;;
  other)
    die 2 "Weir is built on Debian 12 or 13, or Ubuntu 24.04 or later, on amd64 or arm64, and this is $(system_name).
With Docker or Podman, \".devcontainer/run COMMAND\" runs a command on Debian 13."
    ;;
  esac
}

# One requirement a line: a package, or its alternatives in order of preference.
listed() { sed -e '/^#/d' -e '/^$/d' -e 's/ *| */ /g' "$here/debian-packages.txt"; }

browser() {
  system_has_browser || return 0
  printf '%s\n' chromium chromium-driver python3-selenium
  # GTK depends on a session bus. Apt's first choice would install and start the system bus too.
  command -v dbus-daemon >/dev/null || echo dbus-x11
}

linters() {
  printf '%s\n' clang-format-19 clang-tidy-19 python3-venv shellcheck
  # Node's own packages include npm, and conflict with Debian's.
  command -v npm >/dev/null || echo npm
}

# "PACKAGE VERSION" lines, without the packages of other architectures.
installed() {
  dpkg-query -W -f '${db:Status-Status} ${Architecture} ${Package} ${Version}\n' |
    sed -nE "s/^installed (all|$(system_architecture)) //p"
}

# Sets `chosen` to the first alternative of each requirement that apt has or that is installed, and
# adds the requirements without one to `unavailable`.
choose() { # REQUIREMENT...
  local known requirement package
  chosen=()
  [ $# -gt 0 ] || return 0
  # shellcheck disable=SC2048,SC2086 # Each alternative is a word.
  known=$(LC_ALL=C apt-cache policy $* |
    awk '/^[^ ]/ { sub(/:.*/, ""); name = $0 } /^  Candidate: [0-9]/ { printf " %s ", name }')
  for requirement; do
    for package in $requirement; do
      if [[ $known == *" $package "* ]]; then
        [[ " ${chosen[*]} " == *" $package "* ]] || chosen+=("$package")
        continue 2
      fi
    done
    unavailable+=("${requirement// / or }")
  done
}

# Sets `missing` to the packages to install, `to_unpack` to the servers, and `unavailable`.
find_missing() {
  local -A is_installed=()
  local open=() requirement package
  missing=() unavailable=()
  while read -r package _; do is_installed[$package]=1; done < <(installed)
  # After an upgrade, a later alternative may be installed although apt now has the first.
  for requirement in "${requirements[@]}"; do
    [ -n "${is_installed[${requirement%% *}]:-}" ] || open+=("$requirement")
  done
  choose "${open[@]}"
  for package in "${chosen[@]}"; do
    [ -n "${is_installed[$package]:-}" ] || missing+=("$package")
  done
  mapfile -t open < <(missing_servers)
  choose "${open[@]}"
  to_unpack=("${chosen[@]}")
}

# The servers of another release do not work with this one's libraries.
release() { echo "$(os_release ID) $(os_release VERSION_ID) $(system_architecture)"; }
are_servers_current() { [ "$(cat "$unpacked/release" 2>/dev/null)" = "$(release)" ]; }

missing_servers() {
  local server
  for server in "${servers[@]}"; do
    [ ! -x "$system_root/${server#*:}" ] || continue
    { are_servers_current && [ -x "$unpacked/${server#*:}" ]; } || echo "${server%:*}"
  done
}

become_root() {
  as_root=()
  [ "$(id -u)" -ne 0 ] || return 0
  local needed=("${missing[@]}" "${unavailable[@]}" "${to_unpack[@]}")
  command -v sudo >/dev/null ||
    die 2 "these packages are missing, and installing them needs root or sudo: $(commas "${needed[@]}")
Run \"$here/ensure-packages.sh${mode:+ $mode}\" as root. $in_container"
  # Asked for here, where a password can still be typed.
  sudo true || die 2 "installing packages needs sudo. $in_container"
  as_root=(sudo)
}

commas() { printf '%s, ' "$@" | sed 's/, $//'; }

# apt speaks only when it fails.
quiet() {
  local log
  if ! log=$("$@" 2>&1 </dev/null); then
    echo "$log" >&2
    die 1 "\"$*\" failed; what it said is above"
  fi
}

apt_get() {
  quiet "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 "$@"
}

check_availability() {
  local advice="Check that apt can reach the \"main\" component of your release."
  [ ${#unavailable[@]} -gt 0 ] || return 0
  if system_is_like ubuntu; then
    advice="Most packages are in \"universe\" or its updates: sudo add-apt-repository universe."
  fi
  die 2 "apt on $(system_name) does not have: $(commas "${unavailable[@]}")
$advice
$in_container"
}

unpack_servers() {
  local server
  echo "Unpacking into $unpacked: ${to_unpack[*]}" >&2
  downloads=$(mktemp -d)
  trap 'rm -rf "$downloads"' EXIT
  cd "$downloads"
  apt_get download "${to_unpack[@]}"
  are_servers_current || quiet "${as_root[@]}" rm -rf "$unpacked"
  for server in "${to_unpack[@]}"; do
    quiet "${as_root[@]}" dpkg-deb --extract "$server"_*.deb "$unpacked"
  done
  release >stamp
  quiet "${as_root[@]}" install -m 644 stamp "$unpacked/release"
}

install_missing() {
  find_missing
  [ $((${#missing[@]} + ${#unavailable[@]} + ${#to_unpack[@]})) -gt 0 ] || return 0
  echo "Some packages are missing; updating apt's lists" >&2
  become_root
  apt_get update
  find_missing
  check_availability
  if [ ${#missing[@]} -gt 0 ]; then
    echo "Installing ${#missing[@]} packages: ${missing[*]}" >&2
    apt_get install --yes --no-install-recommends "${missing[@]}"
  fi
  [ ${#to_unpack[@]} -eq 0 ] || unpack_servers
}

# Of the packages that the build reads or runs. Installing anything else must not change it.
build_fingerprint() {
  local names
  names=$(listed | tr ' ' '\n' | grep -E -- '-dev$|^(clang|lld|protobuf|node)-|^esbuild$')
  installed | awk -v names="$names libc6-dev" '
    BEGIN { split(names, list); for (i in list) wanted[list[i]] }
    $1 in wanted || $1 ~ /^libstdc\+\+-[0-9]+-dev$/' | LC_ALL=C sort | sha256sum | cut -c1-16
}

# Bazel does not notice that the system's compiler or headers have changed, and would reuse
# precompiled headers and cached results that no longer fit. The fingerprint makes their versions
# part of every action's key. Links do not get the environment, and ignore a macro. The last
# variable makes Bazel inspect the compiler again.
write_bazelrc() {
  local file=$here/../system.bazelrc fingerprint text
  fingerprint=$(build_fingerprint)
  text="# Written by bazel/ensure-packages.sh, from the versions of the compiler and the libraries.
build --action_env=WEIR_PACKAGES=$fingerprint
build --host_action_env=WEIR_PACKAGES=$fingerprint
build --linkopt=-DWEIR_PACKAGES=$fingerprint --host_linkopt=-DWEIR_PACKAGES=$fingerprint
build --repo_env=ABI_LIBC_VERSION=$fingerprint"
  [ "$(cat "$file" 2>/dev/null)" != "$text" ] || return 0
  [ ! -s "$file" ] || echo "The compiler or a library has changed, so Weir will be built again." >&2
  echo "$text" >"$file"
}

mode=${1:-}
case $mode in
'' | --servers | --linters) check_system ;;
--trial) system_has_apt || die 2 "the quickstart's trial needs apt, and this is $(system_name)" ;;
*) die 2 "unknown argument '$mode'; give --servers, --linters, --trial or nothing" ;;
esac
[ "$mode" = --servers ] || servers=()
mapfile -t requirements < <(
  case $mode in
  '') listed ;;
  --servers) listed && browser ;;
  --linters) listed && linters ;;
  --trial) command -v kcat >/dev/null || echo kcat ;;
  esac
)
install_missing
[ "$mode" = --trial ] || write_bazelrc
