#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the tests that use a bucket against each of the named stores, or against those for S3.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

[ $# -gt 0 ] || set -- builtin minio seaweedfs
for kind in "$@"; do
  echo "Testing against $kind"
  bazel test --build_tests_only --test_tag_filters=s3 --test_timeout=900 \
    --test_env=WEIR_TEST_S3="$kind" --test_env=WEIR_TEST_S3_BIN //...
done
