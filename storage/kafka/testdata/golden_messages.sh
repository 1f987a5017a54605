#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Writes golden.txt anew: messages of every API in ../schema as Kafka's own library makes them. To be
# run when a schema file was added. Needs Java 25 and Maven.
#
#   storage/kafka/testdata/golden_messages.sh
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mvn -q -B -f "$here/pom.xml" ${MAVEN_REPO:+-Dmaven.repo.local="$MAVEN_REPO"} \
  dependency:build-classpath -Dmdep.outputFile="$work/classpath"
mapfile -t keys < <(sed -n 's/^api [A-Za-z]* \([0-9]*\) .*/\1/p' "$here"/../schema/*.schema | sort -n)
version=$(sed -n 's/^ *<version>\([0-9.]*\.[0-9.]*\)<.*/\1/p' "$here/pom.xml")
{
  echo "# Written by org.apache.kafka:kafka-clients $version, through golden_messages.sh."
  java -cp "$(cat "$work/classpath")" "$here/GoldenMessages.java" "${keys[@]}" 2> "$work/log" || { cat "$work/log" >&2; exit 1; }
} > "$work/golden.txt"
mv "$work/golden.txt" "$here/golden.txt"
