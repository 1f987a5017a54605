# SPDX-License-Identifier: Apache-2.0
# What packages and images are made of: the programs, and the libraries that they load. Sourced.
# shellcheck shell=bash

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
umask 022
# shellcheck source=bazel/system.sh
. "$root/bazel/system.sh"
# shellcheck source=deploy/third_party.sh
. "$root/deploy/third_party.sh"

# The name under which a program is installed, and its path in bazel-bin.
declare -A built_as=(
  ["weir"]=cli/weir
  ["weir-controller"]=controller/controller
  ["weir-inspect"]=controller/inspect/inspect
  ["weir-locate"]=cli/locate/locate
  ["weir-setup"]=cli/setup/setup
  ["weir-storage"]=storage/storage
)

die() {
  echo "${0##*/}: error: $*" >&2
  exit 2
}

usage() { sed -n '3,/^[^#]/s/^# \{0,1\}//p' "$0"; }

need() { # PROGRAM:PACKAGE...
  local pair missing=()
  for pair; do command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}"); done
  [ ${#missing[@]} -eq 0 ] || die "first: apt-get install --no-install-recommends ${missing[*]}"
}

check_image_tag() { # TAG
  [[ $1 =~ ^[[:alnum:]_][[:alnum:]_.-]{0,127}$ ]] || die "\"$1\" is not a tag: a tag has letters, digits and _.-"
}

# The OCI format has no HEALTHCHECK.
image_format() { # NAME
  if [ "$1" = weir-standalone ]; then echo docker; else echo oci; fi
}

# Programs that are built already may be packed on a machine that has only gcc.
compile() { # ARGUMENT...
  local compiler
  compiler=$(command -v clang-19 || command -v g++) || die "first: apt-get install --no-install-recommends clang-19"
  "$compiler" "$@"
}

# Without BUILT, a folder laid out as bazel-bin, the programs are built first.
stage_programs() { # BUILT FOLDER PROGRAM...
  local built=$1 folder=$2 program path flags targets=()
  shift 2
  if [ -z "$built" ]; then
    for program; do
      path=${built_as[$program]}
      targets+=("//${path%/*}:${path##*/}")
    done
    read -r -a flags <<<"${WEIR_BAZEL_FLAGS:---config=opt}"
    "$root/bazel/ensure-packages.sh"
    (cd "$root" && bazel build "${flags[@]}" "${targets[@]}")
    built=$(cd "$root" && bazel info "${flags[@]}" bazel-bin)
  fi
  for program; do
    path=$built/${built_as[$program]}
    [ -x "$path" ] || die "there is no program $path: --bin takes a folder laid out as bazel-bin"
    install -D "$path" "$folder/$program"
  done
}

# That of the programs, and the commit, in a form by which dpkg takes a later one for an upgrade.
version_of() { # FOLDER
  local number commit
  number=$("$1/weir-storage" --version | grep -m1 -oE '[0-9]+\.[0-9]+\.[0-9]+')
  commit=$(TZ=UTC git -C "$root" log -1 --abbrev=10 --date=format-local:%Y%m%d%H%M%S --format=+%cd.%h 2>/dev/null) || true
  echo "$number$commit"
}

libraries_of() { # PROGRAM...
  local listing
  listing=$(ldd "$@")
  if grep 'not found' <<<"$listing" >&2; then die "bazel/ensure-packages.sh installs what is missing"; fi
  grep -oP '\s\K/\S+(?= \(0x)' <<<"$listing" | sort -u
}

# For a file that brings its libraries along.
copy_licences() { # SHARE-FOLDER COMPILED-IN-PACKAGES COPIED-PACKAGE...
  install -D -m 644 "$root/LICENSE" "$1/doc/weir/copyright"
  cp -R /usr/share/common-licenses "$1/"
  write_third_party "$1/doc" "${@:2}"
}
