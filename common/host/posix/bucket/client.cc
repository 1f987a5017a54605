// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/client.h"

#include <glog/logging.h>
#include <pthread.h>

#include <algorithm>
#include <utility>

#include "common/host/posix/bucket/protocol/store_api.h"

namespace weir::cloud {
namespace {

// Bounds how late a request that waits for a connection times out.
constexpr Duration kPollTimeoutMax = std::chrono::seconds(1);
constexpr Duration kRetryWarningInterval = std::chrono::minutes(1);

}  // namespace

Client::Client(BucketConfig bucket, const ClientLimits& limits)
    : bucket_(std::move(bucket)),
      queue_timeout_(limits.queue_timeout),
      reads_{limits.read_connections},
      uploads_{limits.upload_connections},
      others_{limits.other_connections},
      retry_policy_(limits.first_retry_delay),
      http_options_({.ca_file = bucket_.ca_file,
                     .ca_flag = "--bucket_ca",
                     .stall_timeout = limits.stall_timeout}),
      http_(limits.connections()),
      credentials_(bucket_, limits.credentials_interval, [this] { http_.Wake(); }),
      thread_([this](const std::stop_token& stop) { Run(stop); }) {
  pthread_setname_np(thread_.native_handle(), "weir-bucket");
}

void Client::Submit(Operation operation, host::Strand& strand, Callback<void(Result<Reply>)> done) {
  Call call{std::move(operation), &strand, std::move(done)};
  // HTTP has no way to write an empty range.
  if (call.operation.range && call.operation.range->size == 0) {
    return Complete(std::move(call), Fail(Error::Kind::kInvalid, "the range is empty"));
  }
  {
    const std::scoped_lock lock(mutex_);
    submitted_.push_back(std::move(call));
  }
  http_.Wake();
}

void Client::Run(const std::stop_token& stop) {
  const std::stop_callback interrupt(stop, [this] { http_.Wake(); });
  while (!stop.stop_requested()) {
    const Instant now = clock_.Now();
    Admit(now);
    for (Lane* lane : {&reads_, &uploads_, &others_}) Dispatch(*lane, now);
    http_.Poll(retries_.empty() ? kPollTimeoutMax
                                : std::min(kPollTimeoutMax, retries_.begin()->first - now));
  }
}

void Client::Admit(Instant now) {
  std::vector<Call> calls;
  {
    const std::scoped_lock lock(mutex_);
    calls.swap(submitted_);
  }
  while (!retries_.empty() && retries_.begin()->first <= now) {
    calls.push_back(std::move(retries_.extract(retries_.begin()).mapped()));
  }
  for (Call& call : calls) {
    call.queued_at = now;
    Lane& lane = LaneOf(call.operation);
    lane.waiting.push_back(std::move(call));
  }
}

void Client::Dispatch(Lane& lane, Instant now) {
  while (!lane.waiting.empty()) {
    const bool is_overdue = now - lane.waiting.front().queued_at > queue_timeout_;
    if (lane.idle_connections == 0 && !is_overdue) return;
    const auto credentials = credentials_.Current();
    if (!credentials && !is_overdue) return;
    Call call = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    if (!credentials || lane.idle_connections == 0) {
      const char* cause = credentials ? "timed out waiting for a connection; the store is too slow"
                                      : "timed out waiting for --bucket_credentials";
      Complete(std::move(call), Fail(Error::Kind::kUnavailable, cause));
    } else if (!*credentials) {
      Complete(std::move(call), Fail(Error::Kind::kUnavailable, credentials->error().message));
    } else {
      Send(std::move(call), **credentials);
    }
  }
}

void Client::Send(Call call, const Credentials& credentials) {
  if (call.attempts++ == 0) call.started_at = clock_.Now();
  --LaneOf(call.operation).idle_connections;
  HttpRequest request =
      bucket_.api->RequestFor(call.operation, bucket_, credentials, checksum_, clock_.WallNow());
  http_.Start(std::move(request), http_options_,
              [this, call = std::move(call), credentials,
               checksum = checksum_](Result<HttpResponse> response) mutable {
                ++LaneOf(call.operation).idle_connections;
                if (!response) {
                  return OnFailure(std::move(call), checksum,
                                   {response.error(), Failure::Remedy::kRetry});
                }
                auto reply = Interpret(call.operation, bucket_, credentials, *std::move(response));
                if (!reply) return OnFailure(std::move(call), checksum, reply.error());
                OnSuccess(std::move(call), checksum, *std::move(reply));
              });
}

void Client::OnSuccess(Call call, UploadChecksum checksum, Reply reply) {
  retry_policy_.OnSuccess();
  if (call.operation.kind == Operation::Kind::kPut && checksum == UploadChecksum::kCrc32c &&
      !reply.has_verified_crc32c) {
    return ResendWithMd5(std::move(call));
  }
  Complete(std::move(call), std::move(reply));
}

void Client::OnFailure(Call call, UploadChecksum checksum, const Failure& failure) {
  using enum Failure::Remedy;
  const Instant now = clock_.Now();
  if (failure.remedy == kUseMd5 && checksum == UploadChecksum::kCrc32c) {
    return ResendWithMd5(std::move(call));
  }
  if (failure.remedy == kRenewCredentials) credentials_.Renew();
  const auto delay =
      failure.remedy == kRetry || failure.remedy == kRenewCredentials
          ? retry_policy_.OnFailure(call.attempts, now - call.started_at, random_.Next())
          : std::nullopt;
  if (!delay) return Complete(std::move(call), std::unexpected(failure.error));
  // Callers never see a failure that a retry overcomes, such as throttling.
  if (now >= next_retry_warning_) {
    next_retry_warning_ = now + kRetryWarningInterval;
    LOG(WARNING) << "retrying " << Describe(call.operation, bucket_) << ": " << failure.error
                 << " (logged at most once a minute)";
  }
  retries_.emplace(now + *delay, std::move(call));
}

void Client::ResendWithMd5(Call call) {
  retries_.emplace(clock_.Now(), std::move(call));
  if (std::exchange(checksum_, UploadChecksum::kMd5) == UploadChecksum::kMd5) return;
  LOG(INFO) << "the store does not verify CRC-32C, so uploads carry an MD5 digest instead";
}

void Client::Complete(Call call, Result<Reply> result) {
  if (!result) result.error() = result.error().While(Describe(call.operation, bucket_));
  host::Strand& strand = *call.strand;
  strand.Post([call = std::move(call), result = std::move(result)]() mutable {
    call.operation.content.clear();
    call.done(std::move(result));
  });
}

Client::Lane& Client::LaneOf(const Operation& operation) {
  if (operation.kind == Operation::Kind::kGet) return reads_;
  return operation.kind == Operation::Kind::kPut ? uploads_ : others_;
}

}  // namespace weir::cloud
