// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/responses.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "common/base/excerpt.h"
#include "common/codec/big_endian.h"
#include "common/metadata/topic_name.h"
#include "common/security/jwt/json_object.h"
#include "storage/kafka/schema/api_versions.h"

namespace weir::kafka::client {
namespace {

// Of a host name, a cluster id, and a server's text in an error.
constexpr size_t kTextBytesMax = 255;
constexpr size_t kBrokersMax = 10'000;
constexpr std::chrono::seconds kUnstatedTokenLifetime{60};
constexpr std::chrono::seconds kTokenLifetimeMax = std::chrono::hours(24);

bool IsVisible(char c) { return c > ' ' && c <= '~'; }

std::unexpected<Refusal> Invalid(const Frame& frame, const std::string& what) {
  return Refuse(ErrorCode::kCorruptMessage, frame.from + " responds with " + what);
}

std::unexpected<Refusal> Rejected(const Frame& frame, const std::string& what, int16_t error) {
  const auto code = static_cast<ErrorCode>(error);
  return Refuse(code, frame.from + " refuses " + what + ": " + std::string(NameOf(code)));
}

// Empty if it cannot be an address.
host::Endpoint AddressOf(const MetadataResponse::Broker& broker) {
  const std::string name(broker.host);
  if (name.empty() || name.size() > kTextBytesMax || !std::ranges::all_of(name, IsVisible) ||
      broker.port < 1 || broker.port > UINT16_MAX) {
    return "";
  }
  const bool needs_brackets = name.contains(':') && !name.starts_with('[');
  return (needs_brackets ? "[" + name + "]" : name) + ":" + std::to_string(broker.port);
}

ErrorCode ErrorOfTopic(const MetadataResponse::Topic& topic) {
  if (topic.error_code != 0) return static_cast<ErrorCode>(topic.error_code);
  if (!metadata::ValidateTopicName(topic.name.value_or(""))) {
    return ErrorCode::kInvalidTopicException;
  }
  if (topic.partitions.empty()) return ErrorCode::kLeaderNotAvailable;
  std::vector<bool> is_listed(topic.partitions.size());
  for (const MetadataResponse::Partition& partition : topic.partitions) {
    const auto index = static_cast<size_t>(partition.partition_index);
    if (index >= is_listed.size() || is_listed[index]) return ErrorCode::kCorruptMessage;
    is_listed[index] = true;
  }
  return ErrorCode::kNone;
}

TopicMetadata ReadTopic(const MetadataResponse::Topic& topic, const ClusterMetadata& cluster) {
  TopicMetadata read{
      .error = ErrorOfTopic(topic), .id = topic.topic_id, .is_internal = topic.is_internal};
  if (read.error != ErrorCode::kNone) return read;
  read.partitions.resize(topic.partitions.size());
  for (const MetadataResponse::Partition& partition : topic.partitions) {
    const NodeId leader(partition.leader_id);
    read.partitions[static_cast<size_t>(partition.partition_index)] = {
        .leader = cluster.brokers.contains(leader) ? leader : kNoNode,
        .leader_epoch = std::max(LeaderEpoch(partition.leader_epoch), kNoLeaderEpoch),
        .replica_count = static_cast<int32_t>(partition.replica_nodes.size())};
  }
  return read;
}

Answer<Offset> ReadOffset(const Frame& frame, const ListOffsetsResponse::Partition& partition) {
  if (partition.error_code != 0) return Rejected(frame, "to list offsets", partition.error_code);
  if (partition.offset < 0) return Invalid(frame, "a negative offset");
  return Offset(partition.offset);
}

// Some servers write the number as a string.
Duration LifetimeIn(const nlohmann::json& token) {
  const nlohmann::json* member = security::MemberOf(token, "expires_in");
  const bool is_number = member != nullptr && member->is_number();
  const std::string text = is_number ? member->dump() : security::StringOf(token, "expires_in");
  int64_t seconds = kUnstatedTokenLifetime.count();
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::chrono::seconds(std::clamp<int64_t>(seconds, 0, kTokenLifetimeMax.count()));
}

}  // namespace

std::string Quotable(std::string_view text) {
  std::string quotable = Excerpt(text, kTextBytesMax);
  std::ranges::replace_if(quotable, [](char c) { return c != ' ' && !IsVisible(c); }, '?');
  return quotable;
}

Answer<OfferedVersions> ReadApiVersions(const Frame& frame) {
  // The error code comes first in every version, and this one is always sent in version 0.
  const bool is_unsupported = frame.body.size() >= sizeof(int16_t) &&
                              codec::LoadBigEndian<int16_t>(frame.body.data()) ==
                                  std::to_underlying(ErrorCode::kUnsupportedVersion);
  const auto response = Decode<ApiVersionsResponse>(frame.body, is_unsupported ? 0 : frame.version);
  OfferedVersions offered{.is_complete = !is_unsupported};
  if (!response && is_unsupported) return offered;
  if (!response) return Invalid(frame, "a malformed " + response.error().message);
  if (response->error_code != 0 && !is_unsupported) {
    return Rejected(frame, "ApiVersions", response->error_code);
  }
  for (const auto& api : response->api_keys) {
    offered.by_api[api.api_key] = {api.min_version, api.max_version};
  }
  return offered;
}

Answer<ClusterMetadata> ReadMetadata(const Received<MetadataResponse>& response,
                                     const std::vector<std::string>& requested) {
  const auto& [frame, message] = response;
  if (message.error_code != 0) return Rejected(frame, "Metadata", message.error_code);
  ClusterMetadata cluster{.cluster_id = std::string(message.cluster_id.value_or(""))};
  if (cluster.cluster_id != Quotable(cluster.cluster_id)) {
    return Invalid(frame, "an invalid cluster id");
  }
  if (message.brokers.size() > kBrokersMax) return Invalid(frame, "too many brokers");
  for (const MetadataResponse::Broker& broker : message.brokers) {
    const host::Endpoint address = AddressOf(broker);
    if (broker.node_id < 0 || address.empty() ||
        !cluster.brokers.emplace(NodeId(broker.node_id), address).second) {
      return Invalid(frame, "an invalid id or address for broker " +
                                std::to_string(broker.node_id) + ": check advertised.listeners");
    }
  }
  for (const MetadataResponse::Topic& topic : message.topics) {
    const auto [entry, is_new] =
        cluster.topics.emplace(Quotable(topic.name.value_or("")), ReadTopic(topic, cluster));
    if (!is_new) entry->second = {.error = ErrorCode::kCorruptMessage};
  }
  for (const std::string& name : requested) {
    cluster.topics.emplace(name, TopicMetadata{.error = ErrorCode::kCorruptMessage});
  }
  return cluster;
}

Offsets ReadOffsets(const Answer<Received<ListOffsetsResponse>>& response,
                    const std::vector<TopicPartition>& requested) {
  const auto missing = response ? Invalid(response->frame, "no offset for the partition")
                                : std::unexpected(response.error());
  Offsets offsets;
  for (const TopicPartition& partition : requested) offsets.emplace(partition, missing);
  if (!response) return offsets;
  for (const auto& topic : response->message.topics) {
    TopicPartition name{std::string(topic.name)};
    for (const auto& partition : topic.partitions) {
      name.partition = partition.partition_index;
      const auto found = offsets.find(name);
      if (found != offsets.end()) found->second = ReadOffset(response->frame, partition);
    }
  }
  return offsets;
}

Answer<AccessToken> ReadAccessToken(const host::OutboundResponse& response,
                                    const std::string& endpoint) {
  const nlohmann::json body =
      security::ParseJsonObject(response.body).value_or(nlohmann::json::object());
  if (response.status != 200) {
    const bool is_transient = response.status >= 500 || response.status == 429;
    // The description of an error is left out, because it may repeat the credentials.
    const std::string error = Quotable(security::StringOf(body, "error"));
    return Refuse(
        is_transient ? ErrorCode::kNetworkException : ErrorCode::kSaslAuthenticationFailed,
        endpoint + " responds with status " + std::to_string(response.status) +
            (error.empty() ? "" : " (" + error + ")"));
  }
  AccessToken token{security::StringOf(body, "access_token"), LifetimeIn(body)};
  if (IsBearerToken(token.value)) return token;
  return Refuse(ErrorCode::kSaslAuthenticationFailed,
                endpoint + " responds without an access_token: check the token URL");
}

bool IsBearerToken(std::string_view token) {
  return !token.empty() && std::ranges::all_of(token, IsVisible);
}

}  // namespace weir::kafka::client
