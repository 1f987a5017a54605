#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds the images and tests them on Podman, as root: tests/containers/run.sh [TEST...]
#
# WEIR_BIN names programs that are built already, laid out as in bazel-bin.
set -euo pipefail
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"

[[ ${1:-} != -h && ${1:-} != --help ]] || { usage && exit; }
need buildah:buildah docker-compose:docker-compose kcat:kcat mvn:maven javac:default-jdk-headless
here=$root/tests/containers
cache=${XDG_CACHE_HOME:-$HOME/.cache}/weir-containers
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The tests have no network, so everything is built and downloaded first.
stage_programs "${WEIR_BIN:-}" "$work/programs" "${!built_as[@]}"
for name in "${!built_as[@]}"; do install -D "$work/programs/$name" "$work/bin/${built_as[$name]}"; done
[ -x "$cache/bin/pip" ] || /usr/bin/python3 -m venv "$cache"
"$cache/bin/pip" install --quiet testcontainers==4.15.0 packaging
export WEIR_BIN=$work/bin CLASSPATH="$work/jars/*"
mvn -q -B -f "$here/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/jars"

"$here/podman.sh" "$work" "$root/deploy/docker/build.sh" --bin "$WEIR_BIN"
"$here/podman.sh" "$work" "$cache/bin/python" -B "$here/containers.py" --verbose "$@"
