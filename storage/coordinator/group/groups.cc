// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/groups.h"

#include <chrono>
#include <set>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/coordinator/group/classic_group.h"
#include "storage/coordinator/group/consumer_group.h"
#include "storage/coordinator/group/group_offsets.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/group/migration.h"
#include "storage/coordinator/share/obsolete_records.h"
#include "storage/coordinator/share/share_group.h"
#include "storage/coordinator/share/validation.h"
#include "storage/coordinator/streams/streams_group.h"
#include "storage/coordinator/streams/validation.h"

namespace weir::coordinator::group {

struct Groups::Group
    : std::variant<ClassicGroup, ConsumerGroup, share::ShareGroup, streams::StreamsGroup> {
  using variant::variant;
};

namespace {

// Between two batches that erase a share group's obsolete records.
constexpr Duration kErasurePause = std::chrono::milliseconds(5);

template <class Group>
bool IsIdle(const Group& group) {
  return std::visit([](const auto& kind) { return kind.is_idle(); }, group);
}

template <class Group>
Summary SummaryOf(Turn& turn, const Group& group) {
  return std::visit([&](const auto& kind) { return kind.Summarize(turn); }, group);
}

template <class Group>
auto SubscribedTopics(Turn& turn, Group& group) {
  return std::visit([&](auto& kind) { return kind.SubscribedTopics(turn); }, group);
}

std::set<std::string> IdsIn(const State& state, const IdRange& range = {}) {
  std::set<std::string> ids;
  range.Select(state.classic, ids);
  range.Select(state.consumers, ids);
  range.Select(state.shares, [](const auto& group) { return group.exists(); }, ids);
  range.Select(state.streams, ids);
  range.Select(state.offsets, ids);
  for (const auto& [producer, groups] : state.pending) range.Select(groups, ids);
  return ids;
}

std::unexpected<Refusal> RefuseId() {
  return Refuse(ErrorCode::kInvalidGroupId, "a group.id has 1 to 32767 bytes");
}

bool CanReadWhileStalled(const Command& command, const Stall& stall) {
  if (const auto* fetch = std::get_if<FetchOffsets>(&command)) {
    // Tools list all offsets. A consumer names its partitions, and must not resume from stale ones.
    return !fetch->wants_stable && (!fetch->partitions || stall.knows_high_watermark);
  }
  return std::holds_alternative<List>(command) || std::holds_alternative<Describe>(command) ||
         std::holds_alternative<share::DescribeOffsets>(command) ||
         std::holds_alternative<streams::Describe>(command);
}

bool FitsInOneBatch(const std::string& id, const Commit& commit) {
  // Each record has the group's id.
  constexpr size_t kIdBytesMax = 4 << 20;
  // The coordinator's log takes no larger batch.
  constexpr size_t kCommitBytesMax = 2 * share::kDecisionBytesMax;
  // An offset's record takes no more than this, apart from the names and the client's metadata.
  constexpr size_t kOffsetRecordBytes = 80;
  const size_t id_bytes = commit.offsets.size() * id.size();
  size_t bytes = id_bytes;
  for (const auto& each : commit.offsets) bytes += each.first.topic.size() + kOffsetRecordBytes;
  return id_bytes <= kIdBytesMax && bytes <= kCommitBytesMax;
}

bool WritesOffsets(const Command& command) {
  return std::holds_alternative<Commit>(command) || std::holds_alternative<CopyOffsets>(command);
}

bool MaySubscribe(const Command& command) {
  return std::holds_alternative<Sync>(command) ||
         std::holds_alternative<ConsumerHeartbeat>(command) ||
         std::holds_alternative<streams::Heartbeat>(command);
}

// They change whenever the group's subscriptions do.
std::tuple<int32_t, int32_t, int32_t> EpochsOf(const State& state, const std::string& id) {
  return {At(state.classic, id).number, At(state.consumers, id).epoch, At(state.streams, id).epoch};
}

bool MakesRecordsObsolete(const Command& command) {
  return std::holds_alternative<Delete>(command) ||
         std::holds_alternative<share::AlterOffsets>(command) ||
         std::holds_alternative<share::CopyOffsets>(command) ||
         std::holds_alternative<share::DeleteOffsets>(command);
}

}  // namespace

Groups::Groups(const State& state, const Surroundings& around) {
  for (const std::string& id : IdsIn(state)) Load(state, around, id);
  if (!state.route_checkpoints.empty()) checkpoint_sweep_ = around.now;
  for (const auto& [id, group] : state.shares) {
    if (!group.exists()) ExpediteSweep(state, around, id);
  }
}

Groups::~Groups() = default;

void Groups::Load(const State& state, const Surroundings& around, const std::string& id) {
  awake_.insert_or_assign(id, std::make_unique<Group>(Restored(state, around, id)));
  sweeps_.Set(id, around.now + around.config.offsets_checked_every);
  // A partition that a quorum recovery took back may be added again, with other records.
  for (const auto& [partition, offset] : At(state.offsets, id)) {
    if (partition.index == kSubscriptionIndex) continue;
    if (around.image.topics.Contains(offset.topic) && !partition.IdIn(around.image))
      sweeps_.Set(id, around.now);
  }
  ExpediteSweep(state, around, id);
  Rest(id);
}

Groups::Group Groups::Restored(const State& state, const Surroundings& around,
                               const std::string& id) {
  if (const auto* consumers = state.consumers.Find(id)) {
    return ConsumerGroup(id, *consumers, around);
  }
  if (const auto* shared = share::FindGroup(state.shares, id)) {
    return share::ShareGroup(id, *shared, around);
  }
  if (const auto* stored = state.streams.Find(id)) {
    return streams::StreamsGroup(id, *stored, around);
  }
  return ClassicGroup(id, At(state.classic, id), around.now);
}

Groups::Group& Groups::Wake(Turn& turn, const std::string& id) {
  if (const auto found = awake_.find(id); found != awake_.end()) return *found->second;
  auto restored = std::make_unique<Group>(Restored(turn.state(), turn, id));
  return *awake_.emplace(id, std::move(restored)).first->second;
}

void Groups::Rest(const std::string& id) {
  const auto group = awake_.find(id);
  ticks_.Set(id, std::visit([](const auto& kind) { return kind.NextDeadline(); }, *group->second));
  if (IsIdle(*group->second)) awake_.erase(group);
}

void Groups::Decide(Turn& turn, const std::string& id, Ticket ticket, const Command& command) {
  if (id.size() > kStringBytesMax) return turn.Reply(ticket, RefuseId());
  const Case at{turn, id, ticket, Wake(turn, id)};
  const auto epochs =
      MaySubscribe(command) ? std::optional(EpochsOf(turn.state(), id)) : std::nullopt;
  auto taken = std::visit([&](const auto& what) { return this->Run(at, what); }, command);
  if (taken && epochs && *epochs != EpochsOf(turn.state(), id)) {
    const auto topics = SubscribedTopics(turn, at.group);
    if (topics) GroupOffsets(turn, id).Subscribe(*topics);
  }
  if (!taken) turn.Reply(ticket, std::unexpected(std::move(taken.error())));
  if (!IsIdle(at.group) || std::holds_alternative<share::ShareGroup>(at.group) ||
      (taken && WritesOffsets(command))) {
    sweeps_.SetIfNone(id, turn.now + turn.config.offsets_checked_every);
  }
  if (taken && MakesRecordsObsolete(command)) ExpediteSweep(turn.state(), turn, id);
  Rest(id);
}

std::optional<Answer<Outcome>> Groups::AnswerStalled(Turn& turn, const std::string& id,
                                                     const Command& command, const Stall& stall) {
  // No generation can be written, so members keep their partitions and go on reading.
  if (std::holds_alternative<Heartbeat>(command) && stall.is_under_min_isr) return Done{};
  if (!CanReadWhileStalled(command, stall)) return std::nullopt;
  // A group that is not awake is restored from the turn's state.
  Groups({}, turn).Decide(turn, id, Ticket{1}, command);
  return std::move(turn.TakeReplies().at(0).second);
}

std::optional<std::string> Groups::Tick(Turn& turn) {
  if (checkpoint_sweep_ <= turn.now) {
    SweepCheckpoints(turn);
    return std::nullopt;
  }
  const bool is_sweep = sweeps_.next() < ticks_.next();
  auto id = (is_sweep ? sweeps_ : ticks_).TakeDue(turn.now);
  if (!id) return id;
  Group& group = Wake(turn, *id);
  if (is_sweep) {
    Sweep({turn, *id, 0, group});
  } else {
    std::visit([&](auto& kind) { kind.Tick(turn); }, group);
  }
  Rest(*id);
  return id;
}

void Groups::SweepCheckpoints(Turn& turn) {
  const routing::State& checkpoints = turn.state().route_checkpoints;
  checkpoint_sweep_ =
      checkpoints.empty() ? Instant::Never() : turn.now + turn.config.offsets_checked_every;
  for (Record& each : routing::Tombstones(checkpoints, turn.image)) turn.Write(std::move(each));
}

void Groups::Sweep(const Case& at) {
  Turn& turn = at.turn;
  if (share::EraseObsoleteRecords(turn, at.id)) return sweeps_.Set(at.id, turn.now + kErasurePause);
  // A share group never expires: its progress is all that tells which records are finished.
  if (std::holds_alternative<share::ShareGroup>(at.group)) {
    return sweeps_.Set(at.id, turn.now + turn.config.offsets_checked_every);
  }
  const WallTime changed_at = std::max({At(turn.state().classic, at.id).since,
                                        At(turn.state().consumers, at.id).targeted_at,
                                        At(turn.state().streams, at.id).targeted_at});
  GroupOffsets offsets(turn, at.id);
  if (const auto topics = SubscribedTopics(turn, at.group)) offsets.Expire(*topics, changed_at);
  if (IsIdle(at.group) && offsets.empty()) return EraseGroup(turn, at.id);
  sweeps_.Set(at.id, turn.now + turn.config.offsets_checked_every);
}

// A share group or its partition cannot be used again until its obsolete records are erased.
void Groups::ExpediteSweep(const State& state, const Surroundings& around, const std::string& id) {
  if (share::HasObsoleteRecords(At(state.shares, id), around.image)) sweeps_.Set(id, around.now);
}

Answer<void> Groups::CheckExists(const Case& at) {
  const State& state = at.turn.state();
  const bool is_written = state.classic.Contains(at.id) || state.consumers.Contains(at.id) ||
                          At(state.shares, at.id).exists() || state.streams.Contains(at.id);
  if (is_written || !IsIdle(at.group) || !GroupOffsets(at.turn, at.id).empty()) return {};
  return Refuse(ErrorCode::kGroupIdNotFound, "there is no such group");
}

Answer<void> Groups::CheckTakesOffsets(const Case& at) {
  if (!std::holds_alternative<share::ShareGroup>(at.group)) return {};
  return RefuseType(GroupType::kShare, GroupType::kConsumer);
}

Answer<void> Groups::EnsureShareGroup(const Case& at, bool creates) {
  if (std::holds_alternative<share::ShareGroup>(at.group)) return {};
  auto exists = CheckExists(at);
  if (exists) return RefuseType(SummaryOf(at.turn, at.group).type, GroupType::kShare);
  if (!creates) return exists;
  if (auto created = share::CreateGroup(at.turn, at.id); !created) return created;
  at.group = Restored(at.turn.state(), at.turn, at.id);
  return {};
}

Answer<void> Groups::CheckIsStreamsGroup(const Case& at) {
  if (std::holds_alternative<streams::StreamsGroup>(at.group)) return {};
  if (auto exists = CheckExists(at); !exists) return exists;
  return RefuseType(SummaryOf(at.turn, at.group).type, GroupType::kStreams);
}

// None of its members knows that it leads, and watches the topics, until they have joined again.
void Groups::DowngradeIfDue(const Case& at) {
  if (!TryDowngrade(at.turn, at.id)) return;
  at.group = Restored(at.turn.state(), at.turn, at.id);
  if (!IsIdle(at.group)) std::get<ClassicGroup>(at.group).Rebalance(at.turn);
}

Answer<void> Groups::Reply(const Case& at, Outcome outcome) {
  at.turn.Reply(at.ticket, std::move(outcome));
  return {};
}

Answer<void> Groups::Run(const Case& at, const share::Command auto& command) {
  if (auto valid = share::Validate(at.turn.image, at.id, command); !valid) return valid;
  if (auto found = EnsureShareGroup(at, share::CreatesGroup(command)); !found) {
    return std::unexpected(share::WithoutGroup(command, std::move(found.error())));
  }
  auto outcome = std::get<share::ShareGroup>(at.group).Run(at.turn, command);
  if (!outcome) return std::unexpected(std::move(outcome.error()));
  return Reply(at, std::move(*outcome));
}

Answer<void> Groups::Run(const Case& at, const streams::Heartbeat& heartbeat) {
  if (auto valid = streams::Validate(at.id, heartbeat); !valid) return valid;
  if (heartbeat.claim.epoch == 0 && std::holds_alternative<ClassicGroup>(at.group) &&
      IsIdle(at.group)) {
    streams::CreateGroup(at.turn, at.id);
    at.group = Restored(at.turn.state(), at.turn, at.id);
  }
  if (auto found = CheckIsStreamsGroup(at); !found) return found;
  auto reconciled = std::get<streams::StreamsGroup>(at.group).Run(at.turn, heartbeat);
  if (!reconciled) return std::unexpected(std::move(reconciled.error()));
  return Reply(at, std::move(*reconciled));
}

Answer<void> Groups::Run(const Case& at, const streams::Describe&) {
  if (auto found = CheckIsStreamsGroup(at); !found) return found;
  return Reply(at, std::get<streams::StreamsGroup>(at.group).DescribeTasks(at.turn));
}

Answer<void> Groups::Run(const Case& at, const routing::SwapCheckpoint& swap) {
  auto [stored, record] = routing::Swap(at.turn.state().route_checkpoints, swap);
  if (record) at.turn.Write(std::move(*record));
  checkpoint_sweep_ =
      std::min(checkpoint_sweep_, at.turn.now + at.turn.config.offsets_checked_every);
  return Reply(at, std::move(stored));
}

Answer<void> Groups::Run(const Case& at, const Join& join) {
  if (at.id.empty()) return RefuseId();
  if (join.protocol_type.empty() || join.member.protocols.empty()) return RefuseProtocol();
  const metadata::CoordinatorConfig& config = at.turn.config;
  const Duration session = join.member.session_timeout;
  if (session < config.session_min || session > config.session_max) {
    return Refuse(ErrorCode::kInvalidSessionTimeout,
                  "session.timeout.ms is from " +
                      std::to_string(MillisecondsOf(config.session_min)) + " to " +
                      std::to_string(MillisecondsOf(config.session_max)) +
                      " (group.min.session.timeout.ms, group.max.session.timeout.ms)");
  }
  if (IsIdle(at.group)) DowngradeIfDue(at);
  if (IsIdle(at.group) && std::holds_alternative<streams::StreamsGroup>(at.group)) {
    streams::ConvertToClassic(at.turn, at.id);
    at.group = Restored(at.turn.state(), at.turn, at.id);
  }
  return std::visit([&](auto& kind) { return kind.Admit(at.turn, at.ticket, join); }, at.group);
}

Answer<void> Groups::Run(const Case& at, const Sync& sync) {
  if (at.id.empty()) return RefuseId();
  return std::visit([&](auto& kind) { return kind.Admit(at.turn, at.ticket, sync); }, at.group);
}

Answer<void> Groups::Run(const Case& at, const Heartbeat& heartbeat) {
  if (at.id.empty()) return RefuseId();
  if (!IsIdle(at.group)) DowngradeIfDue(at);
  auto heard =
      std::visit([&](auto& kind) { return kind.Hear(at.turn, heartbeat.claim); }, at.group);
  return heard ? Reply(at, Done{}) : heard;
}

Answer<void> Groups::Run(const Case& at, const Leave& leave) {
  if (at.id.empty()) return RefuseId();
  return Reply(at, std::visit([&](auto& kind) { return kind.Dismiss(at.turn, leave); }, at.group));
}

Answer<void> Groups::Run(const Case& at, const ConsumerHeartbeat& heartbeat) {
  if (at.id.empty()) return Refuse(ErrorCode::kInvalidRequest, "a group.id is not empty");
  if (auto valid = Validate(heartbeat); !valid) return valid;
  if (auto* classic = std::get_if<ClassicGroup>(&at.group)) {
    if (heartbeat.claim.epoch != 0) {
      return Refuse(ErrorCode::kGroupIdNotFound, "there is no such group of the consumer protocol");
    }
    if (auto done = Upgrade(at.turn, at.id, classic->generation()); !done) return done;
    classic->Dissolve(at.turn);
    at.group = ConsumerGroup(at.id, At(at.turn.state().consumers, at.id), at.turn);
  }
  auto* consumers = std::get_if<ConsumerGroup>(&at.group);
  if (!consumers) return RefuseType(SummaryOf(at.turn, at.group).type, GroupType::kConsumer);
  auto heard = consumers->Hear(at.turn, heartbeat);
  if (!heard) return std::unexpected(std::move(heard.error()));
  return Reply(at, std::move(*heard));
}

Answer<void> Groups::Run(const Case& at, const Commit& commit) {
  if (auto takes = CheckTakesOffsets(at); !takes) return takes;
  if (commit.claim.epoch >= 0) {
    if (auto exists = CheckExists(at); !exists) return exists;
  }
  // Producers from before KIP-447 do not say for which member they commit.
  const bool is_unchecked = commit.producer && commit.claim.is_anonymous();
  if (!is_unchecked && !PLANTED_BUG("group: any generation may commit")) {
    auto may = std::visit([&](auto& kind) { return kind.MayCommit(at.turn, commit); }, at.group);
    if (!may) return may;
  }
  if (!FitsInOneBatch(at.id, commit)) {
    return Refuse(ErrorCode::kInvalidCommitOffsetSize, "commit fewer offsets at a time");
  }
  if (commit.validate_only) return Reply(at, Verdicts());
  return Reply(at, GroupOffsets(at.turn, at.id).Write(commit));
}

Answer<void> Groups::Run(const Case& at, const CopyOffsets& command) {
  if (auto takes = CheckTakesOffsets(at); !takes) return takes;
  if (auto valid = CheckCopySize(at.id, command.copy); !valid) return valid;
  const bool has_members = !IsIdle(at.group) || SummaryOf(at.turn, at.group).member_count > 0;
  if (has_members && !OverwritesActiveGroups()) return RefuseInUse();
  return Reply(at, GroupOffsets(at.turn, at.id).Copy(command.copy));
}

Answer<void> Groups::Run(const Case& at, const FetchOffsets& fetch) {
  if (const auto* consumers = std::get_if<ConsumerGroup>(&at.group)) {
    if (auto may = consumers->MayFetch(at.turn, fetch.claim); !may) return may;
  }
  if (const auto* application = std::get_if<streams::StreamsGroup>(&at.group)) {
    if (auto may = application->MayFetch(at.turn, fetch.claim); !may) return may;
  }
  return Reply(at, GroupOffsets(at.turn, at.id).Read(fetch));
}

Answer<void> Groups::Run(const Case& at, const DeleteOffsets& erase) {
  if (at.id.empty()) return RefuseId();
  if (auto exists = CheckExists(at); !exists) return exists;
  if (auto takes = CheckTakesOffsets(at); !takes) return takes;
  const auto subscribed = SubscribedTopics(at.turn, at.group);
  if (!subscribed) return RefuseInUse();
  return Reply(at, GroupOffsets(at.turn, at.id).Erase(erase, *subscribed));
}

Answer<void> Groups::Run(const Case& at, const EndTransaction& end) {
  at.turn.Write(end.marker);
  return Reply(at, Done{});
}

Answer<void> Groups::Run(const Case& at, const Delete&) {
  if (auto exists = CheckExists(at); !exists) return exists;
  if (SummaryOf(at.turn, at.group).member_count > 0) return RefuseInUse();
  GroupOffsets(at.turn, at.id).EraseAll();
  EraseGroup(at.turn, at.id);
  if (std::holds_alternative<share::ShareGroup>(at.group)) share::DeleteGroup(at.turn, at.id);
  at.group = ClassicGroup(at.id, {}, at.turn.now);
  return Reply(at, Done{});
}

Answer<void> Groups::Run(const Case& at, const Describe&) {
  if (auto exists = CheckExists(at); !exists) return exists;
  return Reply(at, std::visit([&](const auto& kind) { return kind.Describe(at.turn); }, at.group));
}

Answer<void> Groups::Run(const Case& at, const List& list) const {
  const auto is_active = [](const std::unique_ptr<Group>& group) { return !IsIdle(*group); };
  std::set<std::string> ids = IdsIn(at.turn.state(), list.range);
  list.range.Select(awake_, is_active, ids);
  std::vector<Summary> all;
  for (const std::string& id : ids) {
    const auto awake = awake_.find(id);
    all.push_back(awake != awake_.end() && is_active(awake->second)
                      ? SummaryOf(at.turn, *awake->second)
                      : SummaryOf(at.turn, Restored(at.turn.state(), at.turn, id)));
  }
  return Reply(at, std::move(all));
}

}  // namespace weir::coordinator::group
