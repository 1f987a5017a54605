# SPDX-License-Identifier: Apache-2.0
# What packages and images are made of: the programs, and the libraries that they load. Sourced.
# shellcheck shell=bash

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
umask 022

# The name under which a program is installed, and its path in bazel-bin.
declare -A built_as=(
  ["weir"]=cli/weir
  ["weir-controller"]=controller/controller
  ["weir-inspect"]=controller/inspect/inspect
  ["weir-locate"]=cli/locate/locate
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
  commit=$(TZ=UTC git -C "$root" log -1 --date=format-local:%Y%m%d%H%M%S --format=+%cd.%h 2>/dev/null) || true
  echo "$number$commit"
}

libraries_of() { # PROGRAM...
  local listing
  listing=$(ldd "$@")
  if grep 'not found' <<<"$listing" >&2; then die "bazel/ensure-packages.sh installs what is missing"; fi
  grep -oP '\s\K/\S+(?= \(0x)' <<<"$listing" | sort -u
}

packages_of() { # LIBRARY...
  # dpkg knows some under /lib and some under /usr/lib, which are one folder.
  realpath "$@" | sed 's|^/usr||; s|^|*|' | xargs dpkg-query --search | cut -d: -f1 | sort -u
}

copy_licences() { # SHARE-FOLDER PACKAGE...
  local share=$1 package
  shift
  install -D -m 644 "$root/LICENSE" "$share/doc/weir/copyright"
  cp -R /usr/share/common-licenses "$share/"
  for package; do
    install -D -m 644 "/usr/share/doc/$package/copyright" "$share/doc/$package/copyright"
  done
}
