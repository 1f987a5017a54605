// SPDX-License-Identifier: Apache-2.0
// Turns the offsets of a source's groups into requests to their coordinators, and the
// coordinators' verdicts into responses. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "proto/node/mirror_offsets.pb.h"
#include "storage/coordinator/core/mirrored_offsets.h"
#include "storage/features/mirroring/source/core/responses.h"

namespace weir::mirror {

struct GroupCopy {
  std::string id;
  bool is_share_group = false;
  std::vector<coordinator::MirroredOffsets::Entry> entries = {};
};

// Adds the offsets in `topics`, which are by name, to `group`. Returns why one of them is missing.
std::optional<Refusal> SelectOffsets(const metadata::Image& image,
                                     const std::map<std::string, TopicId>& topics,
                                     SourceOffsets offsets, GroupCopy& group);

// Lowers each offset to its partition's high watermark, and removes those without one. Returns
// whether all had one.
bool ClampOffsets(const std::map<PartitionId, Offset>& high_watermarks, GroupCopy& group);

// Appends the group to the requests for its coordinator, each of which stays below 1 MiB. A new
// request begins as `empty`.
void PackOffsets(const GroupCopy& group, const node::v1::CopyOffsetsRequest& empty,
                 std::vector<node::v1::CopyOffsetsRequest>& requests);

coordinator::MirroredOffsets UnpackOffsets(const node::v1::CopyOffsetsRequest& request,
                                           const node::v1::CopyOffsetsRequest::Group& group);

node::v1::CopyOffsetsResponse::Group CopyResultOf(const Answer<std::vector<ErrorCode>>& verdicts);

}  // namespace weir::mirror
