// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/work_threads.h"

#include <algorithm>
#include <thread>
#include <utility>

namespace weir::host {
namespace {

// More would only take from the disk's threads and the network's.
constexpr size_t kThreadsMost = 4;
// One long job must not hold up all the short ones.
constexpr size_t kThreadsLeast = 2;

size_t ThreadsMax() {
  const size_t processors = std::thread::hardware_concurrency();
  return std::clamp<size_t>(processors, kThreadsLeast + 1, kThreadsMost + 1) - 1;
}

}  // namespace

WorkThreads::WorkThreads(Strand& strand) : threads_(strand, ThreadsMax(), "weir-work") {}

WorkThreads::~WorkThreads() { threads_.End(); }

void WorkThreads::Run(Callback<void()> job, Callback<void()> done) {
  threads_.Submit(
      [job = std::move(job)]() mutable {
        job();
        // What it holds is let go before anybody hears that it is done.
        job = nullptr;
        return true;
      },
      [done = std::move(done)](bool) mutable { done(); });
}

}  // namespace weir::host
