// SPDX-License-Identifier: Apache-2.0
#include "controller/service/sessions.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/edge/methods.h"
#include "common/metadata/cluster_config.h"
#include "controller/decide/decisions.h"
#include "controller/decide/log_reports.h"
#include "controller/service/isr_batcher.h"
#include "controller/service/log_verdicts.h"
#include "controller/service/pushed.h"
#include "controller/service/registration.h"
#include "controller/stops/node_stops.h"

namespace weir::service {
namespace {

using host::CallStatus;
using host::StatusCode;
using host::Stream;

// What a node says of its disks is kept while its session lasts.
constexpr size_t kDisksBytesMost = 64 << 10;
// A node that lacks no more than this many entries is sent those, and not a snapshot.
constexpr size_t kRecentMost = 4096;
constexpr size_t kRecentBytesMost = 16 << 20;
constexpr Duration kMetadataLagMax = std::chrono::seconds(1);
// A node that does not take what is pushed holds this much of our memory at most.
constexpr size_t kQueuedMost = 64 << 20;
// Who opened a stream and says nothing is let go of, and so is the oldest of too many.
constexpr size_t kStrangersMost = 1024;
constexpr Duration kRegisterPatience = std::chrono::seconds(3);
// Marks grow every minute, and are written into the metadata log so often, or when a node is gone:
// so a copy of a data folder is known as such if it is older than that.
constexpr Duration kMarkedEvery = std::chrono::hours(1);
// Nobody gets there by growing.
constexpr int64_t kMarkMost = int64_t{1} << 60;

void TellOutdated(NodeId node, const std::vector<DirectoryId>& directories) {
  for (const DirectoryId& directory : directories) {
    LOG(ERROR) << "node " << node << " came back with an older copy of its directory " << directory
               << ": what lies there neither leads nor counts until it has caught up";
  }
}

}  // namespace

// One stream from a node. It is admitted once its registration has committed.
class Sessions::Session : public host::StreamEvents,
                          public std::enable_shared_from_this<Sessions::Session> {
 public:
  Session(Sessions* sessions, uint64_t number, std::shared_ptr<Stream> stream)
      : isr_changes(sessions->host_, sessions->machine_),
        sessions_(sessions),
        number_(number),
        stream_(std::move(stream)) {}

  void OnMessage(Bytes bytes) override;
  void OnEnd(CallStatus) override {
    isr_changes.Discard();
    stream_.reset();
    if (sessions_) sessions_->Ended(*this);
  }

  void Send(const node::v1::FromController& message) { Send(edge::Encode(message)); }
  void Send(Pieces encoded) {
    if (stream_) stream_->Send(std::move(encoded));
  }
  // Ends the stream; the node looks for the active controller again.
  void Finish(CallStatus status) {
    isr_changes.Discard();
    sessions_ = nullptr;
    if (stream_) stream_->Finish(std::move(status));
  }
  // Ends it for what the node has said: its grace begins, as when it breaks.
  void Refuse(const Refusal& refusal) {
    Sessions* sessions = sessions_;
    Finish(edge::ToStatus(refusal));
    if (sessions) sessions->Ended(*this);
  }
  size_t queued_bytes() const { return stream_ ? stream_->queued_bytes() : 0; }

  uint64_t number() const { return number_; }

  NodeId node = kNoNode;
  Incarnation incarnation;
  NodeEpoch epoch = kNoNodeEpoch;
  bool admitted = false;
  // What the node says it has applied, and what it was sent.
  LogIndex applied;
  LogIndex sent;
  std::vector<node::v1::Disk> disks;
  bool has_outdated_controllers = false;
  // How far its directories have come, and when that was written into the metadata log last.
  LogIndex mark;
  Instant marked_at;
  bool unfencing = false;
  bool wants_to_stop = false;
  // It may when all active nodes have applied this.
  std::optional<LogIndex> stop_after;
  bool may_stop_sent = false;
  IsrBatcher isr_changes;

 private:
  Sessions* sessions_;
  const uint64_t number_;
  std::shared_ptr<Stream> stream_;
};

void Sessions::Session::OnMessage(Bytes bytes) {
  if (!sessions_) return;
  auto self = shared_from_this();
  node::v1::FromNode message;
  if (!edge::Decode(bytes, &message)) {
    return Refuse({ErrorCode::kInvalidRequest, "not a weir.node.v1.FromNode"});
  }
  // What a newer node says beyond what is known here is not heard.
  message.DiscardUnknownFields();
  if (message.has_register_()) {
    if (node != kNoNode) return Refuse({ErrorCode::kInvalidRequest, "a session registers once"});
    sessions_->Registered(self, message.register_());
    return;
  }
  if (!admitted) return Refuse({ErrorCode::kInvalidRequest, "a session begins with Register"});
  sessions_->NoteAlive(*this);
  // A node's requests are decided in the order in which it sent them.
  if (!message.has_heartbeat() && !message.has_change_isr()) isr_changes.Flush();
  if (message.has_heartbeat()) sessions_->Heard(*this, message.heartbeat());
  if (message.has_change_isr()) sessions_->ChangeIsr(self, message.change_isr());
  if (message.has_allocate_producer_ids()) sessions_->AllocateProducerIds(*this);
  if (message.has_stop()) sessions_->AskedToStop(self, message.stop());
  if (message.has_log_ends()) sessions_->CompareLogs(*this, message.log_ends());
  if (message.has_log_reports()) sessions_->ElectByLogs(self, message.log_reports());
  if (message.has_fail_directory()) sessions_->FailDirectory(*this, message.fail_directory());
  if (message.has_fail_replica()) sessions_->FailReplica(*this, message.fail_replica());
}

Sessions::Sessions(host::Host host, const ActiveController* active)
    : host_(host),
      active_(active),
      fencing_(host),
      clocks_(host),
      degradation_(host),
      snapshot_(host),
      timer_(host.strand, [this] { TimeReached(); }) {}

Sessions::~Sessions() {
  for (auto& [node, session] : sessions_) session->Finish(CallStatus::Ok());
  for (auto& [number, stranger] : strangers_) {
    if (auto session = stranger.lock()) session->Finish(CallStatus::Ok());
  }
}

host::StreamMethod Sessions::Method() {
  return [this](const host::Caller&,
                std::shared_ptr<Stream> stream) -> std::shared_ptr<host::StreamEvents> {
    auto session = std::make_shared<Session>(this, ++last_session_, std::move(stream));
    strangers_[session->number()] = session;
    if (strangers_.size() > kStrangersMost) Dismiss(strangers_.begin()->first);
    host_.strand.RunAt(host_.clock.Now() + kRegisterPatience,
                       lifetime_.Bind([this, number = session->number()] { Dismiss(number); }));
    return session;
  };
}

void Sessions::Dismiss(uint64_t stranger) {
  auto found = strangers_.extract(stranger);
  auto session = found.empty() ? nullptr : found.mapped().lock();
  if (!session) return;
  session->Finish(CallStatus{StatusCode::kDeadlineExceeded,
                             "a session begins with Register, at once; none came", ""});
}

void Sessions::OnActive(int64_t epoch) {
  term_ = Term(epoch);
  LOG(INFO) << "active controller, term " << epoch;
  liveness_.Activate(machine_->committed(), host_.clock.Now());
  for (const auto& [id, node] : machine_->committed().nodes) fencing_.Disconnected(id);
  half_unfenced_ = decide::HalfUnfenced(machine_->committed());
  clocks_.Begin();
  degradation_.Begin();
  SetTimer();
}

void Sessions::OnInactive() {
  LOG(INFO) << "not the active controller any more";
  term_.reset();
  fencing_.Stop();
  degradation_.Stop();
  marks_.clear();
  longest_logs_ = {};
  snapshot_.Forget();
  auto sessions = std::exchange(sessions_, {});
  for (auto& [node, session] : sessions) session->Finish(active_->Redirect());
  SetTimer();
}

void Sessions::OnRestored(const metadata::Image&, const metadata::Image&, machine::Position) {
  recent_.clear();
  recent_bytes_ = 0;
  snapshot_.Forget();
}

void Sessions::Registered(const std::shared_ptr<Session>& session,
                          const node::v1::Register& hello) {
  strangers_.erase(session->number());
  if (!term_) return session->Finish(active_->Redirect());
  auto command = RegistrationOf(hello, machine_->committed());
  if (!command) return session->Finish(command.error());
  const NodeId node = command->node;
  auto held = sessions_.find(node);
  if (held != sessions_.end() && held->second->incarnation != command->incarnation &&
      liveness_.IsAlive(node, host_.clock.Now())) {
    return session->Finish(edge::ToStatus(
        {ErrorCode::kDuplicateBrokerRegistration,
         "node " + std::to_string(hello.node_id()) +
             " is alive in another process; give this one another --id, or stop the other"}));
  }
  session->node = node;
  session->incarnation = command->incarnation;
  if (marks_.contains(node)) command->last_reported = marks_.at(node);
  // A newer session supersedes the older one, whose end then means nothing.
  auto older = std::exchange(sessions_[node], session);
  if (older) {
    older->Finish(CallStatus{StatusCode::kAborted, "a newer session of this node is open", ""});
  }
  Register(session, *std::move(command), LogIndex(hello.applied_index()));
}

void Sessions::Register(const std::shared_ptr<Session>& session, decide::RegisterNode command,
                        LogIndex applied) {
  Ask(command, lifetime_.Bind([this, session, command, applied](MetadataDriver::Told told) mutable {
    auto current = sessions_.find(session->node);
    if (current == sessions_.end() || current->second != session) return;
    if (!told.answer) {
      // A node of an old version may never log this, because it asks each controller in turn.
      LOG_IF_EVERY_N(WARNING, told.answer.error().code == ErrorCode::kUnsupportedVersion, 20)
          << "node " << session->node << " is refused: " << told.answer.error().message;
      sessions_.erase(current);
      session->Finish(edge::ToStatus(told.answer.error()));
      return;
    }
    // A node with very many partitions leaves its ISRs in several decisions.
    if (std::holds_alternative<decide::DecidedInPart>(*told.answer)) {
      return Register(session, std::move(command), applied);
    }
    Admitted(session, applied, std::get<decide::NodeRegistered>(*told.answer));
  }));
}

void Sessions::Admitted(const std::shared_ptr<Session>& session, LogIndex applied,
                        const decide::NodeRegistered& as) {
  TellOutdated(session->node, as.outdated);
  session->admitted = true;
  session->epoch = as.epoch;
  session->applied = applied;
  session->marked_at = host_.clock.Now();
  liveness_.Opened(session->node, session->number(), host_.clock.Now());
  fencing_.CameBack(session->node);
  node::v1::FromController registered;
  registered.mutable_registered()->set_cluster_id(machine_->committed().cluster_id.ToBytes());
  registered.mutable_registered()->set_term(term_->value());
  registered.mutable_registered()->set_compares_clocks(true);
  registered.mutable_registered()->set_node_epoch(as.epoch.value());
  registered.mutable_registered()->set_lease_ms(
      std::chrono::duration_cast<std::chrono::milliseconds>(liveness_.lease()).count());
  for (const DirectoryId& directory : as.outdated) {
    registered.mutable_registered()->add_outdated_directories(directory.ToBytes());
  }
  session->Send(registered);

  const metadata::Image& image = machine_->committed();
  if (HasSuffix(applied)) {
    for (const Recent& recent : recent_) {
      if (recent.position.index <= applied.value()) continue;
      if (PLANTED_BUG("sessions: the suffix lacks its first entry") &&
          recent.position.index == applied.value() + 1) {
        continue;
      }
      session->Send(PushedEntry(*term_, recent.position, recent.entry));
    }
  } else {
    // As of now, and in one message: by its first image a node removes what the cluster does not
    // keep there.
    session->Send(PushedSnapshot(snapshot_.Of(image)));
  }
  session->sent = image.index;
  SetTimer();
}

// All that committed after `index` is in memory.
bool Sessions::HasSuffix(LogIndex index) const {
  return index > LogIndex(0) && index <= machine_->committed().index && !recent_.empty() &&
         recent_.front().position.index <= index.value() + 1;
}

void Sessions::OnPublished(const metadata::Image& before, const metadata::Image& after,
                           machine::Position position, const Bytes& entry) {
  snapshot_.OnCommitted(position, entry);
  recent_.push_back({position, entry, host_.clock.Now()});
  recent_bytes_ += entry.size();
  while (recent_.size() > kRecentMost || recent_bytes_ > kRecentBytesMost) {
    recent_bytes_ -= recent_.front().entry.size();
    recent_.pop_front();
  }
  if (!unrecorded_losses_.empty()) host_.strand.Post(lifetime_.Bind([this] { StoreLosses(); }));
  if (sessions_.empty()) return;
  Pieces encoded = PushedEntry(*term_, position, entry);
  std::vector<std::shared_ptr<Session>> clogged;
  for (auto& [node, session] : sessions_) {
    if (!session->admitted || session->sent >= after.index) continue;
    session->Send(encoded);
    session->sent = after.index;
    if (session->queued_bytes() > kQueuedMost) clogged.push_back(session);
  }
  if (after.nodes.size() < before.nodes.size()) EndRemoved(after);
  for (const auto& session : clogged) {
    LOG(WARNING) << "node " << session->node << " does not take what is pushed: its session ends";
    session->Finish(CallStatus{StatusCode::kResourceExhausted, "the node reads too slowly", ""});
    Ended(*session);
  }
}

// A node that was removed has no session; if its process runs after all, it registers anew.
void Sessions::EndRemoved(const metadata::Image& image) {
  std::vector<std::shared_ptr<Session>> removed;
  for (auto& [node, session] : sessions_) {
    if (session->admitted && !image.nodes.Contains(node)) removed.push_back(session);
  }
  for (const auto& session : removed) {
    session->Finish(CallStatus{StatusCode::kAborted, "the node was removed from the cluster", ""});
    Ended(*session);
  }
}

// Heartbeats wait behind a node's other messages, of which it can have one for each partition.
void Sessions::NoteAlive(const Session& session) {
  if (term_) liveness_.Heard(session.node, session.number(), host_.clock.Now());
}

void Sessions::Heard(Session& session, const node::v1::Heartbeat& heartbeat) {
  if (!term_) return;
  LogIndex applied(heartbeat.applied_index());
  // Others wait for what a node has applied: what it was never sent it cannot have applied.
  if (applied < LogIndex(0) || applied > session.sent) {
    return session.Refuse({ErrorCode::kInvalidRequest,
                           "a heartbeat says that metadata is applied up to " +
                               std::to_string(applied.value()) + "; this session sent up to " +
                               std::to_string(session.sent.value())});
  }
  if (heartbeat.mark() < 0 || heartbeat.mark() > kMarkMost) {
    return session.Refuse(
        {ErrorCode::kInvalidRequest, "a heartbeat says that the node's directories have the mark " +
                                         std::to_string(heartbeat.mark()) +
                                         "; marks grow one by one from 0"});
  }
  Instant now = host_.clock.Now();
  for (const node::v1::CrashedNode& crashed : heartbeat.crashed_nodes()) {
    const metadata::Node* node = machine_->committed().nodes.Find(NodeId(crashed.node_id()));
    // A report about an earlier incarnation says nothing about the current one.
    if (node && node->epoch == NodeEpoch(crashed.node_epoch())) {
      liveness_.ReportedCrashed(node->id, now);
    }
  }
  for (const auto* lost : {&heartbeat.unreachable_nodes(), &heartbeat.disconnected_nodes()}) {
    for (const int32_t node : *lost) liveness_.ReportedLost(NodeId(node), now);
  }
  session.applied = applied;
  session.has_outdated_controllers = heartbeat.has_outdated_controllers();
  if (!heartbeat.disks().empty() && heartbeat.ByteSizeLong() <= kDisksBytesMost) {
    session.disks = {heartbeat.disks().begin(), heartbeat.disks().end()};
  }
  degradation_.Heard(session.node, heartbeat, session.disks);
  session.mark = LogIndex(heartbeat.mark());
  marks_[session.node] = {session.epoch, session.mark};
  if (heartbeat.ready() && (WaitsForUnfencing(session) || WaitsForMarking(session))) {
    Unfence(session.shared_from_this());
  }
  // Even where nothing has changed the node hears that its controller lives.
  node::v1::FromController alive;
  alive.mutable_entries()->set_term(term_->value());
  clocks_.Answer(session.node, heartbeat, alive.mutable_entries());
  session.Send(alive);
  CheckStops();
  SetTimer();
}

bool Sessions::HasOutdatedControllers(NodeId node) const {
  auto session = sessions_.find(node);
  return session != sessions_.end() && session->second->has_outdated_controllers;
}

const std::vector<node::v1::Disk>* Sessions::DisksOf(NodeId node) const {
  auto session = sessions_.find(node);
  const bool is_open = session != sessions_.end() && session->second->admitted;
  return is_open ? &session->second->disks : nullptr;
}

// A node is trusted again only once it has applied its own registration.
bool Sessions::WaitsForUnfencing(const Session& session) const {
  const metadata::Node* node = machine_->committed().nodes.Find(session.node);
  if (!node || node->epoch != session.epoch || session.unfencing) return false;
  bool is_out = node->state == metadata::NodeState::kFenced ||
                (node->is_active() && half_unfenced_.contains(session.node));
  return is_out && session.applied.value() >= session.epoch.value();
}

bool Sessions::WaitsForMarking(const Session& session) const {
  const metadata::Node* node = machine_->committed().nodes.Find(session.node);
  return node && node->epoch == session.epoch && node->is_active() && !session.unfencing &&
         node->mark < session.mark && host_.clock.Now() >= session.marked_at + kMarkedEvery;
}

// What nobody leads may be more than one decision gives to a node. The next part is asked for while
// its session lasts: without one it may be dead, and fenced, by the time that this is answered.
void Sessions::Unfence(const std::shared_ptr<Session>& session) {
  session->unfencing = true;
  session->marked_at = host_.clock.Now();
  Ask(decide::UnfenceNode{session->node, session->epoch, session->applied, session->mark},
      lifetime_.Bind([this, session](const MetadataDriver::Told& told) {
        session->unfencing = false;
        if (!told.answer) {
          LOG(WARNING) << "node " << session->node << " is not let in: " << told.answer.error();
          return;
        }
        half_unfenced_.erase(session->node);
        if (!std::holds_alternative<decide::DecidedInPart>(*told.answer)) return;
        half_unfenced_.insert(session->node);
        auto held = sessions_.find(session->node);
        if (held != sessions_.end() && held->second == session) Unfence(session);
      }));
}

void Sessions::ChangeIsr(const std::shared_ptr<Session>& session,
                         const node::v1::ChangeIsr& change) {
  auto topic = TopicId::FromBytes(change.topic_id());
  if (!topic) return;
  decide::ChangeIsr command;
  command.node = session->node;
  command.node_epoch = session->epoch;
  command.partition = {*topic, PartitionIndex(change.partition())};
  command.leader_epoch = LeaderEpoch(change.leader_epoch());
  command.partition_epoch = PartitionEpoch(change.partition_epoch());
  const metadata::Partition* known = machine_->tip().partitions.Find(command.partition);
  for (const auto& member : change.isr()) {
    const NodeId node(member.node_id());
    // A fencing would never end if leaders undid its parts. Without its epoch, a node is
    // ineligible.
    const bool is_barred = fencing_.IsHalfFenced(node) && known && !known->IsInSync(node);
    command.isr.push_back({node, is_barred ? kNoNodeEpoch : NodeEpoch(member.node_epoch())});
  }
  for (const int32_t node : change.stalled_nodes()) command.stalled.emplace_back(node);
  command.hung_directories = degradation_.HungDirectories();
  node::v1::FromController message;
  auto* refused = message.mutable_isr_refused();
  refused->set_topic_id(change.topic_id());
  refused->set_partition(change.partition());
  refused->set_partition_epoch(change.partition_epoch());
  session->isr_changes.Add(std::move(command), [session, message](const Refusal& refusal) mutable {
    message.mutable_isr_refused()->set_error_code(static_cast<int32_t>(refusal.code));
    message.mutable_isr_refused()->set_message(refusal.message);
    session->Send(message);
  });
}

void Sessions::AllocateProducerIds(Session& session) {
  Submit(decide::AllocateProducerIds{session.node, session.epoch});
}

void Sessions::FailDirectory(Session& session, const node::v1::FailDirectory& failed) {
  auto directory = DirectoryId::FromBytes(failed.directory_id());
  if (!directory) return;
  LOG(WARNING) << "node " << session.node << " has lost its directory " << *directory;
  Submit(decide::FailDirectory{session.node, session.epoch, *directory});
}

void Sessions::FailReplica(Session& session, const node::v1::FailReplica& failed) {
  auto topic = TopicId::FromBytes(failed.topic_id());
  if (!topic) return;
  Submit(decide::FailReplica{session.node,
                             session.epoch,
                             {*topic, PartitionIndex(failed.partition())},
                             LeaderEpoch(failed.leader_epoch()),
                             failed.lost()});
}

void Sessions::CompareLogs(const Session& session, const node::v1::LogEnds& ends) {
  decide::ElectLongest command;
  for (const auto& said : ends.ends()) {
    const PartitionId id{TopicId::FromBytes(said.topic_id()).value_or(TopicId()),
                         PartitionIndex(said.partition())};
    const recovery::LogEnd end{LeaderEpoch(said.last_epoch()), Offset(said.end_offset())};
    auto longest = longest_logs_.Heard(machine_->tip(), id, session.node, end, host_.clock.Now());
    if (!longest) continue;
    command.leaders.emplace_back(id, longest->node);
    command.last_epochs[id] = longest->last_epoch;
  }
  if (command.leaders.empty()) return;
  LOG(WARNING) << "after the recovery, the longest logs of " << command.leaders.size()
               << " partitions lead";
  Submit(command);
}

void Sessions::ElectByLogs(const std::shared_ptr<Session>& session,
                           const node::v1::LogReports& reports) {
  Ask(CommandFor(session->node, session->epoch, reports),
      lifetime_.Bind([this, session, reports](const MetadataDriver::Told& told) {
        const auto* compared =
            told.answer ? std::get_if<decide::LogsCompared>(&*told.answer) : nullptr;
        if (compared != nullptr) {
          for (const auto& [id, from] : compared->unrecorded_losses) {
            LOG(ERROR) << id << " may have lost acknowledged records from offset " << from << " on";
            unrecorded_losses_.emplace(id, from);
          }
        }
        node::v1::FromController message;
        *message.mutable_log_verdicts() = VerdictsOn(reports, told.answer);
        session->Send(message);
      }));
}

void Sessions::StoreLosses() {
  const bool can_store =
      metadata::RequireLevel(machine_->committed(), metadata::kSuspectedLossLevel, "").has_value();
  if (!term_ || !can_store || unrecorded_losses_.empty()) return;
  Ask(decide::StoreSuspectedLosses{unrecorded_losses_},
      lifetime_.Bind([this](const MetadataDriver::Told& told) {
        if (told.answer) unrecorded_losses_.clear();
      }));
}

bool Sessions::WantsToStop(NodeId node) const {
  auto session = sessions_.find(node);
  return session != sessions_.end() && session->second->wants_to_stop;
}

bool Sessions::Lags(NodeId node) const {
  const auto session = sessions_.find(node);
  if (session == sessions_.end()) return true;
  const auto lacked =
      std::ranges::upper_bound(recent_, session->second->applied.value(), {},
                               [](const Recent& recent) { return recent.position.index; });
  return lacked != recent_.end() && host_.clock.Now() - lacked->committed_at > kMetadataLagMax;
}

// Then the whole cluster is being stopped, and nobody will come back.
bool Sessions::AllWantToStop() const {
  return std::ranges::all_of(machine_->tip().nodes, [this](const auto& each) {
    const bool runs = each.second.is_active() || sessions_.contains(each.first);
    return !runs || WantsToStop(each.first);
  });
}

void Sessions::AskedToStop(const std::shared_ptr<Session>& session, const node::v1::Stop& stop) {
  session->wants_to_stop = true;
  degradation_.WantsToStop(session->node);
  if (!stop.can_wait() || AllWantToStop()) return StopNode(session);
  auto why = stops::WhyNodeStays(machine_->tip(), session->node);
  if (!why) return StopNode(session);
  decide::HandOver command{.node = session->node};
  for (const auto& [node, each] : sessions_) {
    if (each->wants_to_stop) command.waiting.insert(node);
  }
  Submit(command);
  node::v1::FromController message;
  message.mutable_stop_held()->set_why(*std::move(why));
  session->Send(message);
}

void Sessions::StopNode(const std::shared_ptr<Session>& session) {
  Ask(decide::StopNode{session->node, session->epoch},
      lifetime_.Bind([this, session](MetadataDriver::Told told) {
        if (!told.answer) {
          LOG(WARNING) << "node " << session->node
                       << " cannot be stopped in order yet: " << told.answer.error();
          return;
        }
        // More leaderships than one decision may move: the next part.
        if (std::holds_alternative<decide::DecidedInPart>(*told.answer)) return StopNode(session);
        session->stop_after = LogIndex(told.index);
        CheckStops();
      }));
}

void Sessions::CheckStops() {
  for (auto& [node, stopping] : sessions_) {
    if (!stopping->stop_after || stopping->may_stop_sent) continue;
    bool all_know = true;
    for (auto& [other, session] : sessions_) {
      const metadata::Node* known = machine_->committed().nodes.Find(other);
      if (known && known->state == metadata::NodeState::kActive &&
          session->applied < *stopping->stop_after) {
        all_know = false;
      }
    }
    if (!all_know) continue;
    stopping->may_stop_sent = true;
    node::v1::FromController message;
    message.mutable_may_stop();
    stopping->Send(message);
  }
}

void Sessions::Ended(Session& session) {
  strangers_.erase(session.number());
  auto held = sessions_.find(session.node);
  if (held == sessions_.end() || held->second.get() != &session) return;
  // Not before its grace is over: the node may only have lost its connection.
  liveness_.Broken(session.node, session.number(), host_.clock.Now());
  fencing_.Disconnected(session.node);
  clocks_.Gone(session.node);
  degradation_.Gone(session.node);
  auto keep_alive = held->second;
  sessions_.erase(held);
  CheckStops();
  SetTimer();
}

void Sessions::SetTimer() { timer_.Set(term_ ? liveness_.NextDeadline() : Instant::Never()); }

void Sessions::TimeReached() {
  if (!term_) return;
  for (NodeId node : liveness_.Expire(host_.clock.Now())) {
    // A silent node may still hold its session; it begins anew if it wakes.
    if (auto silent = sessions_.extract(node); !silent.empty()) {
      silent.mapped()->Finish(
          CallStatus{StatusCode::kDeadlineExceeded, "the node was silent for a lease", ""});
    }
    if (const metadata::Node* known = machine_->committed().nodes.Find(node)) {
      fencing_.Gone(node, marks_[node].ReachedBy(*known));
    }
    clocks_.Gone(node);
    degradation_.Gone(node);
  }
  SetTimer();
}

void Sessions::Ask(const decide::Command& command, MetadataDriver::Done done) {
  machine_->Submit(command, {host_.clock.Now(), host_.clock.WallNow()}, std::move(done));
}

void Sessions::Submit(const decide::Command& command) {
  Ask(command, lifetime_.Bind([this, command](const MetadataDriver::Told& told) {
    if (!told.answer) {
      LOG(WARNING) << "not decided: " << told.answer.error();
    } else if (std::holds_alternative<decide::DecidedInPart>(*told.answer)) {
      Submit(command);
    }
  }));
}

}  // namespace weir::service
