// SPDX-License-Identifier: Apache-2.0
#include "storage/session/session.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>

#include "common/edge/methods.h"
#include "common/edge/refusal_status.h"
#include "common/era/era.h"
#include "common/host/absence.h"
#include "common/metadata/apply.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "common/metadata/tiering.h"
#include "common/whereabouts/finder.h"
#include "storage/session/clock_comparison.h"
#include "storage/session/departure.h"

namespace weir::session {
namespace {

using host::CallStatus;
using host::Endpoint;
using host::Stream;
using metadata::Image;

constexpr Duration kBackOffFirst = std::chrono::milliseconds(20);
constexpr Duration kBackOffMost = std::chrono::milliseconds(250);
// The back-off grows only after these. They outlast an election that follows a crash, during which
// no node can be fenced until the survivors have found the new controller.
constexpr int kQuickRetries = 8;
// A controller that does not answer a registration is given up for the next one.
constexpr Duration kRegisterTimeout = std::chrono::milliseconds(1000);
// Longer than an election; not for ever, since it may be the only one that comes back.
constexpr Duration kLeftOutFor = std::chrono::seconds(3);
// Until Registered tells the lease.
constexpr Duration kDefaultLease = std::chrono::milliseconds(3000);
constexpr int kHeartbeatsPerLease = 8;
// Metadata entries can come by the thousand, as when a node rejoins its ISRs. After a burst, one
// heartbeat reports many of them.
constexpr int kReportBurst = 32;
constexpr Duration kReportInterval = std::chrono::milliseconds(10);
// A node looks for another controller long before its own lease ends: the one that takes over from
// a controller that stands still waits a moment only before it fences who has not come.
constexpr int kSilencesPerLease = 3;
constexpr int64_t kLeaseMostMs = 10 * 60 * 1000;
// Another incarnation of this node may still hold its session for a lease; longer is a mistake of
// whoever gave two nodes one id.
constexpr Duration kDuplicatePatience = std::chrono::seconds(10);

}  // namespace

class Session::State : public std::enable_shared_from_this<Session::State> {
 public:
  State(host::Host host, SessionConfig config, SessionEvents* events)
      : host_(host), config_(std::move(config)), events_(events), clocks_(host.clock) {
    CHECK(!config_.controllers.empty());
  }

  std::vector<Endpoint> Controllers() const;
  void Connect();
  void Close();
  void Send(const node::v1::FromNode& message);
  void SendHeartbeat();
  void ReportProgress();
  void SendStop(bool can_wait);
  void SendFailures();

  // What the stream says, unless it is not the current one any more.
  void OnMessage(uint64_t attempt, const Bytes& bytes);
  void OnEnd(uint64_t attempt, const CallStatus& status);

  host::Host host_;
  SessionConfig config_;
  SessionEvents* events_;
  std::vector<metadata::v1::Listener> listeners_;
  Image image_;
  NodeEpoch epoch_ = kNoNodeEpoch;
  bool registered_ = false;
  bool ready_ = false;
  LogIndex mark_;
  std::optional<Departure> departure_;
  // Of config_.directories.
  std::set<DirectoryId> failed_;
  ClockComparison clocks_;

 private:
  friend class Session;

  void BeginFinding();
  Endpoint FoundActive() const;
  void FollowFound();
  void LeaveOut();
  void Register();
  void Registered(const node::v1::Registered& registered);
  void TakeSnapshot(const std::string& snapshot);
  void TakeEntries(const node::v1::CommittedEntries& entries);
  void Distrust(const std::string& why);
  void Publish(Image after);
  bool TermIsStale(Term term);
  void Reconnect(const Endpoint& hint);
  void Disconnect();
  void ArmSilence(Duration allowed);
  void ArmHeartbeat();
  void DiscountOwnDelay();
  void ReportCutOffAfter(Duration delay, bool is_cut_off);
  bool HasOutdatedControllers();

  std::optional<whereabouts::Finder> finder_;
  std::shared_ptr<Stream> stream_;
  Endpoint endpoint_;
  // Each stream is an attempt; what an older one still says is ignored.
  uint64_t attempt_ = 0;
  size_t next_controller_ = 0;
  Duration back_off_ = kBackOffFirst;
  int quick_retries_left_ = kQuickRetries;
  Duration lease_ = kDefaultLease;
  // Did not answer in time, or is of a lost quorum, and is left out for a while.
  Endpoint silent_;
  Instant silent_until_;
  // One of the configured controllers has been a voter since this process started.
  bool has_named_voter_ = false;
  // Of all controllers.
  host::Absence absence_;
  Term term_;
  // What the open session's controller belongs to.
  ClusterId session_cluster_;
  std::optional<Instant> duplicate_since_;
  bool closed_ = false;
  host::Strand::TimerId silence_timer_ = 0;
  host::Strand::TimerId heartbeat_timer_ = 0;
  Instant silence_ends_at_;
  Instant heartbeat_due_at_;
  Instant next_report_at_;
  host::Strand::TimerId connect_timer_ = 0;
  host::Strand::TimerId cut_off_timer_ = 0;
  bool is_cut_off_ = false;
  Lifetime lifetime_;
};

namespace {

template <class State>
class SessionStream : public host::StreamEvents {
 public:
  SessionStream(std::shared_ptr<State> state, uint64_t attempt)
      : state_(std::move(state)), attempt_(attempt) {}
  void OnMessage(Bytes message) override { state_->OnMessage(attempt_, message); }
  void OnEnd(CallStatus status) override { state_->OnEnd(attempt_, status); }

 private:
  std::shared_ptr<State> state_;
  uint64_t attempt_;
};

}  // namespace

// Those that the quorum has by the last image, and then those that this process was started with:
// all of these may have been replaced meanwhile.
std::vector<Endpoint> Session::State::Controllers() const {
  std::vector<Endpoint> controllers;
  for (const metadata::Voter& voter : image_.voters) controllers.push_back(voter.endpoint);
  for (const Endpoint& endpoint : config_.controllers) {
    if (std::ranges::count(controllers, endpoint) == 0) controllers.push_back(endpoint);
  }
  return controllers;
}

void Session::State::BeginFinding() {
  if (config_.seeds.empty()) return;
  // One that answers tells of the others: an election brings no fleet of nodes to the seeds.
  auto seeds = [this] {
    return finder_->found().empty() || !silent_.empty() ? config_.seeds : std::vector<Endpoint>();
  };
  finder_.emplace(
      host_, whereabouts::Finder::Config{
                 .cluster = config_.cluster, .seeds = seeds, .changed = [this] { FollowFound(); }});
}

Endpoint Session::State::FoundActive() const {
  const whereabouts::Found* active = finder_ ? finder_->active() : nullptr;
  const bool counts = active && active->active_term >= term_ && active->address != silent_;
  return counts ? active->address : Endpoint();
}

// The attempt that is under way may wait for a machine that is gone.
void Session::State::FollowFound() {
  const Endpoint active = FoundActive();
  if (!registered_ && !active.empty() && active != endpoint_) Reconnect(active);
}

void Session::State::LeaveOut() {
  silent_ = endpoint_;
  silent_until_ = host_.clock.Now() + kLeftOutFor;
}

void Session::State::Connect() {
  if (closed_) return;
  connect_timer_ = 0;
  ++attempt_;
  if (host_.clock.Now() >= silent_until_) silent_.clear();
  if (Endpoint active = FoundActive(); !active.empty()) endpoint_ = std::move(active);
  if (endpoint_.empty()) {
    std::vector<Endpoint> controllers = Controllers();
    // One that stands still takes a connection, and never answers.
    if (controllers.size() > 1) std::erase(controllers, silent_);
    endpoint_ = controllers[next_controller_ % controllers.size()];
    ++next_controller_;
  }
  stream_ =
      host_.network.Open(endpoint_, node::v1::Sessions::kOpen,
                         std::make_shared<SessionStream<State>>(shared_from_this(), attempt_));
  Register();
  ArmSilence(kRegisterTimeout);
}

void Session::State::Register() {
  node::v1::FromNode message;
  auto* hello = message.mutable_register_();
  if (!config_.cluster.is_nil()) hello->set_cluster_id(config_.cluster.ToBytes());
  hello->set_node_id(config_.node.value());
  hello->set_incarnation(config_.incarnation.ToBytes());
  hello->set_previous_epoch(config_.previous_epoch.value());
  for (const Incarnation& each : config_.unused_incarnations)
    hello->add_unused_incarnations(each.ToBytes());
  for (const auto& listener : listeners_) *hello->add_listeners() = listener;
  hello->set_rack(config_.rack);
  for (const DirectoryId& directory : config_.directories) {
    hello->add_directories(directory.ToBytes());
  }
  // If another incarnation has registered meanwhile, the marks from the start would look outdated.
  for (LogIndex mark : config_.marks) hello->add_marks(std::max(mark, mark_).value());
  for (const metadata::FeatureRange& feature : metadata::SupportedFeatures()) {
    *hello->add_features() = metadata::ToProto(feature);
  }
  if (host_.objects != nullptr) {
    *hello->add_features() = metadata::ToProto({metadata::kBucketFeature, 1, 1});
  }
  hello->set_version(config_.version);
  hello->set_applied_index(image_.index.value());
  hello->set_applied_term(image_.term.value());
  Send(message);
}

void Session::State::Send(const node::v1::FromNode& message) {
  if (stream_) stream_->Send(edge::Encode(message));
}

// If no address was ever a voter's, they can be other names of the voters, or a load balancer.
bool Session::State::HasOutdatedControllers() {
  bool is_outdated = config_.seeds.empty();
  for (const Endpoint& endpoint : config_.controllers) {
    const bool is_voter =
        std::ranges::count(image_.voters, endpoint, &metadata::Voter::endpoint) > 0;
    has_named_voter_ = has_named_voter_ || is_voter;
    is_outdated = is_outdated && !is_voter;
  }
  return is_outdated && has_named_voter_;
}

void Session::State::SendHeartbeat() {
  if (!registered_) return;
  DiscountOwnDelay();
  const auto applied = events_->AppliedIndex(image_);
  if (!applied) return ArmHeartbeat();
  node::v1::FromNode message;
  message.mutable_heartbeat()->set_applied_index(applied->value());
  message.mutable_heartbeat()->set_ready(ready_);
  message.mutable_heartbeat()->set_has_outdated_controllers(HasOutdatedControllers());
  events_->AddTo(*message.mutable_heartbeat());
  clocks_.Ask(message.mutable_heartbeat());
  message.mutable_heartbeat()->set_mark(mark_.value());
  Send(message);
  SendFailures();
  ArmHeartbeat();
}

void Session::State::ReportProgress() {
  if (!registered_) return;
  const Instant now = host_.clock.Now();
  if (now >= next_report_at_) {
    next_report_at_ =
        std::max(next_report_at_, now - kReportBurst * kReportInterval) + kReportInterval;
    return SendHeartbeat();
  }
  host_.strand.Cancel(heartbeat_timer_);
  heartbeat_timer_ =
      host_.strand.RunAt(next_report_at_, lifetime_.Bind([this] { ReportProgress(); }));
}

void Session::State::SendFailures() {
  const metadata::Node* self = image_.nodes.Find(config_.node);
  for (const DirectoryId& directory : failed_) {
    // The image may still be of before this registration: then its word means nothing.
    bool is_known = self && self->epoch == epoch_ && !self->Offers(directory);
    if (is_known) continue;
    node::v1::FromNode message;
    message.mutable_fail_directory()->set_directory_id(directory.ToBytes());
    Send(message);
  }
}

void Session::State::SendStop(bool can_wait) {
  if (!registered_) return;
  node::v1::FromNode message;
  message.mutable_stop()->set_can_wait(can_wait);
  Send(message);
}

void Session::State::ArmHeartbeat() {
  host_.strand.Cancel(heartbeat_timer_);
  heartbeat_due_at_ = host_.clock.Now() + lease_ / kHeartbeatsPerLease;
  heartbeat_timer_ =
      host_.strand.RunAt(heartbeat_due_at_, lifetime_.Bind([this] { SendHeartbeat(); }));
}

// An idle controller only responds to heartbeats, so it is not silent while one is overdue.
void Session::State::DiscountOwnDelay() {
  if (host_.clock.Now() <= heartbeat_due_at_) return;
  ArmSilence(std::min(silence_ends_at_ - heartbeat_due_at_, lease_ / kSilencesPerLease));
}

void Session::State::ReportCutOffAfter(Duration delay, bool is_cut_off) {
  host_.strand.Cancel(std::exchange(cut_off_timer_, 0));
  if (is_cut_off == is_cut_off_) return;
  cut_off_timer_ = host_.strand.RunAt(host_.clock.Now() + delay, lifetime_.Bind([this, is_cut_off] {
    is_cut_off_ = is_cut_off;
    if (!closed_) events_->OnCutOff(is_cut_off);
  }));
}

void Session::State::ArmSilence(Duration allowed) {
  host_.strand.Cancel(silence_timer_);
  silence_ends_at_ = host_.clock.Now() + allowed;
  silence_timer_ = host_.strand.RunAt(silence_ends_at_, lifetime_.Bind([this] {
    silence_timer_ = 0;
    LOG(WARNING) << "controller " << endpoint_ << " is silent";
    LeaveOut();
    Reconnect("");
  }));
}

void Session::State::OnMessage(uint64_t attempt, const Bytes& bytes) {
  if (closed_ || attempt != attempt_) return;
  node::v1::FromController message;
  if (!edge::Decode(bytes, &message)) {
    return Distrust("it sent what is no weir.node.v1.FromController");
  }
  bool is_first = !registered_;
  if (is_first != message.has_registered()) {
    return Distrust("a session begins with Registered, and has one");
  }
  switch (message.body_case()) {
    case node::v1::FromController::kRegistered:
      Registered(message.registered());
      break;
    case node::v1::FromController::kSnapshot:
      TakeSnapshot(message.snapshot());
      break;
    case node::v1::FromController::kEntries:
      TakeEntries(message.entries());
      break;
    case node::v1::FromController::kIsrRefused: {
      const auto& refused = message.isr_refused();
      auto topic = TopicId::FromBytes(refused.topic_id());
      if (!topic) break;
      events_->OnIsrRefused(
          PartitionId{*topic, PartitionIndex(refused.partition())},
          PartitionEpoch(refused.partition_epoch()),
          Refusal{static_cast<ErrorCode>(refused.error_code()), refused.message()});
      break;
    }
    case node::v1::FromController::kLogVerdicts:
      events_->OnLogVerdicts(message.log_verdicts());
      break;
    case node::v1::FromController::kMayStop:
      if (departure_) departure_->Relieved();
      break;
    case node::v1::FromController::kStopHeld:
      if (departure_) departure_->Held(message.stop_held().why());
      break;
    case node::v1::FromController::BODY_NOT_SET:
      LOG(ERROR) << "controller " << endpoint_ << " sent a message that this version does not know";
      break;
  }
  if (!closed_ && attempt == attempt_ && registered_) ArmSilence(lease_ / kSilencesPerLease);
}

// Whoever answered is not, or not any more, a controller that this node can follow. What came over
// a port is judged, never believed: no words of a stranger end this process, or stay in its image.
void Session::State::Distrust(const std::string& why) {
  LOG(ERROR) << "the session with controller " << endpoint_ << " ends: " << why;
  Reconnect("");
}

bool Session::State::TermIsStale(Term term) {
  if (term < term_) {
    LOG(WARNING) << "controller " << endpoint_ << " speaks with term " << term << ", after "
                 << term_ << " was heard: refused";
    Reconnect("");
    return true;
  }
  term_ = term;
  return false;
}

void Session::State::Registered(const node::v1::Registered& registered) {
  // First of all: the term of another cluster would make this node deaf for its own.
  auto cluster = ClusterId::FromBytes(registered.cluster_id());
  if (!cluster || (!config_.cluster.is_nil() && *cluster != config_.cluster)) {
    return Distrust("this node belongs to cluster " + config_.cluster.ToString() +
                    ", the controller to " + (cluster ? cluster->ToString() : "no cluster"));
  }
  if (TermIsStale(Term(registered.term()))) return;
  registered_ = true;
  silent_.clear();
  absence_.End();
  session_cluster_ = *cluster;
  duplicate_since_.reset();
  epoch_ = NodeEpoch(registered.node_epoch());
  if (registered.lease_ms() > 0) {
    lease_ = std::chrono::milliseconds(std::min(registered.lease_ms(), kLeaseMostMs));
  }
  LOG(INFO) << "session with controller " << endpoint_ << ", term " << term_ << ", node epoch "
            << epoch_;
  for (const std::string& bytes : registered.outdated_directories()) {
    if (auto directory = DirectoryId::FromBytes(bytes)) events_->OnOutdated(*directory);
  }
  // The metadata that it has missed comes next.
  ReportCutOffAfter(lease_ / kSilencesPerLease, false);
  events_->OnRegistered(epoch_);
  clocks_.Begin();
  SendHeartbeat();
  if (departure_) departure_->Ask();
}

void Session::State::TakeSnapshot(const std::string& snapshot) {
  auto judged = metadata::JudgeSnapshot(snapshot);
  if (!judged) return Distrust(judged.error().message);
  Image image = std::move(*judged);
  if (image.cluster_id != session_cluster_) {
    return Distrust("its snapshot is of cluster " + image.cluster_id.ToString() +
                    ", and it said that it belongs to " + session_cluster_.ToString());
  }
  // By its first image a node removes what the cluster does not keep there: it must be no old one.
  if (image.index.value() < epoch_.value()) {
    return Distrust("its snapshot is older than this node's registration");
  }
  // A controller that knows less than this node is behind; what a node knows is committed.
  if (image.index < image_.index) {
    LOG(WARNING) << "controller " << endpoint_ << " knows metadata up to " << image.index
                 << ", and this node up to " << image_.index;
    Reconnect("");
    return;
  }
  auto is_later = [&](LogIndex mark) { return era::Of(mark) > era::Of(image.index); };
  if (std::ranges::any_of(config_.marks, is_later)) {
    LeaveOut();
    return Distrust("the quorum was recovered without it: stop it, and empty its data folder");
  }
  if (!events_->Admits(image)) return Reconnect("");
  Publish(std::move(image));
}

void Session::State::TakeEntries(const node::v1::CommittedEntries& entries) {
  if (TermIsStale(Term(entries.term()))) return;
  if (entries.has_clock()) {
    if (auto time = clocks_.Answered(entries.clock())) events_->OnClusterTime(*time);
  }
  for (const auto& committed : entries.entries()) {
    LogIndex index(committed.index());
    if (index <= image_.index) continue;
    if (index != image_.index + 1) {
      return Distrust("it left out metadata between " + std::to_string(image_.index.value()) +
                      " and " + std::to_string(index.value()));
    }
    if (image_.cluster_id != session_cluster_) {
      return Distrust("a node that has no image yet is sent a snapshot first");
    }
    auto image = metadata::Judge(image_, committed.entry(), index, Term(committed.term()));
    if (!image) return Distrust(image.error().message);
    Publish(std::move(*image));
    if (closed_) return;
  }
}

void Session::State::Publish(Image after) {
  Image before = std::exchange(image_, std::move(after));
  if (config_.cluster.is_nil()) config_.cluster = image_.cluster_id;
  // A session is a good one only when it brings news.
  back_off_ = kBackOffFirst;
  quick_retries_left_ = kQuickRetries;
  events_->OnImage(before, image_);
  if (!closed_) ReportProgress();
}

void Session::State::OnEnd(uint64_t attempt, const CallStatus& status) {
  if (closed_ || attempt != attempt_) return;
  edge::Reason reason = edge::ReasonOf(status);
  if (reason.reason == "QUORUM_SUPERSEDED") LeaveOut();
  // Who has met its own cluster has only come to an address that is another's by now.
  const bool has_met_own = epoch_ != kNoNodeEpoch || (finder_ && !finder_->found().empty());
  if (reason.reason == "DUPLICATE_BROKER_REGISTRATION") {
    Instant now = host_.clock.Now();
    if (!duplicate_since_) duplicate_since_ = now;
    if (now - *duplicate_since_ > kDuplicatePatience) {
      closed_ = true;
      events_->OnRefused(edge::ToRefusal(status));
      return;
    }
  } else if ((reason.reason == "INCONSISTENT_CLUSTER_ID" && !has_met_own) ||
             reason.reason == "INVALID_REGISTRATION") {
    closed_ = true;
    events_->OnRefused(edge::ToRefusal(status));
    return;
  } else if (registered_) {
    LOG(WARNING) << "session with controller " << endpoint_ << " broke: " << status;
  } else if (auto lasting = absence_.Failed(host_.clock.Now())) {
    LOG(WARNING) << "no controller has taken this node for " << lasting->count()
                 << " s; the last that was asked, " << endpoint_ << ", ended with " << status
                 << ". Asked are those of --controllers, and those that the cluster last named";
  }
  auto hint = reason.hints.find("endpoint");
  Reconnect(hint == reason.hints.end() ? "" : hint->second);
}

void Session::State::Disconnect() {
  registered_ = false;
  // What this stream still says is of an attempt that is over.
  ++attempt_;
  if (stream_) {
    stream_->Finish(CallStatus{host::StatusCode::kCancelled, "the node turns elsewhere", ""});
    stream_.reset();
  }
  host_.strand.Cancel(std::exchange(silence_timer_, 0));
  host_.strand.Cancel(std::exchange(heartbeat_timer_, 0));
  host_.strand.Cancel(std::exchange(connect_timer_, 0));
}

void Session::State::Reconnect(const Endpoint& hint) {
  if (closed_) return;
  bool hint_is_news = !hint.empty() && hint != endpoint_;
  if (registered_) ReportCutOffAfter(lease_, true);
  Disconnect();
  endpoint_ = hint_is_news ? hint : Endpoint();
  Duration wait = hint_is_news ? kBackOffFirst : back_off_;
  if (quick_retries_left_ > 0) {
    --quick_retries_left_;
  } else if (!hint_is_news) {
    back_off_ = std::min(back_off_ * 2, kBackOffMost);
  }
  // A little chance keeps a fleet of nodes from coming all at once.
  wait += Duration(host_.random.Next() % static_cast<uint64_t>(kBackOffFirst.count()));
  connect_timer_ =
      host_.strand.RunAt(host_.clock.Now() + wait, lifetime_.Bind([this] { Connect(); }));
}

void Session::State::Close() {
  closed_ = true;
  finder_.reset();
  Disconnect();
}

Session::Session(host::Host host, SessionConfig config, SessionEvents* events)
    : state_(std::make_shared<State>(host, std::move(config), events)) {}

Session::~Session() {
  state_->Close();
  state_->departure_.reset();
}

void Session::TellApplied() { state_->ReportProgress(); }

void Session::Start(std::vector<metadata::v1::Listener> listeners) {
  state_->listeners_ = std::move(listeners);
  state_->BeginFinding();
  state_->host_.strand.Post(state_->lifetime_.Bind([state = state_.get()] { state->Connect(); }));
}

void Session::Close() { state_->Close(); }

const SessionConfig& Session::config() const { return state_->config_; }

const Image& Session::image() const { return state_->image_; }

NodeEpoch Session::epoch() const { return state_->epoch_; }

Duration Session::lease() const { return state_->lease_; }

Endpoint Session::active_controller() const {
  return state_->registered_ ? state_->endpoint_ : Endpoint();
}

std::vector<Endpoint> Session::controllers() const { return state_->Controllers(); }

void Session::SetReady(bool ready) {
  if (ready == state_->ready_) return;
  state_->ready_ = ready;
  state_->SendHeartbeat();
}

void Session::SetMark(LogIndex mark) {
  if (mark == std::exchange(state_->mark_, mark)) return;
  state_->SendHeartbeat();
}

void Session::ChangeIsr(node::v1::ChangeIsr change) {
  if (!state_->registered_) return;
  node::v1::FromNode message;
  *message.mutable_change_isr() = std::move(change);
  state_->Send(message);
}

void Session::AllocateProducerIds() {
  if (!state_->registered_) return;
  node::v1::FromNode message;
  message.mutable_allocate_producer_ids();
  state_->Send(message);
}

void Session::TellLogEnds(node::v1::LogEnds ends) {
  if (!state_->registered_) return;
  node::v1::FromNode message;
  *message.mutable_log_ends() = std::move(ends);
  state_->Send(message);
}

void Session::ReportLogs(node::v1::LogReports reports) {
  if (!state_->registered_) return;
  node::v1::FromNode message;
  *message.mutable_log_reports() = std::move(reports);
  state_->Send(message);
}

void Session::FailReplica(const PartitionId& partition, LeaderEpoch leader_epoch, bool is_lost) {
  if (!state_->registered_) return;
  node::v1::FromNode message;
  auto* failed = message.mutable_fail_replica();
  failed->set_topic_id(partition.topic.ToBytes());
  failed->set_partition(partition.index.value());
  failed->set_leader_epoch(leader_epoch.value());
  failed->set_lost(is_lost);
  state_->Send(message);
}

void Session::FailDirectory(const DirectoryId& directory) {
  state_->failed_.insert(directory);
  if (state_->registered_) state_->SendFailures();
}

void Session::Stop(Duration wait, Duration patience) {
  Departure::Config config{.wait = wait,
                           .patience = patience,
                           .ask = [this](bool can_wait) { state_->SendStop(can_wait); },
                           .unanswered = [this] { state_->events_->OnStopUnanswered(); },
                           .go = [this] { state_->events_->OnMayStop(); }};
  state_->departure_.emplace(state_->host_, std::move(config)).Ask();
}

}  // namespace weir::session
