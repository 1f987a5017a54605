// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/clients/replay.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/records/contents.h"
#include "tests/kafka/queues/topic_messages.h"

namespace weir::combined {

std::map<Offset, Sighting> SightingsOf(const kafka::coordinated::Fetched& fetched, Offset from) {
  std::map<Offset, kafka::queues::Message> messages;
  for (const auto& batch : fetched.batches) kafka::queues::AddMessagesOf(batch, messages);
  std::map<Offset, Sighting> sightings;
  for (const auto& [offset, message] : messages) {
    const std::map headers(message.headers.begin(), message.headers.end());
    if (offset < from || headers.contains("__dlq.errors.omitted")) continue;
    CHECK(headers.contains(kIdHeader)) << "the record at " << offset << " has lost its header";
    sightings[offset] = {std::stoul(headers.at(kIdHeader)), message.key.value_or(""),
                         message.value};
  }
  return sightings;
}

Replay::Replay(Workload& workload, Agent& agent, const std::string& topic, PartitionIndex partition)
    : workload_(workload),
      agent_(agent),
      topic_(workload.topics.at(topic)),
      read_{.partition = workload.IdOf(topic, partition), .began_at = workload.now()} {}

Task<bool> Replay::Advance() {
  const PartitionIndex partition = read_.partition.index;
  if (needs_log_start_) {
    const Offset start = co_await kafka::queues::FetchLogStart(agent_, topic_.name, partition);
    read_.end = std::max(read_.end, start);
  }
  const auto fetched = co_await FetchCommitted(agent_, topic_, partition, read_.end);
  // Retention or a trim may have overtaken it.
  needs_log_start_ = !fetched;
  if (!fetched) co_return false;
  VLOG(2) << workload_.now() << ": " << topic_.name << '/' << partition << " has "
          << fetched->values.size() << " records from " << read_.end << " to " << fetched->next
          << ", is stable to " << fetched->last_stable_offset << " of " << fetched->high_watermark;
  read_.records.merge(SightingsOf(*fetched, read_.end));
  if (topic_.name != kDeadLetters) SetRedrivenApart(*fetched);
  read_.end = fetched->next;
  co_return read_.end >= fetched->last_stable_offset;
}

void Replay::SetRedrivenApart(const kafka::coordinated::Fetched& fetched) {
  for (const auto& batch : fetched.batches) {
    const auto contents = records::Contents::Of(batch.header, batch.bytes).value();
    records::RecordReader reader = contents.Records();
    while (const auto record = reader.Next().value()) {
      const auto seen = read_.records.find(record->offset);
      if (seen == read_.records.end()) continue;
      if (!workload_.IsRedriven(seen->second.id, record->timestamp)) continue;
      read_.redriven[seen->first] = seen->second.id;
      read_.records.erase(seen);
    }
  }
}

Task<void> Replay::Pass(Offset offset) {
  while (read_.end <= offset) co_await Advance();
}

Task<void> Replay::Complete(Duration pause, bool is_final) {
  while (!co_await Advance()) co_await agent_.Sleep(pause);
  read_.ended_at = workload_.now();
  read_.is_final = is_final;
  VLOG(1) << read_.ended_at << ": a replay of " << topic_.name << '/' << read_.partition.index
          << " from " << read_.began_at << " has " << read_.records.size() << " records below "
          << read_.end;
  reads().push_back(std::move(read_));
}

std::vector<Read>& Replay::reads() {
  History& history = workload_.history;
  if (topic_.name == kRouteTarget) return history.route_target_reads;
  return topic_.name == kDeadLetters ? history.dead_letter_reads : history.reads;
}

}  // namespace weir::combined
