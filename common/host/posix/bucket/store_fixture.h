// SPDX-License-Identifier: Apache-2.0
// For tests: the real store on an event loop that the test's thread runs, and a server on loopback
// whose responses the test decides.
#pragma once

#include <httplib.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "common/host/contract/object_store_contract.h"
#include "common/host/posix/bucket/bucket.h"
#include "common/host/posix/bucket/s3/api.h"
#include "common/host/posix/event_loop.h"

namespace weir::cloud {

inline constexpr ClientLimits kImpatient = {.first_retry_delay = std::chrono::milliseconds(1),
                                            .credentials_interval = std::chrono::milliseconds(1)};

inline BucketConfig BucketAt(const std::string& endpoint,
                             CredentialSource credentials = Credentials{"weirtest",
                                                                        "weirtest-secret"}) {
  return {.api = &s3::Api(),
          .name = "weir",
          .region = "us-east-1",
          .endpoint = http::ParseBaseUrl(endpoint).value(),
          .credentials = std::move(credentials)};
}

class TestStore : public host::ObjectStoreWorld {
 public:
  explicit TestStore(const BucketConfig& config, const ClientLimits& limits = kImpatient)
      : bucket_(config, limits) {}

  host::ObjectStore& store() override { return store_; }

  bool RunUntil(const std::function<bool()>& holds) override {
    const Instant deadline = clock_.Now() + std::chrono::minutes(2);
    while (!holds()) {
      if (clock_.Now() > deadline) return false;
      loop_.RunAt(clock_.Now() + std::chrono::milliseconds(1), [this] { loop_.Stop(); });
      loop_.Run();
    }
    return true;
  }

 private:
  host::SystemClock clock_;
  host::EventLoop loop_;
  Bucket bucket_;
  host::ObjectStore& store_ = bucket_.StoreFor(loop_);
};

// Destroy its clients first, because it waits for their connections.
class ScriptedServer {
 public:
  // `number` counts the requests from 1. It runs on the server's threads.
  using Script = std::function<void(const httplib::Request&, httplib::Response&, int number)>;

  explicit ScriptedServer(const Script& script, std::unique_ptr<httplib::Server> server =
                                                    std::make_unique<httplib::Server>())
      : server_(std::move(server)) {
    const httplib::Server::Handler respond = [this, script](const auto& request, auto& response) {
      response.set_header("ETag", "1");
      script(request, response, ++requests_);
    };
    server_->Get(".*", respond).Put(".*", respond).Post(".*", respond).Delete(".*", respond);
    server_->set_tcp_nodelay(true);
    address_ = "127.0.0.1:" + std::to_string(server_->bind_to_any_port("127.0.0.1"));
    thread_ = std::jthread([this] { server_->listen_after_bind(); });
    while (!server_->is_running()) std::this_thread::yield();
  }
  ~ScriptedServer() { server_->stop(); }

  const std::string& address() const { return address_; }
  std::string url() const { return "http://" + address_; }
  int requests() const { return requests_; }

 private:
  const std::unique_ptr<httplib::Server> server_;
  std::string address_;
  std::atomic<int> requests_ = 0;
  std::jthread thread_;
};

inline void RespondWithError(httplib::Response& response, int status, const std::string& code) {
  response.status = status;
  response.body = "<Error><Code>" + code + "</Code></Error>";
}

}  // namespace weir::cloud
