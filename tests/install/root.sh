# SPDX-License-Identifier: Apache-2.0
# Makes minimal Debian roots with debootstrap, and runs commands in them with systemd-nspawn.
# Sourced, by root. WEIR_DEBIAN_MIRROR replaces debootstrap's default mirror.
# shellcheck shell=bash

root_error() {
  echo "${0##*/}: error: $*" >&2
  return 2
}

# Succeeds if this machine can make roots, and otherwise says what it lacks.
root_check_host() {
  local missing=()
  [ "$(id -u)" -eq 0 ] || root_error "this needs root" || return
  command -v debootstrap >/dev/null || missing+=(debootstrap)
  command -v systemd-nspawn >/dev/null || missing+=(systemd-container)
  [ ${#missing[@]} -eq 0 ] ||
    root_error "first: apt-get install --no-install-recommends ${missing[*]}"
}

root_codename() { # RELEASE, as a number or a code name
  case $1 in
  11 | bullseye) echo bullseye ;;
  12 | bookworm) echo bookworm ;;
  13 | trixie) echo trixie ;;
  *) root_error "'$1' is not a known release of Debian; give 11, 12 or 13, or its code name" ;;
  esac
}

# Like a container image, the root has only Debian's required packages, and no package lists.
# Another architecture needs qemu-user-static, registered with binfmt_misc.
root_make() { # [--arch ARCHITECTURE] FOLDER RELEASE [PACKAGE...]
  local options=(--variant=minbase) folder codename log
  if [ "$1" = --arch ]; then options+=("--arch=$2") && shift 2; fi
  folder=$1
  codename=$(root_codename "$2") || return
  shift 2
  root_check_host || return
  [ -z "$(ls -A "$folder" 2>/dev/null)" ] || root_error "$folder is not empty" || return
  # mktemp makes a folder that only root can enter.
  install -d -m 755 "$folder" || return
  if ! log=$(debootstrap "${options[@]}" "$codename" "$folder" ${WEIR_DEBIAN_MIRROR:+"$WEIR_DEBIAN_MIRROR"} 2>&1); then
    tail -n 20 <<<"$log" >&2
    root_error "debootstrap could not make a root of $codename in $folder"
    return
  fi
  printf '127.0.0.1 localhost %s\n::1 localhost\n' "$root_hostname" >"$folder/etc/hosts"
  echo "$root_hostname" >"$folder/etc/hostname"
  # debootstrap's own --include resolves neither virtual packages nor alternatives.
  [ $# -eq 0 ] || root_install "$folder" "$@" || return
  rm -f "$folder"/var/cache/apt/archives/*.deb "$folder"/var/cache/apt/*.bin
  find "$folder/var/lib/apt/lists" -type f -delete
}

root_install() { # FOLDER PACKAGE...
  local log
  if ! log=$(root_run "$1" --setenv DEBIAN_FRONTEND=noninteractive -- sh -c \
    'apt-get update && apt-get install --yes --no-install-recommends "$@"' sh "${@:2}" 2>&1); then
    tail -n 20 <<<"$log" >&2
    root_error "apt could not install ${*:2} in $1"
  fi
}

# The name of every root's host, which its /etc/hosts resolves.
root_hostname=weir-root

# systemd-nspawn on the root, in a way that needs no systemd on the host. For example, with --boot.
root_nspawn() { # FOLDER ARGUMENT...
  systemd-nspawn --quiet --directory "$1" --machine "weir-$BASHPID" --hostname "$root_hostname" \
    --register=no --keep-unit --link-journal=no "${@:2}"
}

# Runs a command without input or a terminal, on the host's network, and returns its status. What
# it leaves running is killed. The options are systemd-nspawn's, such as --user, --chdir, --bind,
# --setenv and --private-network.
root_run() { # FOLDER [OPTION...] -- COMMAND...
  root_nspawn "$1" --as-pid2 --pipe "${@:2}" </dev/null
}

root_remove() { # FOLDER
  rm -rf --one-file-system "$1"
}
