#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds the Debian packages weir, weir-controller and weir-storage, and a tar ball of all three.
#
#   deploy/packages/build.sh [--out FOLDER] [--bin FOLDER] [--fast]
#
#   --out FOLDER   where they go (dist); the packages of debugging symbols go to its folder debug
#   --bin FOLDER   takes programs that are built already, laid out as in bazel-bin
#   --fast         compresses less, and leaves the debugging symbols out
#
# WEIR_BAZEL_FLAGS (--config=opt) goes to bazel.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../staging.sh"

out=dist bin='' level=9
while [ $# -gt 0 ]; do
  case $1 in
  --out | --bin)
    [ -n "${2:-}" ] || die "$1 needs a folder"
    printf -v "${1#--}" %s "$2"
    shift
    ;;
  --fast)
    level=1
    export DEB_BUILD_OPTIONS=noautodbgsym DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
    ;;
  -h | --help) usage && exit ;;
  *) die "unknown argument \"$1\"; --help shows what there is" ;;
  esac
  shift
done

write() { install -D -m 644 /dev/stdin "$1"; }

stage_share() {
  local share=$usr/share service
  "$usr/bin/weir" generate man | write "$share/man/man1/weir.1"
  write "$share/man/man1/weir-inspect.1" <"$root/deploy/packages/weir-inspect.1"
  for service in weir-controller weir-storage; do
    "$usr/bin/$service" --print_flags=man | write "$share/man/man8/$service.8"
  done
  "$usr/bin/weir" generate completion bash | write "$share/bash-completion/completions/weir"
  "$usr/bin/weir" generate completion zsh | write "$share/zsh/vendor-completions/_weir"
  "$usr/bin/weir" generate completion fish | write "$share/fish/vendor_completions.d/weir.fish"
  install -D -m 644 -t "$share/weir/grafana" "$root"/deploy/grafana/*.json
  install -D -m 644 -t "$share/weir/prometheus" "$root/deploy/prometheus/alerts.yaml"
  (cd "$root" && cp --parents proto/*/*.proto "$share/weir")
  mkdir -p "$share/doc/weir"
  (cd "$root" && find README.md docs deploy -name '*.md' -exec cp --parents -t "$share/doc/weir" {} +)
}

make_packages() {
  cp -R "$root/deploy/packages/debian" "$work/source"
  cat >"$work/source/debian/changelog" <<TEXT
weir ($version) bookworm; urgency=medium

  * Built from the commit that the version names.

 -- $(sed -n 's/^Maintainer: //p' "$work/source/debian/control")  $(date -uRd "@$SOURCE_DATE_EPOCH")
TEXT
  if ! (cd "$work/source" && dpkg-buildpackage --build=binary --no-sign --no-check-builddeps) >"$work/log" 2>&1; then
    cat "$work/log" >&2
    die "dpkg-buildpackage failed; what it said is above"
  fi
  find "$work" -maxdepth 1 -name '*-dbgsym_*.deb' -exec install -D -m 644 -t "$out/debug" {} +
  cp "$work"/weir{,-controller,-storage}_*.deb "$out"
}

# It brings its libraries, but for glibc, which has to be that of the machine's loader.
make_tar_ball() {
  local to=$work/weir-$version listing libraries packages
  cp -R "$usr" "$to"
  listing=$(libraries_of "$to"/bin/* | grep -vxFf <(dpkg-query --listfiles "libc6:$architecture"))
  mapfile -t libraries <<<"$listing"
  install -D -m 644 -t "$to/lib/weir" "${libraries[@]}"
  listing=$(packages_of "${libraries[@]}")
  mapfile -t packages <<<"$listing"
  copy_licences "$to/share" "${packages[@]}"
  install -D -m 644 -t "$to/share/weir/systemd" "$root"/deploy/packages/debian/*.{service,conf,sysusers}
  strip --strip-debug "$to"/bin/*
  # Unlike a RUNPATH, an RPATH also holds for what the libraries load.
  patchelf --force-rpath --set-rpath "\$ORIGIN/../lib/weir" "$to"/bin/*
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    -c "weir-$version" | gzip -n "-$level" >"$out/weir_${version}_$architecture.tar.gz"
}

need dh:debhelper patchelf:patchelf
mkdir -p "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
usr=$work/source/usr
stage_programs "$bin" "$usr/bin" weir weir-controller weir-inspect weir-storage
version=$(version_of "$usr/bin")
architecture=$(dpkg --print-architecture)
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2>/dev/null || date +%s)}
stage_share
make_packages
make_tar_ball
(cd "$out" && sha256sum weir*_"${version}_$architecture".* >SHA256SUMS)
ls "$out"/weir*_"${version}_$architecture".*
