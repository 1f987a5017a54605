#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Tries deploy/datadog and deploy/grafana against their vendors' own libraries.
# Needs `bazel build //tests/stage`, python3-venv, Go, and the registries of both languages.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

python3 -m venv "$scratch/python"
"$scratch/python/bin/pip" install --quiet --no-compile 'datadog-checks-base[deps]==38.5.0'
"$scratch/python/bin/python" -B -m tests.monitoring.datadog

cp tests/monitoring/grafana.go "$scratch"
cd "$scratch"
go mod init schemas
go get github.com/grafana/grafana-foundation-sdk/go@v0.0.22
go run -mod=mod . "$root"/deploy/grafana/*.json
