// SPDX-License-Identifier: Apache-2.0
// Validates what another cluster and its token endpoint respond, and turns it into values that the
// rest of the node may trust. No function here uses the host.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kafka/client/client.h"
#include "storage/kafka/schema/list_offsets.h"
#include "storage/kafka/schema/metadata.h"

namespace weir::kafka::client {

// The beginning of a text that a server wrote, in printable ASCII.
std::string Quotable(std::string_view text);

struct OfferedVersions {
  std::map<int16_t, Versions> by_api;
  // False if the broker lacks the request's version. It then lists at most those of ApiVersions.
  bool is_complete = true;
};
Answer<OfferedVersions> ReadApiVersions(const Frame& frame);

// The result has each of `requested`. A topic with an invalid name or with gaps between its
// partitions gets an error, so that it does not hide the other topics.
Answer<ClusterMetadata> ReadMetadata(const Received<MetadataResponse>& response,
                                     const std::vector<std::string>& requested);

using Offsets = std::map<TopicPartition, Answer<Offset>>;
// The result has exactly `requested`.
Offsets ReadOffsets(const Answer<Received<ListOffsetsResponse>>& response,
                    const std::vector<TopicPartition>& requested);

struct AccessToken {
  std::string value;
  Duration lifetime{};
};
// RFC 6749, section 5. `endpoint` names the server in an error.
Answer<AccessToken> ReadAccessToken(const host::OutboundResponse& response,
                                    const std::string& endpoint);
// Whether it fits into a message of OAUTHBEARER.
bool IsBearerToken(std::string_view token);

}  // namespace weir::kafka::client
