// SPDX-License-Identifier: Apache-2.0
// The SASL state of one connection: its login, the session's lifetime, and re-authentication
// (KIP-368). It alone sets the identity of a connection on a SASL listener. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/access/authentication/sasl_exchange.h"
#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/time.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"

namespace weir::kafka {

class SaslSession {
 public:
  // Both outlive it.
  SaslSession(Broker& broker, host::Caller& caller) : broker_(broker), caller_(caller) {}

  // From the size and the first bytes of the next frame, before it gets memory: true if it belongs
  // to a login, and goes to Serve or ServeBareToken; false for an ordinary request that may be
  // served. A refusal ends the connection.
  Answer<bool> Claims(int32_t frame_bytes, int16_t api_key);

  // After version 0 of the handshake, frames hold a mechanism's messages without a header.
  bool expects_bare_token() const { return exchange_ != nullptr && has_bare_tokens_; }

  // One frame at a time: the next comes after `done`.
  void Serve(Incoming incoming);
  void ServeBareToken(const Bytes& token, Callback<void(Outcome)> done);

  // Records a login that the connection gives up.
  void RecordFailure(std::string_view cause);

 private:
  enum class State : uint8_t {
    kExpectsVersionsOrHandshake,
    kExpectsHandshake,
    kExchanging,
    // The login has failed, and the client acknowledges the mechanism's error before it is told.
    kExpectsAcknowledgement,
    kAuthenticated,
    kFailed,
  };

  // Where the response to a frame goes.
  struct Responder {
    int32_t correlation_id = 0;
    int version = 0;
    Instant received_at;
    Callback<void(Outcome)> done;
  };

  bool MayReauthenticate() const;
  Answer<void> Screen(int32_t frame_bytes, int16_t api_key) const;
  void ServeApiVersions(Incoming incoming);
  void ServeHandshake(const Bytes& body, Responder responder);
  void Evaluate(std::string_view message, Responder responder);
  void OnEvaluated(Answer<access::SaslStep> step, Responder responder);
  Duration BeginSession(std::shared_ptr<const security::Identity> identity);

  template <class Response>
  static Pieces Encoded(const Response& response, const Responder& responder);
  Pieces ReplyOf(const std::optional<std::string>& reply, Duration lifetime,
                 const Responder& responder) const;
  void Reject(const Refusal& why, Responder responder);
  void Fail(const Refusal& why, Pieces response, Responder responder);

  Broker& broker_;
  host::Caller& caller_;
  State state_ = State::kExpectsVersionsOrHandshake;
  bool has_bare_tokens_ = false;
  bool is_failure_recorded_ = false;
  uint8_t version_requests_ = 0;
  std::string mechanism_;
  // Only during a login.
  std::unique_ptr<access::SaslExchange> exchange_;
  Instant expires_at_ = Instant::Never();
  std::optional<Instant> reauthenticated_at_;
  Lifetime lifetime_;
};

}  // namespace weir::kafka
