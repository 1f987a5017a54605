// SPDX-License-Identifier: Apache-2.0
// A Kafka consumer that reads a tiered topic again and again: from the log start, from any offset
// and from a time, with both isolation levels, and with all partitions of a leader in one fetch.
// Its requests name the newest leader epoch, so a deposed leader never answers them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "storage/kafka/schema/fetch.h"
#include "tests/workload/tiering/tiered_client.h"

namespace weir::workload {

class Replayer final : public TieredClient {
 public:
  Replayer(TieredTopic topic, Duration interval) : TieredClient(std::move(topic), interval) {}

  // Once it is idle, and the cluster has healed: reads each partition from its start to its end,
  // with read_committed. False if that takes longer than `within`.
  bool ReadAll(Duration within);

 private:
  // What was true when a partition was requested.
  struct Sent {
    Offset offset;
    Offset confirmed_start;
  };

  host::Task<void> Step() override;
  host::Task<void> ReadEachPartition();
  host::Task<void> Seek(PartitionIndex index, int64_t timestamp);
  host::Task<void> Fetch(PartitionIndex first, bool reads_committed);
  void Check(const kafka::FetchResponse::Partition& answer, const Sent& sent, bool reads_committed);
  bool IsChecked(PartitionIndex index) const {
    return has_healed_ || topic_.PartitionAt(index).is_durable;
  }

  std::map<PartitionIndex, Offset> positions_;
  bool has_healed_ = false;
  bool has_read_all_ = false;
};

}  // namespace weir::workload
