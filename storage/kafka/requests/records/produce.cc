// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/produce.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "common/codec/big_endian.h"
#include "common/host/endpoint.h"
#include "common/records/batch.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using broker::AppendCommand;
using partition::AppendAnswer;
using AskedTopic = ProduceRequest::Topic;
using Outcomes = std::vector<AppendAnswer>;

// Older clients cannot say that they know it.
constexpr int kKnowsZstd = 7;
constexpr int kKnowsAbortable = 11;
// From this version on, to write to a partition makes it a part of the transaction.
constexpr int kEnlists = 12;

// With the error codes that Kafka has in Produce. A client would retry CORRUPT_MESSAGE.
Answer<records::BatchHeader> HeaderOf(const Bytes& batch) {
  constexpr size_t kLastOffsetDeltaAt = 23;
  auto header = records::ParseHeader(batch.view());
  if (header) return header;
  const bool has_no_offsets = batch.size() >= records::kHeaderBytes &&
                              codec::LoadBigEndian<int32_t>(batch.data() + kLastOffsetDeltaAt) < 0;
  ErrorCode& code = header.error().code;
  if (has_no_offsets || code == ErrorCode::kUnsupportedForMessageFormat) {
    code = ErrorCode::kInvalidRecord;
  }
  return header;
}

// Why the log need not be asked.
Answer<records::BatchHeader> Judge(const Bytes& batch, const Call<ProduceApi>& call) {
  if (batch.empty()) {
    return Refuse(ErrorCode::kInvalidRecord, "a batch of records is needed, and none came");
  }
  auto header = HeaderOf(batch);
  if (!header) return std::unexpected(header.error());
  if (header->size() != batch.size()) {
    return Refuse(ErrorCode::kInvalidRecord,
                  "each partition of a request takes one batch, and nothing behind it");
  }
  if (header->compression() == records::Compression::kZstd && call.version() < kKnowsZstd) {
    return Refuse(ErrorCode::kUnsupportedCompressionType,
                  "zstd needs version 7 of Produce: let the client be of Kafka 2.1 or newer");
  }
  if (header->is_transactional() && !call.request().transactional_id) {
    return Refuse(ErrorCode::kTransactionalIdAuthorizationFailed,
                  "a transactional batch comes with its transactional.id");
  }
  return header;
}

// A request has taken memory for its bytes, which are meant to be records. What has none takes a
// few bytes there, and hundreds while it is answered.
bool IsHollow(const ProduceRequest& request) {
  constexpr size_t kEmptyMax = 100;
  size_t empty = 0;
  for (const AskedTopic& topic : request.topic_data) {
    if (topic.partition_data.empty()) ++empty;
    for (const auto& partition : topic.partition_data) {
      if (!partition.records || weir::SizeOf(*partition.records) < records::kHeaderBytes) ++empty;
    }
  }
  return empty > kEmptyMax;
}

// Each batch takes a copy of its transactional id with it.
bool HasTooLongAnId(const ProduceRequest& request) {
  constexpr size_t kCopiedMax = 16 << 20;
  size_t batches = 0;
  for (const AskedTopic& topic : request.topic_data) batches += topic.partition_data.size();
  return batches * request.transactional_id.value_or("").size() > kCopiedMax;
}

bool HasTransactionalBatch(const ProduceRequest& request) {
  for (const AskedTopic& topic : request.topic_data) {
    for (const auto& partition : topic.partition_data) {
      if (!partition.records) continue;
      const auto header = records::ParseHeader(Join(*partition.records).view());
      if (header && header->is_transactional()) return true;
    }
  }
  return false;
}

// A denial fails the whole request. Without an id, Judge refuses the transactional batches.
Answer<void> AuthorizeTransaction(const Broker& broker, const Call<ProduceApi>& call) {
  const auto& id = call.request().transactional_id;
  if (!id || !broker.access->is_enabled() || !HasTransactionalBatch(call.request())) return {};
  return RequestAccess(broker, call).TransactionalId(AclOperation::kWrite, *id);
}

Answer<const metadata::Topic*> FindWritable(const Broker& broker, const Call<ProduceApi>& call,
                                            const AskedTopic& topic) {
  const auto allowed =
      RequestAccess(broker, call).Topic(AclOperation::kWrite, topic.name, topic.topic_id);
  if (!allowed && !PLANTED_BUG("acl: Produce is not authorized")) {
    return std::unexpected(allowed.error());
  }
  return FindTopic(broker.catalog->image(), topic.name, topic.topic_id);
}

// What the response repeats of a topic. It does not point into the request's frame.
struct TopicToAnswer {
  std::string name;
  Uuid topic_id;
  std::vector<int32_t> partitions = {};
};

std::vector<TopicToAnswer> TopicsToAnswer(const ProduceRequest& request) {
  std::vector<TopicToAnswer> topics;
  for (const AskedTopic& topic : request.topic_data) {
    auto& partitions = topics.emplace_back(std::string(topic.name), topic.topic_id).partitions;
    for (const auto& partition : topic.partition_data) partitions.push_back(partition.index);
  }
  return topics;
}

// One request's way through the node.
class Producing {
 public:
  Producing(Broker& broker, std::shared_ptr<Call<ProduceApi>> call)
      : broker_(broker),
        call_(std::move(call)),
        acks_(call_->request().acks),
        topics_(TopicsToAnswer(call_->request())) {}

  void Begin(std::shared_ptr<Producing> self) {
    const ProduceRequest& request = call_->request();
    std::vector<AppendCommand> commands;
    const auto transaction = AuthorizeTransaction(broker_, *call_);
    for (const AskedTopic& topic : request.topic_data) {
      auto known =
          transaction ? FindWritable(broker_, *call_, topic) : std::unexpected(transaction.error());
      if (!known && known.error().code == ErrorCode::kInvalidTopicException) {
        known.error().code = ErrorCode::kUnknownTopicOrPartition;
      }
      for (const auto& partition : topic.partition_data) {
        const Bytes batch = partition.records ? Join(*partition.records) : Bytes();
        auto may = known ? Judge(batch, *call_) : std::unexpected(known.error());
        outcomes_.emplace_back();
        if (!may) {
          outcomes_.back() = std::unexpected(may.error());
          ++broker_.records->traffic().refused_appends[may.error().code];
          continue;
        }
        const PartitionId id{(*known)->id, PartitionIndex(partition.index)};
        asked_.push_back({outcomes_.size() - 1, id, batch.size()});
        commands.push_back({.partition = id,
                            .acks = request.acks,
                            .timeout = std::chrono::milliseconds(request.timeout_ms),
                            .leader_epoch = {},
                            .batch = batch,
                            .origin = log::Origin::kKafkaClient});
        if (may->is_transactional()) commands.back().transaction = TransactionOf(*may);
      }
    }
    if (commands.empty()) return Answer();
    auto done = [self](Outcomes appended) { self->Appended(std::move(appended)); };
    auto held = std::make_shared<std::shared_ptr<const void>>();
    // From then on the batches count against the append budget, until they are stored.
    auto taken = [held, call = call_] {
      call->ForgetRequest();
      held->reset();
    };
    const bool waits = broker_.records->AppendTogether(call_->caller(), std::move(commands),
                                                       std::move(done), std::move(taken));
    if (waits) *held = call_->peer()->HoldNext();
  }

 private:
  using Topic = ProduceResponse::Topic;
  // A batch that a log was given.
  struct Asked {
    // Among the outcomes.
    size_t place;
    PartitionId partition;
    size_t bytes;
  };

  broker::TransactionalWrite TransactionOf(const records::BatchHeader& header) const {
    return {std::string(call_->request().transactional_id.value()),
            {header.producer_id, header.producer_epoch},
            call_->version() >= kEnlists};
  }

  void Appended(Outcomes appended) {
    traffic::Traffic& counted = broker_.records->traffic();
    const auto client = counted.racks.LocateClient(host::HostOf(call_->caller().address));
    std::optional<partition::Passage> slowest;
    for (size_t i = 0; i < appended.size(); ++i) {
      const Asked& asked = asked_[i];
      auto passage =
          counted.Appended(asked.partition, client, asked.bytes, call_->arrived(), appended[i]);
      if (passage) traffic::KeepSlower(slowest, *passage);
      if (!appended[i] && appended[i].error().code == ErrorCode::kTransactionAbortable &&
          call_->version() < kKnowsAbortable) {
        appended[i].error().code = ErrorCode::kInvalidTxnState;
      }
      outcomes_[asked.place] = std::move(appended[i]);
    }
    if (slowest)
      call_->WhenSent([&counted, slowest](Instant at) { counted.produce.Observe(*slowest, at); });
    Answer();
  }

  void Answer() {
    if (acks_ == 0) return AnswerNobody();
    ProduceResponse response;
    const ClusterView view(broker_.catalog->image(), call_->caller().listener);
    size_t next = 0;
    for (const TopicToAnswer& topic : topics_) {
      Topic& out = response.responses.emplace_back(
          Topic{.name = topic.name, .topic_id = topic.topic_id, .partition_responses = {}});
      for (int32_t index : topic.partitions) {
        out.partition_responses.push_back(Describe(index, outcomes_[next], view, topic, &response));
        ++next;
      }
    }
    call_->Answer(response);
  }

  // Nobody reads an answer: a client learns of a failure by a connection that ends, and asks for
  // metadata.
  void AnswerNobody() {
    for (const AppendAnswer& outcome : outcomes_) {
      if (!outcome) return call_->HangUp(outcome.error());
    }
    call_->AnswerNothing();
  }

  static ProduceResponse::Partition Describe(int32_t index, const AppendAnswer& outcome,
                                             const ClusterView& view, const TopicToAnswer& topic,
                                             ProduceResponse* response) {
    ProduceResponse::Partition out{.index = index, .base_offset = -1};
    if (outcome) {
      out.base_offset = outcome->first.value();
      out.log_append_time_ms = outcome->append_time.ms;
      out.log_start_offset = outcome->log_start.value();
      return out;
    }
    out.error_code = static_cast<int16_t>(outcome.error().code);
    out.error_message = outcome.error().message;
    out.log_start_offset = outcome.error().log_start.value();
    for (const auto& [record, message] : outcome.error().record_errors) {
      auto& error = out.record_errors.emplace_back();
      error.batch_index = record;
      if (!message.empty()) error.batch_index_error_message = message;
    }
    auto known = FindTopic(view.image(), topic.name, topic.topic_id);
    if (known && IsLedElsewhere(outcome.error().code)) {
      NameLeader(view, {(*known)->id, PartitionIndex(index)}, &out, &response->node_endpoints);
    }
    return out;
  }

  Broker& broker_;
  const std::shared_ptr<Call<ProduceApi>> call_;
  const int16_t acks_;
  const std::vector<TopicToAnswer> topics_;
  // Of each partition, in the order of the request.
  Outcomes outcomes_;
  std::vector<Asked> asked_;
};

}  // namespace

void ProduceApi::Serve(Broker& broker, std::shared_ptr<Call<ProduceApi>> call) {
  if (IsHollow(call->request())) {
    return call->HangUp({ErrorCode::kInvalidRequest,
                         "a Produce names many partitions without a batch; each needs one"});
  }
  if (HasTooLongAnId(call->request())) {
    return call->HangUp(
        {ErrorCode::kInvalidRequest,
         "for so many partitions in one Produce, choose a shorter transactional.id"});
  }
  auto producing = std::make_shared<Producing>(broker, std::move(call));
  producing->Begin(producing);
}

}  // namespace weir::kafka
