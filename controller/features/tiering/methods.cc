// SPDX-License-Identifier: Apache-2.0
#include "controller/features/tiering/methods.h"

#include <cstdint>
#include <utility>
#include <variant>

#include "common/metadata/remote_log_records.h"
#include "controller/features/tiering/core/decisions.h"
#include "controller/service/submitting.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::service {
namespace {

using node::v1::ClaimBucketRequest;
using node::v1::ClaimBucketResponse;
using node::v1::CommitRemoteLogsRequest;
using node::v1::CommitRemoteLogsResponse;

Answer<decide::Command> CommitIn(const CommitRemoteLogsRequest& request) {
  decide::CommitRemoteLogs command{.node = NodeId(request.node_id()), .commits = {}};
  for (const auto& commit : request.commits()) {
    if (!metadata::IsWellFormed(commit.log())) return RefuseMalformed();
    command.commits.push_back({metadata::IdOf(commit.log()), LeaderEpoch(commit.leader_epoch()),
                               metadata::FromRecord(commit.log())});
  }
  return command;
}

Answer<decide::Command> ClaimIn(const ClaimBucketRequest& request) {
  if (!metadata::IsWellFormed(request.claim())) return RefuseMalformed();
  return decide::ClaimBucket{metadata::FromRecord(request.claim())};
}

void AddResults(const decide::Outcome& outcome, CommitRemoteLogsResponse& response) {
  for (const auto& result : std::get<decide::RemoteLogsCommitted>(outcome).results) {
    auto* added = response.add_results();
    added->set_error_code(static_cast<int32_t>(result.code));
    added->set_message(result.message);
  }
}

}  // namespace

host::Methods RemoteLogMethods(const ControllerCore& core) {
  host::Methods methods;
  methods[node::v1::RemoteLogs::kCommit] =
      Submitting<CommitRemoteLogsRequest, CommitRemoteLogsResponse>(core.calls, CommitIn,
                                                                    AddResults);
  methods[node::v1::RemoteLogs::kClaim] =
      Submitting<ClaimBucketRequest, ClaimBucketResponse>(core.calls, ClaimIn);
  return methods;
}

}  // namespace weir::service
