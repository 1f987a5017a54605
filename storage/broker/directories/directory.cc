// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/directories/directory.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::broker {
namespace {

// A twentieth for small disks.
constexpr uint64_t kMinFreeShare = 20;
// A disk that was full takes appends again with an eighth more than it must keep: so that it does
// not waver.
constexpr uint64_t kRoomShare = 8;
// Of what producers must leave, followers leave a half.
constexpr uint64_t kFollowersShare = 2;
// A shard verifies one log while it reads another.
constexpr size_t kRecoveriesMin = 2;

std::string Megabytes(uint64_t bytes) {
  constexpr uint64_t kMegabyte = 1 << 20;
  if (bytes < kMegabyte) return std::to_string(bytes) + " bytes";
  return std::to_string(bytes / kMegabyte) + " MiB";
}

}  // namespace

Directory::Directory(host::Host host, host::Disk& disk, std::string path, DirectoryId id,
                     RoomConfig config, compaction::CleanerOptions cleaning,
                     Callback<void(const Error&)> failed, size_t files_max, log::RecentRoom* recent,
                     DirectoryShare share, std::shared_ptr<log::IndexBudget> index_budget)
    : host_(host),
      path_(std::move(path)),
      id_(id),
      config_(config),
      share_(share),
      disk_(disk, host.strand,
            [this, failed = std::move(failed)](const Error& error) mutable {
              host_.strand.Post(
                  lifetime_.Bind([failed = std::move(failed), error]() mutable { failed(error); }));
            }),
      files_(disk_, host.strand, files_max),
      recoveries_(host.strand,
                  std::max(kRecoveriesMin, log::RecoveryTurns::kAtATime / share.shard.count)),
      recent_(recent),
      index_budget_(std::move(index_budget)),
      high_watermarks_(this->host(), share.shard),
      cleaner_(this->host(), "", cleaning),
      timer_(host.strand, [this] { Measure(); }) {
  if (!is_owner() || shard().count == 1) return;
  cleaner_turns_ = {.runs = std::make_shared<sharding::TurnQueue>(host.strand),
                    .checkpoint = std::make_shared<sharding::TurnQueue>(host.strand)};
}

void Directory::Fail(const Error& error) {
  disk_.Fence(error);
  high_watermarks_.Unwatch();
}

// Its file stays open, whatever else is.
void Directory::OpenJournal(journal::JournalOptions options, Callback<void(Result<void>)> done) {
  CHECK(is_owner());
  CHECK(!journal_);
  options.loss_marker = journal::kLossMarkerFile;
  options.later_folder = kPartitionsFolder;
  options.may_grow = [this](uint64_t bytes) { return Take(bytes); };
  host::Host host{host_.clock,  host_.strand, disk_,        host_.network,
                  host_.random, host_.work,   host_.sockets};
  journal::OpenJournal(
      host, kJournalFile, options,
      lifetime_.Bind(
          [this, done = std::move(done)](Result<std::unique_ptr<journal::Journal>> opened) mutable {
            if (!opened) return done(std::unexpected(opened.error()));
            journal_ = std::move(*opened);
            journal_server_ = std::make_unique<journal::JournalServer>(host_.strand, *journal_);
            done({});
          }));
}

// What it reads of the owner no longer changes.
void Directory::Join(std::vector<Directory*> shards, Callback<void()> done) {
  owner_ = shards.at(share_.owner);
  std::vector<HighWatermarks*> high_watermarks;
  for (Directory* each : shards) high_watermarks.push_back(&each->high_watermarks_);
  high_watermarks_.Join(std::move(high_watermarks), &owner_->high_watermarks_);
  cleaner_.Share(shard(), owner_->cleaner_turns_);
  if (is_owner() || !owner_->journal_server_) return host_.strand.Post(std::move(done));
  owner_->journal_server_->Connect(
      host_.strand, shard(),
      lifetime_.Bind(
          [this, done = std::move(done)](std::unique_ptr<journal::Journal> remote) mutable {
            journal_ = std::move(remote);
            done();
          }));
}

void Directory::Watch(std::function<void(const RoomLeft&)> changed) {
  changed_ = std::move(changed);
  Measure();
}

void Directory::TellRoom() {
  const RoomLeft left{space_->total, *free(), min_free_, is_full_, space_->file_system};
  if (std::exchange(told_, left) != left && changed_) changed_(left);
}

// A shard cannot see what the others admit. So it measures again as soon as it has used half of its
// part of the space above the reserve.
void Directory::CountAdmitted(uint64_t bytes) {
  admitted_ += bytes;
  if (shard().count == 1 || space_->free <= min_free_ / kFollowersShare) return;
  const uint64_t kept = space_->free > min_free_ ? min_free_ : min_free_ / kFollowersShare;
  if (admitted_ > (space_->free - kept) / shard().count / 2) Measure();
}

void Directory::Measure() {
  if (!works() || std::exchange(is_measuring_, true)) return;
  const uint64_t before = admitted_;
  disk_.Measure(lifetime_.Bind([this, before](Result<host::Space> space) {
    is_measuring_ = false;
    if (space) {
      // What was admitted while it was measured may or may not be in the figure.
      admitted_ -= before;
      Measured(*space);
    } else {
      LOG(WARNING) << "cannot tell how much room is left in " << path_ << ": " << space.error();
    }
    timer_.Set(host_.clock.Now() + config_.measured_every);
  }));
}

void Directory::Measured(const host::Space& space) {
  space_ = space;
  min_free_ = config_.min_free.value_or(std::min(space.total / kMinFreeShare, kMinFreeMost));
  SetFull(*free() < min_free_ + (is_full_ ? min_free_ / kRoomShare : 0));
  if (is_full_) TellOwnerItIsFull();
  JudgeScarcity();
  TellRoom();
}

void Directory::JudgeScarcity() {
  const uint64_t kept = min_free_ / kFollowersShare;
  const bool is_scarce = *free() < kept + (is_scarce_ ? kept / kRoomShare : 0);
  if (std::exchange(is_scarce_, is_scarce) == is_scarce || !is_owner()) return;
  if (is_scarce_) {
    LOG(ERROR) << "data folder " << path_ << " is all but used up: " << Megabytes(*free())
               << " are free, and what is led elsewhere is not followed there until there are "
               << Megabytes(kept + kept / kRoomShare) << "; expired records are still deleted";
  } else {
    LOG(INFO) << "data folder " << path_ << " has room for followers again: " << Megabytes(*free());
  }
}

void Directory::TakeFollowed(uint64_t bytes) {
  if (!space_) return;
  CountAdmitted(bytes);
  JudgeScarcity();
}

// It takes more space to stop being full than to stay not full, so the owner's own measurements
// may never show what this shard has found.
void Directory::TellOwnerItIsFull() {
  if (owner_ == this) return;
  owner_->host_.strand.Post([owner = owner_] {
    if (owner->space_) owner->SetFull(true);
  });
}

void Directory::SetFull(bool is_full) {
  if (std::exchange(is_full_, is_full) == is_full || !is_owner()) return;
  if (is_full_) {
    LOG(ERROR) << "data folder " << path_ << " is full: " << Megabytes(*free()) << " of "
               << Megabytes(space_->total) << " are free, and " << Megabytes(min_free_)
               << " are kept: producers are refused until there is more";
  } else {
    LOG(INFO) << "data folder " << path_ << " has room again: " << Megabytes(*free());
  }
  TellRoom();
}

std::optional<uint64_t> Directory::free() const {
  if (!space_) return std::nullopt;
  return space_->free - std::min(space_->free, admitted_);
}

bool Directory::Take(uint64_t bytes) {
  if (!space_ || is_full_ || *free() < min_free_ || *free() - min_free_ < bytes) return false;
  CountAdmitted(bytes);
  return true;
}

Answer<void> Directory::AdmitAppend(uint64_t bytes) {
  if (!space_ || Take(bytes)) return {};
  const uint64_t left = *free();
  const uint64_t needed = min_free_ + (is_full_ ? min_free_ / kRoomShare : bytes);
  // From the first that does not fit, nothing does: or small ones would pass large ones for ever.
  if (!is_full_) TellOwnerItIsFull();
  SetFull(true);
  return Refuse(ErrorCode::kKafkaStorageError,
                "no space left in the data directory of this replica: " + Megabytes(left) +
                    " are free and " + Megabytes(needed) +
                    " needed; reads continue, and writes resume when space is freed");
}

}  // namespace weir::broker
