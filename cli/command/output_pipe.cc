// SPDX-License-Identifier: Apache-2.0
#include "cli/command/output_pipe.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>

#include "common/host/sleep.h"

namespace weir::cli {

// A reader such as head empties the pipe, discards the rest, and then exits.
host::Task<bool> AwaitReaderOfOutput(host::Host host, bool is_one_record) {
  struct stat output{};
  if (fstat(STDOUT_FILENO, &output) != 0 || !S_ISFIFO(output.st_mode)) co_return true;
  for (int unread = 1; unread > 0;) {
    if (ioctl(STDOUT_FILENO, FIONREAD, &unread) != 0) unread = 0;
    if (unread == 0 && is_one_record) break;
    co_await host::Sleep(host, std::chrono::milliseconds(unread > 0 ? 5 : 50));
    if (pollfd pipe{STDOUT_FILENO, 0, 0}; poll(&pipe, 1, 0) > 0)
      co_return is_one_record&& ioctl(STDOUT_FILENO, FIONREAD, &unread) == 0 && unread == 0;
  }
  co_return true;
}

}  // namespace weir::cli
