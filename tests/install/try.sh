#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs Weir in a fresh system without a checkout, by the words of docs/operations/install.md.
#
#   tests/install/try.sh packages FOLDER [RELEASE...]   what deploy/packages/build.sh has left there
#   tests/install/try.sh tar-ball FOLDER [SYSTEM...]
#   tests/install/try.sh clone [URL]                    without one, this repository's HEAD
#
# A RELEASE is 12 or 13; the default is each that FOLDER has packages for. A SYSTEM is 11, 12, 13,
# or busybox, which has no C library; the default is all four.
#
# Needs root. A clone is built on Debian WEIR_DEBIAN_RELEASE (13). Its build takes WEIR_BAZEL_FLAGS,
# and reads the disk cache WEIR_BAZEL_CACHE, which helps only if it was filled among the same
# system headers.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"
# shellcheck source=tests/install/root.sh
. "$root/tests/install/root.sh"

case ${1:-}:$# in
packages:1 | tar-ball:1) usage >&2 && exit 2 ;;
packages:* | tar-ball:*) [ -f "$2/SHA256SUMS" ] || die "first: deploy/packages/build.sh --out $2" ;;
clone:1 | clone:2) ;;
*) usage >&2 && exit 2 ;;
esac
root_check_host

work=$(mktemp -d)
trap 'root_remove "$work"' EXIT
machine=$work/root
architecture=$(dpkg --print-architecture)
options=()

words() { "$root/tests/install/section.py" docs/operations/install.md "$@"; }
inside() { root_run "$machine" --chdir /srv "${options[@]}" -- "$@"; }
follow() { inside bash -euo pipefail -c "$(words "$@" || echo false)"; }

# It has a user with a space in the path of their home.
make_debian() { # RELEASE PACKAGE...
  root_remove "$machine"
  root_make "$machine" "$@"
  echo "127.0.0.1 c1 n1" >>"$machine/etc/hosts"
  inside useradd --create-home --home-dir '/srv/new comer' newcomer
}

make_busybox() {
  root_remove "$machine"
  mkdir -p "$machine"/{bin,etc,usr,'srv/new comer'}
  (cd "$work" && apt-get download -qq busybox-static 2>/dev/null && dpkg-deb --extract busybox-static_*.deb busybox) ||
    die "apt could not download busybox-static; first: apt-get update"
  find "$work/busybox" -type f -path '*/bin/busybox' -exec cp {} "$machine/bin" \;
  chroot "$machine" /bin/busybox --install -s /bin
  printf '%s\n' root:x:0:0::/:/bin/sh 'newcomer:x:1000:1000::/srv/new comer:/bin/sh' >"$machine/etc/passwd"
  chown 1000:1000 "$machine/srv/new comer"
}

as_newcomer() { # SCRIPT
  printf '%s\n' 'set -eu' "$1" >"$machine/srv/script"
  root_run "$machine" --private-network -- su - newcomer -c 'sh /srv/script'
}

try_packages() { # FOLDER [RELEASE...]
  local folder=$1 release releases=("${@:2}") packages
  need lintian:lintian
  [ $# -gt 1 ] || mapfile -t releases < <(grep -oP "\+deb\K\d+(?=_$architecture\.deb)" "$folder/SHA256SUMS" | sort -u)
  [ ${#releases[@]} -gt 0 ] || die "$folder has no Debian packages for $architecture"
  for release in "${releases[@]}"; do
    packages=("$folder"/weir*"+deb${release}_$architecture.deb")
    [ -f "${packages[0]}" ] || die "$folder has no packages for Debian $release on $architecture"
    lintian --allow-root --fail-on error,warning "${packages[@]}"
    make_debian "$release" systemd dbus sudo
    cp "${packages[@]}" "$folder"/weir_*"_$architecture.tar.gz" "$folder/SHA256SUMS" "$machine/srv"
    inside apt-get update -qq
    follow Download "Debian packages"
    boot
  done
}

boot() {
  words "Try it" >"$machine/srv/try"
  words "A cluster of machines" >"$machine/srv/cluster"
  words "The tarball under systemd" >"$machine/srv/units"
  words "Removing" >"$machine/srv/remove"
  cp "$root/tests/install/booted.sh" "$machine/srv"
  root_nspawn "$machine" --private-network --console=passive --boot systemd.show_status=no systemd.run=/srv/booted.sh || true
  cat "$machine/srv/log"
  [ -e "$machine/srv/passed" ]
}

try_tar_ball() { # FOLDER [SYSTEM...]
  local tarball=("$1"/weir_*"_$architecture.tar.gz") systems=("${@:2}") system
  [[ ${#tarball[@]} -eq 1 && -f ${tarball[0]} ]] || die "$1 must have one tarball for $architecture"
  [ $# -gt 1 ] || systems=(busybox 11 12 13)
  for system in "${systems[@]}"; do
    echo "== The tarball on $system"
    if [ "$system" = busybox ]; then make_busybox; else make_debian "$system"; fi
    cp "${tarball[0]}" "$machine/srv/new comer"
    as_newcomer "$(words "The tarball" "Try it" || echo false)"
    case $system in
    busybox) "$root/tests/install/foreign.sh" "${tarball[0]}" ;;
    12 | 13) run_trial ;;
    esac
  done
}

run_trial() {
  root_install "$machine" kcat
  (cd "$root" && cp --parents quickstart bazel/*.{sh,txt} "$machine/srv/new comer")
  as_newcomer 'bash quickstart --bin weir/bin --stop'
}

try_clone() { # [URL]
  make_debian "${WEIR_DEBIAN_RELEASE:-13}" sudo
  inside apt-get update -qq
  [ $# -eq 1 ] || git clone --quiet --bare --single-branch "file://$root" "$machine/srv/origin.git"
  options+=(--setenv "URL=${1:-file:///srv/origin.git}" --setenv "WEIR_BAZEL_FLAGS=${WEIR_BAZEL_FLAGS:-}")
  if [ -n "${WEIR_BAZEL_CACHE:-}" ]; then
    options+=(--bind "$WEIR_BAZEL_CACHE:/var/cache/bazel")
    echo 'build --disk_cache=/var/cache/bazel --noremote_upload_local_results' >"$machine/root/.bazelrc"
  fi
  follow "Build the packages" "Debian packages"
  rm -rf "$machine/srv/weir" "$machine/root/.cache"
  follow "Try it"
}

"try_${1/-/_}" "${@:2}"
echo "passed: $1, in $SECONDS s"
