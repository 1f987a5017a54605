// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/queues/topic_messages.h"

#include <glog/logging.h>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "storage/kafka/schema/list_offsets.h"
#include "storage/kafka/schema/produce.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::kafka::queues {
namespace {

using coordinated::Addressee;

constexpr int kProduceHasZstd = 7;
constexpr int kLastProduceByName = 12;
constexpr int kFetchHasZstd = 10;
constexpr int32_t kProduceTimeoutMs = 2000;
constexpr int64_t kEarliestTimestamp = -2;

}  // namespace

Task<Offset> FetchLogStart(Agent& agent, std::string topic, PartitionIndex partition) {
  const ListOffsetsRequest request{
      .replica_id = -1,
      .topics = {
          {topic, {{.partition_index = partition.value(), .timestamp = kEarliestTimestamp}}}}};
  const Addressee leader{Addressee::kLeader, topic, partition};
  const auto reply = co_await agent.Insist<ListOffsetsApi>(
      leader, request, agent.DrawVersion<ListOffsetsApi>(),
      [](const ListOffsetsResponse& response) {
        return response.topics.at(0).partitions.at(0).error_code;
      });
  co_return Offset(reply.response.topics.at(0).partitions.at(0).offset);
}

Bytes BatchOf(const std::vector<Message>& messages, WallTime timestamp,
              codec::Compression compression) {
  records::BatchBuilder builder;
  for (const Message& message : messages) {
    std::vector<records::Header> headers;
    for (const auto& [name, value] : message.headers) headers.push_back({name, value});
    builder.Add(timestamp, message.key, message.value, headers);
  }
  const Bytes plain = builder.Build();
  return records::Repacked(records::ParseHeader(plain.view()).value(),
                           plain.view().substr(records::kHeaderBytes), compression,
                           codec::kUsualLevel);
}

void AddMessagesOf(const records::BatchRun::Batch& batch, std::map<Offset, Message>& messages) {
  if (batch.header.is_control()) return;
  const auto contents = records::Contents::Of(batch.header, batch.bytes).value();
  records::RecordReader reader = contents.Records();
  while (const auto record = reader.Next().value()) {
    Message message;
    if (record->key) message.key.emplace(*record->key);
    if (record->value) message.value.emplace(*record->value);
    for (const auto& [name, value] : record->headers) {
      message.headers.emplace_back(name, value.value_or(""));
    }
    messages[record->offset] = std::move(message);
  }
}

Task<void> ProduceBatch(Agent& agent, std::string topic, PartitionIndex partition, Bytes batch) {
  ProduceRequest request{.acks = -1, .timeout_ms = kProduceTimeoutMs};
  request.topic_data.push_back({topic, {}, {{partition.value(), Pieces{batch}}}});
  const Addressee leader{Addressee::kLeader, topic, partition};
  const int version = agent.DrawVersion<ProduceApi>(kProduceHasZstd, kLastProduceByName);
  const auto reply = co_await agent.Insist<ProduceApi>(
      leader, request, version, [](const ProduceResponse& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
      });
  CHECK(reply.ok()) << NameOf(reply.code);
}

Task<PartitionContents> ReadPartition(Agent& agent, Topic topic, PartitionIndex partition,
                                      bool reads_committed) {
  PartitionContents contents;
  Offset next = co_await FetchLogStart(agent, topic.name, partition);
  while (true) {
    const auto fetched = co_await coordinated::FetchLog(agent, topic, partition, next,
                                                        reads_committed ? 1 : 0, kFetchHasZstd);
    if (!fetched) {
      // Retention may have overtaken the read.
      next = std::max(next, co_await FetchLogStart(agent, topic.name, partition));
      continue;
    }
    for (const auto& batch : fetched->batches) AddMessagesOf(batch, contents.messages);
    contents.high_watermark = fetched->high_watermark;
    next = fetched->next;
    if (next >= contents.high_watermark) co_return contents;
  }
}

}  // namespace weir::kafka::queues
