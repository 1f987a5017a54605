// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/client.h"

#include <glog/logging.h>

#include <array>

#include "common/codec/big_endian.h"

namespace weir::kafka {

struct Client::Wire : host::SocketEvents {
  struct Waiting {
    int32_t correlation = 0;
    const Api* api = nullptr;
    int version = 0;
    Answered done;
  };

  void OnReadable() override {
    std::array<char, 4096> room;
    while (size_t got = socket->Read(room)) {
      bytes.append(room.data(), got);
      received += got;
    }
    while (bytes.size() >= 4) {
      const auto length = static_cast<size_t>(codec::LoadBigEndian<int32_t>(bytes.data()));
      if (bytes.size() < 4 + length) return;
      Bytes frame = Bytes::FromString(bytes.substr(4, length));
      bytes.erase(0, 4 + length);
      Hear(frame);
    }
  }
  void Hear(const Bytes& frame) {
    if (waiting.empty() && has_sent_bytes) return;
    CHECK(!waiting.empty()) << "an answer that nobody waits for";
    Waiting next = std::move(waiting.front());
    waiting.pop_front();
    auto answer = ReadResponse(*next.api, next.version, frame);
    CHECK(answer) << answer.error();
    CHECK_EQ(answer->correlation_id, next.correlation) << "answers are out of order";
    next.done(answer->body);
  }
  void OnEnd(const Result<void>&) override {
    ended = true;
    waiting.clear();
    if (lost) std::exchange(lost, nullptr)();
  }

  std::shared_ptr<host::Socket> socket;
  std::string bytes;
  size_t received = 0;
  std::deque<Waiting> waiting;
  bool has_sent_bytes = false;
  bool ended = false;
  std::function<void()> lost;
};

Client::Client(host::Host host, const host::Endpoint& to, std::function<void()> lost)
    : wire_(std::make_shared<Wire>()) {
  wire_->lost = std::move(lost);
  wire_->socket = host.sockets->Connect(to, wire_);
}

Client::~Client() {
  wire_->lost = nullptr;
  wire_->waiting.clear();
  wire_->socket->Abort();
}

void Client::SendRequest(const Part& request, Answered done) {
  const int32_t correlation = ++last_correlation_;
  auto frame = EncodeRequest(correlation, "simulated", request);
  CHECK(frame) << frame.error();
  if (done) {
    wire_->waiting.push_back(
        {correlation, ApiWithKey(request.message->api_key), request.version, std::move(done)});
  }
  wire_->socket->Send(std::move(*frame));
}

void Client::SendForNoAnswer(const Part& request) { SendRequest(request, nullptr); }

void Client::SendBytes(std::string bytes) {
  wire_->has_sent_bytes = true;
  wire_->socket->Send({Bytes::FromString(std::move(bytes))});
}

bool Client::ended() const { return wire_->ended; }
size_t Client::received_bytes() const { return wire_->received; }

}  // namespace weir::kafka
