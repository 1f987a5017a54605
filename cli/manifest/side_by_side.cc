// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/side_by_side.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/host/sleep.h"

namespace weir::cli::manifest {
namespace {

constexpr size_t kUnderWayMax = 32;

struct WorkQueue {
  size_t count = 0;
  std::function<host::Task<bool>(size_t)> work;
  size_t next = 0;
  bool has_failed = false;
};

host::Task<bool> Drain(host::Host host, WorkQueue& queue) {
  // host::All needs tasks that wait for something.
  co_await host::Yield(host.strand);
  while (!queue.has_failed && queue.next < queue.count) {
    if (!co_await queue.work(queue.next++)) queue.has_failed = true;
  }
  co_return true;
}

}  // namespace

host::Task<bool> SideBySide(host::Host host, size_t count,
                            std::function<host::Task<bool>(size_t)> work) {
  WorkQueue queue{count, std::move(work)};
  std::vector<host::Task<bool>> lanes;
  while (lanes.size() < std::min(count, kUnderWayMax)) lanes.push_back(Drain(host, queue));
  co_await host::All(std::move(lanes));
  co_return !queue.has_failed;
}

}  // namespace weir::cli::manifest
