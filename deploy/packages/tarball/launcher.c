// SPDX-License-Identifier: Apache-2.0
// Every file in the tarball's bin is this static program. It replaces itself with the tarball's
// own loader, which runs the program of the same name in libexec/weir on the tarball's C library.
// A program cannot name that loader itself, because the kernel takes only a fixed path.
// The process keeps its id, its signals and its environment.
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

// The shell's code for a command that cannot run.
enum { kCannotRun = 127 };

static int Fail(const char* path) {
  fprintf(stderr,
          "weir: cannot run %s: %s; keep the unpacked tarball together, and link to its programs "
          "instead of copying them\n",
          path, strerror(errno));
  return kCannotRun;
}

int main(int argc, char** argv) {
  if (argc < 1) return kCannotRun;
  const char* started_as = (const char*)getauxval(AT_EXECFN);
  char bin[PATH_MAX];
  if (realpath(started_as, bin) == NULL) return Fail(started_as);
  char* name = strrchr(bin, '/');
  *name++ = '\0';
  char* last_slash = strrchr(bin, '/');
  const int top_length = last_slash == NULL ? 0 : (int)(last_slash - bin);

  char loader[2 * PATH_MAX];
  char program[2 * PATH_MAX];
  snprintf(loader, sizeof loader, "%.*s/lib/weir/%s", top_length, bin, LOADER);
  snprintf(program, sizeof program, "%.*s/libexec/weir/%s", top_length, bin, name);

  // The loader splits its options at colons and spaces, so none of them contains the real path.
  const char* options[] = {argv[0],         "--library-path", "$ORIGIN/../../lib/weir", "--audit",
                           "weir-audit.so", "--preload",      "weir-startup.so",        "--argv0",
                           argv[0],         program};
  const size_t count = sizeof options / sizeof *options;
  char** arguments = calloc(count + (size_t)argc, sizeof *arguments);
  if (arguments == NULL) return Fail(program);
  memcpy(arguments, options, sizeof options);
  memcpy(arguments + count, argv + 1, (size_t)(argc - 1) * sizeof *argv);
  execv(loader, arguments);
  return Fail(loader);
}
