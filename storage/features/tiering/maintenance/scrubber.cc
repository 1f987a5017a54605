// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/scrubber.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/metadata/tiering.h"
#include "storage/compaction/core/throttle.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/maintenance/core/schedule.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/unreadable_object.h"
#include "storage/features/tiering/tasks/verified_object.h"

namespace weir::tier {
namespace {

// A request counts as at least this much, so the rate also bounds the number of requests.
constexpr uint64_t kRequestBytesMin = 256 << 10;
constexpr int kScrubAttemptsMax = 4;
// More objects of a partition that cannot be judged mean that the store fails.
constexpr size_t kUndecidedObjectsMax = 3;

bool IsManifestKey(const std::string& key) {
  const auto parsed = ParseKey(key);
  return parsed && !parsed->base;
}

std::string DamageAdvice(const Error& error) {
  if (error.kind == Error::Kind::kUnreadable) {
    return "It is uploaded again if a replica has its records. Otherwise make it readable, or "
           "delete it from the bucket and give up its records with `weir bucket discard`";
  }
  return std::string(error.kind == Error::Kind::kNotFound
                         ? "Check that no lifecycle rule deletes objects in this bucket. "
                         : "") +
         "It is uploaded again if a replica has its records. Otherwise put it back from an earlier "
         "version or a copy of the bucket, or give up its records with `weir bucket discard`";
}

// Verifies one range of one partition.
class RangeScrub {
 public:
  struct Parts {
    TaskScope& scope;
    const MetadataSource& metadata;
    Status& status;
    ScrubStatus& progress;
    // Waits until so many more bytes may be read.
    std::function<host::Task<void>(uint64_t)> pay;
  };

  RangeScrub(const Parts& parts, const ScrubRange& range)
      : parts_(parts),
        range_(range),
        keys_{parts.metadata.image().bucket.origin, range.partition},
        position_(range.start) {}

  // Fails only if it could not decide about some object.
  host::Task<Result<void>> Run();

 private:
  struct Failure {
    ManifestEntry entry;
    Error error;
  };

  // Follows the current manifest from position_, up to the first object that it cannot verify.
  host::Task<std::optional<Failure>> Walk();
  void Report(const std::string& key, const Failure& failure);
  void ForgetRepaired();

  const Parts& parts_;
  const ScrubRange range_;
  const PartitionKeys keys_;
  Offset position_;
  std::set<std::string> reported_;
};

// An object may have been replaced and swept since its manifest was current. It is damaged only if
// it fails again, in a manifest that was current after the first failure.
host::Task<Result<void>> RangeScrub::Run() {
  std::string suspect;
  int attempts = 0;
  std::vector<Error> undecided;
  for (Offset failed_at = position_;;) {
    auto failure = co_await Walk();
    if (!failure) break;
    if (std::exchange(failed_at, position_) != position_) attempts = 0;
    const std::string key = KeyOf(keys_, failure->entry);
    failure->error = co_await DiagnoseRead(parts_.scope.store(), key, failure->error);
    Result<void> outcome = std::unexpected(failure->error);
    if (host::IsDamage(failure->error)) {
      if (key == suspect || PLANTED_BUG("tiering: the scrub reports a replaced object")) {
        Report(key, *failure);
        position_ = failure->entry.end;
        continue;
      }
      outcome = co_await parts_.scope.Await<Result<void>>(
          [&](auto done) { parts_.metadata.catch_up(std::move(done)); });
      if (outcome) suspect = key;
    }
    if (++attempts == kScrubAttemptsMax) {
      undecided.push_back(outcome ? failure->error : outcome.error());
      if (undecided.size() == kUndecidedObjectsMax || failure->entry.end <= position_) break;
      position_ = failure->entry.end;
      continue;
    }
    if (outcome) continue;
    const MaintenanceSchedule schedule(metadata::LossWindowOf(parts_.metadata.image()));
    co_await parts_.scope.Sleep(schedule.retry_delay);
  }
  if (!undecided.empty()) co_return std::unexpected(undecided.front());
  ForgetRepaired();
  co_return Result<void>();
}

host::Task<std::optional<RangeScrub::Failure>> RangeScrub::Walk() {
  const metadata::RemoteLog* remote = parts_.metadata.image().remote_logs.Find(range_.partition);
  if (remote == nullptr) co_return std::nullopt;
  position_ = std::max(position_, remote->start);
  if (position_ >= std::min(range_.end, remote->end)) co_return std::nullopt;
  const auto root = DecodeRoot(remote->root);
  if (!root) co_return Failure{{}, {Error::Kind::kInvalid, root.error().message}};
  if (!root->manifest) co_return std::nullopt;
  // What the cursor loads next: the root object, or the page that it returned last.
  ManifestEntry loading{.id = *root->manifest, .level = 1, .base = position_, .end = remote->end};
  ManifestCursor cursor(LoaderFor(parts_.scope.store(), keys_), root->manifest,
                        EndsAbove(position_));
  co_await parts_.pay(0);
  while (true) {
    const auto next = co_await cursor.NextEntry();
    if (!next) co_return Failure{loading, next.error()};
    if (!*next || (*next)->base >= range_.end) co_return std::nullopt;
    const ManifestEntry& entry = **next;
    if (entry.is_page()) {
      loading = entry;
      co_await parts_.pay(0);
      continue;
    }
    if (range_.reads_data) {
      co_await parts_.pay(entry.object_bytes());
      const auto object = co_await ReadVerifiedObject(parts_.scope.host(), keys_, entry);
      if (!object) co_return Failure{entry, object.error()};
      ++parts_.progress.checked_objects;
      parts_.progress.checked_bytes += static_cast<int64_t>(entry.object_bytes());
    }
    position_ = entry.end;
  }
}

void RangeScrub::Report(const std::string& key, const Failure& failure) {
  const metadata::Topic* topic = parts_.metadata.image().topics.Find(range_.partition.topic);
  if (topic == nullptr) return;
  const Error error{failure.error.kind, failure.error.message + ". " + DamageAdvice(failure.error)};
  if (!parts_.status.damaged.contains(key)) {
    LOG(ERROR) << "offsets " << failure.entry.base << " to " << failure.entry.end - 1
               << " of partition " << range_.partition.index << " of topic " << topic->name
               << " cannot be read from the bucket: " << error;
  }
  parts_.progress.has_found_damage = true;
  parts_.status.AddDamaged(key, {range_.partition, failure.entry.base, failure.entry.end, error});
  if (parts_.status.damaged.contains(key)) reported_.insert(key);
}

void RangeScrub::ForgetRepaired() {
  std::erase_if(parts_.status.damaged, [this](const auto& entry) {
    const auto& [key, object] = entry;
    return object.partition == range_.partition && object.start >= range_.start &&
           object.end <= range_.end && (range_.reads_data || IsManifestKey(key)) &&
           !reported_.contains(key);
  });
}

// Limits one sequence of reads to the rate that the settings give at the moment.
class ScrubPace {
 public:
  ScrubPace(TaskScope& scope, const MetadataSource& metadata, bool is_urgent)
      : scope_(scope), metadata_(metadata), is_urgent_(is_urgent) {}

  host::Task<void> Pay(uint64_t bytes) {
    const uint64_t floor = is_urgent_ ? RemoteScrubber::kOnDemandBytesPerSecond : 0;
    uint64_t rate = 0;
    while ((rate = std::max(floor, ScrubRateOf(metadata_.image()))) == 0) {
      co_await scope_.Sleep(metadata::LossWindowOf(metadata_.image()));
    }
    if (std::exchange(rate_, rate) != rate) throttle_ = compaction::Throttle(rate);
    const Instant now = scope_.host().clock.Now();
    co_await scope_.Sleep(throttle_.Take(std::max(bytes, kRequestBytesMin), now));
  }

 private:
  TaskScope& scope_;
  const MetadataSource& metadata_;
  const bool is_urgent_;
  uint64_t rate_ = 0;
  compaction::Throttle throttle_{0};
};

}  // namespace

RemoteScrubber::RemoteScrubber(host::Host host, MetadataSource metadata, Status& status,
                               std::function<void()> after_scrub_on_demand)
    : host_(host),
      metadata_(std::move(metadata)),
      status_(status),
      after_scrub_on_demand_(std::move(after_scrub_on_demand)),
      inspection_scope_(host) {}

void RemoteScrubber::StartIfDue(Duration interval) {
  if (progress().is_running || ScrubRateOf(metadata_.image()) == 0) return;
  if (started_at_ && host_.clock.Now() - *started_at_ < interval) return;
  Start(std::nullopt, false);
}

void RemoteScrubber::StartOnDemand(std::optional<TopicId> topic) { Start(topic, true); }

void RemoteScrubber::Start(std::optional<TopicId> topic, bool is_on_demand) {
  if (!topic) started_at_ = host_.clock.Now();
  progress() = {.is_running = true,
                .started_at = host_.clock.WallNow(),
                .completed_at = progress().completed_at,
                .error = std::nullopt};
  scrub_scope_ = std::make_unique<TaskScope>(host_);
  host::Spawn(ScrubAll(*scrub_scope_, topic, is_on_demand));
}

host::Task<void> RemoteScrubber::ScrubAll(TaskScope& scope, std::optional<TopicId> topic,
                                          bool is_on_demand) {
  std::vector<PartitionId> partitions;
  for (const auto& [id, remote] : metadata_.image().remote_logs) {
    if (!remote.is_empty() && (!topic || id.topic == *topic)) partitions.push_back(id);
  }
  // A restart forgets the position. A random start still reaches every partition over time.
  const uint64_t first = host_.random.Next() % std::max<size_t>(partitions.size(), 1);
  std::ranges::rotate(partitions, partitions.begin() + static_cast<ptrdiff_t>(first));
  ScrubPace pace(scope, metadata_, is_on_demand);
  const RangeScrub::Parts parts{scope, metadata_, status_, progress(),
                                std::bind_front(&ScrubPace::Pay, &pace)};
  for (const PartitionId& id : partitions) {
    RangeScrub scrub(parts, {.partition = id});
    if (auto done = co_await scrub.Run(); !done) progress().error = done.error();
  }
  progress().is_running = false;
  if (!progress().error) progress().completed_at = host_.clock.WallNow();
  if (is_on_demand) after_scrub_on_demand_();
}

void RemoteScrubber::Inspect(const ScrubRange& range) {
  if (suspects_.size() < Status::kDamagedMax) suspects_.insert(range);
  if (!std::exchange(is_inspecting_, true)) host::Spawn(InspectAll());
}

void RemoteScrubber::InspectDamaged() {
  for (const auto& [key, object] : status_.damaged) {
    Inspect({object.partition, object.start, object.end, !IsManifestKey(key)});
  }
}

host::Task<void> RemoteScrubber::InspectAll() {
  // The caller may be iterating over the status.
  co_await inspection_scope_.Sleep({});
  ScrubPace pace(inspection_scope_, metadata_, true);
  ScrubStatus uncounted;
  const RangeScrub::Parts parts{inspection_scope_, metadata_, status_, uncounted,
                                std::bind_front(&ScrubPace::Pay, &pace)};
  while (!suspects_.empty()) {
    RangeScrub scrub(parts, suspects_.extract(suspects_.begin()).value());
    // The next complete listing or scrub finds it again.
    std::ignore = co_await scrub.Run();
  }
  is_inspecting_ = false;
}

}  // namespace weir::tier
