// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/era/era.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/tiering.h"
#include "controller/decide/draft.h"
#include "controller/features/tiering/core/decisions.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::RemoteLog;

Answer<void> CheckCommitter(const Image& image, NodeId node,
                            const CommitRemoteLogs::Commit& commit) {
  const metadata::Partition* partition = image.partitions.Find(commit.partition);
  if (partition == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicId, "the partition does not exist");
  }
  if (partition->leader == node && partition->leader_epoch == commit.leader_epoch) return {};
  if (PLANTED_BUG("tier: a deposed leader commits")) return {};
  return Refuse(ErrorCode::kFencedLeaderEpoch,
                "the partition's leader is node " + std::to_string(partition->leader.value()) +
                    " in epoch " + std::to_string(partition->leader_epoch.value()));
}

Answer<void> CheckSuccessor(const RemoteLog* current, const CommitRemoteLogs::Commit& commit) {
  const RemoteLog& log = commit.log;
  const int64_t generation = current != nullptr ? current->generation : 0;
  if (log.generation != generation + 1) {
    return Refuse(ErrorCode::kInvalidUpdateVersion,
                  "the remote log has generation " + std::to_string(generation) +
                      ", which generation " + std::to_string(log.generation) + " does not follow");
  }
  const char* broken = metadata::BrokenInvariant(current, log);
  if (log.last_epoch > commit.leader_epoch) broken = "the last epoch is at most the leader's";
  if (broken != nullptr) {
    return Refuse(ErrorCode::kInvalidRequest, std::string("expected that ") + broken);
  }
  if (log.root.size() <= kRootBytesMax) return {};
  return Refuse(ErrorCode::kInvalidRequest, "a root has at most " + std::to_string(kRootBytesMax) +
                                                " bytes, not " + std::to_string(log.root.size()));
}

// The leader may not have seen the latest change of remote.storage.enable yet.
Answer<void> CheckAgainstSettings(const Image& image, const RemoteLog* current,
                                  const CommitRemoteLogs::Commit& commit) {
  const RemoteLog& log = commit.log;
  if (metadata::IsTiered(image, commit.partition.topic)) {
    if (log.is_active) return {};
    return Refuse(ErrorCode::kPolicyViolation, "the topic is tiered, so its remote log is active");
  }
  if (!log.is_active) return {};
  // Tiering may have been turned off only because the bucket was empty, so no upload may follow.
  const bool was_active = current != nullptr && current->is_active;
  if (was_active && log.end <= std::max(current->end, log.start)) return {};
  // Records from before a quorum recovery may be nowhere else.
  const LeaderEpoch last_epoch = std::max(log.last_epoch, LeaderEpoch(0));
  if (was_active && era::Of(last_epoch) < era::Of(commit.leader_epoch)) return {};
  return Refuse(ErrorCode::kPolicyViolation, "the topic is not tiered");
}

Answer<void> AddCommit(Draft& draft, NodeId node, const CommitRemoteLogs::Commit& commit) {
  const Image& image = draft.image();
  const RemoteLog* current = image.remote_logs.Find(commit.partition);
  if (current != nullptr && *current == commit.log) return {};
  RETURN_IF_ERROR(CheckCommitter(image, node, commit));
  RETURN_IF_ERROR(CheckSuccessor(current, commit));
  RETURN_IF_ERROR(CheckAgainstSettings(image, current, commit));
  draft.Add(metadata::ToRecord(commit.partition, commit.log));
  return {};
}

}  // namespace

Decision Decide(const Image& tip, const CommitRemoteLogs& command, Now) {
  if (command.commits.size() > kRemoteLogCommitsMax) {
    return RefuseDecision(ErrorCode::kInvalidRequest,
                          "a request has at most " + std::to_string(kRemoteLogCommitsMax) +
                              " commits, not " + std::to_string(command.commits.size()));
  }
  Draft draft(tip);
  RemoteLogsCommitted outcome;
  for (const CommitRemoteLogs::Commit& commit : command.commits) {
    const Answer<void> added = AddCommit(draft, command.node, commit);
    auto& result = outcome.results.emplace_back();
    if (!added) result = {added.error().code, added.error().message};
  }
  return std::move(draft).Finish(std::move(outcome));
}

}  // namespace weir::decide
