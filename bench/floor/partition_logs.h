// SPDX-License-Identifier: Apache-2.0
// The least that a broker does beside its journal: it appends to a file for each replica, syncs a
// full one in the background, and deletes the one before. Any thread may use it, but only one at a
// time for a replica.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace weir::bench {

class PartitionLogs {
 public:
  explicit PartitionLogs(size_t segment_bytes) : segment_bytes_(segment_bytes) {}

  // The names of a replica's files begin with `path`.
  void Append(const std::string& path, std::string_view batch);

 private:
  struct Segment {
    int fd = -1;
    int number = 0;
    size_t bytes = 0;
  };

  const size_t segment_bytes_;
  std::mutex mutex_;
  std::map<std::string, Segment> active_;
};

}  // namespace weir::bench
