// SPDX-License-Identifier: Apache-2.0
// Runs in each of the tarball's programs before main.
#define _GNU_SOURCE
#include <errno.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <sys/prctl.h>

// The kernel has named the process after the loader, which ps, top and the journal would show.
__attribute__((constructor)) static void NameProcess(void) {
  prctl(PR_SET_NAME, program_invocation_short_name);
}

// The system's openssl.cnf is for the system's OpenSSL. If it activates a provider that ours cannot
// load, ours is left without any algorithms.
__attribute__((constructor)) static void IgnoreSystemOpenSslConfig(void) {
  if (getenv("OPENSSL_CONF") != NULL) return;
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, NULL);
}
