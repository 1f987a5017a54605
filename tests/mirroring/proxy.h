// SPDX-License-Identifier: Apache-2.0
// A proxy of Kafka's protocol between a mirror and its source, which a test scripts to rewrite,
// corrupt or delay responses. The world does not run after it is destroyed. One strand.
#pragma once

#include <glog/logging.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "storage/kafka/frame.h"

namespace weir::mirroring {

class Proxy {
 public:
  // It passes each connection to `addresses[i]` on to `targets[i]`.
  Proxy(host::Host host, std::vector<host::Endpoint> addresses,
        std::vector<host::Endpoint> targets);
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  const std::vector<host::Endpoint>& addresses() const { return addresses_; }
  const std::vector<host::Endpoint>& targets() const { return targets_; }
  // Of all responses so far.
  size_t response_bytes() const { return response_bytes_; }

  // Replaces the API's script.
  template <class Api>
  void Rewrite(std::function<void(const typename Api::Request&, typename Api::Response&)> change) {
    rewrites_[Api::Request::kMessage.api_key] =
        [change = std::move(change)](const kafka::RequestFrame& asked, const Bytes& body) {
          const auto request = kafka::Decode<typename Api::Request>(asked.body, asked.version);
          auto response = kafka::Decode<typename Api::Response>(body, asked.version);
          CHECK(request && response);
          change(*request, *response);
          const auto frame =
              kafka::EncodeResponse(asked.correlation_id, kafka::PartOf(*response, asked.version));
          CHECK(frame) << frame.error();
          return Join(*frame).ToString();
        };
  }
  // `change` gets each response of the API as it goes on the wire, with its length in front.
  template <class Api>
  void Corrupt(std::function<void(std::string& frame)> change) {
    corruptions_[Api::Request::kMessage.api_key] = std::move(change);
  }
  void Delay(Duration delay) { delay_ = delay; }
  // Closes all connections, and each new one at once.
  void Cut();
  // Closes all connections, and passes new ones on to these.
  void Retarget(std::vector<host::Endpoint> targets);
  // Closes all connections, and passes new ones on to its own targets, unchanged.
  void Reset();

 private:
  class Leg;
  struct Connection;

  void Accept(size_t index, std::unique_ptr<host::Arrival> arrival);
  void Forward(Connection& connection, const Bytes& request);
  void Respond(uint64_t id, const Bytes& response);

  const host::Host host_;
  const std::vector<host::Endpoint> addresses_;
  const std::vector<host::Endpoint> targets_;
  // Empty while it is cut.
  std::vector<host::Endpoint> current_targets_;
  // By API key.
  std::map<int16_t, std::function<std::string(const kafka::RequestFrame&, const Bytes&)>> rewrites_;
  std::map<int16_t, std::function<void(std::string&)>> corruptions_;
  Duration delay_{};
  std::map<uint64_t, std::shared_ptr<Connection>> connections_;
  uint64_t last_id_ = 0;
  size_t response_bytes_ = 0;
};

}  // namespace weir::mirroring
