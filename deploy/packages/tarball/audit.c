// SPDX-License-Identifier: Apache-2.0
// Lets the loader find only the tarball's libraries (see rtld-audit(7)). The system's NSS, gconv,
// Kerberos and OpenSSL modules were built for the system's libraries, and may crash on ours. Their
// callers treat them as not installed. This file uses no C library, which would be loaded twice.
#define _GNU_SOURCE
#include <link.h>
#include <stdbool.h>
#include <stddef.h>

static bool has_started = false;

static bool IsPath(const char* name) {
  while (*name != '\0' && *name != '/') ++name;
  return *name == '/';
}

unsigned la_version(unsigned version) { return version; }

void la_activity(uintptr_t* cookie, unsigned flag) {
  if (flag == LA_ACT_CONSISTENT) has_started = true;
}

char* la_objsearch(const char* name, uintptr_t* cookie, unsigned flag) {
  if (flag == LA_SER_LIBPATH || (flag == LA_SER_ORIG && !IsPath(name))) return (char*)name;
  // This path is from /etc/ld.so.preload or LD_PRELOAD. The loader would complain about a refusal
  // in every command, so it gets a library that it loads anyway.
  if (flag == LA_SER_ORIG && !has_started) return "weir-startup.so";
  return NULL;
}
