// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/controller_requests.h"

#include <utility>

#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::tier {
namespace {

template <class Response>
host::Reply IndexReply(const char* action, Callback<void(Result<LogIndex>)> done) {
  return [action, done = std::move(done)](const host::CallStatus& status,
                                          const Pieces& bytes) mutable {
    Response response;
    if (status.ok() && response.ParseFromString(Join(bytes).ToString())) {
      return done(LogIndex(response.metadata_index()));
    }
    done(Fail(Error::Kind::kUnavailable, std::string(action) + ": " + status.message));
  };
}

}  // namespace

void RequestClaim(const CallController& call, const ClusterId& origin,
                  Callback<void(Result<void>)> done) {
  node::v1::ClaimBucketRequest request;
  *request.mutable_claim() = metadata::ToRecord(metadata::BucketClaim{origin}).bucket_claim();
  call(node::v1::RemoteLogs::kClaim, Bytes::FromString(request.SerializeAsString()),
       [done = std::move(done)](const host::CallStatus& status, const Pieces&) mutable {
         if (status.ok()) return done({});
         done(Fail(Error::Kind::kUnavailable, "committing the claim: " + status.message));
       });
}

void RequestBackupRegistration(const CallController& call, int64_t token,
                               Callback<void(Result<LogIndex>)> done) {
  node::v1::RegisterBackupRequest request;
  request.set_token(token);
  call(node::v1::RemoteLogs::kRegisterBackup, Bytes::FromString(request.SerializeAsString()),
       IndexReply<node::v1::RegisterBackupResponse>("registering a backup", std::move(done)));
}

// A request without commits changes nothing.
void RequestMetadataIndex(const CallController& call, Callback<void(Result<LogIndex>)> done) {
  call(node::v1::RemoteLogs::kCommit, {},
       IndexReply<node::v1::CommitRemoteLogsResponse>("reading the controller's metadata index",
                                                      std::move(done)));
}

}  // namespace weir::tier
