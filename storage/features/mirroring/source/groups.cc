// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/groups.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/list_groups.h"

namespace weir::mirror {
namespace {

using kafka::client::Client;
using kafka::client::ConnectionPtr;
using OffsetsByGroup = std::map<std::string, Answer<SourceOffsets>>;

// Later versions name topics by their ids, which not every source has.
constexpr int kOffsetFetchVersionMax = 9;
// Later versions have another shape, and this one is enough for the few groups that have moved.
constexpr int kFindCoordinatorVersionMax = 3;

host::Task<Answer<std::vector<SourceGroup>>> ListGroupsAt(Client client, host::Endpoint broker) {
  const auto connection = co_await client.Shared(broker);
  if (!connection) co_return std::unexpected(connection.error());
  const auto response = co_await (*connection)->Call<kafka::ListGroupsApi>({});
  if (!response) co_return std::unexpected(response.error());
  if (const ErrorCode code{response->message.error_code}; code != ErrorCode::kNone) {
    co_return std::unexpected(SourceRefusal(code, "ListGroups at " + broker));
  }
  std::vector<SourceGroup> groups;
  for (const auto& group : response->message.groups) {
    groups.push_back({std::string(group.group_id), group.protocol_type == "share", broker});
  }
  co_return groups;
}

// No broker lists the groups of such a partition, and none says so.
std::optional<Refusal> FindLeaderlessCoordinator(const kafka::client::ClusterMetadata& source) {
  const auto topic = source.topics.find(metadata::kOffsetsTopic);
  if (topic == source.topics.end()) return std::nullopt;
  const auto is_leaderless = [](const auto& partition) { return partition.leader == kNoNode; };
  if (std::ranges::none_of(topic->second.partitions, is_leaderless)) return std::nullopt;
  return Refusal{ErrorCode::kCoordinatorNotAvailable,
                 "a partition of the source's __consumer_offsets has no leader"};
}

OffsetsByGroup AllFailed(const std::vector<std::string>& ids, const Refusal& error) {
  OffsetsByGroup results;
  for (const std::string& id : ids) results.emplace(id, std::unexpected(error));
  return results;
}

host::Task<OffsetsByGroup> FetchCommitted(ConnectionPtr connection, std::vector<std::string> ids,
                                          int version, bool require_stable) {
  constexpr int kStableVersion = 7;
  kafka::OffsetFetchRequest request{.require_stable = require_stable && version >= kStableVersion};
  if (version < kOffsetFetchBatchVersion) {
    request.group_id = ids.front();
    request.topics = std::nullopt;
  } else {
    for (const std::string& id : ids) {
      request.groups.push_back({.group_id = id, .topics = std::nullopt});
    }
  }
  const kafka::client::CallOptions options{.version_min = version, .version_max = version};
  const auto response = co_await connection->Call<kafka::OffsetFetchApi>(request, options);
  co_return response ? OffsetsIn(response->message, version, ids)
                     : AllFailed(ids, response.error());
}

host::Task<OffsetsByGroup> FetchStarts(ConnectionPtr connection, std::vector<std::string> ids) {
  kafka::DescribeShareGroupOffsetsRequest request;
  // Kafka 4.0 has share groups, and does not tell their offsets.
  if (!connection->VersionOf(kafka::DescribeShareGroupOffsetsRequest::kMessage)) {
    co_return AllFailed(ids, {ErrorCode::kGroupIdNotFound, "the source has no start offsets"});
  }
  for (const std::string& id : ids) {
    request.groups.push_back({.group_id = id, .topics = std::nullopt});
  }
  const auto response = co_await connection->Call<kafka::DescribeShareGroupOffsetsApi>(request);
  co_return response ? OffsetsIn(response->message, ids) : AllFailed(ids, response.error());
}

host::Task<OffsetsByGroup> FetchAt(Client client, host::Endpoint coordinator,
                                   std::vector<std::string> ids, bool are_share_groups,
                                   bool require_stable) {
  const auto connection = co_await client.Shared(coordinator);
  if (!connection) co_return AllFailed(ids, connection.error());
  const int version =
      std::min((*connection)->VersionOf(kafka::OffsetFetchRequest::kMessage).value_or(0),
               kOffsetFetchVersionMax);
  const bool has_batches = are_share_groups || version >= kOffsetFetchBatchVersion;
  const ptrdiff_t page_size = has_batches ? kOffsetsPageGroups : 1;
  OffsetsByGroup results;
  for (auto first = ids.begin(); first != ids.end();) {
    const auto last = first + std::min(ids.end() - first, page_size);
    std::vector<std::string> page(first, last);
    auto fetch = are_share_groups
                     ? FetchStarts(*connection, std::move(page))
                     : FetchCommitted(*connection, std::move(page), version, require_stable);
    results.merge(co_await fetch);
    first = last;
  }
  co_return results;
}

host::Task<Answer<host::Endpoint>> FindSourceCoordinator(Client client, std::string group) {
  const auto connection = co_await client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  const kafka::FindCoordinatorRequest request{.key = group};
  const kafka::client::CallOptions options{.version_max = kFindCoordinatorVersionMax};
  const auto response = co_await (*connection)->Call<kafka::FindCoordinatorApi>(request, options);
  if (!response) co_return std::unexpected(response.error());
  const kafka::FindCoordinatorResponse& found = response->message;
  if (const ErrorCode code{found.error_code}; code != ErrorCode::kNone) {
    co_return std::unexpected(SourceRefusal(code, "FindCoordinator", found.error_message));
  }
  const std::string name(found.host);
  co_return (name.contains(':') ? "[" + name + "]" : name) + ":" + std::to_string(found.port);
}

host::Task<OffsetsByGroup> ReadStoredOffsets(Client client, std::vector<SourceGroup> groups,
                                             bool require_stable) {
  std::map<std::pair<host::Endpoint, bool>, std::vector<std::string>> batches;
  for (const SourceGroup& group : groups) {
    batches[{group.coordinator, group.is_share_group}].push_back(group.id);
  }
  std::vector<host::Task<OffsetsByGroup>> calls;
  for (auto& [at, ids] : batches) {
    calls.push_back(FetchAt(client, at.first, std::move(ids), at.second, require_stable));
  }
  std::vector<OffsetsByGroup> parts = co_await host::All(std::move(calls));
  OffsetsByGroup results;
  for (OffsetsByGroup& part : parts) results.merge(part);

  for (const SourceGroup& group : groups) {
    Answer<SourceOffsets>& result = results.at(group.id);
    if (!result && result.error().code == ErrorCode::kNotCoordinator) {
      const auto moved = co_await FindSourceCoordinator(client, group.id);
      if (!moved) continue;
      std::vector<std::string> alone(1, group.id);
      OffsetsByGroup again =
          co_await FetchAt(client, *moved, std::move(alone), group.is_share_group, require_stable);
      result = std::move(again.at(group.id));
    }
    // A group may be deleted after it was listed.
    if (!result && result.error().code == ErrorCode::kGroupIdNotFound) result = SourceOffsets();
  }
  co_return results;
}

template <class Visit>
void ForEachDrained(OffsetsByGroup& groups, Visit visit) {
  for (auto& [id, offsets] : groups) {
    if (!offsets) continue;
    for (SourceOffset& each : *offsets) {
      if (each.lag == 0 && each.error == ErrorCode::kNone) visit(each);
    }
  }
}

}  // namespace

host::Task<GroupListing> ListSourceGroups(Client client, kafka::client::MetadataPtr source,
                                          admin::v1::MirrorSpec spec) {
  std::vector<host::Task<Answer<std::vector<SourceGroup>>>> calls;
  for (const auto& [id, broker] : source->brokers) calls.push_back(ListGroupsAt(client, broker));
  GroupListing listing{.error = FindLeaderlessCoordinator(*source)};
  if (calls.empty()) listing.error = {ErrorCode::kBrokerNotAvailable, "the source lists no broker"};
  std::set<std::string> seen;
  auto responses = co_await host::All(std::move(calls));
  for (auto& listed : responses) {
    if (!listed) {
      listing.error = listed.error();
      continue;
    }
    for (SourceGroup& group : *listed) {
      if (CopiesGroup(spec, group.id) && seen.insert(group.id).second) {
        listing.groups.push_back(std::move(group));
      }
    }
  }
  co_return listing;
}

// Kafka's stored start offset trails the finished records. A lag of 0 shows that all are finished
// that the partition had before the lag was read.
host::Task<OffsetsByGroup> ReadSourceOffsets(Client client, std::vector<SourceGroup> groups,
                                             bool require_stable) {
  OffsetsByGroup results = co_await ReadStoredOffsets(client, groups, require_stable);
  std::set<kafka::client::TopicPartition> drained;
  std::set<std::string> topics;
  ForEachDrained(results, [&](const SourceOffset& each) {
    drained.insert({each.topic, each.partition});
    topics.insert(each.topic);
  });
  if (drained.empty()) co_return results;
  std::erase_if(groups, [](const SourceGroup& group) { return !group.is_share_group; });
  const auto source = co_await client.Metadata(std::vector(topics.begin(), topics.end()));
  if (!source) {
    for (const SourceGroup& group : groups) results.at(group.id) = std::unexpected(source.error());
    co_return results;
  }
  const auto ends = co_await client.ListOffsets(
      *source, std::vector(drained.begin(), drained.end()), kafka::client::Boundary::kLastStable);
  OffsetsByGroup later = co_await ReadStoredOffsets(client, groups, require_stable);
  ForEachDrained(later, [&](SourceOffset& each) {
    const auto end = ends.find({each.topic, each.partition});
    if (end == ends.end()) return;
    if (!end->second) each.error = end->second.error().code;
    each.offset = std::max(each.offset, end->second.value_or(Offset(0)));
  });
  later.merge(results);
  co_return later;
}

}  // namespace weir::mirror
