// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/controller_calls.h"

#include <chrono>
#include <utility>

#include "common/metadata/remote_log_records.h"
#include "proto/node/remote_logs.pb.h"
#include "storage/shard/ask_controller.h"

namespace weir::tier {
namespace {

constexpr Duration kControllerPatience = std::chrono::seconds(30);

bool IsFinal(ErrorCode code) {
  return code == ErrorCode::kPolicyViolation || code == ErrorCode::kInvalidRequest ||
         code == ErrorCode::kInvalidConfig || code == ErrorCode::kUnsupportedVersion;
}

}  // namespace

template <class Request, class Response>
host::Task<Answer<void>> ControllerCalls::Call(rpc::Method<Request, Response> method,
                                               Request request) {
  const Instant deadline = with_.host.clock.Now() + kControllerPatience;
  while (true) {
    const auto response =
        co_await scope_.Detached(AskControllerAndCatchUp(with_.core, method, request));
    if (response) co_return Answer<void>();
    if (IsFinal(response.error().code) || with_.host.clock.Now() >= deadline)
      co_return std::unexpected(response.error());
    co_await scope_.Sleep(std::chrono::milliseconds(100));
  }
}

host::Task<Answer<void>> ControllerCalls::CatchUp() {
  return Call(node::v1::RemoteLogs::kCommit, node::v1::CommitRemoteLogsRequest());
}

host::Task<Answer<void>> ControllerCalls::Claim(metadata::BucketClaim claim) {
  node::v1::ClaimBucketRequest request;
  *request.mutable_claim() = metadata::ToRecord(claim).bucket_claim();
  return Call(node::v1::RemoteLogs::kClaim, std::move(request));
}

host::Task<Answer<void>> ControllerCalls::RestoreMetadata(metadata::BucketClaim claim,
                                                          std::span<const MetadataBatch> batches) {
  for (const MetadataBatch& batch : batches) {
    node::v1::RestoreMetadataRequest request;
    *request.mutable_claim() = metadata::ToRecord(claim).bucket_claim();
    request.mutable_records()->Add(batch.begin(), batch.end());
    const Answer<void> restored =
        co_await Call(node::v1::RemoteLogs::kRestoreMetadata, std::move(request));
    if (!restored) co_return restored;
  }
  co_return Answer<void>();
}

}  // namespace weir::tier
