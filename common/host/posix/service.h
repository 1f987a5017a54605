// SPDX-License-Identifier: Apache-2.0
// One service's process, from its first line to its exit code: the data folders that are its own,
// as many open files as the machine allows, the real world on one strand or several, and a stop in
// order when it is asked to end. A second signal ends it at once, as a crash would.
//
//   auto service = Service::Open({.program = "storage", .data = {FLAGS_data}, .client_id =
//   "node-1"}); if (!service) return Complain("storage", service.error()); StorageNode
//   node((*service)->host(), config, (*service)->Failure());
//   ... node.Start(...) ...
//   return (*service)->Run([&](auto stopped) { node.Stop(std::move(stopped)); });
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/posix/memory/heap_trimmer.h"
#include "common/host/posix/process.h"
#include "common/host/posix/stalls/stall_watchdog.h"

namespace weir::host {

// Says on the standard error why `program` ends. The exit code: 2 if it was asked for something
// that makes no sense, else 1.
int Complain(const std::string& program, const Error& error);

// The machine's name; what --id=auto reads.
std::string MachineName();
// How many processors this process may run on; 1 at least.
size_t MachineProcessors();

// Whether large appends and reads may bypass the page cache.
enum class DirectIo { kOff, kOn };

class Service {
 public:
  struct Config {
    std::string program;
    // The data folders; made where they do not exist, and locked.
    std::vector<std::string> data;
    std::string client_id;
    // Each with a strand of its own, and its own view of every folder.
    size_t threads = 1;
    TransportSecurity security = {};
    DirectIo direct_io = DirectIo::kOff;
    // For a process that allocates and frees large buffers all the time: how much its threads keep
    // together for reuse, and how large its pool for direct I/O is. 0 leaves the defaults.
    size_t freed_memory_bytes = 0;
    size_t io_buffer_bytes = 0;
    // As in DiskScheduler.
    Duration background_delay = DiskScheduler::kDefaultBackgroundDelay;
  };

  // One of them: a disk, or why there is none.
  struct Folder {
    std::string path;
    Result<Disk*> disk;
    // The same disk for each thread; empty if there is none.
    std::vector<Disk*> of_threads;
  };

  // kInvalid where one folder is named twice or lies within another. Fails if another process holds
  // one of them, or none can be used; a single one that cannot be is the caller's to judge. The
  // first thing that main does with threads in sight.
  static Result<std::unique_ptr<Service>> Open(Config config);
  // After all that was made of it.
  ~Service();

  // The first thread's, which runs Run. Its disk is the first that can be used.
  Host host() { return worlds_.front()->host(); }
  // Of all threads.
  std::vector<Host> hosts();
  // In the order given.
  const std::vector<Folder>& folders() const { return folders_; }
  EventLoop& loop() { return worlds_.front()->loop(); }
  // So many files and connections this process may have open at a time.
  size_t files_max() const { return files_max_; }

  // Ends the process with these words; for whoever can go on no more.
  void Fail(const Error& error);
  Callback<void(Error)> Failure() {
    return [this](Error error) { Fail(error); };
  }

  // Asks twice a second, while it runs, whether the process takes part in its cluster, and lets the
  // health service tell it.
  void TellWhetherReady(std::function<bool()> takes_part);

  // Runs until Fail, or until a signal came and `stop` has called back. The exit code.
  int Run(std::function<void(Callback<void()> stopped)> stop);

 private:
  Service(Config config, std::vector<Result<FolderLock>> locks, const std::string& root);

  std::shared_ptr<DirectIoSupport> NewDirectIo(const std::string& path) const;
  std::shared_ptr<DiskGate> GateOf(const std::string& path);
  Disk* MakeDisk(size_t thread, const std::string& path,
                 std::shared_ptr<DirectIoSupport> direct_io);
  void SetReady(bool ready);

  const Config config_;
  const size_t files_max_;
  StopSignals signals_;
  StallWatchdog watchdog_;
  std::optional<HeapTrimmer> trimmer_;
  std::vector<Result<FolderLock>> locks_;
  // By the number of the device.
  std::map<uint64_t, std::shared_ptr<DiskGate>> gates_;
  // One for each thread.
  std::vector<std::unique_ptr<PosixHost>> worlds_;
  // All but the first that can be used, which each world has itself.
  std::vector<std::unique_ptr<PosixDisk>> disks_;
  std::vector<Folder> folders_;
  bool ready_ = false;
  bool stopping_ = false;
  int status_ = 0;
};

}  // namespace weir::host
