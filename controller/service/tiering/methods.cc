// SPDX-License-Identifier: Apache-2.0
#include "controller/service/tiering/methods.h"

#include <cstdint>
#include <utility>
#include <variant>

#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::service {
namespace {

using node::v1::ClaimBucketRequest;
using node::v1::ClaimBucketResponse;
using node::v1::CommitRemoteLogsRequest;
using node::v1::CommitRemoteLogsResponse;
using node::v1::RegisterBackupRequest;
using node::v1::RegisterBackupResponse;
using node::v1::RestoreMetadataRequest;
using node::v1::RestoreMetadataResponse;

std::unexpected<Refusal> RefuseMalformed() {
  return Refuse(ErrorCode::kInvalidRequest,
                "a record of the request has an id that is not 16 bytes long, or a field that this "
                "version does not know");
}

Answer<decide::Command> CommandIn(const CommitRemoteLogsRequest& request, const metadata::Image&) {
  decide::CommitRemoteLogs command{.node = NodeId(request.node_id()), .commits = {}};
  for (const auto& commit : request.commits()) {
    if (!metadata::IsWellFormed(commit.log())) return RefuseMalformed();
    command.commits.push_back({metadata::IdOf(commit.log()), LeaderEpoch(commit.leader_epoch()),
                               metadata::FromRecord(commit.log())});
  }
  return command;
}

Answer<decide::Command> CommandIn(const ClaimBucketRequest& request, const metadata::Image&) {
  if (!metadata::IsWellFormed(request.claim())) return RefuseMalformed();
  return decide::ClaimBucket{metadata::FromRecord(request.claim())};
}

Answer<decide::Command> CommandIn(const RegisterBackupRequest& request,
                                  const metadata::Image& /*image*/) {
  return decide::RegisterBackup{request.token()};
}

Answer<decide::Command> CommandIn(const RestoreMetadataRequest& request,
                                  const metadata::Image& image) {
  if (!metadata::IsWellFormed(request.claim())) return RefuseMalformed();
  return decide::RestoreMetadata{.claim = metadata::FromRecord(request.claim()),
                                 .records = {request.records().begin(), request.records().end()},
                                 .seed = static_cast<uint64_t>(image.index.value())};
}

void AddResults(const decide::Outcome& outcome, CommitRemoteLogsResponse& response) {
  for (const auto& result : std::get<decide::RemoteLogsCommitted>(outcome).results) {
    auto* added = response.add_results();
    added->set_error_code(static_cast<int32_t>(result.code));
    added->set_message(result.message);
  }
}

// Ask confirms that this controller is still active, which a decision without an entry would not.
template <class Request, class Response>
host::UnaryMethod Submitting(const AdminCalls* calls) {
  return calls->Ask<Request, Response>(
      [calls](const Request& request, edge::Respond<Response> respond) {
        const auto command = CommandIn(request, calls->image());
        if (!command) return respond(edge::ToStatus(command.error()), {});
        calls->Submit(*command,
                      [calls, respond = std::move(respond)](MetadataDriver::Told told) mutable {
                        if (!told.answer) return respond(calls->WhyNot(told.answer.error()), {});
                        Response response;
                        response.set_metadata_index(calls->image().index.value());
                        if constexpr (requires { response.results(); })
                          AddResults(*told.answer, response);
                        respond(host::CallStatus::Ok(), std::move(response));
                      });
      });
}

}  // namespace

host::Methods RemoteLogMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[node::v1::RemoteLogs::kCommit] =
      Submitting<CommitRemoteLogsRequest, CommitRemoteLogsResponse>(calls);
  methods[node::v1::RemoteLogs::kClaim] =
      Submitting<ClaimBucketRequest, ClaimBucketResponse>(calls);
  methods[node::v1::RemoteLogs::kRegisterBackup] =
      Submitting<RegisterBackupRequest, RegisterBackupResponse>(calls);
  methods[node::v1::RemoteLogs::kRestoreMetadata] =
      Submitting<RestoreMetadataRequest, RestoreMetadataResponse>(calls);
  return methods;
}

}  // namespace weir::service
