// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/credential_provider.h"

#include <glog/logging.h>
#include <pthread.h>

#include <algorithm>
#include <utility>

#include "common/host/posix/bucket/credential_source.h"
#include "common/host/posix/system_clock.h"

namespace weir::cloud {
namespace {

constexpr Duration kRenewalIntervalMax = std::chrono::minutes(30);
// For credentials that do not say when they expire.
constexpr Duration kAssumedLifetime = std::chrono::minutes(10);
constexpr int kBackoffDoublingsMax = 4;

host::HttpOptions OptionsFor(const BucketConfig& bucket) {
  const auto* identity = std::get_if<WebIdentity>(&bucket.credentials);
  // --bucket_ca also covers an STS that is part of the store. Only STS and Entra are remote.
  const bool is_store_sts = identity != nullptr && !identity->sts_url.contains(".amazonaws.com");
  return {.ca_file = is_store_sts ? bucket.ca_file : "",
          .ca_flag = "--bucket_ca",
          .uses_proxy =
              identity != nullptr || std::holds_alternative<WorkloadIdentity>(bucket.credentials),
          .stall_timeout = std::chrono::seconds(5)};
}

Duration RemainingLifetime(const Credentials& credentials) {
  if (!credentials.expiration) return kAssumedLifetime;
  constexpr int64_t kDayMs = 86'400'000;
  const int64_t ms = credentials.expiration->ms - host::SystemClock().WallNow().ms;
  return std::chrono::milliseconds(std::clamp<int64_t>(ms, 0, kDayMs));
}

}  // namespace

CredentialProvider::CredentialProvider(const BucketConfig& bucket, Duration interval,
                                       std::function<void()> on_load)
    : source_(bucket.credentials),
      interval_(interval),
      on_load_(std::move(on_load)),
      http_options_(OptionsFor(bucket)),
      thread_([this](const std::stop_token& stop) { Run(stop); }) {
  pthread_setname_np(thread_.native_handle(), "weir-bucket-key");
}

std::optional<Result<Credentials>> CredentialProvider::Current() const {
  const std::scoped_lock lock(mutex_);
  return current_;
}

void CredentialProvider::Renew() {
  const std::scoped_lock lock(mutex_);
  should_renew_ = true;
  changed_.notify_one();
}

void CredentialProvider::Run(const std::stop_token& stop) {
  const SendRequest send = [&](HttpRequest request) {
    return http_.Exchange(std::move(request), http_options_, [&] { return stop.stop_requested(); })
        .value_or(Fail(Error::Kind::kUnavailable, "the process is stopping"));
  };
  while (!stop.stop_requested()) {
    Result<Credentials> loaded = LoadCredentials(source_, send);
    if (stop.stop_requested()) return;
    const Duration pause = Publish(std::move(loaded));
    on_load_();
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, stop, interval_, [] { return false; });
    changed_.wait_for(lock, stop, pause - interval_, [this] { return should_renew_; });
    should_renew_ = false;
  }
}

Duration CredentialProvider::Publish(Result<Credentials> loaded) {
  LOG_IF(WARNING, !loaded && failures_ == 0) << loaded.error();
  LOG_IF(INFO, loaded && failures_ > 0) << "--bucket_credentials can be loaded again";
  const int doublings = std::min(failures_, kBackoffDoublingsMax);
  failures_ = loaded ? 0 : doublings + 1;
  const Duration pause = loaded ? std::min(RemainingLifetime(*loaded) / 2, kRenewalIntervalMax)
                                : interval_ * (1 << doublings);
  const std::scoped_lock lock(mutex_);
  const bool is_usable = current_ && *current_ && RemainingLifetime(**current_) > Duration(0);
  if (loaded || !is_usable) current_ = std::move(loaded);
  return IsLocal(source_) ? interval_ : pause;
}

}  // namespace weir::cloud
