// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/source_log.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "common/host/sleep.h"
#include "common/records/limits.h"
#include "storage/features/mirroring/admin/mirror_directory.h"
#include "storage/kafka/schema/offset_for_leader_epoch.h"

namespace weir::mirror {
namespace {

using kafka::client::Boundary;
using kafka::client::TopicPartition;

// A source responds without records while it reads from its bucket.
constexpr Duration kRecordsPatience = std::chrono::seconds(20);
constexpr Duration kEmptyFetchDelay = std::chrono::milliseconds(100);
constexpr std::chrono::milliseconds kSourceFetchWait{500};
constexpr size_t kEnvelopeBytes = 1 << 20;
// Enough for the abort markers of a failover.
constexpr size_t kMarkersBytes = 1 << 20;
// Later versions name a topic by its id, which a source need not have.
constexpr int kFetchVersionMax = 12;
constexpr int32_t kConsumerReplicaId = -1;

std::unexpected<Refusal> SourceResponds(int16_t code) {
  const auto error = static_cast<ErrorCode>(code);
  return Refuse(error, "it responds with " + std::string(NameOf(error)));
}

std::unexpected<Refusal> InvalidResponse() {
  return Refuse(ErrorCode::kCorruptMessage, "its response does not fit the request");
}

// Null unless the response has exactly one.
template <class Topics>
auto OnlyPartitionOf(const Topics& topics) -> decltype(&topics.front().partitions.front()) {
  const bool has_one = topics.size() == 1 && topics.front().partitions.size() == 1;
  return has_one ? &topics.front().partitions.front() : nullptr;
}

}  // namespace

Refusal AsSourceError(const TopicPartition& partition, const Refusal& refusal) {
  return AsSourceError({refusal.code, partition.topic + "-" + std::to_string(partition.partition) +
                                          ": " + refusal.message});
}

host::Task<std::map<TopicPartition, Answer<LogBounds>>> ReadSourceBounds(
    SourceCluster source, std::vector<TopicPartition> partitions) {
  std::map<TopicPartition, Answer<LogBounds>> all;
  if (partitions.empty()) co_return all;
  const auto starts =
      co_await source.client.ListOffsets(source.metadata, partitions, Boundary::kLogStart);
  const auto ends =
      co_await source.client.ListOffsets(source.metadata, partitions, Boundary::kHighWatermark);
  for (const TopicPartition& partition : partitions) {
    const Answer<Offset>& start = starts.at(partition);
    const Answer<Offset>& end = ends.at(partition);
    const kafka::client::PartitionMetadata* known = source.metadata->Find(partition);
    if (!start || !end) {
      all.emplace(partition, std::unexpected(start ? end.error() : start.error()));
    } else if (known == nullptr || *start < Offset(0) || *start > *end) {
      all.emplace(partition, InvalidResponse());
    } else {
      all.emplace(partition, LogBounds{*start, *end, *end, known->leader_epoch});
    }
  }
  co_return all;
}

int32_t SourceLogReader::leader_epoch() const {
  return source_.metadata->Find(partition_)->leader_epoch.value();
}

host::Task<Answer<kafka::client::ConnectionPtr>> SourceLogReader::ConnectToLeader() const {
  const kafka::client::PartitionMetadata* known = source_.metadata->Find(partition_);
  if (known == nullptr || known->leader == kNoNode) {
    co_return Refuse(ErrorCode::kLeaderNotAvailable, "the partition has no leader there");
  }
  co_return co_await source_.client.Shared(source_.metadata->brokers.at(known->leader));
}

host::Task<Answer<LogSlice>> SourceLogReader::Read(Offset offset, size_t max_bytes) {
  const Instant deadline = source_.host.clock.Now() + kRecordsPatience;
  while (source_.host.clock.Now() < deadline) {
    auto slice = co_await Fetch(offset, max_bytes, kSourceFetchWait);
    if (!slice) co_return std::unexpected(AsSourceError(partition_, slice.error()));
    if (*slice) co_return **std::move(slice);
    co_await host::Sleep(source_.host, kEmptyFetchDelay);
  }
  const Refusal silence{ErrorCode::kRequestTimedOut,
                        "it sends no records at offset " + std::to_string(offset.value())};
  co_return std::unexpected(AsSourceError(partition_, silence));
}

host::Task<Answer<kafka::client::Received<kafka::FetchResponse>>> SourceLogReader::Ask(
    Offset offset, size_t max_bytes, std::chrono::milliseconds wait, bool reads_committed) const {
  const auto connection = co_await ConnectToLeader();
  if (!connection) co_return std::unexpected(connection.error());
  const auto bytes = static_cast<int32_t>(max_bytes);
  kafka::FetchRequest request{
      .max_wait_ms = static_cast<int32_t>(wait.count()), .min_bytes = 1, .max_bytes = bytes};
  request.isolation_level = reads_committed ? 1 : 0;
  request.topics.push_back({.topic = partition_.topic});
  request.topics.back().partitions.push_back({.partition = partition_.partition,
                                              .current_leader_epoch = leader_epoch(),
                                              .fetch_offset = offset.value(),
                                              .partition_max_bytes = bytes});
  const kafka::client::CallOptions options{
      .version_max = kFetchVersionMax,
      .response_bytes_max = records::kBatchBytesMax + kEnvelopeBytes};
  auto response = co_await (*connection)->Call<kafka::FetchApi>(request, options);
  if (!response) co_return std::unexpected(response.error());
  const kafka::FetchResponse& message = response->message;
  if (message.error_code != 0) co_return SourceResponds(message.error_code);
  if (message.responses.empty() && message.throttle_time_ms > 0) {
    // The time limit of the whole call ends this.
    const Duration throttle = std::chrono::milliseconds(message.throttle_time_ms);
    co_await host::Sleep(source_.host, std::clamp(throttle, kEmptyFetchDelay, kRecordsPatience));
    co_return co_await Ask(offset, max_bytes, wait, reads_committed);
  }
  if (!message.responses.empty() && OnlyPartitionOf(message.responses) == nullptr)
    co_return InvalidResponse();
  co_return response;
}

host::Task<Answer<Uncommitted>> SourceLogReader::UncommittedAcross(Offset end) const {
  const Instant deadline = source_.host.clock.Now() + kRecordsPatience;
  while (source_.host.clock.Now() < deadline) {
    const auto response = co_await Ask(end, kMarkersBytes, {}, /*reads_committed=*/true);
    if (!response) co_return std::unexpected(AsSourceError(partition_, response.error()));
    const auto* result = OnlyPartitionOf(response->message.responses);
    if (result == nullptr || result->error_code != 0) break;
    Uncommitted found{.first_open = Offset(result->last_stable_offset)};
    if (result->aborted_transactions) {
      for (const auto& each : *result->aborted_transactions)
        found.aborted.emplace(each.first_offset);
    }
    const bool has_records = result->records && SizeOf(*result->records) > 0;
    if (has_records || result->last_stable_offset <= end.value()) co_return found;
    co_await host::Sleep(source_.host, kEmptyFetchDelay);
  }
  co_return std::unexpected(AsSourceError(
      partition_, {ErrorCode::kRequestTimedOut,
                   "it does not tell its transactions at offset " + std::to_string(end.value())}));
}

host::Task<Answer<std::optional<LogSlice>>> SourceLogReader::Fetch(
    Offset offset, size_t max_bytes, std::chrono::milliseconds wait) const {
  const auto response = co_await Ask(offset, max_bytes, wait, /*reads_committed=*/false);
  if (!response) co_return std::unexpected(response.error());
  const auto* result = OnlyPartitionOf(response->message.responses);
  if (result == nullptr) co_return std::nullopt;
  if (result->error_code == std::to_underlying(ErrorCode::kOffsetOutOfRange)) {
    co_return co_await SkipDeleted(offset);
  }
  if (result->error_code != 0) co_return SourceResponds(result->error_code);
  co_return SliceOfFetch(result->records ? Join(*result->records) : Bytes(), offset);
}

host::Task<Answer<std::optional<LogSlice>>> SourceLogReader::SkipDeleted(Offset offset) const {
  std::vector<TopicPartition> partitions = {partition_};
  const auto starts = co_await source_.client.ListOffsets(source_.metadata, std::move(partitions),
                                                          Boundary::kLogStart);
  const Answer<Offset>& start = starts.at(partition_);
  if (!start) co_return std::unexpected(start.error());
  if (*start <= offset) co_return SourceResponds(std::to_underlying(ErrorCode::kOffsetOutOfRange));
  co_return LogSlice{.next = *start, .is_deleted = true};
}

host::Task<Answer<std::optional<EpochEnd>>> SourceLogReader::EndOf(LeaderEpoch epoch) {
  const auto end = co_await AskForEnd(epoch);
  if (!end) co_return std::unexpected(AsSourceError(partition_, end.error()));
  co_return end;
}

host::Task<Answer<std::optional<EpochEnd>>> SourceLogReader::AskForEnd(LeaderEpoch epoch) const {
  const auto connection = co_await ConnectToLeader();
  if (!connection) co_return std::unexpected(connection.error());
  if (!(*connection)->VersionOf(kafka::OffsetForLeaderEpochRequest::kMessage)) {
    co_return std::nullopt;
  }
  kafka::OffsetForLeaderEpochRequest request{.replica_id = kConsumerReplicaId};
  request.topics.push_back({.topic = partition_.topic});
  request.topics.back().partitions.push_back({.partition = partition_.partition,
                                              .current_leader_epoch = leader_epoch(),
                                              .leader_epoch = epoch.value()});
  const auto response = co_await (*connection)->Call<kafka::OffsetForLeaderEpochApi>(request);
  if (!response) co_return std::unexpected(response.error());
  const auto* result = OnlyPartitionOf(response->message.topics);
  if (result == nullptr) co_return InvalidResponse();
  if (result->error_code != 0) co_return SourceResponds(result->error_code);
  if (result->leader_epoch < 0 || result->end_offset < 0) co_return std::nullopt;
  if (result->leader_epoch > epoch.value()) co_return InvalidResponse();
  co_return EpochEnd{LeaderEpoch(result->leader_epoch), Offset(result->end_offset)};
}

}  // namespace weir::mirror
