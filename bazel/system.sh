# SPDX-License-Identifier: Apache-2.0
# Tells whether this system can build Weir. Sourced, also by the bash 3.2 of macOS.
# shellcheck shell=bash

# Tests describe another system in a folder of their own.
system_root=${WEIR_TEST_SYSTEM_ROOT:-}

os_release() { # FIELD
  sed -n "s/^$1=//p" "$system_root/etc/os-release" 2>/dev/null | tr -d "\"'" || true
}

system_architecture() { dpkg --print-architecture 2>/dev/null || uname -m; }

system_name() {
  local name
  name=$(os_release PRETTY_NAME)
  [ -n "$name" ] || name=$(uname -s | sed 's/^Darwin$/macOS/')
  echo "$name on $(system_architecture)"
}

system_is_like() { # ID
  case " $(os_release ID) $(os_release ID_LIKE) " in
  *" $1 "*) return 0 ;;
  *) return 1 ;;
  esac
}

system_has_apt() { system_is_like debian || system_is_like ubuntu; }

# Prints "supported", "similar" if the system should have the same packages, or "other".
system_kind() {
  case $(system_architecture) in
  amd64 | arm64) ;;
  *) echo other && return ;;
  esac
  case $(os_release ID):$(os_release VERSION_ID) in
  debian:12 | debian:13) echo supported ;;
  ubuntu:1?.* | ubuntu:2[0-3].*) echo other ;;
  *) if system_has_apt && ! system_descends_from_old_debian; then echo similar; else echo other; fi ;;
  esac
}

# Derivatives number their releases as they like, but keep this file. "bookworm/sid" is the time
# before Debian 12, from which Ubuntu 22.04 comes.
system_descends_from_old_debian() {
  case $(cat "$system_root/etc/debian_version" 2>/dev/null) in
  [0-9].* | 1[01].* | stretch/sid | buster/sid | bullseye/sid | bookworm/sid) return 0 ;;
  *) return 1 ;;
  esac
}

# Ubuntu's Chromium is a snap, which can neither start in Bazel's sandbox nor read a test's files.
system_has_browser() { ! system_is_like ubuntu; }
