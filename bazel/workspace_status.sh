#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Names the latest commit of the programs' source, so that other commits relink nothing.
set -- cli client common console controller proto storage
revision=$(git log -1 --format=%h --abbrev=8 -- "$@" 2> /dev/null) || revision=
if [ -n "$revision" ] && ! git --no-optional-locks diff --quiet HEAD -- "$@"; then
  revision=$revision.modified
fi
echo "STABLE_WEIR_REVISION $revision"
