// SPDX-License-Identifier: Apache-2.0
// Reads a source's groups and their offsets. On the client's strand.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/source/core/responses.h"
#include "storage/kafka/client/client.h"

namespace weir::mirror {

// The most groups in one request. A caller with thousands reads this many at a time.
inline constexpr size_t kOffsetsPageGroups = 50;

struct SourceGroup {
  std::string id;
  bool is_share_group = false;
  // The broker that has listed it.
  host::Endpoint coordinator;
};

struct GroupListing {
  // Those that the filters select, each once. Groups of one coordinator follow each other.
  std::vector<SourceGroup> groups;
  // Why some may be missing, such as a broker that does not respond.
  std::optional<Refusal> error;
};

// Asks all brokers at once.
host::Task<GroupListing> ListSourceGroups(kafka::client::Client client,
                                          kafka::client::MetadataPtr source,
                                          admin::v1::MirrorSpec spec);

// The offsets in all topics, by group. The result has each of `groups`. With `require_stable`, an
// offset that an open transaction may change has an error.
host::Task<std::map<std::string, Answer<SourceOffsets>>> ReadSourceOffsets(
    kafka::client::Client client, std::vector<SourceGroup> groups, bool require_stable);

}  // namespace weir::mirror
