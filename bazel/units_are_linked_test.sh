#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
bazel/two_units | grep -F '[  PASSED  ] 2 tests.'
