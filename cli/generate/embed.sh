#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# embed.sh FUNCTION FILE...: the C++ of a function of embedded.h, which returns these files.
set -eu

echo '#include "cli/generate/embedded.h"'
echo "std::vector<weir::cli::EmbeddedFile> weir::cli::$1() { return {"
shift
for file in "$@"; do
  printf '{"%s", R"embedded(' "${file##*/}"
  cat "$file"
  echo ')embedded"},'
done
echo '}; }'
