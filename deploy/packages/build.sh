#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds the Debian packages weir, weir-controller and weir-storage, for the release of Debian that
# it runs on, and a tarball of all three for any Linux.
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

# As +deb12 or +deb13, so that an upgrade of the system also upgrades the same commit of Weir.
# Debian's usual ~ would not survive in the name of a release's file on GitHub.
system_suffix() {
  local id number
  id=$(os_release ID) number=$(os_release VERSION_ID)
  echo "+${id/#debian/deb}${number:-$(os_release VERSION_CODENAME)}"
}

make_packages() {
  write_third_party "$work/source/third-party" "$compiled_in"
  cp -R "$root/deploy/packages/debian" "$work/source"
  cat >"$work/source/debian/changelog" <<TEXT
weir ($version$(system_suffix)) $(os_release VERSION_CODENAME); urgency=medium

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

# tarball/launcher.c says how a program starts.
stage_launchers() { # TARBALL-FOLDER
  local sources=$root/deploy/packages/tarball flags=(-x c -O2 -s -Wall -Werror) loader program
  loader=$(readelf --program-headers "$usr/bin/weir" | grep -oP 'interpreter: .*/\K[^]]+')
  compile "${flags[@]}" -static "-DLOADER=\"$loader\"" -o "$work/launcher" "$sources/launcher.c"
  compile "${flags[@]}" -shared -fPIC -ffreestanding -fno-stack-protector -nostdlib \
    -o "$1/lib/weir/weir-audit.so" "$sources/audit.c"
  compile "${flags[@]}" -shared -fPIC -o "$1/lib/weir/weir-startup.so" "$sources/startup.c" -lcrypto
  chmod +x "$1/lib/weir/$loader"
  for program in "${programs[@]}"; do
    install -D "$work/launcher" "$1/bin/$program"
    # A program looks for the others beside /proc/self/exe, which is the loader.
    ln -s "../../bin/$program" "$1/lib/weir/$program"
  done
}

make_tar_ball() {
  local to=$work/weir-$version listing libraries packages
  mkdir "$to"
  cp -R "$usr/share" "$to"
  # They are not executable, because the system's loader cannot run them.
  install -D -m 644 -t "$to/libexec/weir" "$usr"/bin/*
  strip --strip-debug "$to"/libexec/weir/*
  listing=$(libraries_of "$usr"/bin/*)
  mapfile -t libraries <<<"$listing"
  install -D -m 644 -t "$to/lib/weir" "${libraries[@]}"
  stage_launchers "$to"
  listing=$(packages_of "${libraries[@]}")
  mapfile -t packages <<<"$listing"
  copy_licences "$to/share" "$compiled_in" "${packages[@]}"
  cp "$to/share/doc/THIRD-PARTY.md" "$out/weir_${version}_$architecture.third-party.md"
  install -D -m 644 -t "$to/share/weir/systemd" "$root"/deploy/packages/debian/*.{service,conf,sysusers}
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    -c "weir-$version" | gzip -n "-$level" >"$out/weir_${version}_$architecture.tar.gz"
}

need dh:debhelper
mkdir -p "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
usr=$work/source/usr
programs=(weir weir-controller weir-inspect weir-storage)
stage_programs "$bin" "$usr/bin" "${programs[@]}"
compiled_in=$(compiled_in_packages)
version=$(version_of "$usr/bin")
architecture=$(dpkg --print-architecture)
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2>/dev/null || date +%s)}
stage_share
make_packages
make_tar_ball
# The folder may hold the same commit's files for another release of Debian, or another architecture.
(cd "$out" && sha256sum weir*_"$version"* >SHA256SUMS)
ls "$out"/weir*_"$version"*
