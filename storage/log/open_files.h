// SPDX-License-Identifier: Apache-2.0
// A Disk that keeps only so many of another's files open: those that were used last. A file that it
// hands out is opened again when it is used, by its name, which may have changed meanwhile; once it
// was removed, or replaced, it is only there as long as it happens to be open.
//
// One strand, the other disk's. Nothing is closed that has an operation under way: where all that
// are open have one, whoever needs another waits in line. Nor is a file closed that has changes
// unsynced: once it has left the kernel's cache, nobody hears any more that they were not written.
// Where there are only such, one is synced first; if that fails, its holder's next sync does.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/host/disk.h"
#include "common/host/strand.h"

namespace weir::log {

class OpenFiles : public host::Disk {
 public:
  // However many the process may have.
  static constexpr size_t kFilesMax = 4096;

  // `disk` and `strand` outlive it and its files.
  OpenFiles(host::Disk& disk, host::Strand& strand, size_t files_max = kFilesMax);
  ~OpenFiles() override;
  OpenFiles(const OpenFiles&) = delete;
  OpenFiles& operator=(const OpenFiles&) = delete;

  // How many of the disk's files are open now, or being opened. Never more than `files_max`, but
  // for those that were removed and are still held.
  size_t size() const;
  // Files beyond a lower limit are closed as soon as they are idle and synced.
  void SetFilesMax(size_t files_max);

  void Open(std::string path, host::OpenMode mode,
            Callback<void(Result<std::shared_ptr<host::File>>)> done) override;
  void MakeFolder(std::string path, Callback<void(Result<void>)> done) override;
  void List(std::string path, Callback<void(Result<std::vector<std::string>>)> done) override;
  void Rename(std::string from, std::string to, Callback<void(Result<void>)> done) override;
  void Remove(std::string path, Callback<void(Result<void>)> done) override;
  void SyncFolder(std::string path, Callback<void(Result<void>)> done) override;
  void Measure(Callback<void(Result<host::Space>)> done) override;

 private:
  class Table;
  class Named;

  host::Disk& disk_;
  // Shared with the files, which may outlive this.
  std::shared_ptr<Table> table_;
};

}  // namespace weir::log
