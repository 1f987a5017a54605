// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/usage.h"

#include <glog/logging.h>
#include <pthread.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <optional>

namespace weir::telemetry {
namespace {

struct Threads {
  std::mutex mutex;
  std::map<size_t, clockid_t> clocks;
};

Threads& Watched() {
  static Threads threads;
  return threads;
}

Duration TimeOf(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
}

std::optional<rlim_t> CountDescriptors(rlim_t limit) {
  // Since Linux 6.2 the directory's size is the count, which spares a lookup of every descriptor.
  struct stat status{};
  if (stat("/proc/self/fd", &status) == 0 && status.st_size > 0) {
    return static_cast<rlim_t>(status.st_size);
  }
  std::error_code failed;
  rlim_t open = 0;
  for (std::filesystem::directory_iterator at("/proc/self/fd", failed), end; !failed && at != end;
       at.increment(failed)) {
    ++open;
  }
  if (failed && failed != std::errc::too_many_files_open) return std::nullopt;
  // To look takes one.
  return failed ? limit : open - 1;
}

void PutDescriptors(Sheet& sheet) {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  sheet.Gauge("process_max_fds", "Files and connections that it may have open.", limit.rlim_cur);
  if (const auto open = CountDescriptors(limit.rlim_cur)) {
    sheet.Gauge("process_open_fds", "Files and connections that it has open.", *open);
  }
}

}  // namespace

void WatchThread(size_t number) {
  std::lock_guard lock(Watched().mutex);
  CHECK_EQ(pthread_getcpuclockid(pthread_self(), &Watched().clocks[number]), 0);
}

void PutUsage(Sheet& sheet) {
  sheet.Counter("process_cpu_seconds_total", "Processor time of all its threads.",
                TimeOf(CLOCK_PROCESS_CPUTIME_ID));
  int64_t mapped = 0;
  int64_t resident = 0;
  if (std::ifstream("/proc/self/statm") >> mapped >> resident) {
    sheet.Gauge("process_resident_memory_bytes", "Memory that it holds.",
                resident * sysconf(_SC_PAGESIZE));
  }
  PutDescriptors(sheet);
  std::lock_guard lock(Watched().mutex);
  for (const auto& [number, clock] : Watched().clocks) {
    sheet.Counter("weir_thread_cpu_seconds_total",
                  "Processor time of a thread that serves; at a rate near 1 it can do no more.",
                  TimeOf(clock), {{"thread", std::to_string(number)}});
  }
}

}  // namespace weir::telemetry
