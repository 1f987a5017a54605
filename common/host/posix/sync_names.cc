// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/sync_names.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <unistd.h>

#include <cerrno>

#include "common/host/posix/stalls/stall_watchdog.h"
#include "common/host/posix/system_error.h"

namespace weir::host {

Result<void> SyncNames(const std::string& path) {
  const WatchedOperation watched("sync directory", path);
  const int fd = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return SystemFailure(errno, "sync folder " + path);
  const int failure = fsync(fd) == 0 ? 0 : errno;
  close(fd);
  // The kernel's word for a file system that has nothing to sync there, as some behind a network.
  if (failure == EINVAL) {
    LOG_FIRST_N(WARNING, 1) << path
                            << ": folders cannot be synced here; whether the names of files "
                            << "survive a crash is up to the file system";
    return {};
  }
  if (failure != 0) return SyncFailure(failure, "sync folder " + path);
  return {};
}

}  // namespace weir::host
