// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/partitions.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror.h"
#include "common/metadata/origin_mirror.h"
#include "storage/broker/replicas/partition_state.h"

namespace weir::broker {
namespace {

constexpr int kReconciledPerTurn = 200;
// A turn takes about this many results from the disk. Openings that start faster than that pile up
// half done, each with its memory, and delay every other result.
constexpr int kOpenedPerTurn = 32;

// Each log is asked so often what is to be deleted, some of them at a time.
constexpr int kUpkeepTurns = 10;
constexpr Duration kUpkeepTurn = std::chrono::seconds(1);

// With many logs a turn is divided, so that none of its steps holds the event loop for long.
int UpkeepSteps(size_t logs) { return std::clamp(static_cast<int>(logs / 2000), 1, 10); }

// While replicas are being opened, it is said so often how far that is.
constexpr Duration kOpeningToldEvery = std::chrono::seconds(5);

constexpr Duration kHandoversPolledEvery = std::chrono::milliseconds(10);

// Twice the reserve, because the files of deleted segments stay for file.delete.delay.ms.
bool IsShortOfSpace(const Directory& directory) {
  const std::optional<uint64_t> free = directory.free();
  return directory.is_full() || (free && *free / 2 < directory.min_free());
}

bool HasLeader(const partition::Partition& replica) {
  return replica.state().assignment.leader != kNoNode;
}

}  // namespace

Partitions::Partitions(host::Host host, const host::AgreedClock& clock, NodeId self,
                       std::vector<Directory*> directories, partition::PartitionHooks* hooks,
                       partition::FollowerStreams* streams, Callback<void()> settled,
                       FailedReplicas::Tell tell_failed)
    : host_(host),
      clock_(clock),
      hooks_(hooks),
      streams_(streams),
      settled_(std::move(settled)),
      kept_(self, std::move(directories)),
      folders_(host, kept_,
               [this](std::set<PartitionId> free) {
                 touched_.merge(free);
                 ReconcileMore();
               }),
      compacted_(host.strand, clock, kept_),
      failed_(host, kept_, std::move(tell_failed),
              {.open_again = [this](const PartitionId& id) { OpenAnew(id); },
               .begin_anew = [this](const PartitionId& id) { Drop(id); }}),
      reconcile_more_(host.strand, [this] { ReconcileMore(); }) {}

Partitions::~Partitions() { host_.strand.Cancel(upkeep_timer_); }

void Partitions::ArmUpkeep() {
  const Duration step = kUpkeepTurn / UpkeepSteps(kept_.here().size());
  upkeep_timer_ =
      host_.strand.RunAt(host_.clock.Now() + step, lifetime_.Bind([this] { UpkeepSome(); }));
}

void Partitions::UpkeepSome() {
  const KeptReplicas::ById& here = kept_.here();
  auto at = looked_after_ ? here.upper_bound(*looked_after_) : here.begin();
  for (size_t left = here.size() / kUpkeepTurns / UpkeepSteps(here.size()) + 1; left > 0; --left) {
    if (at == here.end()) break;
    if (IsShortOfSpace(*at->second.directory)) at->second.partition->DeleteUploaded();
    at->second.partition->Upkeep(clock_.AgreedNow());
    compacted_.Follow(at->first);
    looked_after_ = at->first;
    ++at;
  }
  if (at == here.end()) looked_after_.reset();
  TellOpening();
  ArmUpkeep();
}

// After a crash it may take a while, and whoever waits is to see that it goes on.
void Partitions::TellOpening() {
  const Instant now = host_.clock.Now();
  if (now < opening_told_at_ + kOpeningToldEvery) return;
  opening_told_at_ = now;
  if (all_open()) return;
  const auto open = std::ranges::count_if(kept_.here(), [](const auto& each) {
    return each.second.partition->is_open() || each.second.partition->failure();
  });
  uint64_t scanned = 0;
  for (const Directory* directory : kept_.directories()) {
    scanned += directory->recoveries().scanned_bytes();
  }
  const auto unseen = std::ranges::count_if(touched_, [this](const PartitionId& id) {
    return !Find(id) && !to_open_.contains(id) && kept_.HomeOf(id);
  });
  const size_t total = size() + to_open_.size() + static_cast<size_t>(unseen);
  if (std::cmp_equal(open, total)) return;
  LOG(INFO) << open << " of " << total << " replicas are open; " << (scanned >> 20)
            << " MiB of records that were not closed well have been read";
}

void Partitions::Publish(const metadata::Image& before, const metadata::Image& after) {
  kept_.Learn(after);
  if (!std::exchange(published_, true)) {
    opening_told_at_ = host_.clock.Now();
    ArmUpkeep();
    for (const auto& [id, record] : after.partitions) {
      if (!record.ReplicaOn(kept_.self())) continue;
      touched_.insert(touched_.end(), id);
      Directory* home = kept_.HomeOf(id);
      if (home != nullptr && has_crashed_) crashed_.insert(crashed_.end(), id);
    }
    for (Directory* directory : kept_.directories()) folders_.RemoveStrays(*directory);
  } else {
    touched_.merge(TouchedBy(before, after));
  }
  ReconcileSome();
}

// A turn of the strand opens no more than it may take: what is served here goes on meanwhile, and
// the controller hears that this node lives.
void Partitions::ReconcileSome() {
  for (int i = 0; i < kReconciledPerTurn && !touched_.empty(); ++i) {
    const PartitionId id = touched_.extract(touched_.begin()).value();
    if (!Find(id) && kept_.HomeOf(id)) {
      to_open_.insert(to_open_.end(), id);
    } else {
      Reconcile(id);
    }
  }
  for (int i = 0; i < kOpenedPerTurn && !to_open_.empty(); ++i) {
    Reconcile(to_open_.extract(to_open_.begin()).value());
  }
  if (!is_reconciled()) reconcile_more_.Ask();
}

void Partitions::ReconcileMore() {
  ReconcileSome();
  if (is_reconciled()) settled_();
}

// A node's registration is part of what each of its replicas' partners know of it, and a topic's
// config of what each of its partitions does.
std::set<PartitionId> Partitions::TouchedBy(const metadata::Image& before,
                                            const metadata::Image& after) const {
  std::set<PartitionId> touched;
  decltype(after.partitions)::Diff(
      before.partitions, after.partitions,
      [&](const PartitionId& id, const auto&...) { touched.insert(touched.end(), id); });
  decltype(after.remote_logs)::Diff(
      before.remote_logs, after.remote_logs,
      [&](const PartitionId& id, const auto&...) { touched.insert(id); });
  decltype(after.mirrored_partitions)::Diff(
      before.mirrored_partitions, after.mirrored_partitions,
      [&](const PartitionId& id, const auto&...) { touched.insert(id); });
  const auto touch_topic = [&](const TopicId& topic, const auto&...) {
    auto at = kept_.here().lower_bound({topic, PartitionIndex(0)});
    for (; at != kept_.here().end() && at->first.topic == topic; ++at) touched.insert(at->first);
  };
  decltype(after.mirrored_topics)::Diff(before.mirrored_topics, after.mirrored_topics, touch_topic);
  bool touches_all = before.nodes != after.nodes;
  auto touch_config = [&](const metadata::ConfigKey& key, const auto&...) {
    touches_all = touches_all || key.scope == metadata::ConfigScope::kCluster;
    auto topic = TopicId::Parse(key.resource);
    if (key.scope == metadata::ConfigScope::kTopic && topic) touch_topic(*topic);
  };
  decltype(after.configs)::Diff(before.configs, after.configs, touch_config);
  if (touches_all) {
    for (const auto& [id, held] : kept_.here()) touched.insert(id);
  }
  return touched;
}

bool Partitions::IsPaused(const PartitionId& id) const {
  const ReplicaMove* move = kept_.MoveOf(id);
  return move && move->is_paused;
}

bool Partitions::CanHandOver(NodeId leader) const {
  const metadata::Node* node = kept_.image().nodes.Find(leader);
  return node && node->state != metadata::NodeState::kFenced && !node->is_isolated;
}

partition::Handover::Target Partitions::HandoverTo(const partition::Partition& replica,
                                                   std::span<const metadata::Partition> delayed) {
  const partition::PartitionState& state = replica.state();
  const NodeId leader = state.assignment.leader;
  if (delayed.empty() || !CanHandOver(leader)) return {};
  if (delayed.front().leader == leader) {
    // Any of them may be elected during the pause.
    const std::set<NodeId> isr(delayed.back().isr.begin(), delayed.back().isr.end());
    if (replica.leads() && IsPaused(replica.id())) return {isr, isr};
    const metadata::TopicConfig& config = kept_.ConfigOf(replica.id().topic);
    const bool reopens =
        config.is_compacted != state.log.compacted ||
        (config.durability == metadata::Durability::kFlush) != state.assignment.flush;
    if (!replica.leads() || !reopens) return {};
  }
  partition::Handover::Target target;
  for (const metadata::Partition& record : delayed) target.successors.insert(record.leader);
  target.isr = target.successors;
  target.isr.insert(delayed.back().isr.begin(), delayed.back().isr.end());
  return target;
}

std::vector<metadata::Partition> Partitions::TakeDelayed(const PartitionId& id) {
  std::vector<metadata::Partition> delayed;
  if (const auto earlier = delayed_.extract(id)) delayed = std::move(earlier.mapped());
  const metadata::Partition* latest = kept_.image().partitions.Find(id);
  if (!latest || latest->leader == kNoNode) return {};
  // A successor that was replaced for its disk may never catch up.
  std::erase_if(delayed, [this](const metadata::Partition& record) {
    return !CanHandOver(record.leader) ||
           kept_.image()
               .nodes.Find(record.leader)
               ->IsDegraded(record.ReplicaOn(record.leader)->directory);
  });
  if (!delayed.empty() && delayed.back().leader == latest->leader) delayed.pop_back();
  // A leader that is replaced need not resume its epoch after reopening or moving its log.
  if (!delayed.empty() && delayed.front().leader == kept_.self()) {
    const partition::Partition* here = Find(id);
    if (!here || !HasLeader(*here) || here->state().assignment.leader == kept_.self()) {
      delayed.erase(delayed.begin());
    }
  }
  delayed.push_back(*latest);
  return delayed;
}

// No working leader is skipped: it may have acknowledged records, or be the only one that got them.
bool Partitions::AwaitsHandover(const KeptReplica& held) {
  partition::Partition& here = *held.partition;
  const PartitionId id = here.id();
  std::vector<metadata::Partition> delayed = TakeDelayed(id);
  if (delayed.empty()) {
    here.handover().Cancel();
    return false;
  }
  while (!here.handover().Delays(HandoverTo(here, delayed), [this, id] { Reconcile(id); })) {
    if (!delayed.front().ReplicaOn(kept_.self())) return false;
    if (IsPaused(id)) {
      // It goes on from this record after the pause, in whichever directory it is then.
      if (HasLeader(here)) Apply(here, *held.directory, delayed.front());
      delayed_[id] = std::move(delayed);
      return held.directory == kept_.HomeOf(id);
    }
    if (delayed.size() == 1) return false;
    Apply(here, *held.directory, delayed.front());
    delayed.erase(delayed.begin());
  }
  delayed_[id] = std::move(delayed);
  return true;
}

void Partitions::Reconcile(const PartitionId& id, Offset known_high_watermark) {
  Directory* home = kept_.HomeOf(id);
  const KeptReplica* held = kept_.Find(id);
  if (!held && delayed_.contains(id)) {
    auto delayed = TakeDelayed(id);
    if (home && home->works()) delayed_[id] = std::move(delayed);
  }
  if (held && AwaitsHandover(*held)) return;
  if (held && held->directory != home) return Drop(id);
  if (!home || kept_.leaving().contains(id) || folders_.MustWait(id, *home)) return;
  // Nothing begins where nothing can be kept.
  if (!held && !home->works()) return;
  const ReplicaMove* move = kept_.MoveOf(id);
  if (!held && move && move->target == home) return;
  partition::Partition& here = held ? *held->partition : Open(id, *home, known_high_watermark);
  if (!held && !IsPaused(id) && delayed_.contains(id) && AwaitsHandover(*kept_.Find(id))) return;
  Apply(here, *home, *kept_.image().partitions.Find(id));
}

void Partitions::Apply(partition::Partition& here, const Directory& home,
                       const metadata::Partition& record) {
  const PartitionId id = here.id();
  const metadata::TopicConfig& config = kept_.ConfigOf(id.topic);
  partition::PartitionState state = StateOf(kept_.image(), record, config);
  // The cleaner must not go on removing what the topic's new settings keep.
  if (!state.log.compacted) compacted_.Release(id);
  if (state.log.compacted && here.settled_log()) compacted_.Follow(id);
  state.local_directory = home.id();
  if (awaits_all_followers_ && state.follower_wait > Duration()) {
    state.follower_wait = std::chrono::hours(1);
  }
  state.may_be_replaced = cut_off_since_ && !record.eligible_leaders.empty();
  if (IsPaused(id)) state.assignment.leader = kNoNode;
  if (const metadata::RemoteLog* remote = kept_.image().remote_logs.Find(id)) {
    const auto& known = here.state().remote_log;
    state.remote_log =
        known && *known == *remote ? known : std::make_shared<const metadata::RemoteLog>(*remote);
    if (read_root_ != nullptr) read_root_(state);
  }
  state.is_mirrored = kept_.image().IsMirrored(id.topic);
  state.was_mirrored = !metadata::OriginMirrorOf(kept_.image(), id.topic).empty();
  if (const auto* mirrored = kept_.image().mirrored_partitions.Find(id)) {
    state.truncate_to = mirrored->truncate_to;
  }
  // Each leader finds in its own log where the copy ends, and what earlier ones have aborted.
  const auto* copy = kept_.image().mirrored_topics.Find(id.topic);
  if (copy && copy->phase == metadata::MirrorPhase::kSealing) {
    state.local_retention = state.log.retention = {};
  }
  const bool is_rebalancing = metadata::IsRebalancing(kept_.image(), id);
  state.throttled_as_leader =
      is_rebalancing || config.throttled_leaders.Has(id.index, kept_.self());
  state.throttled_as_follower =
      is_rebalancing || config.throttled_followers.Has(id.index, kept_.self());
  state.assignment.is_throttled = state.throttled_as_leader;
  if (state.throttled_as_leader || state.throttled_as_follower) {
    throttled_.insert(id);
  } else {
    throttled_.erase(id);
  }
  here.Apply(std::move(state));
  if (here.must_download()) compacted_.Follow(id);
}

partition::Partition& Partitions::Open(const PartitionId& id, Directory& home,
                                       Offset known_high_watermark) {
  opening_.insert(opening_.end(), id);
  partition::Home shared = home.home();
  shared.tier = tier_;
  shared.has_crashed = crashed_.erase(id) > 0;
  shared.has_page_cache = has_page_cache_ || !shared.has_crashed;
  // Only committed records are compacted, and the checkpoint of high watermarks may be older.
  known_high_watermark =
      std::max(known_high_watermark, home.cleaner().CleanEnd(id).value_or(Offset(0)));
  auto opened = std::make_unique<partition::Partition>(
      home.host(), id, kept_.self(), ReplicaFolders::PathOf(id), hooks_, streams_,
      replica::ReplicaConfig{}, std::max(known_high_watermark, home.high_watermarks().Of(id)),
      shared);
  return kept_.Add(id, {&home, std::move(opened)});
}

bool Partitions::HasUnopenedCrashedLog() const {
  if (!published_) return has_crashed_;
  return std::ranges::any_of(crashed_, [this](const PartitionId& id) {
    const Directory* home = kept_.HomeOf(id);
    return home != nullptr && home->works();
  });
}

partition::Partition& Partitions::Leave(const PartitionId& id) {
  if (!Find(id)->is_sure() && kept_.HomeOf(id)) crashed_.insert(id);
  return kept_.Leave(id);
}

void Partitions::Drop(const PartitionId& id) {
  suspecting_.erase(id);
  failed_.Forget(id);
  throttled_.erase(id);
  compacted_.Release(id);
  kept_.Find(id)->directory->cleaner().Forget(id);
  const ReplicaMove* move = kept_.MoveOf(id);
  const bool has_moved = move && move->is_paused && move->target == kept_.HomeOf(id);
  if (!has_moved) delayed_.erase(id);
  const Offset shown = has_moved ? Find(id)->high_watermark_to_save() : Offset(0);
  Leave(id).Close(lifetime_.Bind([this, id, shown](Result<void> closed) {
    if (!closed) LOG(WARNING) << "closing " << id << " to remove it: " << closed.error();
    folders_.Remove(id, kept_.Closed(id), [this, id, shown] {
      kept_.Gone(id);
      Reconcile(id, shown);
    });
  }));
}

void Partitions::OpenAnew(const PartitionId& id) {
  delayed_.erase(id);
  const Offset high_watermark = kept_.Find(id)->partition->high_watermark_to_save();
  compacted_.Release(id);
  Leave(id).Close(lifetime_.Bind([this, id, high_watermark](const Result<void>&) {
    kept_.Gone(id);
    // What was shown is shown again.
    Reconcile(id, high_watermark);
  }));
}

void Partitions::SetMove(const PartitionId& id, std::optional<ReplicaMove> move) {
  kept_.SetMove(id, move);
  if (move) compacted_.Release(id);
  Reconcile(id);
}

Directory* Partitions::DirectoryOf(const PartitionId& id) const {
  const KeptReplica* held = kept_.Find(id);
  return held ? held->directory : nullptr;
}

void Partitions::DirectoryFailed(const Directory& directory, const Error& error) {
  for (const auto& [id, held] : kept_.here()) {
    if (held.directory != &directory) continue;
    failed_.Forget(id);
    compacted_.Release(id);
    held.partition->Fail(error);
  }
}

Answer<void> Partitions::AdmitAppend(const PartitionId& id, uint64_t bytes) const {
  const metadata::Topic* topic = kept_.image().topics.Find(id.topic);
  if (topic && metadata::IsInternalTopic(topic->name)) {
    return Refuse(ErrorCode::kInvalidTopicException,
                  "only coordinators write to " + topic->name + ": choose another topic");
  }
  Directory* directory = DirectoryOf(id);
  return directory ? directory->AdmitAppend(bytes) : Answer<void>();
}

Answer<void> Partitions::AdmitDelete(const PartitionId& id) const {
  if (metadata::TopicConfigOf(kept_.image(), id.topic).is_deleted_by_age) return {};
  return Refuse(
      ErrorCode::kPolicyViolation,
      "records cannot be deleted from this topic: its cleanup.policy must include delete");
}

partition::Partition* Partitions::Find(const PartitionId& id) const {
  const KeptReplica* held = kept_.Find(id);
  return held ? held->partition.get() : nullptr;
}

partition::Partition* Partitions::FirstIn(const Directory& directory, const PartitionId& from,
                                          Bound bound) const {
  const KeptReplicas::ById& here = kept_.here();
  auto at = bound == Bound::kFrom ? here.lower_bound(from) : here.upper_bound(from);
  while (at != here.end() && at->second.directory != &directory) ++at;
  return at == here.end() ? nullptr : at->second.partition.get();
}

bool Partitions::all_open() {
  if (!published_ || !is_reconciled() || folders_.has_waiting()) return false;
  while (!opening_.empty()) {
    const partition::Partition* first = Find(*opening_.begin());
    if (first && !first->is_open() && !first->failure()) return false;
    opening_.erase(opening_.begin());
  }
  return true;
}

OffsetCheckpoint Partitions::HighWatermarksIn(const Directory& directory) const {
  OffsetCheckpoint all;
  for (const auto& [id, held] : kept_.here()) {
    if (held.directory != &directory) continue;
    all.emplace_hint(all.end(), id, held.partition->high_watermark_to_save());
  }
  return all;
}

void Partitions::SessionRenewed() {
  for (auto& [id, held] : kept_.here()) held.partition->SessionRenewed();
}

std::string Partitions::RackOf(NodeId node) const {
  const metadata::Node* known = kept_.image().nodes.Find(node);
  return known ? known->rack : "";
}

Refusal Partitions::WhyNotHere(const PartitionId& id) const {
  const metadata::Topic* topic = kept_.image().topics.Find(id.topic);
  if (!topic) {
    return {ErrorCode::kUnknownTopicId, "no topic has the id " + id.topic.ToString() +
                                            "; it may have been deleted: locate it "
                                            "by name"};
  }
  if (!kept_.image().partitions.Find(id)) {
    return {ErrorCode::kUnknownTopicOrPartition,
            "topic " + topic->name + " has " +
                std::to_string(kept_.image().PartitionCount(id.topic)) +
                " partitions, numbered from 0; there is no partition " +
                std::to_string(id.index.value())};
  }
  return WhyNotLed(id);
}

Refusal Partitions::WhyNotLed(const PartitionId& id) const {
  const metadata::Partition* record = kept_.image().partitions.Find(id);
  if (!record || record->leader == kNoNode) {
    return {ErrorCode::kNotLeaderOrFollower, "this partition has no leader now; try again"};
  }
  if (record->leader == kept_.self()) {
    const Directory* home = kept_.HomeOf(id);
    const partition::Partition* here = Find(id);
    if (!home || !home->works() || (here && here->failure())) {
      return {ErrorCode::kKafkaStorageError,
              "the disk under this replica failed: " +
                  (here && here->failure()  ? here->failure()->message
                   : home && !home->works() ? home->failure()->message
                                            : "its data directory is missing")};
    }
    return {ErrorCode::kNotLeaderOrFollower,
            "this node is about to lead the partition, and is opening it; try again"};
  }
  return {ErrorCode::kNotLeaderOrFollower,
          "node " + std::to_string(record->leader.value()) + " leads this partition, not node " +
              std::to_string(kept_.self().value()) + ": locate it again"};
}

std::vector<PartitionId> Partitions::SlowHandovers() const {
  std::vector<PartitionId> slow;
  for (const auto& [id, records] : delayed_) {
    partition::Partition* here = Find(id);
    if (here != nullptr && here->handover().is_slow()) slow.push_back(id);
  }
  return slow;
}

std::map<PartitionId, Offset> Partitions::SuspectedLosses() const {
  std::map<PartitionId, Offset> losses;
  for (const PartitionId& id : suspecting_) {
    const partition::Partition* here = Find(id);
    if (const auto loss = here ? here->suspected_loss() : std::nullopt) losses.emplace(id, *loss);
  }
  return losses;
}

void Partitions::AwaitAllFollowers() {
  awaits_all_followers_ = true;
  for (const auto& [id, held] : kept_.here()) touched_.insert(id);
  ReconcileSome();
}

void Partitions::SetCutOff(std::optional<Instant> since) {
  cut_off_since_ = since;
  for (const auto& [id, held] : kept_.here()) {
    if (held.partition->state().assignment.IsUnderMinIsr()) touched_.insert(id);
  }
  ReconcileSome();
}

void Partitions::AwaitHandovers(Callback<void()> done) {
  const bool is_waiting = std::ranges::any_of(kept_.here(), [](const auto& each) {
    return each.second.partition->handover().is_under_way();
  });
  if (!is_waiting && touched_.empty()) return done();
  host_.strand.RunAt(host_.clock.Now() + kHandoversPolledEvery,
                     lifetime_.Bind([this, done = std::move(done)]() mutable {
                       AwaitHandovers(std::move(done));
                     }));
}

void Partitions::Close(Callback<void(bool clean)> done) {
  struct Waiting {
    size_t left = 1;
    bool clean = true;
    Callback<void(bool)> done;
    void Count() {
      if (--left == 0) done(clean);
    }
  };
  host_.strand.Cancel(upkeep_timer_);
  // What is not begun here is begun nowhere.
  touched_.clear();
  to_open_.clear();
  failed_.ForgetAll();
  auto waiting = std::make_shared<Waiting>();
  waiting->clean = !HasUnopenedCrashedLog();
  waiting->done = std::move(done);
  for (auto& [id, held] : kept_.here()) {
    ++waiting->left;
    compacted_.Release(id);
    held.partition->Close([waiting, id, directory = held.directory](Result<void> closed) {
      if (!closed) LOG(ERROR) << "closing " << id << ": " << closed.error();
      // What lay in a directory that failed counts no more in any case.
      if (!closed && directory->works()) waiting->clean = false;
      waiting->Count();
    });
  }
  host_.strand.Post([waiting] { waiting->Count(); });
}

}  // namespace weir::broker
