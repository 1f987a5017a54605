// SPDX-License-Identifier: Apache-2.0
// Keeps a bucket's credentials current, on a thread of its own: it rereads a file, and renews
// temporary credentials before they expire. If that fails, the previous ones stay in use until they
// expire. Any thread may call it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

#include "common/base/time.h"
#include "common/host/posix/bucket/protocol/config.h"
#include "common/host/posix/curl/http_client.h"

namespace weir::cloud {

class CredentialProvider {
 public:
  // `interval` is the time between two reads of a file, and the least time between two requests.
  // `on_load` runs on the provider's thread after each attempt.
  CredentialProvider(const BucketConfig& bucket, Duration interval, std::function<void()> on_load);

  // Nothing until the first attempt has ended.
  std::optional<Result<Credentials>> Current() const;
  // The store has rejected the current credentials as expired.
  void Renew();

 private:
  void Run(const std::stop_token& stop);
  // Returns the time until the next attempt.
  Duration Publish(Result<Credentials> loaded);

  const CredentialSource source_;
  const Duration interval_;
  const std::function<void()> on_load_;
  const host::HttpOptions http_options_;
  // Only the provider's thread uses these.
  host::HttpClient http_{/*idle_connections_max=*/1};
  int failures_ = 0;

  mutable std::mutex mutex_;
  std::condition_variable_any changed_;
  // Guarded by mutex_.
  std::optional<Result<Credentials>> current_;
  bool should_renew_ = false;

  std::jthread thread_;
};

}  // namespace weir::cloud
