// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/collect/group_backup_service.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "common/edge/methods.h"
#include "common/metadata/cluster_config.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/coordinator/coordinators.h"
#include "storage/coordinator/share_summary.h"
#include "storage/features/backup/collect/offset_pages.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using coordinator::group::Verdicts;
using node::v1::ExportOffsetsRequest;
using node::v1::ExportOffsetsResponse;
using node::v1::GroupOffsets;
using node::v1::ImportOffsetsResponse;

constexpr size_t kExportPageBytes = size_t{256} << 10;

void ExportOffsets(coordinator::Coordinators* coordinators, const host::Caller& /*caller*/,
                   const ExportOffsetsRequest& request,
                   edge::Respond<ExportOffsetsResponse> respond) {
  auto read =
      [image = coordinators->image(), from = request.from(), is_snapshot = request.point_id() != 0,
       respond = std::move(respond)](const Answer<coordinator::group::State>& state) mutable {
        if (!state) return respond(edge::ToStatus(state.error()), {});
        respond(host::CallStatus::Ok(),
                PageOfOffsets(*state, image, from, kExportPageBytes, is_snapshot));
      };
  const PartitionId id = partition::IdOf(request).value_or(PartitionId());
  if (request.point_id() == 0) return coordinators->ReadGroups(id, std::move(read));
  coordinators->ReadGroupsSnapshot(id, request.point_id(), /*is_first=*/false, std::move(read));
}

Answer<coordinator::group::Commit> CommitOf(const metadata::Image& image,
                                            const GroupOffsets& group) {
  if (!image.bucket.is_restoring) {
    return Refuse(ErrorCode::kPolicyViolation, "offsets are imported only during a restore");
  }
  const size_t metadata_max = metadata::CoordinatorConfigOf(image).offset_metadata_max;
  coordinator::group::Commit commit;
  if (group.never_expires()) commit.retention_ms = INT64_MAX;
  for (const GroupOffsets::Offset& each : group.offsets()) {
    const PartitionId id = partition::IdOf(each).value_or(PartitionId());
    if (!image.partitions.Contains(id)) {
      return Refuse(ErrorCode::kUnknownTopicId, "the coordinator does not know a partition yet");
    }
    // The limit may have been lowered since the commit, and the offset matters more.
    const std::string text = each.metadata().size() <= metadata_max ? each.metadata() : "";
    commit.offsets.emplace_back(
        coordinator::TopicPartition{image.topics.Find(id.topic)->name, id.index.value()},
        coordinator::group::Committed{.offset = Offset(each.offset()), .metadata = text});
    if (each.has_leader_epoch()) {
      commit.offsets.back().second.leader_epoch = LeaderEpoch(each.leader_epoch());
    }
    // Whatever the mirror reads from now on is later.
    if (each.is_mirrored() && image.IsMirrored(id.topic)) {
      commit.offsets.back().second.mirrored_at = WallTime();
    }
  }
  for (const GroupOffsets::QueueState& state : group.states()) {
    if (image.partitions.Contains(partition::IdOf(state).value_or(PartitionId()))) continue;
    return Refuse(ErrorCode::kUnknownTopicId, "the coordinator does not know a partition yet");
  }
  return commit;
}

Answer<ImportOffsetsResponse> ImportResponseOf(const Answer<Verdicts>& verdicts) {
  if (!verdicts) return std::unexpected(verdicts.error());
  for (const ErrorCode code : *verdicts) {
    if (code != ErrorCode::kNone) return Refuse(code, "the coordinator refused an offset");
  }
  return ImportOffsetsResponse();
}

void ImportOffsets(coordinator::Coordinators* coordinators, const host::Caller& /*caller*/,
                   const GroupOffsets& group, edge::Respond<ImportOffsetsResponse> respond) {
  auto commit = CommitOf(coordinators->image(), group);
  if (!commit) return respond(edge::ToStatus(commit.error()), {});
  auto done = [respond = std::move(respond)](const Answer<Verdicts>& verdicts) mutable {
    edge::RespondWith(respond, ImportResponseOf(verdicts));
  };
  if (!group.is_share_group()) {
    commit->subscriptions.insert(group.read_topics().begin(), group.read_topics().end());
    return coordinators->Ask(group.group_id(), *std::move(commit), std::move(done));
  }
  coordinator::share::AlterOffsets alter;
  alter.read_topics.assign(group.read_topics().begin(), group.read_topics().end());
  for (const auto& [name, committed] : commit->offsets) {
    alter.offsets.emplace_back(name, committed.offset);
    if (committed.mirrored_at) alter.mirrored.insert(name);
  }
  for (const GroupOffsets::QueueState& state : group.states()) {
    alter.states.push_back({.partition = partition::IdOf(state).value_or(PartitionId()),
                            .progress = coordinator::ShareProgressOf(state.summary()),
                            .pages = {}});
    for (const node::v1::SharePage& page : state.pages()) {
      alter.states.back().pages.push_back({page.index(), page.records()});
    }
  }
  coordinators->Ask(group.group_id(), std::move(alter), std::move(done));
}

}  // namespace

host::Methods GroupBackupMethods(coordinator::Coordinators* coordinators) {
  return {
      {node::v1::GroupBackup::kExportOffsets,
       edge::Unary<ExportOffsetsRequest, ExportOffsetsResponse>(
           std::bind_front(ExportOffsets, coordinators))},
      {node::v1::GroupBackup::kImportOffsets, edge::Unary<GroupOffsets, ImportOffsetsResponse>(
                                                  std::bind_front(ImportOffsets, coordinators))}};
}

}  // namespace weir::tier
