// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/fetch.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/host/endpoint.h"
#include "common/records/batch.h"
#include "common/security/identity.h"
#include "storage/broker/wide_fetch.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/records/fetch_limits.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Read = FetchResponse::Partition;
using Outcome = Answer<partition::FetchOutcome>;
using Wanted = FetchSessions::Wanted;

// The replica_id of whoever is none.
constexpr int32_t kClient = -1;
// kafka-python up to 2.0.2 sends this version, and crashes on a batch without records.
constexpr int kNeedsRecords = 4;
// From this version on an answer has an error of its own.
constexpr int kHasError = 7;
// From this version on it can say who leads, and where that is.
constexpr int kNamesLeaders = 16;
// The longest pause for a client whose fetch could not wait.
constexpr Duration kBackoffMax = std::chrono::milliseconds(500);

Read Failed(int32_t partition, ErrorCode code) {
  Read read{.partition_index = partition,
            .error_code = static_cast<int16_t>(code),
            .high_watermark = -1,
            .aborted_transactions = std::nullopt};
  // Kafka sends an empty list for a partition that does not exist or is denied, and null for other
  // errors.
  if (code == ErrorCode::kUnknownTopicOrPartition || code == ErrorCode::kUnknownTopicId ||
      code == ErrorCode::kTopicAuthorizationFailed) {
    read.aborted_transactions.emplace();
  }
  return read;
}

void RefuseEachPartition(Call<FetchApi>& call, ErrorCode code) {
  FetchResponse response;
  for (const FetchRequest::Topic& topic : call.request().topics) {
    response.responses.push_back({.topic = topic.topic, .topic_id = topic.topic_id});
    for (const FetchRequest::Partition& partition : topic.partitions) {
      response.responses.back().partitions.push_back(Failed(partition.partition, code));
    }
  }
  call.Answer(response);
}

// The first versions can say it of each partition alone.
void RefuseAll(Call<FetchApi>& call, ErrorCode code) {
  if (call.version() < kHasError) return RefuseEachPartition(call, code);
  call.Answer({.error_code = static_cast<int16_t>(code)});
}

size_t NotBelowZero(int32_t bytes) { return static_cast<size_t>(std::max(bytes, 0)); }

// One request's way through the node.
class Fetching : public std::enable_shared_from_this<Fetching> {
 public:
  Fetching(Broker& broker, std::shared_ptr<Call<FetchApi>> call, FetchSessions::Round round)
      : broker_(broker), call_(std::move(call)), round_(std::move(round)) {}

  void Begin() {
    const FetchRequest& request = call_->request();
    int32_t max_bytes = std::min(request.max_bytes, kFetchBytesMax);
    if (call_->throttle()) max_bytes = call_->throttle()->CapFetchBytes(max_bytes);
    if (round_.session) session_id_ = request.session_id;
    broker::WideFetch fetch{
        .min_bytes = NotBelowZero(std::min(request.min_bytes, max_bytes)),
        .max_bytes = NotBelowZero(max_bytes),
        .max_wait =
            std::min<Duration>(std::chrono::milliseconds(request.max_wait_ms), kFetchWaitMax),
        .rack = std::string(request.rack_id),
        .isolation = request.isolation_level != 0 ? partition::Isolation::kCommitted
                                                  : partition::Isolation::kUncommitted};
    if (request.min_bytes <= 0) fetch.max_wait = {};
    deadline_ = broker_.host.clock.Now() + fetch.max_wait;
    if (round_.omits_idle) {
      round_.WhenReady([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->AddReadySoon();
      });
    }
    AdmitAndStart(std::move(fetch));
  }

 private:
  // A wanted partition that is no part of `fetch_`.
  struct Refused {
    size_t place;
    ErrorCode code;
  };

  void AdmitAndStart(broker::WideFetch fetch) {
    fetch.parts = AdmitWanted();
    // Whoever names a topic that is not there, or is denied, is told so at once.
    if (!refused_.empty()) {
      fetch.max_wait = {};
    } else if (!Park(fetch)) {
      backoff_ = std::min(std::exchange(fetch.max_wait, {}), kBackoffMax);
    }
    if (broker_.access->is_enforcing()) WatchAcls();
    Start(std::move(fetch));
  }

  void Start(broker::WideFetch fetch) {
    fetch_ = std::make_shared<const broker::WideFetch>(std::move(fetch));
    std::function<void(bool)> waits;
    if (round_.omits_idle) {
      // The fetch holds this for as long as it can call.
      waits = [this](bool is_waiting) {
        is_waiting_ = is_waiting;
        AddReadySoon();
      };
    }
    auto stop = broker::FetchTogether(
        broker_.host, *broker_.records, call_->caller(), fetch_,
        [self = shared_from_this()](broker::FetchAnswers answers) {
          self->Answer(std::move(answers));
        },
        DropSlowReader(call_->peer()), std::move(waits));
    if (while_watching_acls_ || round_.omits_idle) stop_ = stop;
    while_heard_ = call_->peer()->WhenGone(std::move(stop));
  }

  void Stop() {
    is_waiting_ = false;
    stop_();
  }

  // Only a fetch that waits is started again, so no read is wasted. The others that become ready in
  // this turn are added too.
  void AddReadySoon() {
    if (!is_waiting_ || !round_.HasReady()) return;
    broker_.host.strand.Post([weak = weak_from_this()] {
      const std::shared_ptr<Fetching> self = weak.lock();
      if (self && self->is_waiting_ && self->round_.HasReady()) self->AddReady();
    });
  }

  void AddReady() {
    Stop();
    round_.AddReady();
    broker::WideFetch fetch = *fetch_;
    fetch.max_wait = std::max(deadline_ - broker_.host.clock.Now(), Duration::zero());
    AdmitAndStart(std::move(fetch));
  }

  // The refused partitions have a place in the round, and no part in the fetch.
  void Watch(const std::vector<FetchSessions::Idle>& idle) {
    for (const auto& [place, log_start, high_watermark, changed] : idle) {
      const auto refused = std::ranges::lower_bound(refused_, place, {}, &Refused::place);
      const size_t part = place - static_cast<size_t>(refused - refused_.begin());
      broker_.records->Watch(fetch_->parts[part].partition,
                             {{log_start, high_watermark}, &broker_.host.strand, changed});
    }
  }

  // Authorizes all that is wanted, a session's partitions included, and fills `refused_`.
  std::vector<broker::FetchPart> AdmitWanted() {
    std::vector<broker::FetchPart> parts;
    parts.reserve(round_.wanted.size());
    refused_.clear();
    weir::Answer<void> allowed;
    for (size_t place = 0; place < round_.wanted.size(); ++place) {
      const Wanted& wanted = round_.wanted[place];
      if (broker_.access->is_enabled() && StartsTopic(place)) allowed = Authorize(wanted);
      if (!allowed) {
        refused_.push_back({place, allowed.error().code});
      } else if (const std::optional<PartitionId> id = IdOf(wanted)) {
        parts.push_back(PartOf(*id, wanted.partition));
      } else {
        refused_.push_back({place, ErrorCode::kUnknownTopicOrPartition});
      }
    }
    return parts;
  }

  bool StartsTopic(size_t place) const {
    const std::vector<Wanted>& all = round_.wanted;
    return place == 0 || all[place].topic_id != all[place - 1].topic_id ||
           all[place].topic != all[place - 1].topic;
  }

  weir::Answer<void> Authorize(const Wanted& wanted) const {
    if (round_.by_id && wanted.topic_id.is_nil()) return Refuse(ErrorCode::kUnknownTopicId, "");
    return RequestAccess(broker_, *call_)
        .Topic(AclOperation::kRead, wanted.topic.view(), wanted.topic_id);
  }

  void WatchAcls() {
    if (PLANTED_BUG("acl: a waiting fetch ignores a revocation")) return;
    while_watching_acls_ = broker_.access->WhenChanged([weak = weak_from_this()] {
      const std::shared_ptr<Fetching> self = weak.lock();
      if (self && self->HasDeniedPart()) self->StartOver();
    });
  }

  bool HasDeniedPart() const {
    const RequestAccess access(broker_, *call_);
    return std::ranges::any_of(fetch_->parts, [&](const broker::FetchPart& part) {
      const metadata::Topic* topic = broker_.catalog->image().topics.Find(part.partition.topic);
      return topic && !access.Allows(AclOperation::kRead, AclResource::Topic(topic->name));
    });
  }

  // Drops what has been read, and answers without waiting. The new fetch is posted, because the
  // rest of this thread has yet to apply the image that changed the ACLs.
  void StartOver() {
    while_watching_acls_.reset();
    Stop();
    broker_.host.strand.Post([self = shared_from_this()] {
      if (self->round_.wanted.empty()) self->RestoreWanted();
      broker::WideFetch fetch = *self->fetch_;
      fetch.max_wait = {};
      fetch.parts = self->AdmitWanted();
      self->WatchAcls();
      self->Start(std::move(fetch));
    });
  }

  bool reads_committed() const { return fetch_->isolation == partition::Isolation::kCommitted; }

  // Drops all that `fetch` and the topics' names can restore. False: there is no memory to wait in.
  bool Park(const broker::WideFetch& fetch) {
    constexpr size_t kMapEntryBytes = 96;
    size_t bytes = sizeof(*this) + broker::WaitingBytesOf(fetch);
    for (const auto& [id, name] : names_) bytes += kMapEntryBytes + name.size();
    round_.wanted = std::vector<Wanted>();
    last_topic_.reset();
    return call_->ParkWithoutRequest(bytes);
  }

  void RestoreWanted() {
    round_.wanted.reserve(fetch_->parts.size());
    for (const broker::FetchPart& part : fetch_->parts) {
      Wanted& wanted = round_.wanted.emplace_back();
      if (round_.by_id) {
        wanted.topic_id = part.partition.topic;
      } else {
        wanted.topic = Bytes(nullptr, names_.at(part.partition.topic));
      }
      wanted.partition = {.partition = part.partition.index.value(),
                          .current_leader_epoch = part.leader_epoch.value(),
                          .fetch_offset = part.offset.value(),
                          .last_fetched_epoch = part.last_epoch.value(),
                          .partition_max_bytes = static_cast<int32_t>(part.max_bytes)};
    }
  }

  // Nothing where there is no topic of that name.
  std::optional<PartitionId> IdOf(const Wanted& wanted) {
    const PartitionIndex index(wanted.partition.partition);
    if (round_.by_id) return PartitionId{TopicId(wanted.topic_id), index};
    if (!last_topic_ || last_topic_->first != wanted.topic) {
      last_topic_.emplace(wanted.topic, TopicNamed(broker_.catalog->image(), wanted.topic.view()));
      if (last_topic_->second) names_.try_emplace(*last_topic_->second, wanted.topic.view());
    }
    if (!last_topic_->second) return std::nullopt;
    return PartitionId{*last_topic_->second, index};
  }

  static broker::FetchPart PartOf(const PartitionId& id, const FetchRequest::Partition& wanted) {
    return {.partition = id,
            .max_bytes = static_cast<uint32_t>(NotBelowZero(wanted.partition_max_bytes)),
            .offset = Offset(wanted.fetch_offset),
            .leader_epoch = EpochOf(wanted.current_leader_epoch).value_or(kNoLeaderEpoch),
            .last_epoch = EpochOf(wanted.last_fetched_epoch).value_or(kNoLeaderEpoch)};
  }

  // False: no partition returned records.
  bool Count(const broker::FetchAnswers& answers) {
    traffic::Traffic& counted = broker_.records->traffic();
    const auto client =
        counted.racks.LocateClient(host::HostOf(call_->caller().address), fetch_->rack);
    for (const Refused& each : refused_) ++counted.refused_fetches[each.code];
    std::optional<partition::Passage> slowest;
    for (size_t i = 0; i < answers.size(); ++i) {
      const broker::FetchPart& part = fetch_->parts[i];
      if (auto passage = counted.Fetched(part.partition, client, part.offset, answers[i])) {
        traffic::KeepSlower(slowest, *passage);
      }
    }
    if (slowest)
      call_->WhenSent([&counted, slowest](Instant at) { counted.fetch.Observe(*slowest, at); });
    return slowest.has_value();
  }

  // The client would ask again at once. While its next request is not read, it costs nothing.
  void BackOff() {
    LOG_EVERY_T(WARNING, 60) << "the memory for waiting requests is used up, so idle consumers "
                                "poll and see new records late: raise --kafka_memory_mib";
    broker_.host.strand.RunAt(broker_.host.clock.Now() + backoff_,
                              [hold = call_->peer()->HoldNext()] {});
  }

  bool FitsQuota(const broker::FetchAnswers& answers) const {
    if (!call_->throttle()) return true;
    size_t bytes = 0;
    for (const Outcome& answer : answers) bytes += answer ? SizeOf(answer->records) : 0;
    return call_->throttle()->AdmitFetch(bytes);
  }

  // Withholds the empty batches at the ends of logs. Returns true if there was nothing else, and
  // the fetch now waits behind them.
  bool PassEmptyBatches(broker::FetchAnswers& answers) {
    std::optional<broker::WideFetch> later;
    bool has_news = false;
    for (size_t i = 0; i < answers.size(); ++i) {
      if (answers[i] && SizeOf(answers[i]->records) == records::kHeaderBytes) {
        if (!later) later = *fetch_;
        later->parts[i].offset = answers[i]->next;
        answers[i]->records.clear();
      }
      has_news |= !answers[i] || SizeOf(answers[i]->records) > 0;
    }
    if (!later || has_news) return false;
    Start(*std::move(later));
    return true;
  }

  void Answer(broker::FetchAnswers answers) {
    if (call_->version() <= kNeedsRecords && PassEmptyBatches(answers)) return;
    while_watching_acls_.reset();
    // The session learns nothing of what is withheld, so all of it is news the next time.
    if (!FitsQuota(answers)) return call_->Answer({.session_id = session_id_});
    if (!Count(answers) && backoff_ > Duration::zero()) BackOff();
    if (round_.wanted.empty()) RestoreWanted();
    const ClusterView view(broker_.catalog->image(), call_->caller().listener);
    std::vector<FetchResponse::NodeEndpoint> endpoints;
    std::vector<Read> read;
    read.reserve(round_.wanted.size());
    size_t next = 0;
    auto refused = refused_.begin();
    for (size_t i = 0; i < round_.wanted.size(); ++i) {
      const int32_t index = round_.wanted[i].partition.partition;
      if (refused != refused_.end() && refused->place == i) {
        read.push_back(Failed(index, (refused++)->code));
        continue;
      }
      Outcome& answer = answers[next];
      const bool is_elsewhere = !answer && IsLedElsewhere(answer.error().code);
      read.push_back(Describe(index, std::move(answer)));
      if (is_elsewhere && call_->version() >= kNamesLeaders) {
        NameLeader(view, fetch_->parts[next].partition, &read.back(), &endpoints);
      }
      ++next;
    }
    std::vector<FetchSessions::Idle> idle;
    FetchResponse response =
        broker_.fetch_sessions->Respond(round_, std::move(read), broker_.host.clock.Now(), &idle);
    Watch(idle);
    response.node_endpoints = std::move(endpoints);
    call_->Answer(response);
  }

  Read Describe(int32_t index, Outcome outcome) const {
    if (!outcome) {
      // Deleted a moment ago; whoever knows names alone does not know that there are ids.
      const bool is_unheard = outcome.error().code == ErrorCode::kUnknownTopicId && !round_.by_id;
      return Failed(index, is_unheard ? ErrorCode::kUnknownTopicOrPartition : outcome.error().code);
    }
    Read read{.partition_index = index,
              .high_watermark = outcome->high_watermark.value(),
              .last_stable_offset = outcome->stable_end.value(),
              .log_start_offset = outcome->log_start.value(),
              .aborted_transactions = std::nullopt,
              .records = std::move(outcome->records)};
    if (reads_committed()) read.aborted_transactions.emplace();
    for (const auto& aborted : outcome->aborted) {
      read.aborted_transactions->push_back({aborted.producer.value(), aborted.first.value()});
    }
    if (outcome->nearest) read.preferred_read_replica = outcome->nearest->value();
    if (outcome->parted) {
      read.diverging_epoch = {.epoch = outcome->parted->epoch.value(),
                              .end_offset = outcome->parted->end.value()};
    }
    return read;
  }

  Broker& broker_;
  const std::shared_ptr<Call<FetchApi>> call_;
  // Its `wanted` is empty while the request is parked.
  FetchSessions::Round round_;
  int32_t session_id_ = 0;
  // In the order of what is wanted.
  std::vector<Refused> refused_;
  std::shared_ptr<const broker::WideFetch> fetch_;
  std::map<TopicId, std::string> names_;
  Duration backoff_{};
  std::optional<std::pair<Bytes, std::optional<TopicId>>> last_topic_;
  std::shared_ptr<const void> while_heard_;
  // Only while ACLs are enforced.
  std::shared_ptr<const void> while_watching_acls_;
  // Only if the fetch may have to start again.
  std::function<void()> stop_;
  Instant deadline_;
  // It is kept only for a round that omits idle partitions.
  bool is_waiting_ = false;
};

void Serve(Broker& broker, std::shared_ptr<Call<FetchApi>> call) {
  const FetchRequest& request = call->request();
  if (request.replica_id != kClient || request.replica_state.replica_id != kClient) {
    if (!RequestAccess(broker, *call).Cluster(AclOperation::kClusterAction)) {
      return RefuseEachPartition(*call, ErrorCode::kTopicAuthorizationFailed);
    }
    LOG_EVERY_T(WARNING, 10) << call->caller().address
                             << " wants to replicate from here by Kafka's "
                             << "protocol; Weir's nodes have their own, and nobody else is one";
    return RefuseAll(*call, ErrorCode::kInvalidRequest);
  }
  if (!broker.fetch_sessions) {
    broker.fetch_sessions = std::make_shared<FetchSessions>(broker.host.random.Next());
  }
  auto round = broker.fetch_sessions->Begin(request, call->version(), broker.host.clock.Now(),
                                            access::IdentityOf(call->caller()).principal,
                                            broker.catalog->image().index);
  if (!round) return RefuseAll(*call, round.error().code);
  std::make_shared<Fetching>(broker, std::move(call), std::move(*round))->Begin();
}

}  // namespace

// Before its first image a node knows nothing, not even that a topic is missing.
void FetchApi::Serve(Broker& broker, std::shared_ptr<Call<FetchApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    kafka::Serve(broker, call);
  });
}

}  // namespace weir::kafka
