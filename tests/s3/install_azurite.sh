#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Installs Azurite from npm where real_stores.py looks for it.
set -euo pipefail

prefix=$HOME/.cache/weir-bench/azurite
npm install --global --prefix "$prefix" --ignore-scripts --no-audit --no-fund azurite@3.35.0
# A test does not inherit the path that leads to Node.
ln -sf "$(node -p process.execPath)" "$prefix/bin/node"
