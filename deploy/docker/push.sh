#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Pushes each image as PREFIX/NAME:TAG, with one tag for several architectures.
#
#   deploy/docker/push.sh PREFIX TAG FOLDER...
#
# Each FOLDER is from `build.sh --stage FOLDER` on a machine of another architecture. This runs
# nothing from them, so any machine with buildah will do. Log in with `buildah login` first.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../staging.sh"

[[ ${1:-} != -h && ${1:-} != --help ]] || { usage && exit; }
[ $# -ge 3 ] || { usage >&2 && exit 2; }
prefix=$1 tag=$2
shift 2
check_image_tag "$tag"
need buildah:buildah

declare -A folders
for folder; do
  [ -f "$folder/architecture" ] || die "$folder has no staged images; first: deploy/docker/build.sh --stage $folder"
  architecture=$(<"$folder/architecture")
  [ -z "${folders[$architecture]:-}" ] || die "${folders[$architecture]} and $folder are both for $architecture"
  cmp -s "$1/version" "$folder/version" || die "$1 and $folder are of different versions; stage both from one commit"
  folders[$architecture]=$folder
done

# A list from an earlier run would keep its images.
list=localhost/weir-list-$$
trap 'buildah manifest rm "$list" &>/dev/null || true' EXIT
for name in weir-controller weir-storage weir-standalone weir; do
  for architecture in "${!folders[@]}"; do
    folder=${folders[$architecture]}
    buildah bud -q --isolation chroot --platform "linux/$architecture" --manifest "$list" \
      --format "$(image_format "$name")" \
      --label "org.opencontainers.image.version=$(<"$folder/version")" \
      -f "$folder/${name#weir-}.Dockerfile" "$folder" >/dev/null
  done
  buildah manifest push -q --all --format "$(image_format "$name")" --rm "$list" \
    "docker://$prefix/$name:$tag" >/dev/null
  echo "$prefix/$name:$tag"
done
