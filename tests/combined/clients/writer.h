// SPDX-License-Identifier: Apache-2.0
// A producer that notes each record in the history before it sends it. Destroying it is a crash.
// One call at a time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/combined/clients/workload.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::combined {

struct Draft {
  // Empty: a key that no record has had.
  std::string key = {};
  bool is_tombstone = false;
  std::optional<RecordId> copy_of = {};
};

class Writer {
 public:
  Writer(Workload& workload, const std::string& transactional_id, Duration timeout);

  // Outside a transaction it makes one attempt, so that nothing is written twice.
  Task<bool> Write(std::string topic, PartitionIndex partition, std::vector<Draft> drafts);
  // Records of new keys, in batches that fit a small segment.
  Task<bool> WriteNew(std::string topic, PartitionIndex partition, int batches);

  // An idempotent producer's first record. It retries until that is acknowledged.
  Task<void> WriteAsNewProducer(ProducerId producer, std::string topic, PartitionIndex partition);

  // Ends whatever this transactional id has left open.
  Task<void> Init();
  Task<void> Begin();
  Task<bool> CommitOffset(std::string group, std::string topic, Offset offset);
  Task<void> End(bool commits);

  Agent& agent() { return agent_; }

 private:
  RecordId Note(const std::string& topic, PartitionIndex partition, Draft draft);
  Bytes BatchOf(const std::vector<RecordId>& ids);
  Task<std::optional<Offset>> ProduceOnce(std::string topic, PartitionIndex partition, Bytes batch);
  void SettleEarlierTransactions();

  Workload& workload_;
  Agent agent_;
  kafka::coordinated::Transactor transactor_;
  std::optional<TransactionId> transaction_;
};

}  // namespace weir::combined
