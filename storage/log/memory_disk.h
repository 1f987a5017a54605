// SPDX-License-Identifier: Apache-2.0
// A strand and a disk in memory for the tests of this folder: one operation at a time, and crashes
// that keep what was synced and a random part of what was not.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/host/host.h"

namespace weir::log {

class MemoryWorld : public host::Strand,
                    public host::Disk,
                    public host::Clock,
                    public host::Network,
                    public host::Random,
                    public host::Work {
 public:
  explicit MemoryWorld(uint64_t seed = 1) : random_(seed) {}

  host::Host host() { return {*this, *this, *this, *this, *this, *this}; }

  // Runs the next task; false if there is none.
  bool RunOne();
  void RunAll();
  // The machine stops: what was under way is gone, and so is some of what was not synced.
  void Crash();
  // From now on, operations of this kind ("write", "sync") on paths that contain `path` fail.
  void FailFrom(std::string kind, std::string path, Error error);
  void FailNoMore() { failures_.clear(); }
  // A read of the bytes in [from, to) of this file fails if it returns true.
  std::function<bool(const std::string& path, uint64_t from, uint64_t to)> fails_read;

  int writes = 0;
  int syncs = 0;
  // Of the latest write to a segment.
  host::WriteHint segment_hint = host::WriteHint::kNone;
  // All files together; a write that would make them more fails for want of room.
  std::optional<size_t> capacity;
  size_t TotalSize() const;
  // What Measure reports.
  uint64_t free_bytes = uint64_t{1} << 50;
  // Time stands still unless a test moves it.
  Instant now;
  WallTime wall_now;
  void Pass(Duration time) {
    now = now + time;
    wall_now.ms += std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
  }
  // All that is there, folders as well.
  std::vector<std::string> Paths() const;
  // The file as readers see it; nothing if it is not there.
  std::string* Find(const std::string& path);

  void Post(Task task) override { tasks_.push_back(std::move(task)); }
  TimerId RunAt(Instant, Task task) override {
    timers_.push_back(std::move(task));
    return 0;
  }
  // Timers fire only here, whatever their times.
  void RunTimers() {
    for (Task& task : std::exchange(timers_, {})) Post(std::move(task));
    RunAll();
  }
  void Cancel(TimerId) override {}
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return wall_now; }
  uint64_t Next() override { return random_(); }
  void Run(Task job, Task done) override {
    Post([job = std::move(job), done = std::move(done)]() mutable {
      job();
      done();
    });
  }
  void Call(const host::Endpoint&, const std::string&, Pieces, Duration,
            Callback<void(host::CallStatus, Bytes)>) override {}
  std::shared_ptr<host::Stream> Open(const host::Endpoint&, const std::string&,
                                     std::shared_ptr<host::StreamEvents>) override {
    return nullptr;
  }
  Result<host::Endpoint> Listen(const host::Endpoint& at, host::Methods) override { return at; }
  Result<void> ListenBeside(const host::Endpoint&, host::Methods) override { return {}; }
  void SetServing(bool) override {}

  void Open(std::string path, host::OpenMode mode,
            Callback<void(Result<std::shared_ptr<host::File>>)> done) override;
  void MakeFolder(std::string path, Callback<void(Result<void>)> done) override;
  void List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) override;
  void Rename(std::string from, std::string to, Callback<void(Result<void>)> done) override;
  void Remove(std::string path, Callback<void(Result<void>)> done) override;
  void SyncFolder(std::string path, Callback<void(Result<void>)> done) override;
  void Measure(Callback<void(Result<host::Space>)> done) override;

 private:
  friend class MemoryFile;
  struct Node {
    bool is_folder = false;
    std::string now;
    std::string synced;
    // Each changes what was synced as it changed what is.
    std::vector<std::function<void(std::string&, std::mt19937_64&)>> unsynced;
    // During a crash: where the last surviving write ends, and the bytes that it has lost.
    std::pair<uint64_t, std::string> torn;
  };
  using Names = std::map<std::string, std::shared_ptr<Node>>;
  struct NameChange {
    std::string folder;
    std::function<void(Names&)> change;
  };
  struct Failure {
    std::string kind;
    std::string path;
    Error error;
  };

  Result<void> Fault(const std::string& kind, const std::string& path) const;
  bool HasRoomFor(const Node& node, uint64_t end) const;
  void ChangeName(const std::string& path, std::function<void(Names&)> change);

  std::mt19937_64 random_;
  std::deque<Task> tasks_;
  Names names_;
  Names synced_names_;
  std::vector<NameChange> unsynced_names_;
  std::vector<Failure> failures_;
  std::vector<Task> timers_;
};

}  // namespace weir::log
