#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs Weir in a fresh Debian without a checkout, by the words of docs/operations/install.md.
#
#   tests/install/try.sh packages FOLDER    what deploy/packages/build.sh has left in FOLDER
#   tests/install/try.sh tar-ball FOLDER
#   tests/install/try.sh clone [URL]        without one, this repository's HEAD by a file:// URL
#
# Needs root. WEIR_DEBIAN_TAR is a root file system with systemd, to save making one. A clone's
# build takes WEIR_BAZEL_FLAGS, and reads the disk cache WEIR_BAZEL_CACHE, which helps only if it
# was filled among the same system headers.
set -euo pipefail
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"

case ${1:-}:$# in
packages:2 | tar-ball:2) [ -f "$2/SHA256SUMS" ] || die "first: deploy/packages/build.sh --out $2" ;;
clone:1 | clone:2) ;;
*) usage >&2 && exit 2 ;;
esac
[ "$(id -u)" -eq 0 ] || die "this needs root"
need mmdebstrap:mmdebstrap systemd-nspawn:systemd-container lintian:lintian

machine=$(mktemp -d)
trap 'rm -rf --one-file-system "$machine"' EXIT
options=(--quiet --directory "$machine" --machine "weir-$$" --register=no --keep-unit --link-journal=no)

words() { "$root/tests/install/section.py" docs/operations/install.md "$@"; }
inside() { systemd-nspawn "${options[@]}" --as-pid2 --pipe --chdir /srv "$@" </dev/null; }
follow() { inside bash -euo pipefail -c "$(words "$@" || echo false)"; }

make_machine() {
  if [ -n "${WEIR_DEBIAN_TAR:-}" ]; then
    tar -xf "$WEIR_DEBIAN_TAR" -C "$machine"
  else
    mmdebstrap --quiet --variant=minbase --include=systemd,dbus bookworm "$machine"
  fi
  cp /etc/hosts "$machine/etc/hosts"
  echo "127.0.0.1 c1 n1 weir-$$" >>"$machine/etc/hosts"
  inside sh -c 'apt-get update -qq && apt-get install -qq sudo >/dev/null'
}

try_packages() { # FOLDER
  lintian --allow-root --fail-on error,warning "$1"/*.deb
  cp -R "$1" "$machine/srv/dist"
  follow "Debian packages"
  words "Try it" >"$machine/srv/try"
  words "A cluster of machines" >"$machine/srv/cluster"
  words "Removing" >"$machine/srv/remove"
  cp "$root/tests/install/booted.sh" "$machine/srv"
  timeout 600 systemd-nspawn "${options[@]}" --private-network --console=passive --boot \
    systemd.show_status=no systemd.run=/srv/booted.sh || true
  cat "$machine/srv/log"
  [ -e "$machine/srv/passed" ]
}

try_tar_ball() { # FOLDER
  cp -R "$1" "$machine/srv/dist"
  options+=(--private-network)
  follow "The tarball" "Try it"
}

try_clone() { # [URL]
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

make_machine
"try_${1/-/_}" "${@:2}"
echo "passed: $1, in $SECONDS s"
