// SPDX-License-Identifier: Apache-2.0
#include "tests/mirroring/proxy.h"

#include <array>
#include <deque>
#include <string_view>

#include "common/codec/big_endian.h"

namespace weir::mirroring {
namespace {

constexpr size_t kLengthBytes = 4;

}  // namespace

// One of a connection's two sockets. It splits what arrives into frames, with their lengths.
class Proxy::Leg final : public host::SocketEvents {
 public:
  Leg(std::function<void(const Bytes&)> hear, std::function<void()> ended)
      : hear_(std::move(hear)), ended_(std::move(ended)) {}

  void Attach(const std::shared_ptr<host::Socket>& socket) { socket_ = socket; }

  void OnReadable() override {
    const auto socket = socket_.lock();
    if (!socket) return;
    std::array<char, 16 << 10> buffer;
    while (const size_t count = socket->Read(buffer)) bytes_.append(buffer.data(), count);
    while (bytes_.size() >= kLengthBytes) {
      const size_t size = kLengthBytes + codec::LoadBigEndian<uint32_t>(bytes_.data());
      if (bytes_.size() < size) return;
      const Bytes frame = Bytes::FromString(bytes_.substr(0, size));
      bytes_.erase(0, size);
      hear_(frame);
    }
  }
  void OnEnd(const Result<void>&) override { ended_(); }

 private:
  const std::function<void(const Bytes&)> hear_;
  const std::function<void()> ended_;
  std::weak_ptr<host::Socket> socket_;
  std::string bytes_;
};

struct Proxy::Connection {
  std::shared_ptr<host::Socket> client;
  std::shared_ptr<host::Socket> server;
  std::deque<kafka::RequestFrame> unanswered;
  // Each timer sends the oldest, because timers that are due together fire in any order.
  std::deque<Bytes> delayed;
};

Proxy::Proxy(host::Host host, std::vector<host::Endpoint> addresses,
             std::vector<host::Endpoint> targets)
    : host_(host),
      addresses_(std::move(addresses)),
      targets_(std::move(targets)),
      current_targets_(targets_) {
  for (size_t i = 0; i < addresses_.size(); ++i) {
    CHECK(host_.sockets->Listen(addresses_[i], [this, i](std::unique_ptr<host::Arrival> arrival) {
      if (!current_targets_.empty()) Accept(i, std::move(arrival));
    }));
  }
}

void Proxy::Cut() { Retarget({}); }

void Proxy::Retarget(std::vector<host::Endpoint> targets) {
  current_targets_ = std::move(targets);
  connections_.clear();
}

void Proxy::Reset() {
  rewrites_.clear();
  corruptions_.clear();
  delay_ = {};
  Retarget(targets_);
}

void Proxy::Accept(size_t index, std::unique_ptr<host::Arrival> arrival) {
  const uint64_t id = ++last_id_;
  const auto close = [this, id] { connections_.erase(id); };
  const auto from_client = std::make_shared<Leg>(
      [this, id](const Bytes& frame) { Forward(*connections_.at(id), frame); }, close);
  const auto from_server =
      std::make_shared<Leg>([this, id](const Bytes& frame) { Respond(id, frame); }, close);
  auto connection = std::make_shared<Connection>();
  connection->client = host_.sockets->Take(std::move(arrival), from_client);
  connection->server = host_.sockets->Connect(current_targets_.at(index), from_server);
  from_client->Attach(connection->client);
  from_server->Attach(connection->server);
  connections_[id] = std::move(connection);
}

void Proxy::Forward(Connection& connection, const Bytes& request) {
  const auto parsed = kafka::ReadRequest(request.Slice(kLengthBytes));
  CHECK(parsed) << parsed.error();
  connection.unanswered.push_back(*parsed);
  connection.server->Send({request});
}

void Proxy::Respond(uint64_t id, const Bytes& response) {
  Connection& connection = *connections_.at(id);
  const kafka::RequestFrame asked = connection.unanswered.at(0);
  connection.unanswered.pop_front();
  const int16_t key = asked.api->request->api_key;
  std::string frame = response.ToString();
  if (const auto rewrite = rewrites_.find(key); rewrite != rewrites_.end()) {
    const auto parsed =
        kafka::ReadResponse(*asked.api, asked.version, response.Slice(kLengthBytes));
    CHECK(parsed) << parsed.error();
    frame = rewrite->second(asked, parsed->body);
  }
  if (const auto corrupt = corruptions_.find(key); corrupt != corruptions_.end()) {
    corrupt->second(frame);
  }
  // The source's own nodes ask for the versions to check their advertised addresses.
  if (std::string_view(asked.api->name) != "ApiVersions") response_bytes_ += frame.size();
  connection.delayed.push_back(Bytes::FromString(std::move(frame)));
  host_.strand.RunAt(host_.clock.Now() + delay_, [weak = std::weak_ptr(connections_.at(id))] {
    const auto open = weak.lock();
    if (!open) return;
    open->client->Send({open->delayed.front()});
    open->delayed.pop_front();
  });
}

}  // namespace weir::mirroring
