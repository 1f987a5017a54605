// SPDX-License-Identifier: Apache-2.0
#include "tests/kafka/client.h"

#include <glog/logging.h>

#include <array>

#include "common/codec/big_endian.h"
#include "common/security/sasl/testing/scram_passwords.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka {

struct Client::Wire : host::SocketEvents {
  struct Waiting {
    int32_t correlation = 0;
    const Api* api = nullptr;
    int version = 0;
    Answered done;
  };

  struct Unsent {
    Pieces frame;
    // Without `done` if no answer is expected.
    Waiting waiting;
  };

  Unsent Frame(const Part& request, Answered done) {
    const int32_t correlation = ++last_correlation;
    auto frame = EncodeRequest(correlation, options.client_id, request);
    CHECK(frame) << frame.error();
    return {std::move(*frame),
            {correlation, ApiWithKey(request.message->api_key), request.version, std::move(done)}};
  }
  void Transmit(Unsent unsent) {
    if (unsent.waiting.done) waiting.push_back(std::move(unsent.waiting));
    socket->Send(std::move(unsent.frame));
  }
  void SendAfterLogin(Unsent unsent) {
    if (options.login && !is_logged_in) return behind_login.push_back(std::move(unsent));
    Transmit(std::move(unsent));
  }

  // `next` hears a response without an error.
  template <class Api, class Next>
  void LoginStep(const typename Api::Request& request, Next next) {
    constexpr int kVersion = 1;
    Transmit(Frame(PartOf(request, kVersion), [this, next](Bytes body) mutable {
      auto response = Decode<typename Api::Response>(body, kVersion);
      CHECK(response) << response.error();
      login_error = response->error_code;
      if (login_error == 0) next(*response);
    }));
  }
  void LogIn(host::Random& random) {
    const std::string& mechanism = options.login->mechanism;
    LoginStep<SaslHandshakeApi>({.mechanism = mechanism}, [&, this](const auto&) {
      if (mechanism == "PLAIN") return LogInWithPlain();
      LogInWithScram(mechanism == "SCRAM-SHA-512" ? security::ScramMechanism::kSha512
                                                  : security::ScramMechanism::kSha256,
                     std::to_string(random.Next()));
    });
  }
  void LogInWithScram(security::ScramMechanism mechanism, std::string nonce) {
    auto scram =
        std::make_shared<security::ScramClient>(mechanism, options.login->user, std::move(nonce));
    LoginStep<SaslAuthenticateApi>(
        {.auth_bytes = scram->First()}, [this, scram](const auto& first) {
          const auto proof = ProvePassword(*scram, options.login->password, first.auth_bytes);
          CHECK(proof) << "the server's first SCRAM message is malformed";
          LoginStep<SaslAuthenticateApi>({.auth_bytes = *proof}, [this, scram](const auto& last) {
            CHECK(scram->Accepts(last.auth_bytes)) << "the server's SCRAM signature is wrong";
            LoggedIn();
          });
        });
  }
  void LogInWithPlain() {
    const std::string token = '\0' + options.login->user + '\0' + options.login->password;
    LoginStep<SaslAuthenticateApi>({.auth_bytes = token}, [this](const auto&) { LoggedIn(); });
  }
  void LoggedIn() {
    is_logged_in = true;
    for (Unsent& unsent : std::exchange(behind_login, {})) Transmit(std::move(unsent));
  }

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
    behind_login.clear();
    if (lost) std::exchange(lost, nullptr)();
  }

  std::shared_ptr<host::Socket> socket;
  ClientOptions options;
  int32_t last_correlation = 0;
  std::deque<Unsent> behind_login;
  bool is_logged_in = false;
  int16_t login_error = 0;
  std::string bytes;
  size_t received = 0;
  std::deque<Waiting> waiting;
  bool has_sent_bytes = false;
  bool ended = false;
  std::function<void()> lost;
};

Client::Client(host::Host host, const host::Endpoint& to, std::function<void()> lost,
               ClientOptions options)
    : wire_(std::make_shared<Wire>()) {
  wire_->lost = std::move(lost);
  wire_->options = std::move(options);
  wire_->socket = host.sockets->Connect(to, wire_);
  if (wire_->options.login) wire_->LogIn(host.random);
}

Client::~Client() {
  wire_->lost = nullptr;
  wire_->waiting.clear();
  wire_->behind_login.clear();
  wire_->socket->Abort();
}

void Client::SendRequest(const Part& request, Answered done) {
  wire_->SendAfterLogin(wire_->Frame(request, std::move(done)));
}

void Client::SendForNoAnswer(const Part& request) { SendRequest(request, nullptr); }

void Client::SendBytes(std::string bytes) {
  wire_->has_sent_bytes = true;
  wire_->SendAfterLogin({.frame = {Bytes::FromString(std::move(bytes))}});
}

bool Client::ended() const { return wire_->ended; }
bool Client::is_logged_in() const { return wire_->is_logged_in; }
int16_t Client::login_error() const { return wire_->login_error; }
size_t Client::received_bytes() const { return wire_->received; }

}  // namespace weir::kafka
