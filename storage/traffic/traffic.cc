// SPDX-License-Identifier: Apache-2.0
#include "storage/traffic/traffic.h"

namespace weir::traffic {

using partition::Passage;

void Latencies::Observe(const Passage& passage, Instant answered) {
  whole.Observe(answered - passage.ready);
  queue.Observe(passage.begun - passage.ready);
  disk.Observe(passage.stored - passage.begun);
  replication.Observe(passage.done - passage.stored);
  answer.Observe(answered - passage.done);
}

void KeepSlower(std::optional<Passage>& slowest, const Passage& passage) {
  if (!slowest || passage.done - passage.ready > slowest->done - slowest->ready) slowest = passage;
}

std::optional<Passage> Traffic::Appended(const PartitionId& id, Locality client, size_t bytes,
                                         Instant arrived, const partition::AppendAnswer& answer) {
  if (!answer) {
    ++refused_appends[answer.error().code];
    return std::nullopt;
  }
  const int64_t records = answer->last.value() - answer->first.value() + 1;
  OfPartition& counted = partitions[id];
  if (!answer->was_acknowledged) {
    counted.produced.Add(records, bytes, answer->passage.done);
    produced.Add(records, bytes);
  }
  racks.Count({id.topic, Cause::kProduce, client}, bytes, answer->passage.done);
  if (answer->duplicate) counted.repeated += records;
  Passage passage = answer->passage;
  passage.ready = arrived;
  return passage;
}

std::optional<Passage> Traffic::Fetched(const PartitionId& id, Locality client, Offset from,
                                        const Answer<partition::FetchOutcome>& answer) {
  if (!answer) ++refused_fetches[answer.error().code];
  if (!answer || answer->records.empty()) return std::nullopt;
  const int64_t records = answer->next.value() - from.value();
  const size_t bytes = SizeOf(answer->records);
  partitions[id].fetched.Add(records, bytes, answer->passage.done);
  fetched.Add(records, bytes);
  racks.Count({id.topic, Cause::kFetch, client}, bytes, answer->passage.done);
  return answer->passage;
}

void Traffic::Forget(const TopicId& topic) {
  racks.Forget(topic);
  partitions.erase(partitions.lower_bound({topic, PartitionIndex(0)}),
                   partitions.upper_bound({topic, PartitionIndex::Max()}));
}

}  // namespace weir::traffic
