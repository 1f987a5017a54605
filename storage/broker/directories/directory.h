// SPDX-License-Identifier: Apache-2.0
// One data directory of this node: whose it is, the disk under it, whether it works and has room.
// What lies in one directory fails with it alone. Every shard has one of these for each directory,
// on its own strand, for its own replicas there.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/broker/directories/fenced_disk.h"
#include "storage/broker/directories/high_watermarks.h"
#include "storage/compaction/driver/cleaner.h"
#include "storage/journal/journal.h"
#include "storage/journal/remote/journal_server.h"
#include "storage/log/open_files.h"
#include "storage/log/recovery_turns.h"
#include "storage/partition/home.h"
#include "storage/sharding/shard_slot.h"

namespace weir::broker {

struct RoomConfig {
  // Producers are refused while less than this is free, so that what must go on has room: what
  // followers copy, coordinators; and while less than half of it is, followers take nothing more
  // either: that is for checkpoints and indexes, without which nothing is deleted. Nothing: a
  // twentieth of the file system, and no more than kMinFreeMost.
  std::optional<uint64_t> min_free;
  Duration measured_every = std::chrono::seconds(1);
};
inline constexpr uint64_t kMinFreeMost = 1ull << 30;

// How much room a directory has.
struct RoomLeft {
  uint64_t total = 0;
  uint64_t free = 0;
  // Producers are refused while less is free; and are they now?
  uint64_t kept = 0;
  bool is_full = false;
  // As in host::Space.
  uint64_t file_system = 0;

  bool operator==(const RoomLeft&) const = default;
};

// What was appended to the directory's partitions, and may not be synced in their own files.
inline constexpr char kJournalFile[] = "journal";
// It has a folder for each replica.
inline constexpr char kPartitionsFolder[] = "partitions";

// One shard's part in a data directory.
struct DirectoryShare {
  sharding::ShardSlot shard;
  // The shard that runs the journal, writes the high watermarks, and reports the free space.
  size_t owner = 0;
};

class Directory final : private partition::DiskRoom {
 public:
  // `failed` is called once if the disk fails, never within a call. Of what lies here, `files_max`
  // files are open at a time, and the last batches stay in `recent`. That, `disk`, and everything
  // in `host` outlive this.
  Directory(host::Host host, host::Disk& disk, std::string path, DirectoryId id, RoomConfig config,
            compaction::CleanerOptions cleaning, Callback<void(const Error&)> failed,
            size_t files_max = log::OpenFiles::kFilesMax, log::RecentRoom* recent = nullptr,
            DirectoryShare share = {}, std::shared_ptr<log::IndexBudget> index_budget = nullptr);
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;

  // Opens the journal, or makes it: before anything else that lies here. Only on the owner.
  void OpenJournal(journal::JournalOptions options, Callback<void(Result<void>)> done);
  // `shards` are this directory on every shard, after the owner has tried to open the journal.
  void Join(std::vector<Directory*> shards, Callback<void()> done);
  // Null until it is opened or joined, and if it could not be opened.
  journal::Journal* journal() { return journal_.get(); }

  // Begins to look how much room there is, and tells it whenever it is another. Called once.
  void Watch(std::function<void(const RoomLeft&)> changed = nullptr);

  const sharding::ShardSlot& shard() const { return share_.shard; }
  bool is_owner() const { return share_.owner == share_.shard.index; }
  const DirectoryId& id() const { return id_; }
  const std::string& path() const { return path_; }
  // The world as what lies here sees it: few of its files are open at a time.
  host::Host host() {
    return {host_.clock,  host_.strand, files_,       host_.network,
            host_.random, host_.work,   host_.sockets};
  }
  // What each of them has of it.
  partition::Home home() {
    return {.journal = journal(),
            .room = this,
            .recoveries = &recoveries_,
            .recent = recent_,
            .index_budget = index_budget_};
  }
  const log::RecoveryTurns& recoveries() const { return recoveries_; }
  void SetFilesMax(size_t files_max) { files_.SetFilesMax(files_max); }

  bool works() const { return !disk_.fence(); }
  // Why it does not work any more.
  const std::optional<Error>& failure() const { return disk_.fence(); }
  // Gives it up; nothing is written here from now on.
  void Fail(const Error& error);

  // Of the replicas that lie here.
  HighWatermarks& high_watermarks() { return high_watermarks_; }
  // Of the compacted logs that lie here.
  compaction::Cleaner& cleaner() { return cleaner_; }

  // Whether a producer may append so much more, before anything is done. KAFKA_STORAGE_ERROR if
  // there is no room for it.
  Answer<void> AdmitAppend(uint64_t bytes);
  // Less is free than producers must leave, or than one of them needed.
  bool is_full() const { return is_full_; }
  // Less than half of that is free: followers are held back.
  bool is_scarce() const override { return is_scarce_; }
  void TakeFollowed(uint64_t bytes) override;
  // As it was measured last, and less what was admitted since; nothing before the first time.
  std::optional<uint64_t> free() const;
  uint64_t min_free() const { return min_free_; }
  // As it was told last.
  const RoomLeft& room() const { return told_; }

 private:
  // So much of what is free will be used, unless that would leave too little or nobody knows yet.
  bool Take(uint64_t bytes);
  void CountAdmitted(uint64_t bytes);
  void Measure();
  void Measured(const host::Space& space);
  void SetFull(bool is_full);
  void TellOwnerItIsFull();
  void JudgeScarcity();
  void TellRoom();

  host::Host host_;
  const std::string path_;
  const DirectoryId id_;
  const RoomConfig config_;
  const DirectoryShare share_;
  Directory* owner_ = this;
  FencedDisk disk_;
  std::unique_ptr<journal::Journal> journal_;
  // The owner creates these two for the other shards.
  std::unique_ptr<journal::JournalServer> journal_server_;
  compaction::CleanerTurns cleaner_turns_;
  log::OpenFiles files_;
  log::RecoveryTurns recoveries_;
  log::RecentRoom* const recent_;
  const std::shared_ptr<log::IndexBudget> index_budget_;
  HighWatermarks high_watermarks_;
  compaction::Cleaner cleaner_;
  std::optional<host::Space> space_;
  // Since `space_` was measured.
  uint64_t admitted_ = 0;
  uint64_t min_free_ = 0;
  bool is_measuring_ = false;
  bool is_full_ = false;
  bool is_scarce_ = false;
  std::function<void(const RoomLeft&)> changed_;
  RoomLeft told_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::broker
