// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/partition_logs.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <unistd.h>

#include <thread>

namespace weir::bench {

void PartitionLogs::Append(const std::string& path, std::string_view batch) {
  std::unique_lock lock(mutex_);
  Segment& segment = active_[path];
  lock.unlock();
  const auto name = [&](int number) { return path + "." + std::to_string(number); };
  if (segment.fd < 0) segment.fd = creat(name(segment.number).c_str(), 0600);
  PCHECK(write(segment.fd, batch.data(), batch.size()) == std::ssize(batch)) << path;
  segment.bytes += batch.size();
  if (segment.bytes < segment_bytes_) return;
  std::thread([full = segment.fd, expired = name(segment.number - 1)] {
    PCHECK(fdatasync(full) == 0);
    close(full);
    unlink(expired.c_str());
  }).detach();
  segment = {.number = segment.number + 1};
}

}  // namespace weir::bench
