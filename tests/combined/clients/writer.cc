// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/clients/writer.h"

#include <glog/logging.h>

#include <utility>

#include "common/records/batch_builder.h"
#include "storage/kafka/schema/produce.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::combined {
namespace {

constexpr size_t kPaddingBytes = 40;
constexpr size_t kNewRecordsPerBatch = 5;
constexpr int32_t kOneAttemptMs = 2000;
constexpr int kDelayMsMax = 800;

}  // namespace

Writer::Writer(Workload& workload, const std::string& transactional_id, Duration timeout)
    : workload_(workload),
      agent_(workload.host, workload.nodes),
      transactor_(agent_, transactional_id, timeout) {
  // A partition that has lost records has forgotten their sequence numbers.
  agent_.AlsoExpect(ErrorCode::kOutOfOrderSequenceNumber);
  agent_.AlsoExpect(ErrorCode::kUnknownProducerId);
}

RecordId Writer::Note(const std::string& topic, PartitionIndex partition, Draft draft) {
  const RecordId id = workload_.history.records.size();
  const bool matches = topic == kEvents && !draft.is_tombstone && agent_.OneIn(2);
  Record record{.partition = workload_.IdOf(topic, partition),
                .key = draft.key.empty() ? "k" + std::to_string(id) : std::move(draft.key),
                .transaction = transaction_,
                .sent_at = workload_.now(),
                .is_queued = topic == kEvents && workload_.has_queue,
                .is_routed = matches && workload_.has_route,
                .is_copied = topic == kOrders,
                .copy_of = draft.copy_of,
                .schema = workload_.record_schema,
                .is_forwarded = topic == kClicks};
  if (record.is_queued && agent_.OneIn(10)) record.delay_ms = agent_.Draw(1, kDelayMsMax);
  if (!draft.is_tombstone) {
    record.value = std::string(R"({"routed": )") + (matches ? "true" : "false") + R"(, "text": ")" +
                   std::to_string(id) + std::string(kPaddingBytes, '.') + "\"}";
  }
  workload_.history.records.push_back(std::move(record));
  return id;
}

Bytes Writer::BatchOf(const std::vector<RecordId>& ids) {
  std::vector<kafka::queues::Message> messages;
  for (const RecordId id : ids) {
    const Record& record = workload_.history.records[id];
    messages.push_back({record.key, record.value, {{kIdHeader, std::to_string(id)}}});
    if (record.delay_ms == 0) continue;
    messages.back().headers.emplace_back("weir-delay-ms", std::to_string(record.delay_ms));
  }
  const auto compression = agent_.OneIn(8) ? codec::Compression::kLz4 : codec::Compression::kNone;
  return kafka::queues::BatchOf(messages, workload_.now(), compression);
}

Task<bool> Writer::Write(std::string topic, PartitionIndex partition, std::vector<Draft> drafts) {
  std::vector<RecordId> ids;
  for (Draft& draft : drafts) ids.push_back(Note(topic, partition, std::move(draft)));
  std::optional<Offset> offset = co_await (
      transaction_ ? transactor_.ProduceBatch(workload_.topics.at(topic), partition, BatchOf(ids))
                   : ProduceOnce(topic, partition, BatchOf(ids)));
  VLOG(1) << workload_.now() << ": records " << ids.front() << " to " << ids.back() << " for "
          << topic << '/' << partition << " are at " << offset.value_or(Offset(-1));
  if (!offset) co_return false;
  for (const RecordId id : ids) {
    Record& record = workload_.history.records[id];
    record.offset = std::exchange(*offset, *offset + 1);
    record.acknowledged_at = workload_.now();
  }
  if (transaction_) SettleEarlierTransactions();
  co_return true;
}

Task<bool> Writer::WriteNew(std::string topic, PartitionIndex partition, int batches) {
  for (int i = 0; i < batches; ++i) {
    if (!co_await Write(topic, partition, std::vector<Draft>(kNewRecordsPerBatch))) co_return false;
  }
  co_return true;
}

Task<void> Writer::WriteAsNewProducer(ProducerId producer, std::string topic,
                                      PartitionIndex partition) {
  const RecordId id = Note(topic, partition, {});
  const Bytes batch = BatchOf({id});
  records::BatchHeader header = records::ParseHeader(batch.view()).value();
  header.producer_id = producer;
  header.producer_epoch = ProducerEpoch(0);
  header.base_sequence = 0;
  const Bytes sequenced =
      records::AssembleBatch(header, batch.view().substr(records::kHeaderBytes));
  Record& record = workload_.history.records[id];
  while (!record.offset) {
    co_await agent_.Sleep(std::chrono::milliseconds(10));
    record.offset = co_await ProduceOnce(topic, partition, sequenced);
  }
  record.acknowledged_at = workload_.now();
}

Task<std::optional<Offset>> Writer::ProduceOnce(std::string topic, PartitionIndex partition,
                                                Bytes batch) {
  kafka::ProduceRequest request{.acks = -1, .timeout_ms = kOneAttemptMs};
  request.topic_data.push_back(
      {topic, workload_.topics.at(topic).id, {{partition.value(), Pieces{batch}}}});
  const kafka::coordinated::Addressee leader{kafka::coordinated::Addressee::kLeader, topic,
                                             partition};
  const auto reply = co_await agent_.Ask<kafka::ProduceApi>(
      leader, request, agent_.DrawVersion<kafka::ProduceApi>(3),
      [](const kafka::ProduceResponse& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
      });
  if (!reply.ok()) co_return std::nullopt;
  co_return Offset(reply.response.responses[0].partition_responses[0].base_offset);
}

void Writer::SettleEarlierTransactions() {
  std::erase_if(workload_.unsettled[transactor_.id()], [this](TransactionId id) {
    if (id == transaction_) return false;
    workload_.history.transactions[id].settled_at = workload_.now();
    return true;
  });
}

Task<void> Writer::Init() {
  co_await transactor_.Init();
  SettleEarlierTransactions();
}

Task<void> Writer::Begin() {
  if (!transactor_.is_ready()) co_await Init();
  transaction_ = workload_.history.transactions.size();
  workload_.history.transactions.emplace_back();
  workload_.unsettled[transactor_.id()].push_back(*transaction_);
  VLOG(1) << workload_.now() << ": " << transactor_.id() << " begins " << *transaction_;
}

Task<bool> Writer::CommitOffset(std::string group, std::string topic, Offset offset) {
  return transactor_.CommitOffset(std::move(group), workload_.topics.at(topic), {.offset = offset});
}

Task<void> Writer::End(bool commits) {
  const TransactionId id = std::exchange(transaction_, std::nullopt).value();
  Transaction& transaction = workload_.history.transactions[id];
  transaction.is_commit_requested = commits;
  const bool is_done = co_await (commits ? transactor_.Commit() : transactor_.Abort());
  if (is_done && commits) transaction.committed_at = workload_.now();
  VLOG(1) << workload_.now() << ": transaction " << id << (commits ? " commits" : " aborts")
          << (is_done ? "" : ", which is refused");
}

}  // namespace weir::combined
