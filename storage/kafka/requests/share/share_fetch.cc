// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/share_fetch.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/host/endpoint.h"
#include "common/metadata/share_config.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/records/fetch_limits.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/share/acknowledgements.h"
#include "storage/kafka/requests/share/session_requests.h"

namespace weir::kafka {
namespace {

using ShareFetchCall = Call<ShareFetchApi>;

constexpr int8_t kBatchOptimizedMode = 0;
constexpr int8_t kRecordLimitMode = 1;

Acknowledgements AcknowledgementsIn(const ShareFetchRequest& request) {
  Acknowledgements acknowledgements(request.is_renew_ack);
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.acknowledgement_batches.empty()) continue;
      acknowledgements.Add(topic.topic_id, partition);
    }
  }
  return acknowledgements;
}

Answer<void> ValidateShareFetch(const ShareFetchRequest& request, bool has_acknowledgements) {
  if (request.share_session_epoch == kOpeningShareEpoch && has_acknowledgements) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a request with epoch 0 opens a share session, and cannot acknowledge records");
  }
  if (request.share_acquire_mode != kBatchOptimizedMode &&
      request.share_acquire_mode != kRecordLimitMode) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "share_acquire_mode " + std::to_string(request.share_acquire_mode) +
                      " is unknown: use 0 (batch optimized) or 1 (record limit)");
  }
  const bool asks_for_records = request.max_bytes != 0 || request.min_bytes != 0 ||
                                request.max_records != 0 || request.max_wait_ms != 0;
  if (request.is_renew_ack && asks_for_records) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "with is_renew_ack, max_bytes, min_bytes, max_records and max_wait_ms must be 0");
  }
  return {};
}

Answer<ShareSessions::Session*> UpdateSession(Broker& broker, const ShareSessions::Key& key,
                                              const ShareFetchRequest& request) {
  std::vector<PartitionId> named;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      named.push_back({TopicId(topic.topic_id), PartitionIndex(partition.partition_index)});
    }
  }
  if (request.share_session_epoch == kOpeningShareEpoch) {
    const auto node_max =
        static_cast<size_t>(metadata::ShareSessionsMaxOf(broker.catalog->image()));
    const size_t shard_max = (node_max + broker.shard_count - 1) / broker.shard_count;
    return ShareSessionsOf(broker).Open(key, std::move(named), shard_max);
  }
  std::vector<PartitionId> forgotten;
  for (const auto& topic : request.forgotten_topics_data) {
    for (const int32_t index : topic.partitions) {
      forgotten.push_back({TopicId(topic.topic_id), PartitionIndex(index)});
    }
  }
  return ShareSessionsOf(broker).Continue(key, request.share_session_epoch, std::move(named),
                                          std::move(forgotten));
}

// Java's and librdkafka's share consumers throw at a partition's error code that they do not
// expect. The message keeps the cause.
ErrorCode CodeForShareConsumers(ErrorCode code) {
  switch (code) {
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kTopicAuthorizationFailed:
    case ErrorCode::kKafkaStorageError:
    case ErrorCode::kCorruptMessage:
    case ErrorCode::kUnknownServerError:
      return code;
    // The member's next heartbeat creates the group again.
    case ErrorCode::kGroupIdNotFound:
      return ErrorCode::kUnknownTopicOrPartition;
    default:
      return ErrorCode::kReplicaNotAvailable;
  }
}

struct PartitionResult {
  Answer<void> acknowledged;
  Answer<share::Delivery> fetched;
};

// Takes the records. The messages point into `result`.
void DescribeResult(PartitionResult& result, ShareFetchResponse::Partition& partition) {
  if (!result.acknowledged) {
    partition.acknowledge_error_code = static_cast<int16_t>(result.acknowledged.error().code);
    partition.acknowledge_error_message = result.acknowledged.error().message;
  }
  if (!result.fetched) {
    partition.error_code = static_cast<int16_t>(CodeForShareConsumers(result.fetched.error().code));
    partition.error_message = result.fetched.error().message;
    return;
  }
  partition.records = std::move(result.fetched->records);
  for (const share::AcquiredRange& range : result.fetched->acquired) {
    partition.acquired_records.push_back({.first_offset = range.first.value(),
                                          .last_offset = range.last.value(),
                                          .delivery_count = range.delivery_count});
  }
}

int64_t AcquiredCountOf(const share::Delivery& delivery) {
  int64_t count = 0;
  for (const share::AcquiredRange& range : delivery.acquired) {
    count += range.last.value() - range.first.value() + 1;
  }
  return count;
}

// Returns its bytes.
size_t CountDelivery(const Broker& broker, const host::Caller& caller, const PartitionId& id,
                     const Answer<share::Delivery>& delivery) {
  traffic::Traffic& counters = broker.records->traffic();
  if (!delivery) ++counters.refused_fetches[delivery.error().code];
  if (!delivery || delivery->acquired.empty()) return 0;
  const int64_t record_count = AcquiredCountOf(*delivery);
  const size_t bytes = weir::SizeOf(delivery->records);
  counters.partitions[id].fetched.Add(record_count, bytes, broker.host.clock.Now());
  counters.fetched.Add(record_count, bytes);
  const auto client = counters.racks.LocateClient(host::HostOf(caller.address));
  counters.racks.Count({id.topic, traffic::Cause::kFetch, client}, bytes, broker.host.clock.Now());
  return bytes;
}

// One request, from its session's update to its response. The acknowledgements and the fetch run
// side by side. The session owns the waiting fetch, so closing it abandons the request.
class PendingShareFetch : public std::enable_shared_from_this<PendingShareFetch> {
 public:
  PendingShareFetch(Broker& broker, std::shared_ptr<ShareFetchCall> call, ShareSessions::Key key)
      : broker_(broker), call_(std::move(call)), key_(std::move(key)) {}

  void Start(ShareSessions::Session& session, Acknowledgements acknowledgements) {
    const bool closes = call_->request().share_session_epoch == kClosingShareEpoch;
    lock_duration_ms_ = LockDurationMsOf(image(), session);
    const RequestAccess access(broker_, *call_);
    ReadablePartitions readable(image(), access);
    share::FetchCommand command;
    if (const auto max_bytes = AdmitBytes(); max_bytes && !closes) {
      command = CommandFor(session, *max_bytes, readable);
    }
    is_fetching_ = !command.partitions.empty();
    is_wait_cut_short_ = !is_fetching_ && !results_.empty();
    if (!Park(command, acknowledgements) && command.max_wait > Duration::zero()) {
      command.max_wait = {};
      is_wait_cut_short_ = true;
    }
    // First, because they free locks and release records for this very fetch.
    std::move(acknowledgements)
        .Apply(*broker_.share_partitions, session, readable,
               [self = shared_from_this()](Acknowledgements::Results results) {
                 self->OnAcknowledged(std::move(results));
               });
    if (closes) return CloseShareSession(broker_, key_);
    if (is_fetching_) Fetch(session, std::move(command));
  }

 private:
  const metadata::Image& image() const { return broker_.catalog->image(); }

  // Nothing if the request acquires no records. Clients send a max_records of 0 to renew locks, or
  // only to change their session.
  std::optional<int32_t> AdmitBytes() const {
    if (call_->request().max_records <= 0) return std::nullopt;
    const int32_t max_bytes = std::clamp(call_->request().max_bytes, 0, kFetchBytesMax);
    return call_->throttle() ? call_->throttle()->AdmitShareFetch(max_bytes) : max_bytes;
  }

  share::FetchCommand CommandFor(ShareSessions::Session& session, int32_t max_bytes,
                                 ReadablePartitions& readable) {
    const ShareFetchRequest& request = call_->request();
    const std::chrono::milliseconds wait(request.min_bytes > 0 ? request.max_wait_ms : 0);
    share::FetchCommand command{
        .member = session.holder,
        .partitions = {},
        .limits = {.records_max = request.max_records,
                   .batch_size = request.batch_size > 0 ? request.batch_size : request.max_records,
                   .bytes_max = static_cast<size_t>(max_bytes),
                   .is_strict = request.share_acquire_mode == kRecordLimitMode},
        .max_wait = std::clamp<Duration>(wait, {}, kFetchWaitMax),
        .is_new_member = std::exchange(session.has_new_partitions, false)};
    const size_t first = session.rotation++;
    for (size_t i = 0; i < session.partitions.size(); ++i) {
      const PartitionId& id = session.partitions[(first + i) % session.partitions.size()];
      if (auto checked = readable.Check(id)) {
        command.partitions.push_back(id);
      } else {
        results_[id].fetched = std::unexpected(std::move(checked).error());
      }
    }
    return command;
  }

  // Drops the request. False: there is no memory to wait in.
  bool Park(const share::FetchCommand& command, const Acknowledgements& acknowledgements) {
    // With what the share partitions keep for a waiting fetch.
    constexpr size_t kRequestBytes = 1024;
    constexpr size_t kPartitionBytes = 256;
    const size_t partition_count = command.partitions.size() + results_.size();
    if (call_->ParkWithoutRequest(kRequestBytes + 3 * key_.group.size() +
                                  partition_count * kPartitionBytes + acknowledgements.bytes())) {
      return true;
    }
    LOG_EVERY_T(WARNING, 60) << "the memory for waiting requests is used up, so idle share "
                                "consumers poll and see new records late: raise --kafka_memory_mib";
    return false;
  }

  void Fetch(ShareSessions::Session& session, share::FetchCommand command) {
    if (broker_.access->is_enforcing()) WatchAcls(command.partitions);
    command.max_wait = session.held.CapWait(command.max_wait, broker_.host.clock.Now());
    session.waiting_fetch = broker_.share_partitions->Fetch(
        std::move(command),
        [self = shared_from_this()](std::vector<share::FetchedPartition> fetched) {
          self->OnFetched(std::move(fetched));
        },
        DropSlowReader(call_->peer()));
  }

  // The check is posted, because the rest of this thread has yet to apply the image.
  void WatchAcls(std::vector<PartitionId> partitions) {
    if (PLANTED_BUG("acl: a waiting share fetch ignores a revocation")) return;
    watched_ = std::move(partitions);
    acl_watch_ = broker_.access->WhenChanged([this] {
      broker_.host.strand.Post([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->OnAclsChanged();
      });
    });
  }

  void OnAclsChanged() {
    if (!acl_watch_) return;
    const RequestAccess access(broker_, *call_);
    const bool may_read_group = access.Allows(AclOperation::kRead, AclResource::Group(key_.group));
    const auto denied = std::ranges::partition(watched_, [&](const PartitionId& id) {
      const metadata::Topic* topic = image().topics.Find(id.topic);
      return may_read_group && (topic == nullptr || access.Allows(AclOperation::kRead,
                                                                  AclResource::Topic(topic->name)));
    });
    if (denied.empty()) return;
    if (!may_read_group) group_access_ = access.Group(AclOperation::kRead, key_.group);
    ReadablePartitions readable(image(), access);
    for (const PartitionId& id : denied) Withhold(id, readable.Check(id));
    watched_.erase(denied.begin(), denied.end());
    if (is_fetching_) OnFetched({});
  }

  // Records may have been acquired already, while the acknowledgements are still being stored.
  void Withhold(const PartitionId& id, const Answer<void>& checked) {
    Answer<share::Delivery>& fetched = results_[id].fetched;
    const ShareSessions::Session* session = ShareSessionsOf(broker_).Find(key_);
    if (session != nullptr && fetched && !fetched->acquired.empty()) {
      broker_.share_partitions->Return(session->holder, id, std::move(fetched->acquired));
    }
    fetched = share::Delivery();
    if (!checked) fetched = std::unexpected(checked.error());
  }

  void OnFetched(std::vector<share::FetchedPartition> fetched) {
    // Dropping the fetch may drop the caller's reference.
    const auto self = shared_from_this();
    is_fetching_ = false;
    int64_t acquired_count = 0;
    for (auto& [id, delivery] : fetched) {
      if (delivery) acquired_count += AcquiredCountOf(*delivery);
      if (!delivery && !IsLedElsewhere(delivery.error().code)) is_wait_cut_short_ = true;
      results_[id].fetched = std::move(delivery);
    }
    if (ShareSessions::Session* session = ShareSessionsOf(broker_).Find(key_)) {
      session->waiting_fetch.reset();
      session->held.OnDelivered(acquired_count, broker_.host.clock.Now(),
                                std::chrono::milliseconds(lock_duration_ms_));
    }
    if (!is_acknowledging_) Respond();
  }

  void OnAcknowledged(Acknowledgements::Results results) {
    is_acknowledging_ = false;
    for (auto& [id, result] : results) results_[id].acknowledged = std::move(result);
    if (!is_fetching_) Respond();
  }

  void Respond() {
    acl_watch_.reset();
    if (!group_access_) return RefuseShareRequest(broker_, *call_, group_access_.error());
    const ClusterView view(image(), call_->caller().listener);
    ShareFetchResponse response{.acquisition_lock_timeout_ms = lock_duration_ms_};
    size_t bytes = 0;
    for (auto& [id, result] : results_) {
      bytes += CountDelivery(broker_, call_->caller(), id, result.fetched);
      ShareFetchResponse::Partition& partition = AddPartition(id, response);
      DescribeResult(result, partition);
      HintAtLeader(view, id, partition.error_code, partition, response);
      HintAtLeader(view, id, partition.acknowledge_error_code, partition, response);
    }
    if (call_->throttle()) call_->throttle()->ChargeShareFetch(bytes);
    if (bytes == 0 && is_wait_cut_short_) PauseConnection(broker_, *call_->peer());
    call_->Answer(response);
  }

  Broker& broker_;
  const std::shared_ptr<ShareFetchCall> call_;
  const ShareSessions::Key key_;
  int32_t lock_duration_ms_ = 0;
  bool is_acknowledging_ = true;
  bool is_fetching_ = false;
  // By something that the client's next request would meet again.
  bool is_wait_cut_short_ = false;
  // Only the partitions that have acknowledgements, records or an error.
  std::map<PartitionId, PartitionResult> results_;
  // While ACLs are enforced.
  std::vector<PartitionId> watched_;
  std::shared_ptr<const void> acl_watch_;
  Answer<void> group_access_;
};

void ServeShareFetch(Broker& broker, const std::shared_ptr<ShareFetchCall>& call) {
  auto key = AdmitShareRequest(broker, *call);
  if (!key) return RefuseShareRequest(broker, *call, key.error());
  Acknowledgements acknowledgements = AcknowledgementsIn(call->request());
  if (auto valid = ValidateShareFetch(call->request(), !acknowledgements.empty()); !valid) {
    return RefuseShareRequest(broker, *call, valid.error());
  }
  const auto session = UpdateSession(broker, *key, call->request());
  if (!session) return RefuseShareRequest(broker, *call, session.error());
  if (!(*session)->connection_watch) {
    auto watch = call->peer()->WhenGone([&broker, key = *key] { CloseShareSession(broker, key); });
    // The connection has ended already.
    if (ShareSessionsOf(broker).Find(*key) == nullptr) return;
    (*session)->connection_watch = std::move(watch);
  }
  std::make_shared<PendingShareFetch>(broker, call, std::move(*key))
      ->Start(**session, std::move(acknowledgements));
}

}  // namespace

// Before its first image a node does not know the cluster's topics.
void ShareFetchApi::Serve(Broker& broker, std::shared_ptr<Call<ShareFetchApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    ServeShareFetch(broker, call);
  });
}

}  // namespace weir::kafka
