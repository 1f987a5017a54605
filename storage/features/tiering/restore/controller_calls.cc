// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore/controller_calls.h"

#include <chrono>
#include <utility>

#include "common/edge/methods.h"
#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"
#include "storage/broker/catalog.h"

namespace weir::tier {
namespace {

constexpr Duration kControllerPatience = std::chrono::seconds(30);

bool IsFinal(ErrorCode code) {
  return code == ErrorCode::kPolicyViolation || code == ErrorCode::kInvalidRequest ||
         code == ErrorCode::kInvalidConfig || code == ErrorCode::kUnsupportedVersion;
}

}  // namespace

template <class Reply>
host::Task<Answer<void>> ControllerCalls::CallOnce(std::string method, Bytes request) {
  const auto index = co_await scope_.Await<Answer<LogIndex>>([&](auto done) {
    auto read = [done = std::move(done)](const host::CallStatus& status,
                                         const Pieces& bytes) mutable {
      Reply reply;
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      if (edge::Decode(Join(bytes), &reply)) return done(LogIndex(reply.metadata_index()));
      done(Refuse(ErrorCode::kUnknownServerError, "the controller's response is malformed"));
    };
    with_.call_controller(method, request, std::move(read));
  });
  if (!index) co_return std::unexpected(index.error());
  if (*index <= with_.catalog->image().index) co_return Answer<void>();
  co_return co_await scope_.Await<Answer<void>>(
      [&](auto done) { with_.catalog->Await(*index, std::move(done)); });
}

template <class Reply, class Request>
host::Task<Answer<void>> ControllerCalls::Call(std::string method, Request request) {
  const Bytes bytes = Join(edge::Encode(request));
  const Instant deadline = with_.host.clock.Now() + kControllerPatience;
  while (true) {
    const Answer<void> done = co_await CallOnce<Reply>(method, bytes);
    if (done || IsFinal(done.error().code) || with_.host.clock.Now() >= deadline) co_return done;
    co_await scope_.Sleep(std::chrono::milliseconds(100));
  }
}

host::Task<Answer<void>> ControllerCalls::CatchUp() {
  return Call<node::v1::CommitRemoteLogsResponse>(node::v1::RemoteLogs::kCommit,
                                                  node::v1::CommitRemoteLogsRequest());
}

host::Task<Answer<void>> ControllerCalls::Claim(metadata::BucketClaim claim) {
  node::v1::ClaimBucketRequest request;
  *request.mutable_claim() = metadata::ToRecord(claim).bucket_claim();
  return Call<node::v1::ClaimBucketResponse>(node::v1::RemoteLogs::kClaim, std::move(request));
}

host::Task<Answer<void>> ControllerCalls::RestoreMetadata(metadata::BucketClaim claim,
                                                          std::span<const MetadataBatch> batches) {
  for (const MetadataBatch& batch : batches) {
    node::v1::RestoreMetadataRequest request;
    *request.mutable_claim() = metadata::ToRecord(claim).bucket_claim();
    request.mutable_records()->Add(batch.begin(), batch.end());
    const Answer<void> restored = co_await Call<node::v1::RestoreMetadataResponse>(
        node::v1::RemoteLogs::kRestoreMetadata, std::move(request));
    if (!restored) co_return restored;
  }
  co_return Answer<void>();
}

}  // namespace weir::tier
