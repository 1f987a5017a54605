// SPDX-License-Identifier: Apache-2.0
#include "storage/tier/controller_requests.h"

#include <utility>

#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"

namespace weir::tier {

void RequestClaim(const CallController& call, const ClusterId& origin,
                  Callback<void(Result<void>)> done) {
  node::v1::ClaimBucketRequest request;
  *request.mutable_claim() = metadata::ToRecord(metadata::BucketClaim{origin}).bucket_claim();
  call("/weir.node.v1.RemoteLogs/Claim", Bytes::FromString(request.SerializeAsString()),
       [done = std::move(done)](const host::CallStatus& status, const Pieces&) mutable {
         if (status.ok()) return done({});
         done(Fail(Error::Kind::kUnavailable, "committing the claim: " + status.message));
       });
}

// A request without commits changes nothing.
void RequestMetadataIndex(const CallController& call, Callback<void(Result<LogIndex>)> done) {
  call("/weir.node.v1.RemoteLogs/Commit", {},
       [done = std::move(done)](const host::CallStatus& status, const Pieces& bytes) mutable {
         node::v1::CommitRemoteLogsResponse response;
         if (status.ok() && response.ParseFromString(Join(bytes).ToString())) {
           return done(LogIndex(response.metadata_index()));
         }
         done(Fail(Error::Kind::kUnavailable,
                   "reading the controller's metadata index: " + status.message));
       });
}

}  // namespace weir::tier
