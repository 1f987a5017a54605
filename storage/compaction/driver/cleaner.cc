// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/driver/cleaner.h"

#include <glog/logging.h>

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "common/identity/checksummed_file.h"

namespace weir::compaction {
namespace {

// Somebody has to make room first, or to mend what is damaged.
constexpr int kPausesAfterFailure = 8;
constexpr Duration kBackoffMax = std::chrono::hours(1);
constexpr int kLookedAtPerTurn = 500;

// Replaces the entries of `shard` in the file, and keeps those of the other shards.
host::Task<Result<void>> MergeEnds(host::Disk* disk, std::string path, sharding::ShardSlot shard,
                                   CleanEnds ends) {
  if (shard.count > 1) {
    auto read = co_await identity::ReadChecksummedFile(disk, path);
    // The write must go ahead if the read failed, because it may lower an entry. A log that loses
    // its entry is only compacted again.
    const auto stored = read ? DecodeCleanEnds(*read) : std::nullopt;
    for (const auto& entry : stored.value_or(CleanEnds())) {
      if (!shard.Owns(entry.first)) ends.insert(entry);
    }
  }
  co_return co_await identity::ReplaceChecksummedFile(disk, std::move(path), EncodeCleanEnds(ends));
}

}  // namespace

Cleaner::Cleaner(host::Host host, std::string folder, CleanerOptions options)
    : host_(host),
      path_((folder.empty() ? folder : folder + "/") + std::string(kCleanEndsName)),
      options_(options),
      throttle_(std::make_shared<Throttle>(options.bytes_per_second)),
      timer_(host.strand, [this] { Look(); }) {}

Cleaner::~Cleaner() {
  if (running_) running_->stop->is_asked = true;
}

void Cleaner::Share(sharding::ShardSlot shard, CleanerTurns turns) {
  CHECK(!is_loading_);
  shard_ = shard;
  turns_ = std::move(turns);
  // A replica that opens asks how far it was compacted.
  Load();
}

void Cleaner::Load() {
  if (std::exchange(is_loading_, true)) return;
  host::Spawn(identity::ReadChecksummedFile(&host_.disk, path_),
              Callback<void(Result<std::string>)>(lifetime_.Bind([this](Result<std::string> read) {
                Loaded(std::move(read));
                is_loaded_ = true;
                Look();
              })));
}

void Cleaner::Loaded(Result<std::string> read) {
  if (!read && read.error().kind == Error::Kind::kNotFound) return;
  auto ends = read ? DecodeCleanEnds(*read) : std::nullopt;
  if (!ends) {
    LOG(WARNING) << path_ << " cannot be read, and compacted logs are cleaned from their starts: "
                 << (read ? "it is damaged" : read.error().message);
    return;
  }
  clean_ends_ = std::move(*ends);
  std::erase_if(clean_ends_, [this](const auto& entry) { return !shard_.Owns(entry.first); });
  for (const auto& [id, end] : cut_before_loaded_) LowerTo(id, end);
  cut_before_loaded_.clear();
}

void Cleaner::Enter(const PartitionId& id, CleanableLog* log, const CompactionConfig& config) {
  Entered& entered = logs_[id];
  if (entered.log != log) {
    entered = Entered{.log = log};
    failures_.erase(id);
  }
  entered.config = config;
  Load();
  Look();
}

void Cleaner::Leave(const PartitionId& id) {
  StopRun(id);
  logs_.erase(id);
  failures_.erase(id);
}

void Cleaner::Cut(const PartitionId& id, Offset end) {
  StopRun(id);
  if (is_loaded_) return LowerTo(id, end);
  auto [cut, is_new] = cut_before_loaded_.emplace(id, end);
  cut->second = std::min(cut->second, end);
}

void Cleaner::LowerTo(const PartitionId& id, Offset end) {
  auto clean = clean_ends_.find(id);
  if (clean == clean_ends_.end() || clean->second <= end) return;
  clean->second = end;
  SaveSoon();
}

void Cleaner::Forget(const PartitionId& id) {
  Leave(id);
  if (clean_ends_.erase(id) > 0) SaveSoon();
}

std::optional<Error> Cleaner::WhyNotClean(const PartitionId& id) const {
  auto failure = failures_.find(id);
  return failure == failures_.end() ? std::nullopt : std::optional(failure->second);
}

std::optional<Offset> Cleaner::CleanEnd(const PartitionId& id) const {
  auto clean = clean_ends_.find(id);
  return clean == clean_ends_.end() ? std::nullopt : std::optional(clean->second);
}

std::optional<PartitionId> Cleaner::running() const {
  return running_ ? std::optional(running_->id) : std::nullopt;
}

void Cleaner::StopRun(const PartitionId& id) {
  if (running_ && running_->id == id) running_->stop->is_asked = true;
}

void Cleaner::Look() {
  timer_.Set(logs_.empty() ? Instant::Never() : host_.clock.Now() + options_.pause);
  // Many logs enter at once, and each of them asks.
  if (!is_loaded_ || running_ || std::exchange(is_looking_, true)) return;
  host_.strand.Post(lifetime_.Bind([this] { LookAtSome(); }));
}

// There may be thousands: a turn of the strand looks at some of them.
void Cleaner::LookAtSome() {
  auto at = looked_at_ ? logs_.upper_bound(*looked_at_) : logs_.begin();
  for (int i = 0; i < kLookedAtPerTurn && at != logs_.end(); ++i, ++at) {
    looked_at_ = at->first;
    if (Entered& entered = at->second; entered.awaits_repair && !entered.log->awaits_repair()) {
      entered = {.log = entered.log, .config = entered.config};
    }
    auto candidate = CandidateOf(at->first, at->second);
    if (!candidate) {
      // No run will follow that could clear the failure, as when retention has deleted the records.
      if (host_.clock.Now() >= at->second.not_before) failures_.erase(at->first);
      continue;
    }
    const Candidate both[] = {picked_.value_or(*candidate), *candidate};
    picked_ = *PickNext(both);
  }
  if (at != logs_.end()) return host_.strand.Post(lifetime_.Bind([this] { LookAtSome(); }));
  looked_at_.reset();
  auto picked = std::exchange(picked_, std::nullopt);
  if (!picked) {
    is_looking_ = false;
    return;
  }
  auto begin = lifetime_.Bind([this, id = picked->partition](sharding::TurnQueue::Turn turn) {
    is_looking_ = false;
    BeginIfDue(id, std::move(turn));
  });
  if (!turns_.runs) return begin(nullptr);
  turns_.runs->Request(host_.strand, std::move(begin));
}

// It may have left meanwhile, and another log be there in its place.
void Cleaner::BeginIfDue(const PartitionId& id, sharding::TurnQueue::Turn turn) {
  auto entered = logs_.find(id);
  if (entered == logs_.end()) return;
  if (auto candidate = CandidateOf(id, entered->second)) Begin(*candidate, std::move(turn));
}

// Nothing where the log is not due.
std::optional<Candidate> Cleaner::CandidateOf(const PartitionId& id, const Entered& entered) const {
  if (host_.clock.Now() < entered.not_before) return std::nullopt;
  LogExtent extent{.start = entered.log->start(),
                   .end = entered.log->end(),
                   .stable_end = entered.log->stable_end(),
                   .clean_end = CleanEnd(id),
                   .closed = entered.log->Closed()};
  Cleanable cleanable = FindCleanable(extent, entered.config, entered.log->now());
  if (!cleanable.is_due(entered.config)) return std::nullopt;
  return Candidate{id, cleanable, entered.config};
}

void Cleaner::Begin(const Candidate& candidate, sharding::TurnQueue::Turn turn) {
  auto stop = std::make_shared<RunStop>();
  running_ = Running{candidate.partition, stop, std::move(turn)};
  host::Spawn(CleanLog(host_, logs_.at(candidate.partition).log, candidate.cleanable,
                       candidate.config, options_.run, throttle_, stop),
              Callback<void(Result<RunReport>)>(
                  lifetime_.Bind([this, id = candidate.partition, stop](Result<RunReport> report) {
                    running_.reset();
                    // Where it was stopped, the log is not the one any more that it was.
                    if (!stop->is_asked) Ended(id, report);
                    Look();
                  })));
}

void Cleaner::Ended(const PartitionId& id, const Result<RunReport>& report) {
  Entered& entered = logs_.at(id);
  if (!report) return Failed(id, entered, report.error());
  failures_.erase(id);
  entered.backoff = {};
  ++totals_.runs;
  totals_.bytes_before += report->bytes_before;
  totals_.bytes_after += report->bytes_after;
  // What cannot be judged yet is in its way.
  if (report->bytes_before == 0) entered.not_before = host_.clock.Now() + options_.pause;
  VLOG(1) << "cleaned " << id << " up to offset " << report->clean_end << ": "
          << report->records_before << " records, " << report->bytes_before << " bytes became "
          << report->records_after << ", " << report->bytes_after << "; " << report->keys
          << " keys in a map of " << report->map_bytes << " bytes";
  if (report->unreadable > 0) {
    LOG(WARNING) << id << " holds " << report->unreadable << " batches whose records nobody can "
                 << "read; compaction keeps them as they are";
  }
  clean_ends_[id] = report->clean_end;
  SaveSoon();
}

void Cleaner::Failed(const PartitionId& id, Entered& entered, const Error& error) {
  ++totals_.failed;
  if (error.kind == Error::Kind::kUnavailable) {
    VLOG(1) << "cleaning " << id << " is put off: " << error;
    entered.not_before = host_.clock.Now() + options_.pause;
    return;
  }
  const Duration least = options_.pause * kPausesAfterFailure;
  // What was read for nothing is read again; room is asked for before.
  const bool is_full = error.kind == Error::Kind::kFull;
  entered.backoff =
      is_full ? least : std::clamp(entered.backoff * 2, least, std::max(least, kBackoffMax));
  entered.not_before = host_.clock.Now() + entered.backoff;
  entered.awaits_repair = entered.log->awaits_repair();
  const std::optional<Error> previous = WhyNotClean(id);
  failures_.insert_or_assign(id, error);
  if (previous && previous->message == error.message) return;
  LOG(ERROR) << "cannot clean " << id << ", which grows until that has changed: " << error;
}

// One write at a time; what changes meanwhile goes with the next.
void Cleaner::SaveSoon() {
  has_unsaved_ = true;
  if (is_saving_) return;
  is_saving_ = true;
  if (!turns_.checkpoint) return Save(nullptr);
  turns_.checkpoint->Request(host_.strand, lifetime_.Bind(std::bind_front(&Cleaner::Save, this)));
}

void Cleaner::Save(sharding::TurnQueue::Turn turn) {
  has_unsaved_ = false;
  host::Spawn(MergeEnds(&host_.disk, path_, shard_, clean_ends_),
              Callback<void(Result<void>)>(
                  lifetime_.Bind([this, turn = std::move(turn)](Result<void> wrote) {
                    is_saving_ = false;
                    // What is clean is then cleaned again: that costs work, and no record.
                    if (!wrote) LOG(ERROR) << "cannot write down what is clean: " << wrote.error();
                    if (has_unsaved_) SaveSoon();
                  })));
}

}  // namespace weir::compaction
