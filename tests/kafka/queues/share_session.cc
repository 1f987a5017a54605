// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/queues/share_session.h"

#include <glog/logging.h>

#include <algorithm>

#include "client/core/retry.h"
#include "storage/kafka/schema/share_acknowledge.h"
#include "storage/kafka/schema/share_fetch.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::kafka::queues {
namespace {

constexpr int32_t kFinalEpoch = -1;

bool EndsSession(ErrorCode code) {
  return code == ErrorCode::kShareSessionNotFound || code == ErrorCode::kInvalidShareSessionEpoch ||
         code == ErrorCode::kShareSessionLimitReached;
}

// For any other error of a partition, the Java consumer's poll throws.
bool IsRetriedByFetcher(ErrorCode code) {
  switch (code) {
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kReplicaNotAvailable:
    case ErrorCode::kKafkaStorageError:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kUnknownLeaderEpoch:
    case ErrorCode::kOffsetNotAvailable:
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kInconsistentTopicId:
    case ErrorCode::kUnknownServerError:
      return true;
    default:
      return false;
  }
}

bool IsExpectedForAck(ErrorCode code) {
  return code == ErrorCode::kNone || code == ErrorCode::kInvalidRecordState ||
         client::IsRetriable(code);
}

bool HasRenewal(const Acks& acks) {
  return std::ranges::any_of(acks, [](const auto& partition) {
    return std::ranges::any_of(
        partition.second, [](const auto& ack) { return ack.second == share::AckType::kRenew; });
  });
}

// Partitions are added in order.
auto& PartitionsOf(auto& topics, const PartitionId& partition) {
  if (topics.empty() || TopicId(topics.back().topic_id) != partition.topic) {
    topics.emplace_back().topic_id = partition.topic;
  }
  return topics.back().partitions;
}

// A run of offsets is one batch, with one type if they all have the same.
void AddBatches(const std::map<Offset, share::AckType>& acks, auto& batches) {
  for (const auto& [offset, type] : acks) {
    if (batches.empty() || batches.back().last_offset + 1 != offset.value()) {
      batches.emplace_back().first_offset = offset.value();
    }
    batches.back().last_offset = offset.value();
    batches.back().acknowledge_types.push_back(static_cast<int8_t>(type));
  }
  for (auto& batch : batches) {
    auto& types = batch.acknowledge_types;
    if (std::ranges::count(types, types.front()) == std::ssize(types)) types.resize(1);
  }
}

template <class Request>
Request RequestWith(const Acks& acks) {
  Request request{.is_renew_ack = HasRenewal(acks)};
  for (const auto& [partition, offsets] : acks) {
    auto& entry = PartitionsOf(request.topics, partition).emplace_back();
    entry.partition_index = partition.index.value();
    AddBatches(offsets, entry.acknowledgement_batches);
  }
  return request;
}

void ForEachPartition(const auto& response, auto visit) {
  for (const auto& topic : response.responses) {
    for (const auto& entry : topic.partitions) {
      visit(PartitionId{TopicId(topic.topic_id), PartitionIndex(entry.partition_index)}, entry);
    }
  }
}

ShareReply ReplyToAcks(const Acks& acks, const auto& response, auto code_field) {
  ShareReply reply;
  ForEachPartition(response, [&](const PartitionId& partition, const auto& entry) {
    const auto code = static_cast<ErrorCode>(entry.*code_field);
    CHECK(IsExpectedForAck(code)) << "an acknowledgement is refused with " << NameOf(code);
    if (acks.contains(partition)) reply.ack_codes[partition] = code;
  });
  CHECK_EQ(reply.ack_codes.size(), acks.size()) << "an acknowledgement has no result";
  return reply;
}

void AddAcquired(const PartitionId& partition, const ShareFetchResponse::Partition& entry,
                 std::vector<AcquiredRecord>& acquired) {
  std::map<Offset, Message> messages;
  records::BatchRun run(Join(entry.records));
  while (const auto batch = run.Next().value()) AddMessagesOf(*batch, messages);
  Offset next;
  for (const auto& range : entry.acquired_records) {
    CHECK_GE(Offset(range.first_offset), next) << "acquired ranges overlap or descend";
    for (next = Offset(range.first_offset); next <= Offset(range.last_offset); ++next) {
      acquired.push_back({partition, next, range.delivery_count});
      if (auto message = messages.extract(next))
        acquired.back().message = std::move(message.mapped());
    }
  }
}

}  // namespace

template <class Api>
host::Task<std::optional<Received<Api>>> ShareSession::Send(typename Api::Request& request) {
  request.group_id = config_.group;
  request.member_id = config_.member;
  request.share_session_epoch = epoch_;
  auto received = co_await host::Await<std::optional<Received<Api>>>(
      [&](auto done) { line_.AskToKeep<Api>(request, config_.version, std::move(done)); });
  if (received && received->response.error_code != 0) {
    const auto code = static_cast<ErrorCode>(received->response.error_code);
    CHECK(EndsSession(code)) << "a share session's request is refused with " << NameOf(code);
    received.reset();
  }
  // The final epoch is followed by 0 too.
  epoch_ = received ? epoch_ + 1 : 0;
  if (epoch_ == 0) partitions_.clear();
  co_return received;
}

host::Task<std::optional<ShareReply>> ShareSession::Fetch(std::set<PartitionId> partitions,
                                                          Acks acks) {
  CHECK(is_open() || acks.empty());
  // Naming a partition adds it to the session, even if only to acknowledge.
  Acks named = acks;
  for (const auto& [partition, offsets] : acks) partitions_.insert(partition);
  for (const PartitionId& partition : partitions) {
    if (!partitions_.contains(partition)) named[partition];
  }
  auto request = RequestWith<ShareFetchRequest>(named);
  for (const PartitionId& partition : std::exchange(partitions_, partitions)) {
    if (partitions.contains(partition)) continue;
    PartitionsOf(request.forgotten_topics_data, partition).push_back(partition.index.value());
  }
  const share::AcquireLimits limits =
      request.is_renew_ack ? share::AcquireLimits() : config_.limits;
  request.max_wait_ms = request.is_renew_ack ? 0 : static_cast<int32_t>(config_.max_wait.count());
  request.min_bytes = request.is_renew_ack ? 0 : 1;
  request.max_bytes = static_cast<int32_t>(limits.bytes_max);
  request.max_records = limits.records_max;
  request.batch_size = limits.batch_size;
  request.share_acquire_mode = limits.is_strict ? 1 : 0;

  const auto received = co_await Send<ShareFetchApi>(request);
  if (!received) co_return std::nullopt;
  ShareReply reply =
      ReplyToAcks(acks, received->response, &ShareFetchResponse::Partition::acknowledge_error_code);
  ForEachPartition(received->response, [&](const PartitionId& partition, const auto& entry) {
    const auto code = static_cast<ErrorCode>(entry.error_code);
    if (code == ErrorCode::kNone) return AddAcquired(partition, entry, reply.records);
    CHECK(IsRetriedByFetcher(code)) << "ShareFetch is refused with " << NameOf(code);
    reply.has_fetch_error = true;
  });
  if (limits.is_strict) CHECK_LE(std::ssize(reply.records), limits.records_max);
  co_return reply;
}

host::Task<std::optional<ShareReply>> ShareSession::Acknowledge(Acks acks) {
  CHECK_NE(epoch_, 0);
  auto request = RequestWith<ShareAcknowledgeRequest>(acks);
  const auto received = co_await Send<ShareAcknowledgeApi>(request);
  if (!received) co_return std::nullopt;
  co_return ReplyToAcks(acks, received->response, &ShareAcknowledgeResponse::Partition::error_code);
}

host::Task<std::optional<ShareReply>> ShareSession::Close(Acks acks) {
  CHECK(is_open());
  epoch_ = kFinalEpoch;
  return Acknowledge(std::move(acks));
}

}  // namespace weir::kafka::queues
