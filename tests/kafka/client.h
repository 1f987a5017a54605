// SPDX-License-Identifier: Apache-2.0
// A client of Kafka's protocol, made from the same schema files as the server: it sends any request
// in any version, many at a time, and hears the answers in the order in which they come.
#pragma once

#include <glog/logging.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/host/host.h"
#include "storage/kafka/frame.h"

namespace weir::kafka {

// An answer, and the bytes that it points into.
template <class Api>
struct Received {
  Bytes frame;
  typename Api::Response response;
};

struct Login {
  // Or SCRAM-SHA-256 or SCRAM-SHA-512.
  std::string mechanism = "PLAIN";
  std::string user;
  std::string password;
};

struct ClientOptions {
  // With one, the client logs in first, and its requests wait for that.
  std::optional<Login> login = {};
  std::string client_id = "simulated";
};

class Client {
 public:
  // `lost`: the connection has ended, and nobody is answered any more.
  Client(host::Host host, const host::Endpoint& to, std::function<void()> lost = nullptr,
         ClientOptions options = {});
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // `done` hears the answer; nobody does where the connection ends before it.
  template <class Api>
  void Send(const typename Api::Request& request, int version, Callback<void(Received<Api>)> done) {
    SendRequest(PartOf(request, version), [version, done = std::move(done)](Bytes body) mutable {
      auto response = Decode<typename Api::Response>(body, version);
      CHECK(response) << response.error();
      done({body, std::move(*response)});
    });
  }
  // The same for a request that is not answered.
  void SendForNoAnswer(const Part& request);
  // Whatever it is. An answer to it is only counted.
  void SendBytes(std::string bytes);

  bool ended() const;
  bool is_logged_in() const;
  // The error code with which its login was refused, or 0.
  int16_t login_error() const;
  // All that the other end has sent.
  size_t received_bytes() const;

 private:
  struct Wire;
  using Answered = Callback<void(Bytes body)>;

  void SendRequest(const Part& request, Answered done);

  const std::shared_ptr<Wire> wire_;
};

}  // namespace weir::kafka
