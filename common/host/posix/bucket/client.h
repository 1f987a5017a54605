// SPDX-License-Identifier: Apache-2.0
// A process's client of one bucket. One thread signs, checksums, sends and retries the requests of
// all strands. Reads, uploads and the other requests each have connections of their own, so no
// kind can starve another.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include "common/host/posix/bucket/credential_provider.h"
#include "common/host/posix/bucket/protocol/response.h"
#include "common/host/posix/bucket/protocol/retry_policy.h"
#include "common/host/posix/curl/http_client.h"
#include "common/host/posix/kernel_random.h"
#include "common/host/posix/system_clock.h"
#include "common/host/strand.h"

namespace weir::cloud {

struct ClientLimits {
  size_t read_connections = 64;
  size_t upload_connections = 32;
  // For listings and deletions.
  size_t other_connections = 16;
  // How long a request may wait for a connection.
  Duration queue_timeout = std::chrono::seconds(60);
  Duration stall_timeout = std::chrono::seconds(15);
  Duration first_retry_delay = std::chrono::milliseconds(200);
  Duration credentials_interval = std::chrono::seconds(2);

  size_t connections() const { return read_connections + upload_connections + other_connections; }
};

class Client {
 public:
  // Its threads inherit the caller's signal mask.
  Client(BucketConfig bucket, const ClientLimits& limits);
  // Destroys the callbacks of unfinished operations, so their strands must have stopped running.
  ~Client() = default;

  // From any thread. `strand` outlives the client, releases the operation's content and runs
  // `done`.
  void Submit(Operation operation, host::Strand& strand, Callback<void(Result<Reply>)> done);

 private:
  struct Call {
    Operation operation;
    host::Strand* strand = nullptr;
    Callback<void(Result<Reply>)> done;
    Instant queued_at = {};
    Instant started_at = {};
    int attempts = 0;
  };
  struct Lane {
    size_t idle_connections = 0;
    std::deque<Call> waiting = {};
  };

  void Run(const std::stop_token& stop);
  void Admit(Instant now);
  void Dispatch(Lane& lane, Instant now);
  void Send(Call call, const Credentials& credentials);
  void OnSuccess(Call call, UploadChecksum checksum, Reply reply);
  void OnFailure(Call call, UploadChecksum checksum, const Failure& failure);
  void ResendWithMd5(Call call);
  void Complete(Call call, Result<Reply> result);
  Lane& LaneOf(const Operation& operation);

  const BucketConfig bucket_;
  const Duration queue_timeout_;

  std::mutex mutex_;
  // Guarded by mutex_.
  std::vector<Call> submitted_;

  // Only the client's thread uses these.
  host::SystemClock clock_;
  host::KernelRandom random_;
  Lane reads_;
  Lane uploads_;
  Lane others_;
  std::multimap<Instant, Call> retries_;
  RetryPolicy retry_policy_;
  Instant next_retry_warning_;
  UploadChecksum checksum_ = bucket_.checksum;

  const host::HttpOptions http_options_;
  host::HttpClient http_;
  CredentialProvider credentials_;
  std::jthread thread_;
};

}  // namespace weir::cloud
