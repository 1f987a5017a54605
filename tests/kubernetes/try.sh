#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Deploys Weir to a real Kubernetes by the words of the READMEs, and does to it what operators do,
# while a Kafka client produces. On demand only; ./test does not run it. Needs root.
#
#   WEIR_KUBE_TOOLS=FOLDER tests/kubernetes/try.sh [--keep] [STORY...]
#
# FOLDER holds the programs `up` (starts a cluster of one machine for tests, whose pods and Services
# this machine reaches, and prints KUBECONFIG=...) and `image` (`image dockerfile NAME:TAG FILE
# CONTEXT` makes an image and gives it to the cluster). README.md has the stories; without one, all
# are run. --keep leaves the last one's namespace standing.
#
# WEIR_BIN and WEIR_RELEASED_BIN are folders laid out as bazel-bin, to save building this version
# and the released one. WEIR_STAGED is a folder from deploy/docker/build.sh --stage, to test the
# images of another system or of a release. WEIR_RELEASED is the commit to upgrade from: by default
# the previous release.
set -euo pipefail
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"

released=${WEIR_RELEASED:-1d440b50}

[[ " $* " != *" --help "* ]] || { usage && exit; }
tools=${WEIR_KUBE_TOOLS:-}
[[ -x $tools/up && -x $tools/image ]] || die "set WEIR_KUBE_TOOLS to the folder that holds \`up\` and \`image\`"
for program in kubectl helm kcat curl unshare; do command -v $program >/dev/null || die "put $program on the PATH"; done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

make_images() { # TAG
  local name
  for name in weir-controller weir-storage weir; do
    "$tools/image" dockerfile "$name:$1" "$work/context/${name#weir-}.Dockerfile" "$work/context"
  done
}

# MinIO takes each folder in its data directory for a bucket.
make_minio_image() {
  command -v minio >/dev/null || die "put a statically linked minio on the PATH"
  mkdir -p "$work"/minio/{data/events,tmp}
  cp "$(command -v minio)" "$work/minio"
  printf 'FROM scratch\nCOPY . /\nENTRYPOINT ["/minio"]\n' >"$work/minio.Dockerfile"
  "$tools/image" dockerfile minio:dev "$work/minio.Dockerfile" "$work/minio"
}

# It runs with the image's libraries, which may be newer than this machine's.
install_command() {
  local image=$work/command
  cp -a "$work/context/weir.root" "$image"
  printf '#!/bin/bash\nexec %q --library-path %q %q "$@"\n' \
    "$(find "$image" -name 'ld-linux*' -print -quit)" \
    "$(dirname "$(find "$image" -name libc.so.6)")" "$image/usr/bin/weir" |
    install /dev/stdin "$work/weir"
}

# Its programs, among the libraries of this version's images.
stage_released() {
  local name
  mkdir "$work/released"
  git -C "$root" archive "$released" | tar -x -C "$work/released"
  root=$work/released stage_programs "${WEIR_RELEASED_BIN:-}" "$work/bin" weir weir-controller weir-storage
  for name in weir-controller weir-storage weir; do
    strip -o "$work/context/${name#weir-}.root/usr/bin/$name" "$work/bin/$name"
  done
}

python3 -m venv "$work/python"
"$work/python/bin/pip" install --quiet --requirement "$root/tests/kubernetes/requirements.txt"
walk=("$work/python/bin/python" -B "$root/tests/kubernetes/walk.py" "$work" "$@")
stories=$("${walk[@]}" --list)
"$work/python/bin/python" -B "$root/tests/kubernetes/manifests.py"

if grep -qx bucket <<<"$stories"; then make_minio_image; fi
if [ -n "${WEIR_STAGED:-}" ]; then
  cp -a "$WEIR_STAGED/." "$work/context"
else
  "$root/deploy/docker/build.sh" --stage "$work/context" ${WEIR_BIN:+--bin "$WEIR_BIN"}
fi
install_command
make_images dev
make_images next
if grep -qxE 'released|plaintext_.*' <<<"$stories"; then
  stage_released
  make_images released
fi

KUBECONFIG=$("$tools/up" | sed -n 's/^\(export \)\{0,1\}KUBECONFIG=//p' | tail -n 1)
export KUBECONFIG
[ -n "$KUBECONFIG" ] || die "\`up\` printed no KUBECONFIG=..."
"${walk[@]}"
