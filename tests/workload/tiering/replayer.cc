// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/tiering/replayer.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>

#include "storage/kafka/schema/list_offsets.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::workload {
namespace {

using host::Task;

constexpr int64_t kEarliestTimestamp = -2;
// The first versions with leader epochs, and with all error codes and compressions.
constexpr int kListOffsetsVersionMin = 5;
constexpr int kFetchVersionMin = 10;
constexpr int32_t kFetchWaitMs = 100;

int16_t CodeOfFirstPartition(const kafka::FetchResponse& response) {
  if (response.error_code != 0) return response.error_code;
  return response.responses.at(0).partitions.at(0).error_code;
}

}  // namespace

Task<void> Replayer::Step() {
  const PartitionIndex index = DrawPartition();
  const checker::TieredPartition& partition = topic_.PartitionAt(index);
  const Offset anywhere = DrawOffset(partition.start.given_up(), partition.log.end());
  const auto time = partition.log.LargestTimestamp(anywhere, anywhere + 1);
  if (positions_[index] >= partition.log.end() || agent_.OneIn(10)) {
    co_await Seek(index, time && agent_.OneIn(2) ? time->ms : kEarliestTimestamp);
  } else if (agent_.OneIn(10)) {
    const Offset deleted = std::max(partition.start.confirmed() - 1, Offset(0));
    positions_[index] = agent_.OneIn(2) ? anywhere : deleted;
  }
  co_await Fetch(index, agent_.OneIn(2));
}

bool Replayer::ReadAll(Duration within) {
  has_healed_ = true;
  host::Spawn(ReadEachPartition());
  return topic_.cluster.world().RunUntil([this] { return has_read_all_; }, within);
}

Task<void> Replayer::ReadEachPartition() {
  for (PartitionIndex index; index.value() < topic_.topic.partitions; ++index) {
    positions_[index] = Offset(0);
    co_await Seek(index, kEarliestTimestamp);
  }
  for (PartitionIndex index; index.value() < topic_.topic.partitions; ++index) {
    while (positions_[index] < topic_.PartitionAt(index).log.end()) co_await Fetch(index, true);
  }
  has_read_all_ = true;
}

Task<void> Replayer::Seek(PartitionIndex index, int64_t timestamp) {
  checker::TieredPartition& partition = topic_.PartitionAt(index);
  const Offset confirmed_start = partition.start.confirmed();
  const kafka::ListOffsetsRequest request{
      .replica_id = -1,
      .topics = {{topic_.topic.name,
                  {{index.value(), topic_.AssignmentOf(index).leader_epoch.value(), timestamp}}}},
      .timeout_ms = 2000};
  const auto reply = co_await agent_.Ask<kafka::ListOffsetsApi>(
      topic_.LeaderOf(index), request,
      agent_.DrawVersion<kafka::ListOffsetsApi>(kListOffsetsVersionMin),
      [](const kafka::ListOffsetsResponse& response) {
        return response.topics.at(0).partitions.at(0).error_code;
      });
  if (!reply.ok()) co_return;
  const Offset offset(reply.response.topics.at(0).partitions.at(0).offset);
  const auto found = offset >= Offset(0) ? std::optional(offset) : std::nullopt;
  if (found) positions_[index] = offset;
  if (!IsChecked(index)) co_return;
  if (found) partition.start.CheckReadable(offset, confirmed_start);
  if (timestamp == kEarliestTimestamp) {
    partition.start.CheckUnreadable(offset - 1, agent_.host().clock.WallNow());
  } else if (partition.start.remote().is_active) {
    partition.log.CheckLookup({timestamp}, found, partition.start.given_up());
  }
}

Task<void> Replayer::Fetch(PartitionIndex first, bool reads_committed) {
  kafka::FetchRequest request{.max_wait_ms = kFetchWaitMs,
                              .min_bytes = 1,
                              .isolation_level = static_cast<int8_t>(reads_committed),
                              .topics = {{topic_.topic.name, topic_.topic.id, {}}}};
  std::map<PartitionIndex, Sent> sent;
  for (int32_t i = 0; i < topic_.topic.partitions; ++i) {
    const PartitionIndex index((first.value() + i) % topic_.topic.partitions);
    const metadata::Partition& assignment = topic_.AssignmentOf(index);
    if (assignment.leader != topic_.AssignmentOf(first).leader) continue;
    sent[index] = {positions_[index], topic_.PartitionAt(index).start.confirmed()};
    request.topics[0].partitions.push_back({.partition = index.value(),
                                            .current_leader_epoch = assignment.leader_epoch.value(),
                                            .fetch_offset = positions_[index].value(),
                                            .partition_max_bytes = agent_.OneIn(4) ? 256 : 8192});
  }
  const auto reply = co_await agent_.Ask<kafka::FetchApi>(
      topic_.LeaderOf(first), request, agent_.DrawVersion<kafka::FetchApi>(kFetchVersionMin),
      CodeOfFirstPartition);
  for (const auto& topic : reply.response.responses) {
    for (const auto& answer : topic.partitions) {
      Check(answer, sent.at(PartitionIndex(answer.partition_index)), reads_committed);
    }
  }
}

void Replayer::Check(const kafka::FetchResponse::Partition& answer, const Sent& sent,
                     bool reads_committed) {
  const PartitionIndex index(answer.partition_index);
  checker::TieredPartition& partition = topic_.PartitionAt(index);
  const auto code = static_cast<ErrorCode>(answer.error_code);
  if (code == ErrorCode::kOffsetOutOfRange) {
    if (IsChecked(index))
      partition.start.CheckUnreadable(sent.offset, agent_.host().clock.WallNow());
    positions_[index] = std::max(partition.start.given_up(), sent.offset + 1);
    return;
  }
  if (code != ErrorCode::kNone) {
    CHECK(kafka::coordinated::IsPassing(code)) << "a fetch fails with " << NameOf(code);
    return;
  }
  checker::LogCopy copy{.source = "a fetch",
                        .from = sent.offset,
                        .to = sent.offset,
                        .read_until = topic_.cluster.world().now()};
  copy.Add(Join(answer.records.value_or(Pieces())));
  positions_[index] = copy.to;
  if (!IsChecked(index) || copy.records.empty()) return;
  partition.start.CheckReadable(sent.offset, sent.confirmed_start);
  copy.from = std::clamp(partition.start.given_up(), copy.from, copy.to);
  copy.records.erase(copy.records.begin(), copy.records.lower_bound(copy.from));
  partition.log.CheckCopy(copy);
  if (!reads_committed) return;
  std::set<Offset> delivered;
  const auto sifted = kafka::coordinated::Sift(answer, sent.offset);
  for (const auto& [offset, value] : sifted.values) delivered.insert(offset);
  partition.log.CheckReadCommitted(copy, delivered);
}

}  // namespace weir::workload
