// SPDX-License-Identifier: Apache-2.0
#include "controller/service/losses/assessment.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "common/metadata/node.h"
#include "common/metadata/remote_log.h"
#include "common/metadata/topic.h"
#include "proto/node/health.pb.h"

namespace weir::service {
namespace {

using Described = node::v1::DescribeReplicasResponse::Replica;
using Ranges = std::vector<CorruptRange>;

CorruptRange RangeOf(const node::v1::OffsetSpan& span) {
  return {Offset(span.start_offset()), Offset(span.end_offset())};
}

void Subtract(const CorruptRange& taken, Ranges& ranges) {
  if (taken.from >= taken.to) return;
  for (const auto& [from, to] : std::exchange(ranges, {})) {
    if (from < taken.from) ranges.push_back({from, std::min(to, taken.from)});
    if (to > taken.to) ranges.push_back({std::max(from, taken.to), to});
  }
}

void SubtractIntact(const Described& replica, Ranges& ranges) {
  Ranges intact = {RangeOf(replica.offsets())};
  for (const auto& span : replica.corrupt()) Subtract(RangeOf(span), intact);
  for (const CorruptRange& each : intact) Subtract(each, ranges);
}

void AppendOffsets(Offset from, std::optional<Offset> to, std::string& text) {
  text += Concat(text.empty() ? "" : ", ", from);
  if (!to) text += " and above";
  if (to > from + 1) text += Concat(" to ", *to - int64_t{1});
}

}  // namespace

bool IsRunning(const metadata::Image& image, const metadata::Replica& replica) {
  const metadata::Node* node = image.nodes.Find(replica.node);
  return node != nullptr && node->state != metadata::NodeState::kFenced &&
         node->Offers(replica.directory);
}

Assessment Assess(const metadata::Image& image, const PartitionId& id,
                  const DescribedReplicas& replicas) {
  const metadata::Partition& partition = *image.partitions.Find(id);
  const auto described = [&](NodeId node) -> const Described* {
    const auto found = replicas.find(node);
    if (found == replicas.end()) return nullptr;
    return found->second.leader_epoch() == partition.leader_epoch.value() ? &found->second
                                                                          : nullptr;
  };
  const Described* leader = described(partition.leader);
  if (leader == nullptr) {
    return {.problem = "no leader has said whether records are corrupt. Try again when it has one"};
  }
  if (leader->corrupt().empty()) return {};
  if (image.IsMirrored(id.topic)) {
    return {.problem =
                "the mirror's source may have the corrupt records. Delete this copy of the "
                "topic, which restarts it, or promote it first"};
  }
  Ranges corrupt;
  for (const auto& span : leader->corrupt()) corrupt.push_back(RangeOf(span));
  Assessment assessment{.lost = corrupt};
  for (const metadata::Replica& replica : partition.replicas) {
    if (!IsRunning(image, replica)) {
      assessment.offline.push_back(replica.node);
    } else if (const Described* each = described(replica.node)) {
      SubtractIntact(*each, assessment.lost);
    } else {
      return {.problem = Concat("node ", replica.node,
                                " runs, but has not said whether it has the corrupt records. Try "
                                "again, or stop that node")};
    }
  }
  const metadata::RemoteLog* remote = image.remote_logs.Find(id);
  if (remote != nullptr) Subtract({remote->start, remote->end}, assessment.lost);
  for (const CorruptRange& each : assessment.lost) Subtract(each, corrupt);
  if (!corrupt.empty()) {
    assessment.problem = Concat("another replica or the bucket has the offsets ",
                                OffsetsText(corrupt), ", so they are not given up");
  }
  if (assessment.lost.empty()) assessment.offline.clear();
  return assessment;
}

std::string OffsetsText(const std::vector<metadata::SuspectedLoss>& losses) {
  std::string text;
  for (const auto& [from, to] : losses) {
    AppendOffsets(from, to, text);
    // The end is a saved high watermark, which may be seconds old.
    if (to) text += " and perhaps above";
  }
  return text;
}

std::string OffsetsText(const std::vector<CorruptRange>& ranges) {
  std::string text;
  for (const auto& [from, to] : ranges) AppendOffsets(from, to, text);
  return text;
}

}  // namespace weir::service
