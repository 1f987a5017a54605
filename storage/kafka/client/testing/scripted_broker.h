// SPDX-License-Identifier: Apache-2.0
// A simulated process that responds to Kafka requests as a test tells it to. By default it offers
// every API, and describes a cluster without topics that consists of itself.
#pragma once

#include <glog/logging.h>

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/codec/big_endian.h"
#include "storage/kafka/frame.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/sim/world.h"

namespace weir::kafka::client {

class ScriptedBroker {
 public:
  using Script = std::function<void(const RequestFrame&, const std::shared_ptr<host::Socket>&)>;

  ScriptedBroker(sim::World& world, const std::string& name)
      : name_(name), process_(world.AddProcess(name)) {
    host::Sockets& sockets = *process_.host().sockets;
    CHECK(sockets.Listen(address(), [this, &sockets](std::unique_ptr<host::Arrival> arrival) {
      const auto session = std::make_shared<Session>(*this);
      session->socket = sockets.Take(std::move(arrival), session);
      ++accepted;
    }));
    On<ApiVersionsApi>([](const auto&) { return OfferedApis(); });
    On<MetadataApi>([this](const auto&) { return metadata; });
  }

  host::Endpoint address() const { return name_ + ":9092"; }
  sim::Process& process() { return process_; }

  template <class Api>
  void On(std::function<typename Api::Response(const typename Api::Request&)> respond) {
    OnFrame<Api>([respond](const RequestFrame& frame, const auto& socket) {
      const auto response =
          respond(Decode<typename Api::Request>(frame.body, frame.version).value());
      socket->Send(EncodeResponse(frame.correlation_id, PartOf(response, frame.version)).value());
    });
  }
  template <class Api>
  void OnFrame(Script script) {
    scripts_[Api::Request::kMessage.api_key] = std::move(script);
  }

 private:
  struct Session final : host::SocketEvents {
    explicit Session(ScriptedBroker& owner) : broker(owner) {}

    void OnReadable() override {
      std::array<char, 4096> block;
      bytes.append(block.data(), socket->Read(block));
      while (bytes.size() >= 4) {
        const size_t size = codec::LoadBigEndian<uint32_t>(bytes.data());
        if (bytes.size() < 4 + size) return;
        const Bytes frame = Bytes::FromString(bytes.substr(4, size));
        bytes.erase(0, 4 + size);
        const RequestFrame request = ReadRequest(frame).value();
        broker.requests.push_back(request.api->name + (" " + std::to_string(request.version)));
        broker.scripts_.at(request.api->key)(request, socket);
      }
    }
    void OnEnd(const Result<void>&) override { ++broker.ended; }

    ScriptedBroker& broker;
    std::shared_ptr<host::Socket> socket;
    std::string bytes;
  };

  const std::string name_;
  sim::Process& process_;
  std::map<int16_t, Script> scripts_;

 public:
  MetadataResponse metadata{.brokers = {{.node_id = 1, .host = name_, .port = 9092}},
                            .cluster_id = "source"};
  // Each as "Metadata 13".
  std::vector<std::string> requests;
  int accepted = 0;
  int ended = 0;
};

}  // namespace weir::kafka::client
