// SPDX-License-Identifier: Apache-2.0
// By what an older copy of a data folder is known: its mark, a number that is written down there
// again and again, always a higher one, and told to whoever remembers it once it is on disk. A
// folder that comes back with less is not what it was.
//
// Each folder knows the marks of its siblings too. So one that was away for a while is believed
// where a sibling has seen no later mark of it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"

namespace weir::identity {

// By their folders.
using Marks = std::map<DirectoryId, LogIndex>;

// What lies in the folder's file of marks, one on a line after its folder. kCorrupt, in words for a
// person, if it is not that.
std::string TextOf(const Marks& marks);
Result<Marks> MarksIn(std::string_view text);

class FolderMarks {
 public:
  struct Folder {
    DirectoryId id;
    // Outlives this.
    host::Disk* disk = nullptr;
  };

  // Learns what a folder has; none if the file is missing or corrupt. Once for each, before Write.
  host::Task<Result<void>> Read(Folder folder);

  // The highest mark that the folder can show, with what its siblings say for it; 0: it has none.
  LogIndex ShownBy(const DirectoryId& folder) const;
  // The lowest that a folder which was read had of its own, whatever its siblings say.
  LogIndex LowestFound() const;

  // Gives all of `folders` one mark, higher than `above` and than any before; in their order, how
  // that went. One at a time.
  host::Task<std::vector<Result<void>>> Write(std::vector<Folder> folders, LogIndex above);

  // What each of the folders that Write named last has by now, or more.
  LogIndex lowest() const { return lowest_; }

 private:
  // As found, by the folder in which it was.
  std::map<DirectoryId, Marks> found_;
  // The last one of each that is on its disk.
  Marks known_;
  LogIndex lowest_;
};

}  // namespace weir::identity
