// SPDX-License-Identifier: Apache-2.0
// The files of a log's folder as recovery finds them, before any record is read: the plain ones,
// once all that was under way is finished or dropped.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/checkpoint.h"
#include "storage/log/format/names.h"

namespace weir::log {

// See saved_journal.h.
inline constexpr char kSavedJournalName[] = "weir-journal";

struct Folder {
  std::string path;
  bool exists = false;
  std::optional<Checkpoint> checkpoint;
  // The checkpoint's file is there, whatever it holds.
  bool has_checkpoint_file = false;
  bool has_epochs = false;
  bool has_metadata = false;
  bool has_identifiers = false;
  bool has_saved_journal = false;
  // Earlier versions keep these two facts of the checkpoint as empty files.
  bool has_gaps_marker = false;
  bool has_corrupt_tail_marker = false;
  // The segments that have records or identifiers, and those that have only the latter.
  std::set<Offset> bases;
  std::set<Offset> without_records;
  // Of producers, by end.
  std::set<Offset> snapshots;

  std::string Path(std::string_view name) const { return path + "/" + std::string(name); }
  const Checkpoint::Facts* facts() const {
    return checkpoint && checkpoint->facts ? &*checkpoint->facts : nullptr;
  }
  // As the checkpoint lists it.
  const Checkpoint::File* Listed(Offset base) const;
};

// Lists the folder, finishes or drops what was under way, and removes what is left over. Nothing is
// there where the folder is not.
host::Task<Result<Folder>> TidyFolder(host::Disk& disk, std::string path);

// Replaces the checkpoint file by `folder->checkpoint`, durably.
host::Task<Result<void>> SaveCheckpoint(host::Disk& disk, const Folder* folder);

}  // namespace weir::log
