// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/records_service.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "common/consent/plan.h"
#include "common/edge/serve.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_config.h"
#include "common/records/batch_builder.h"
#include "common/records/key_partition.h"
#include "proto/admin/records.pb.h"
#include "proto/node/leader_records.pb.h"
#include "storage/features/search/decoding_client.h"
#include "storage/features/search/search_records.h"
#include "storage/internal_client/internal_client.h"
#include "storage/internal_client/record_count.h"
#include "storage/shard/topic_dependents.h"

namespace weir::record_service {
namespace {

namespace v1 = admin::v1;
using node::v1::LeaderOffsetsResponse;

// A live tail holds a place while it waits.
constexpr int kClientReadsPerNode = 64;
constexpr int kClientReadsPerShardMin = 16;

// Leaves the requested page in `partitions`, and returns the token of the next one.
Answer<std::string> CutToPage(const v1::ListOffsetsRequest& request,
                              std::vector<int32_t>& partitions) {
  const std::string_view token = request.page_token();
  int32_t first = 0;
  const auto [stop, error] = std::from_chars(token.begin(), token.end(), first);
  if (request.page_size() < 0 ||
      (!token.empty() && (error != std::errc() || stop != token.end()))) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "page_size must not be negative, and page_token must be a next_page_token");
  }
  partitions.erase(partitions.begin(), std::ranges::lower_bound(partitions, first));
  const auto size =
      static_cast<size_t>(request.page_size() == 0 ? 100 : std::min(request.page_size(), 1000));
  if (partitions.size() <= size) return "";
  std::string next = std::to_string(partitions[size]);
  partitions.resize(size);
  return next;
}

host::Task<Answer<v1::ListOffsetsResponse>> ListOffsets(storage::InternalClient client,
                                                        host::Caller,
                                                        v1::ListOffsetsRequest request) {
  auto selection =
      client.Select(request.name(), {request.partitions().begin(), request.partitions().end()});
  if (!selection) co_return std::unexpected(selection.error());
  const auto next_page_token = CutToPage(request, selection->partitions);
  if (!next_page_token) co_return std::unexpected(next_page_token.error());
  const LeaderOffsetsResponse found = co_await client.AskOffsets(*selection, std::nullopt);
  v1::ListOffsetsResponse response;
  for (const auto& each : found.partitions()) *response.add_partitions() = each.offsets();
  *response.mutable_unavailable() = found.unavailable();
  response.set_next_page_token(*next_page_token);
  co_return response;
}

// The leader's response is passed on as it came, without a copy.
host::Task<Answer<Pieces>> DownloadRecord(storage::InternalClient client, host::Caller caller,
                                          v1::DownloadRecordRequest request) {
  const auto selection = client.Select(request.name(), {request.partition()});
  if (!selection) co_return std::unexpected(selection.error());
  const auto slot = client.reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  const auto quota = co_await client.As({caller}).AwaitQuota(security::QuotaType::kFetch);
  if (!quota) co_return std::unexpected(quota.error());
  node::v1::LeaderDownloadRequest download;
  download.set_topic_id(selection->topic.ToBytes());
  download.set_partition(request.partition());
  download.set_offset(request.offset());
  download.set_key(request.key());
  if (request.decoded()) *download.mutable_client() = DecodingClientOf(caller);
  auto response = co_await client.Call(client.LeaderOf(selection->topic, request.partition()),
                                       node::v1::LeaderRecords::kDownload, edge::Encode(download),
                                       storage::kLeaderTimeout);
  if (response) client.Charge(*quota, SizeOf(*response));
  co_return response;
}

int32_t PartitionFor(const storage::InternalClient& client, const storage::Selection& selection,
                     const v1::ProduceRecordRequest& request) {
  if (request.has_partition()) return request.partition();
  if (request.has_key()) {
    return records::PartitionOfKey(request.key(), selection.partition_count).value();
  }
  std::vector<int32_t> online = selection.partitions;
  std::erase_if(online,
                [&](int32_t each) { return client.LeaderOf(selection.topic, each) == kNoNode; });
  return online.empty() ? 0 : online[client.host().random.Next() % online.size()];
}

std::optional<std::string_view> OrNull(bool is_present, const std::string& bytes) {
  return is_present ? std::optional<std::string_view>(bytes) : std::nullopt;
}

Bytes BatchOf(const v1::ProduceRecordRequest& request, WallTime now) {
  std::vector<records::Header> headers;
  for (const v1::RecordHeader& each : request.headers()) {
    headers.push_back({each.key(), OrNull(each.has_value(), each.value())});
  }
  records::BatchBuilder builder;
  builder.Add(now, OrNull(request.has_key(), request.key()),
              OrNull(request.has_value(), request.value()), headers);
  return builder.Build();
}

// The leader checks the same, but validate_only does not reach it.
Answer<void> CheckProduce(const metadata::Image& image, const TopicId& id,
                          const v1::ProduceRecordRequest& request, int64_t batch_bytes) {
  const metadata::Topic* topic = image.topics.Find(id);
  if (topic == nullptr) return Refuse(ErrorCode::kUnknownTopicOrPartition, "the topic was deleted");
  if (metadata::IsInternalTopic(topic->name)) {
    return Refuse(ErrorCode::kInvalidTopicException,
                  topic->name + " is an internal topic, to which only coordinators write");
  }
  const metadata::TopicConfig config = metadata::TopicConfigOf(image, id);
  if (config.is_compacted && !request.has_key()) {
    return Refuse(ErrorCode::kInvalidRecord, "a record of a compacted topic needs a key");
  }
  if (batch_bytes > config.max_message_bytes) {
    return Refuse(ErrorCode::kMessageTooLarge,
                  "the record takes " + std::to_string(batch_bytes) + " bytes, but the topic's " +
                      "max.message.bytes is " + std::to_string(config.max_message_bytes));
  }
  return {};
}

// Replaces the JSON of the key or the value by its encoding, if the request names a schema for it.
host::Task<Answer<void>> EncodePart(const storage::ShardCore* core, host::Caller caller,
                                    std::string topic, schema::Part part,
                                    v1::ProduceRecordRequest* request) {
  const bool is_key = part == schema::Part::kKey;
  const bool is_json = is_key ? request->has_key_schema() && request->has_key()
                              : request->has_value_schema() && request->has_value();
  if (!is_json) co_return Answer<void>();
  if (core->record_schemas == nullptr) {
    co_return Refuse(ErrorCode::kOperationNotAttempted, "this node has no schema registry");
  }
  std::string* bytes = is_key ? request->mutable_key() : request->mutable_value();
  storage::JsonToEncode field{.caller = std::move(caller),
                              .topic = std::move(topic),
                              .part = part,
                              .schema = is_key ? request->key_schema() : request->value_schema(),
                              .json = std::move(*bytes)};
  Answer<std::string> encoded = co_await core->record_schemas->Encode(std::move(field));
  if (!encoded) co_return std::unexpected(encoded.error());
  *bytes = *std::move(encoded);
  co_return Answer<void>();
}

host::Task<Answer<v1::ProduceRecordResponse>> ProduceRecord(const storage::ShardCore* core,
                                                            host::Caller caller,
                                                            v1::ProduceRecordRequest request) {
  const storage::InternalClient& client = core->client;
  std::vector<int32_t> named;
  if (request.has_partition()) named.push_back(request.partition());
  const auto selection = client.Select(request.name(), std::move(named));
  if (!selection) co_return std::unexpected(selection.error());
  const std::string topic = request.name().substr(request.name().find('/') + 1);
  for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
    const auto encoded = co_await EncodePart(core, caller, topic, part, &request);
    if (!encoded) co_return std::unexpected(encoded.error());
  }
  const int32_t partition = PartitionFor(client, *selection, request);
  const WallTime now = client.host().clock.WallNow();
  Bytes batch = co_await host::Computed(client.host().work, [&] { return BatchOf(request, now); });
  const auto valid =
      CheckProduce(client.image(), selection->topic, request, std::ssize(batch.view()));
  if (!valid) co_return std::unexpected(valid.error());
  const storage::InternalClient producer = client.As({caller});
  v1::ProduceRecordResponse response;
  response.set_partition(partition);
  response.set_offset(-1);
  if (request.validate_only()) {
    const auto quota = co_await producer.AwaitQuota(security::QuotaType::kProduce);
    if (!quota) co_return std::unexpected(quota.error());
    const PartitionId id{selection->topic, PartitionIndex(partition)};
    const auto accepted = co_await producer.CheckRecords(id, std::move(batch));
    if (!accepted) co_return std::unexpected(accepted.error());
    co_return response;
  }
  const auto offset =
      co_await producer.Produce({selection->topic, PartitionIndex(partition)}, std::move(batch));
  if (!offset) co_return std::unexpected(offset.error());
  response.set_offset(offset->value());
  co_return response;
}

Answer<void> CheckTrim(const metadata::Image& image, const TopicId& topic,
                       const v1::TrimRecordsRequest& request) {
  if (!request.has_offset() && !request.has_timestamp_ms() && !request.end()) {
    return Refuse(ErrorCode::kInvalidRequest, "set one of offset, timestamp_ms and end=true");
  }
  if (request.offset() < 0 || request.timestamp_ms() < 0) {
    return Refuse(ErrorCode::kInvalidRequest, "offset and timestamp_ms must not be negative");
  }
  if (!metadata::TopicConfigOf(image, topic).is_deleted_by_age) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "a topic can be trimmed only if its cleanup.policy includes delete");
  }
  return {};
}

std::unexpected<Refusal> TrimFailure(const v1::PartitionError& error, std::string_view outcome) {
  return Refuse(ErrorCodeNamed(error.reason()), "partition " + std::to_string(error.partition()) +
                                                    ": " + error.message() + ". " +
                                                    std::string(outcome));
}

// Records that arrive after the preview stay, and so do those of a partition that it did not have.
Answer<v1::TrimRecordsResponse> PlanTrim(const v1::TrimRecordsRequest& request,
                                         const TopicId& topic, const LeaderOffsetsResponse& found,
                                         const std::vector<consent::Dependent>& dependents) {
  constexpr std::string_view kUnchanged = "Nothing was deleted.";
  if (!found.unavailable().empty()) return TrimFailure(found.unavailable(0), kUnchanged);
  auto consent = consent::Plan::For(request, consent::Destroys::kByName);
  RETURN_IF_ERROR(consent);
  consent->Bind("topic", topic.ToBytes());
  storage::RecordCount count;
  v1::TrimRecordsResponse plan;
  for (const auto& each : found.partitions()) {
    const v1::PartitionOffsets& offsets = each.offsets();
    if (request.offset() > offsets.high_watermark()) {
      const Refusal beyond{ErrorCode::kOffsetOutOfRange,
                           "offset " + std::to_string(request.offset()) +
                               " is above its high watermark, " +
                               std::to_string(offsets.high_watermark())};
      return TrimFailure(storage::PartitionErrorOf(offsets.partition(), beyond), kUnchanged);
    }
    const int64_t now = request.has_offset() ? request.offset() : each.offset_for_time();
    const int64_t before = std::min(now, consent->Pin(std::to_string(offsets.partition()), now));
    count.AddBefore(each, before);
    auto& added = *plan.add_partitions();
    added.set_partition(offsets.partition());
    added.set_old_log_start_offset(offsets.log_start_offset());
    added.set_new_log_start_offset(std::max(before, offsets.log_start_offset()));
    added.set_high_watermark(std::max(before, offsets.high_watermark()));
  }
  if (count.value() != 0) {
    consent->Add(consent::Loss{.kind = consent::kRecords,
                               .resource = request.name(),
                               .count = count.value(),
                               .description = "deletes " + count.Text() + " of " +
                                              request.name().substr(request.name().find('/') + 1)});
    for (const consent::Dependent& each : dependents) consent->Add(each);
  }
  const auto effect = consent->Settle();
  RETURN_IF_ERROR(effect);
  *plan.mutable_effect() = *effect;
  return plan;
}

host::Task<Answer<void>> ApplyTrim(const storage::InternalClient& client, const TopicId& topic,
                                   const v1::TrimRecordsResponse& plan) {
  constexpr std::string_view kPartly = "Other partitions may have been trimmed; try again.";
  std::map<NodeId, node::v1::LeaderTrimRequest> by_leader;
  for (const auto& each : plan.partitions()) {
    *by_leader[client.LeaderOf(topic, each.partition())].add_partitions() = each;
  }
  std::vector<host::Task<Answer<node::v1::LeaderTrimResponse>>> calls;
  for (auto& [leader, request] : by_leader) {
    request.set_topic_id(topic.ToBytes());
    calls.push_back(
        client.Ask(leader, node::v1::LeaderRecords::kTrim, request, storage::kLeaderTimeout));
  }
  const auto responses = co_await host::All(std::move(calls));
  auto next = responses.begin();
  for (const auto& [leader, request] : by_leader) {
    const auto& response = *next++;
    if (!response) {
      co_return TrimFailure(
          storage::PartitionErrorOf(request.partitions(0).partition(), response.error()), kPartly);
    }
    if (!response->unavailable().empty()) co_return TrimFailure(response->unavailable(0), kPartly);
  }
  co_return Answer<void>();
}

host::Task<Answer<v1::TrimRecordsResponse>> TrimRecords(const storage::ShardCore* core,
                                                        host::Caller caller,
                                                        v1::TrimRecordsRequest request) {
  const storage::InternalClient& client = core->client;
  const auto selection =
      client.Select(request.name(), {request.partitions().begin(), request.partitions().end()});
  if (!selection) co_return std::unexpected(selection.error());
  const auto valid = CheckTrim(client.image(), selection->topic, request);
  if (!valid) co_return std::unexpected(valid.error());
  std::optional<int64_t> timestamp_ms;
  if (request.has_timestamp_ms()) timestamp_ms = request.timestamp_ms();
  // An application that trims behind itself waits for no coordinator.
  std::vector<consent::Dependent> dependents;
  if (request.validate_only() || !request.consent_token().empty()) {
    dependents =
        co_await consent::DependentsOf(core, caller, *core->image().topics.Find(selection->topic));
  }
  auto plan = PlanTrim(request, selection->topic,
                       co_await client.AskOffsets(*selection, timestamp_ms), dependents);
  if (!plan || request.validate_only()) co_return plan;
  const auto applied = co_await ApplyTrim(client, selection->topic, *plan);
  if (!applied) co_return std::unexpected(applied.error());
  co_return plan;
}

}  // namespace

host::Methods RecordsMethods(const storage::ShardCore& core, size_t shards) {
  const int reads =
      std::max(kClientReadsPerShardMin, kClientReadsPerNode / static_cast<int>(shards));
  const storage::InternalClient client = core.client.With(storage::ConcurrencyLimit(reads));
  return {edge::Serve(v1::Records::kListOffsets, client, ListOffsets),
          edge::Serve(v1::Records::kSearchRecords, client, SearchRecords),
          edge::Serve(v1::Records::kDownloadRecord, client, DownloadRecord),
          edge::Serve(v1::Records::kProduceRecord, &core, ProduceRecord),
          edge::Serve(v1::Records::kTrimRecords, &core, TrimRecords)};
}

}  // namespace weir::record_service
