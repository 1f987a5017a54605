// SPDX-License-Identifier: Apache-2.0
// Files of one folder of the machine. Every call runs on one of a few threads; its callback
// comes on the strand that the disk was made for.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/host/disk.h"
#include "common/host/posix/file.h"

namespace weir::host {

class PosixDisk : public Disk, private DiskSensor {
 public:
  // The root need not exist yet: MakeFolder("") makes it. All disks with one root share their
  // `direct_io`. Without it everything goes through the page cache. All on one device share their
  // `gate`.
  PosixDisk(Strand& strand, std::string root, std::shared_ptr<DirectIoSupport> direct_io = nullptr,
            std::shared_ptr<DiskGate> gate = std::make_shared<DiskGate>());
  ~PosixDisk() override;
  PosixDisk(const PosixDisk&) = delete;
  PosixDisk& operator=(const PosixDisk&) = delete;

  void Open(std::string path, OpenMode mode,
            Callback<void(Result<std::shared_ptr<File>>)> done) override;
  void MakeFolder(std::string path, Callback<void(Result<void>)> done) override;
  void List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) override;
  void Rename(std::string from, std::string to, Callback<void(Result<void>)> done) override;
  void Remove(std::string path, Callback<void(Result<void>)> done) override;
  void SyncFolder(std::string path, Callback<void(Result<void>)> done) override;
  void Measure(Callback<void(Result<Space>)> done) override;
  DiskSensor* sensor() override { return this; }

 private:
  DiskActivity Activity() override { return threads_->gate->Activity(); }
  void Probe(Duration fast, Callback<void(Result<Duration>)> done) override;

  // The path in the file system. A path that leaves the root is a bug of ours.
  std::string Whole(const std::string& path) const;

  // Of one folder. Whoever asks while one is under way, which may not see its names any more, waits
  // for the next, with all others: a thousand files made at once need few syncs.
  struct FolderSync {
    bool is_under_way = false;
    std::vector<Callback<void(Result<void>)>> waiting;
  };
  void StartSyncOf(std::string whole);

  const std::string root_;
  const std::shared_ptr<DirectIoSupport> direct_io_;
  // By whole path.
  std::map<std::string, FolderSync> folder_syncs_;
  std::atomic<bool> is_ending_ = false;
  // Shared with the open files, the last of which may outlive the disk.
  const std::shared_ptr<FileThreads> threads_;
};

}  // namespace weir::host
