// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/coordinated/transactor.h"

#include <glog/logging.h>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/marker.h"
#include "common/records/record_reader.h"
#include "storage/kafka/schema/add_offsets_to_txn.h"
#include "storage/kafka/schema/add_partitions_to_txn.h"
#include "storage/kafka/schema/end_txn.h"
#include "storage/kafka/schema/init_producer_id.h"
#include "storage/kafka/schema/produce.h"
#include "storage/kafka/schema/txn_offset_commit.h"

namespace weir::kafka::coordinated {
namespace {

// The first versions that can say so.
constexpr int kInitHasEpoch = 3;
constexpr int kCommitHasMember = 3;
constexpr int kProduceOfProtocol2 = 12;
constexpr int kCommitOfProtocol2 = 5;
constexpr int kEndOfProtocol2 = 5;

constexpr int32_t kProduceTimeoutMs = 2000;
constexpr int32_t kFetchWaitMs = 20;
constexpr int8_t kReadCommitted = 1;

int16_t CodeOfAdd(const AddPartitionsToTxnResponse& response) {
  return response.results_by_topic_v3_and_below.at(0)
      .results_by_partition.at(0)
      .partition_error_code;
}

int16_t CodeOfProduce(const ProduceResponse& response) {
  return response.responses.at(0).partition_responses.at(0).error_code;
}

int16_t CodeOfCommit(const TxnOffsetCommitResponse& response) {
  return response.topics.at(0).partitions.at(0).error_code;
}

int16_t CodeOfFetch(const FetchResponse& response) {
  if (response.error_code != 0) return response.error_code;
  return response.responses.at(0).partitions.at(0).error_code;
}

// As Kafka's consumer has it: from where an aborted transaction begins, batches of its producer are
// dropped until a marker says that it aborted.
class Sieve {
 public:
  explicit Sieve(const FetchResponse::Partition& answer) {
    if (!answer.aborted_transactions) return;
    for (const auto& aborted : *answer.aborted_transactions) {
      ahead_.emplace(aborted.first_offset, aborted.producer_id);
    }
  }

  bool Passes(const records::BatchRun::Batch& batch) {
    const records::BatchHeader& header = batch.header;
    while (!ahead_.empty() && ahead_.begin()->first <= header.last_offset()) {
      aborting_.insert(ahead_.extract(ahead_.begin()).mapped());
    }
    if (!header.is_control()) return !aborting_.contains(header.producer_id);
    const auto marker = records::MarkerIn(header, batch.bytes.view().substr(records::kHeaderBytes));
    if (marker && !marker->commits) aborting_.erase(header.producer_id);
    return false;
  }

 private:
  std::multimap<Offset, ProducerId> ahead_;
  std::set<ProducerId> aborting_;
};

}  // namespace

Fetched Sift(const FetchResponse::Partition& answer, Offset from) {
  Fetched fetched{.next = from,
                  .high_watermark = Offset(answer.high_watermark),
                  .last_stable_offset = Offset(answer.last_stable_offset)};
  Sieve sieve(answer);
  records::BatchRun run(Join(answer.records.value_or(Pieces())));
  while (const auto batch = run.Next().value()) {
    CHECK_GT(batch->header.end_offset(), fetched.next) << "batches are out of order";
    fetched.next = batch->header.end_offset();
    if (!sieve.Passes(*batch)) continue;
    fetched.batches.push_back(*batch);
    const auto contents = records::Contents::Of(batch->header, batch->bytes).value();
    records::RecordReader reader = contents.Records();
    while (const auto record = reader.Next().value()) {
      if (record->offset >= from) fetched.values[record->offset] = record->value.value_or("");
    }
  }
  return fetched;
}

// In protocol 1 only a new epoch keeps a request that was given up out of the next transaction.
bool Transactor::is_ready() const {
  return !needs_epoch_ && (is_protocol_2_ || agent_.given_up() == given_up_before_init_);
}

Task<void> Transactor::Init() {
  // Who is fenced starts again, as an application would.
  while (!co_await TryInit()) Become(kNoProducer, ProducerEpoch(-1));
  needs_epoch_ = false;
  given_up_before_init_ = agent_.given_up();
  added_.clear();
}

Task<bool> Transactor::TryInit() {
  const InitProducerIdRequest request{.transactional_id = id_,
                                      .transaction_timeout_ms = MillisecondsOf(timeout_),
                                      .producer_id = producer_.value(),
                                      .producer_epoch = epoch_.value()};
  const int version =
      agent_.DrawVersion<InitProducerIdApi>(producer_ == kNoProducer ? 0 : kInitHasEpoch);
  const auto reply = co_await agent_.Insist<InitProducerIdApi>(coordinator(), request, version);
  if (!reply.ok()) co_return false;
  Become(ProducerId(reply.response.producer_id), ProducerEpoch(reply.response.producer_epoch));
  co_return true;
}

Task<std::optional<Offset>> Transactor::Produce(Topic topic, PartitionIndex partition,
                                                std::vector<Keyed> batch) {
  records::BatchBuilder builder;
  for (const auto& [key, value] : batch) builder.Add(agent_.host().clock.WallNow(), key, value);
  return ProduceBatch(std::move(topic), partition, builder.Build());
}

Task<std::optional<Offset>> Transactor::ProduceBatch(Topic topic, PartitionIndex partition,
                                                     Bytes batch) {
  const Addressee leader{Addressee::kLeader, topic.name, partition};
  if (!co_await Add(leader)) co_return std::nullopt;
  ProduceRequest request{.transactional_id = id_, .acks = -1, .timeout_ms = kProduceTimeoutMs};
  const Pieces sealed = {Seal(batch, sequences_[leader])};
  request.topic_data.push_back({topic.name, topic.id, {{partition.value(), sealed}}});
  const int version = DrawVersion<ProduceApi>(kProduceOfProtocol2);
  const auto reply = co_await agent_.Insist<ProduceApi>(leader, request, version, CodeOfProduce);
  if (!reply.ok()) {
    needs_epoch_ = true;
    co_return std::nullopt;
  }
  sequences_[leader] += records::ParseHeader(batch.view())->count;
  co_return Offset(reply.response.responses[0].partition_responses[0].base_offset);
}

Task<bool> Transactor::CommitOffset(const Member& member, Bookmark bookmark) {
  return CommitOffsetAs(member.config(), member.standing(), std::move(bookmark));
}

Task<bool> Transactor::CommitOffset(std::string group, Topic topic, Bookmark bookmark) {
  return CommitOffsetAs({.group = std::move(group), .topic = std::move(topic)}, {.generation = -1},
                        std::move(bookmark));
}

Task<bool> Transactor::CommitOffsetAs(MemberConfig config, Standing standing, Bookmark bookmark) {
  const Addressee group{Addressee::kGroup, config.group};
  if (!co_await Add(group)) co_return false;
  const TxnOffsetCommitRequest request{
      .transactional_id = id_,
      .group_id = config.group,
      .producer_id = producer_.value(),
      .producer_epoch = epoch_.value(),
      .generation_id_or_member_epoch = standing.generation,
      .member_id = standing.member,
      .group_instance_id = config.instance,
      .topics = TopicsOf<TxnOffsetCommitRequest>(config.topic, bookmark)};
  const int version = DrawVersion<TxnOffsetCommitApi>(kCommitOfProtocol2, kCommitHasMember);
  const auto reply =
      co_await agent_.Insist<TxnOffsetCommitApi>(group, request, version, CodeOfCommit);
  co_return reply.ok();
}

Task<bool> Transactor::Add(Addressee part) {
  if (is_protocol_2_ || !added_.insert(part).second) co_return true;
  co_return co_await (part.kind == Addressee::kGroup ? AddOffsets(part.name) : AddPartition(part));
}

Task<bool> Transactor::AddPartition(Addressee leader) {
  using Api = AddPartitionsToTxnApi;
  const Api::Request request{.v3_and_below_transactional_id = id_,
                             .v3_and_below_producer_id = producer_.value(),
                             .v3_and_below_producer_epoch = epoch_.value(),
                             .v3_and_below_topics = {{leader.name, {leader.partition.value()}}}};
  const int version = agent_.DrawVersion<Api>();
  co_return (co_await agent_.Insist<Api>(coordinator(), request, version, CodeOfAdd)).ok();
}

Task<bool> Transactor::AddOffsets(std::string group) {
  const AddOffsetsToTxnRequest request{id_, producer_.value(), epoch_.value(), group};
  const int version = agent_.DrawVersion<AddOffsetsToTxnApi>();
  co_return (co_await agent_.Insist<AddOffsetsToTxnApi>(coordinator(), request, version)).ok();
}

Task<bool> Transactor::End(bool commits) {
  const EndTxnRequest request{id_, producer_.value(), epoch_.value(), commits};
  const int version = DrawVersion<EndTxnApi>(kEndOfProtocol2);
  const auto reply = co_await agent_.Insist<EndTxnApi>(coordinator(), request, version);
  added_.clear();
  if (!reply.ok()) {
    needs_epoch_ = true;
  } else if (is_protocol_2_) {
    Become(ProducerId(reply.response.producer_id), ProducerEpoch(reply.response.producer_epoch));
  }
  co_return reply.ok();
}

Bytes Transactor::Seal(const Bytes& batch, int32_t sequence) const {
  records::BatchHeader header = records::ParseHeader(batch.view()).value();
  header.producer_id = producer_;
  header.producer_epoch = epoch_;
  header.base_sequence = sequence;
  header.attributes |= records::kTransactionalBit;
  return records::AssembleBatch(header, batch.view().substr(records::kHeaderBytes));
}

void Transactor::Become(ProducerId producer, ProducerEpoch epoch) {
  producer_ = producer;
  epoch_ = epoch;
  sequences_.clear();
}

Task<std::optional<Fetched>> FetchCommitted(Agent& agent, Topic topic, PartitionIndex partition,
                                            Offset from) {
  return FetchLog(agent, std::move(topic), partition, from, kReadCommitted, 0);
}

Task<std::optional<Fetched>> FetchLog(Agent& agent, Topic topic, PartitionIndex partition,
                                      Offset from, int8_t isolation_level, int version_min) {
  // A small answer ends within a transaction, and the next begins there.
  const FetchRequest::Partition wanted{.partition = partition.value(),
                                       .fetch_offset = from.value(),
                                       .partition_max_bytes = agent.OneIn(4) ? 256 : 16 << 10};
  const FetchRequest request{.max_wait_ms = kFetchWaitMs,
                             .min_bytes = 1,
                             .isolation_level = isolation_level,
                             .topics = {{topic.name, topic.id, {wanted}}}};
  const Addressee leader{Addressee::kLeader, topic.name, partition};
  const int version = agent.DrawVersion<FetchApi>(version_min);
  const auto reply = co_await agent.Ask<FetchApi>(leader, request, version, CodeOfFetch);
  if (!reply.ok()) co_return std::nullopt;
  co_return Sift(reply.response.responses[0].partitions[0], from);
}

}  // namespace weir::kafka::coordinated
