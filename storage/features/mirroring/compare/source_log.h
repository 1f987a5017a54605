// SPDX-License-Identifier: Apache-2.0
// Reads a source's partitions for a comparison or a sample. On the client's strand.
#pragma once

#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "storage/features/mirroring/compare/log_comparison.h"
#include "storage/kafka/client/client.h"
#include "storage/kafka/schema/fetch.h"

namespace weir::mirror {

struct SourceCluster {
  host::Host host;
  kafka::client::Client client;
  kafka::client::MetadataPtr metadata;
};

// AsSourceError, with the partition's name.
Refusal AsSourceError(const kafka::client::TopicPartition& partition, const Refusal& refusal);

// The result has each of `partitions`. Errors have the codes of the source or its client.
host::Task<std::map<kafka::client::TopicPartition, Answer<LogBounds>>> ReadSourceBounds(
    SourceCluster source, std::vector<kafka::client::TopicPartition> partitions);

class SourceLogReader final : public LogReader {
 public:
  SourceLogReader(SourceCluster source, kafka::client::TopicPartition partition)
      : source_(std::move(source)), partition_(std::move(partition)) {}

  // These two fail with AsSourceError.
  host::Task<Answer<LogSlice>> Read(Offset offset, size_t max_bytes) override;
  host::Task<Answer<std::optional<EpochEnd>>> EndOf(LeaderEpoch epoch) override;

  // One request, with the codes of the source or its client. Nothing: it has sent no whole batch.
  // UNSUPPORTED_FOR_MESSAGE_FORMAT: the batch at `offset` has format 0 or 1. CORRUPT_MESSAGE: it is
  // no batch, or has more than 127 MiB.
  host::Task<Answer<std::optional<LogSlice>>> Fetch(Offset offset, size_t max_bytes,
                                                    std::chrono::milliseconds wait) const;

  // The transactions that begin below `end` and do not commit. It fails with AsSourceError.
  host::Task<Answer<Uncommitted>> UncommittedAcross(Offset end) const;

 private:
  // The response has one partition, or none.
  host::Task<Answer<kafka::client::Received<kafka::FetchResponse>>> Ask(
      Offset offset, size_t max_bytes, std::chrono::milliseconds wait, bool reads_committed) const;
  host::Task<Answer<kafka::client::ConnectionPtr>> ConnectToLeader() const;
  host::Task<Answer<std::optional<EpochEnd>>> AskForEnd(LeaderEpoch epoch) const;
  host::Task<Answer<std::optional<LogSlice>>> SkipDeleted(Offset offset) const;
  int32_t leader_epoch() const;

  const SourceCluster source_;
  const kafka::client::TopicPartition partition_;
};

}  // namespace weir::mirror
