# SPDX-License-Identifier: Apache-2.0
# Lists the other projects' code in a release file, from dpkg's records. Sourced by staging.sh.
# shellcheck shell=bash
# shellcheck disable=SC2154 # staging.sh sets root.

owners_of() { # It reads paths or patterns, and prints PACKAGE:ARCHITECTURE.
  xargs -r -d '\n' dpkg-query --search | sed '/^diversion /d; s/: .*//' | sort -u
}

packages_of() { # LIBRARY...
  # dpkg knows some under /lib and some under /usr/lib, which are one folder.
  realpath "$@" | sed 's|^/usr||; s|^|*|' | owners_of
}

# The system includes of the programs' sources, with the conditions around them.
include_directives() {
  # shellcheck disable=SC2016 # This is awk.
  (cd "$root" && find cli client common controller storage -regextype egrep -regex '.*\.(cc|h)' \
    ! -regex '.*(_(test|fuzz|bench|fixture)\.(cc|h)|/test_[^/]*)' -exec awk '
      function flush() { if (lines !~ /<(gtest|gmock|benchmark)\//) printf "%s", lines; lines = "" }
      FNR == 1 { flush() }
      /^# *(include <|define PCRE2_|if|elif|else|endif)/ { lines = lines $0 "\n" }
      END { flush() }' {} +)
}

included_headers() {
  include_directives | compile -x c++ -std=c++23 -M - | grep -oE '/[^ ]+' | xargs -r realpath
}

bundled_modules() {
  grep -rhoP --include='*.ts' --include='*.tsx' ' from "\K[a-z][^"/]*' "$root/console" |
    sort -u | sed '/^weir-/d; s|^|/usr/share/nodejs/|'
}

compiled_in_packages() {
  { included_headers && bundled_modules; } | owners_of ||
    die "the list of libraries needs the packages of the build: run bazel/ensure-packages.sh"
}

as_list() { LC_ALL=C sort -fu | paste -sd ';' | sed 's/;/; /g'; }

# Only a copyright file in Debian's machine-readable format names them.
licences_of() { # PACKAGE
  local file=/usr/share/doc/${1%:*}/copyright mentioned
  if grep -q '^Files:' "$file"; then
    awk '/^Files:/ { counts = $2 !~ /^debian\// } /^$/ { counts = 0 }
      counts && sub(/^License: */, "") && NF { sub(/ +$/, ""); gsub(/\|/, "or"); gsub(/,? (and|AND) /, "\n"); print }' \
      "$file" | as_list
  else
    mentioned=$(sed -n 's|.*common-licenses/\([[:alnum:].-]*[[:alnum:]]\).*|\1|p' "$file" | as_list)
    echo "See its copyright file${mentioned:+, which among others mentions $mentioned}"
  fi
}

package_table() { # PACKAGE...
  local package
  printf '%s\n' '| Package | Version | Source package | Licences |' '|---|---|---|---|'
  for package; do
    # shellcheck disable=SC2016 # These are dpkg's fields.
    dpkg-query --show --showformat '| ${Package} | ${Version} | `${source:Package}=${source:Version}` | ' "$package"
    echo "$(licences_of "$package") |"
  done
}

# Writes THIRD-PARTY.md, and a folder with the copyright file of each package in it.
write_third_party() { # FOLDER COMPILED-IN-PACKAGES [COPIED-PACKAGE...]
  local folder=$1 inside package
  mapfile -t inside <<<"$2"
  shift 2
  for package in "${inside[@]}" "$@"; do
    install -D -m 644 "/usr/share/doc/${package%:*}/copyright" "$folder/${package%:*}/copyright"
  done
  cat >"$folder/THIRD-PARTY.md" <<TEXT
# Third-party software in Weir

Weir is under the Apache License 2.0. It contains code from the following packages of
$(os_release PRETTY_NAME), unmodified.

The licences are those that a package's copyright file names for its whole source, so some apply
only to parts that Weir does not contain. Where Weir is installed, that file is \`PACKAGE/copyright\`
next to this list.

To get the source of a package, including those under the GPL or the LGPL such as glibc, run
\`apt-get source NAME=VERSION\` on that system. Debian's snapshot archive keeps every earlier
version. The shared libraries are separate files, which you may replace with your own builds.

## Compiled into the programs

These are headers with inline code, ICU's converters, and the JavaScript of the console.

$(package_table "${inside[@]}")
TEXT
  [ $# -eq 0 ] || printf '\n## Copied beside the programs\n\n%s\n' "$(package_table "$@")" >>"$folder/THIRD-PARTY.md"
}
