// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/controller_requests.h"

#include <utility>

#include "common/base/concat.h"
#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"
#include "storage/shard/ask_controller.h"

namespace weir::tier {
namespace {

template <class Response>
void Finish(host::Task<Answer<Response>> call, const char* action,
            Callback<void(Result<void>)> done) {
  auto convert = [action, done = std::move(done)](const Answer<Response>& response) mutable {
    if (response) return done({});
    done(Fail(Error::Kind::kUnavailable, Concat(action, ": ", response.error().message)));
  };
  host::Spawn<Answer<Response>>(std::move(call), std::move(convert));
}

}  // namespace

void RequestClaim(const storage::ShardCore* core, const ClusterId& origin,
                  Callback<void(Result<void>)> done) {
  node::v1::ClaimBucketRequest request;
  *request.mutable_claim() = metadata::ToRecord(metadata::BucketClaim{origin}).bucket_claim();
  Finish(AskController(core, node::v1::RemoteLogs::kClaim, request), "committing the claim",
         std::move(done));
}

void RequestBackupRegistration(const storage::ShardCore* core, int64_t token,
                               Callback<void(Result<void>)> done) {
  node::v1::RegisterBackupRequest request;
  request.set_token(token);
  Finish(AskControllerAndCatchUp(core, node::v1::RemoteLogs::kRegisterBackup, request),
         "registering a backup", std::move(done));
}

// A request without commits changes nothing.
void RequestCatchUp(const storage::ShardCore* core, Callback<void(Result<void>)> done) {
  Finish(AskControllerAndCatchUp(core, node::v1::RemoteLogs::kCommit, {}),
         "reading the controller's metadata index", std::move(done));
}

}  // namespace weir::tier
