#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds the images weir-controller, weir-storage, weir-standalone and weir, as localhost/NAME.
#
#   deploy/docker/build.sh                    with buildah: no daemon needed
#   deploy/docker/build.sh --docker           with a Docker (or Podman) daemon
#   deploy/docker/build.sh --stage FOLDER     only puts Dockerfiles and their files into FOLDER
#
#   --tag TAG       the images' tag (dev)
#   --save FOLDER   also writes each as FOLDER/NAME.tar, for `docker load` or `ctr images import`
#   --push PREFIX   also pushes each as PREFIX/NAME:TAG; push.sh does so for several architectures
#   --bin FOLDER    takes programs that are built already, laid out as in bazel-bin
#
# WEIR_BAZEL_FLAGS (--config=opt) goes to bazel.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../staging.sh"

way=buildah tag=dev save='' push='' stage='' bin=''
while [ $# -gt 0 ]; do
  case $1 in
  --docker) way=docker ;;
  --tag | --save | --push | --stage | --bin)
    [ -n "${2:-}" ] || die "$1 needs a value"
    printf -v "${1#--}" %s "$2"
    shift
    ;;
  -h | --help) usage && exit ;;
  *) die "unknown argument \"$1\"; --help shows what there is" ;;
  esac
  shift
done
check_image_tag "$tag"

# Scanners of vulnerabilities read these where there is no dpkg.
record_packages() { # ROOT PACKAGE...
  local package
  install -D -m 644 /etc/os-release /etc/debian_version -t "$1/etc"
  mkdir -p "$1/var/lib/dpkg/status.d"
  for package in "${@:2}"; do
    dpkg-query --status "$package" >"$1/var/lib/dpkg/status.d/${package%:*}"
  done
}

# A PROGRAM is the name of one of Weir's, or the path of one of Debian's.
stage_root() { # IMAGE PROGRAM...
  local to=$work/context/$1.root program listing libraries packages debian=()
  mkdir -p "$to"/{etc,usr/bin,var/lib}
  mkdir -m 1777 "$to/tmp"
  for program in "${@:2}"; do
    if [[ $program == /* ]]; then
      cp "$program" "$to/usr/bin"
      debian+=("$program")
    else
      # Names of functions stay, for the stack that a crash prints.
      strip --strip-debug -o "$to/usr/bin/$program" "$work/bin/$program"
    fi
  done
  listing=$(libraries_of "$to"/usr/bin/*)
  mapfile -t libraries <<<"$listing"
  cp --dereference --parents "${libraries[@]}" "$to"
  listing=$(packages_of "${libraries[@]}" "${debian[@]}")
  mapfile -t packages <<<"$listing"
  stage_authorities "$to"
  copy_licences "$to/usr/share" "$compiled_in" "${packages[@]}" ca-certificates
  record_packages "$to" "${packages[@]}"
  printf '%s\n' root:x:0:0::/:/sbin/nologin weir:x:10001:10001::/nonexistent:/sbin/nologin >"$to/etc/passwd"
  printf '%s\n' root:x:0: weir:x:10001: >"$to/etc/group"
  echo 'hosts: files dns' >"$to/etc/nsswitch.conf"
}

# For a bucket, an OAuth issuer's keys and `weir --tls`. Debian's own set, without this machine's additions.
stage_authorities() { # ROOT
  local authorities=(/usr/share/ca-certificates/mozilla/*.crt)
  [ -e "${authorities[0]}" ] || die "first: apt-get install --no-install-recommends ca-certificates"
  awk 1 "${authorities[@]}" | install -D -m 644 /dev/stdin "$1/etc/ssl/certs/ca-certificates.crt"
  mkdir -p "$1/usr/lib/ssl"
  ln -s /etc/ssl/certs/ca-certificates.crt "$1/usr/lib/ssl/cert.pem"
}

stage_standalone() {
  local to=$work/context/standalone.root owned=$work/context/standalone.owned name
  # Debian's BusyBox has an nc without -z, which many health checks use.
  stage_root standalone weir weir-controller weir-storage /bin/{bash,busybox,nc.openbsd}
  sed -i s/10001/1000/g "$to"/etc/{passwd,group}
  ln -s usr/bin "$to/bin"
  ln -s bash "$to/usr/bin/sh"
  ln -s nc.openbsd "$to/usr/bin/nc"
  for name in $(busybox --list); do [ -e "$to/usr/bin/$name" ] || ln -s busybox "$to/usr/bin/$name"; done
  install "$root"/deploy/docker/standalone/* "$to/usr/bin"

  # Compose files and Testcontainers expect these paths of Apache's and Confluent's images.
  mkdir -p "$to"/{etc/kafka/docker,opt/kafka/bin,usr/sbin} \
    "$owned"/{confluent/docker,lib/{weir,kafka/data},tmp/{kafka,kraft-combined}-logs}
  chmod 1777 "$owned/tmp"
  for name in cub zookeeper-server-start kafka-{acls,broker-api-versions,cluster,configs,topics} \
    kafka-{console-{consumer,producer},consumer-groups,metadata-quorum,server-start,storage}; do
    ln -s kafka-tool "$to/usr/bin/$name"
    ln -s /usr/bin/kafka-tool "$to/opt/kafka/bin/$name.sh"
  done
  for name in "$to/etc/kafka/docker/run" "$owned"/confluent/docker/{run,launch}; do
    ln -s /usr/bin/weir-standalone "$name"
  done
  for name in bash-config configure ensure; do
    echo '#!/bin/bash' | install /dev/stdin "$owned/confluent/docker/$name"
  done
}

stage_context() {
  stage_programs "$bin" "$work/bin" "${!built_as[@]}"
  compiled_in=$(compiled_in_packages)
  stage_root controller weir weir-controller weir-inspect
  stage_root storage weir weir-storage weir-locate
  stage_root weir weir weir-setup
  stage_standalone
  mkdir -p "$work/context/volume/weir"
  cp "$root"/deploy/docker/*.Dockerfile "$work/context"
  version_of "$work/bin" >"$work/context/version"
  dpkg --print-architecture >"$work/context/architecture"
}

with_docker() { # NAME BUILD-ARGUMENT...
  local image=localhost/$1:$tag
  docker build -q -t "$image" "${@:2}" >/dev/null
  [ -z "$save" ] || docker save -o "$save/$1.tar" "$image"
  [ -z "$push" ] || { docker tag "$image" "$push/$1:$tag" && docker push -q "$push/$1:$tag"; }
}

with_buildah() { # NAME BUILD-ARGUMENT...
  local image=localhost/$1:$tag
  buildah bud -q --isolation chroot --format "$(image_format "$1")" -t "$image" "${@:2}" >/dev/null
  [ -z "$save" ] || buildah push -q "$image" "docker-archive:$save/$1.tar:$image"
  [ -z "$push" ] || buildah push -q "$image" "docker://$push/$1:$tag"
}

need strip:binutils busybox:busybox nc.openbsd:netcat-openbsd
[ -n "$stage" ] || need "$way:${way/docker/docker.io}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
stage_context
if [ -n "$stage" ]; then
  mkdir -p "$stage"
  rm -rf "$stage"/{controller,storage,standalone,weir}.root "$stage/standalone.owned"
  cp -a "$work"/context/* "$stage"
  exit
fi
for name in weir-controller weir-storage weir-standalone weir; do
  [ -z "$save" ] || { mkdir -p "$save" && rm -f "$save/$name.tar"; }
  "with_$way" "$name" --label "org.opencontainers.image.version=$(<"$work/context/version")" \
    -f "$work/context/${name#weir-}.Dockerfile" "$work/context"
  echo "localhost/$name:$tag"
done
