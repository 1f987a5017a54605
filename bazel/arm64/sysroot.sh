#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Unpacks the arm64 builds of Weir's libraries into the sysroot of --config=arm64. Multiarch cannot
# provide them: apt would remove RocksDB, glog and others of this machine's own architecture.
# Does nothing if the sysroot matches the installed libraries. Exits 2 where this machine cannot do.
set -euo pipefail

sysroot=/var/cache/weir-arm64
bazel=$(dirname "${BASH_SOURCE[0]}")/..

die() {
  echo "error: $2" >&2
  exit "$1"
}

# The installed libraries and their versions. Sanitizers' runtimes belong to the compiler.
libraries() {
  local listed
  mapfile -t listed < <(grep -v '^#' "$bazel/debian-packages.txt" |
    grep -oE '[a-z0-9+.-]+-dev\b' | grep -v libclang-rt)
  # It fails for a package that only another release has.
  { dpkg-query -W -f '${db:Status-Status} ${Package} ${source:Version}\n' \
    'libstdc++-*-dev' "${listed[@]}" 2>/dev/null || true; } | sed -n 's/^installed //p'
}

# This apt has lists of its own and sees nothing as installed, so it needs no privileges.
apt_for_arm64() {
  apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o APT::Sandbox::User="$(id -un)" \
    -o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work" \
    -o Debug::NoLocking=true -o Acquire::Languages=none "$@" >&2
}

download() {
  local packages
  mapfile -t packages < <(cut -d ' ' -f 1 <<<"$wanted")
  mkdir -p "$work"/{lists,archives}/partial
  apt_for_arm64 update --error-on=any &&
    apt_for_arm64 install --yes --download-only --no-install-recommends "${packages[@]}"
}

unpack() {
  local package link
  mkdir -p "$work/root/usr/lib"
  ln -s usr/lib "$work/root/lib"
  for package in "$work"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" |
      tar -x -C "$work/root" --keep-directory-symlink --wildcards --exclude=./usr/share \
        --exclude=./etc --exclude=./var --exclude='./*bin'
  done
  # An absolute link would lead to this machine's own files.
  find "$work/root" -lname '/*' | while read -r link; do
    ln -sfn "$sysroot$(readlink "$link")" "$link"
  done
  echo "$wanted" >"$work/root/libraries.txt"
}

[ $# -eq 0 ] || die 2 "sysroot.sh takes no arguments"
"$bazel/ensure-packages.sh"
wanted=$(libraries)
[ "$wanted" != "$(cat "$sysroot/libraries.txt" 2>/dev/null)" ] || exit 0

as_root=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null || die 2 "writing $sysroot needs root or sudo"
  as_root=(sudo)
fi

echo "Unpacking the arm64 libraries into $sysroot" >&2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
download || die 1 "apt could not download the arm64 packages; its sources must offer that architecture"
umask 022
unpack
[ ! -e "$sysroot" ] || echo "The libraries have changed: run 'bazel clean' before building." >&2
"${as_root[@]}" rm -rf "$sysroot" "$sysroot.new"
"${as_root[@]}" cp -RP "$work/root" "$sysroot.new"
"${as_root[@]}" mv "$sysroot.new" "$sysroot"
