// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/sasl_session.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/access/audit/audit_log.h"
#include "common/access/authentication/authenticator.h"
#include "common/codec/big_endian.h"
#include "common/security/sasl/principal.h"
#include "storage/kafka/requests/serve.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka {
namespace {

// For ApiVersions and SaslHandshake, and for the header around a mechanism's message.
constexpr size_t kLoginRequestBytesMax = 4096;
constexpr int kVersionRequestsMax = 4;
// Counted from the request's arrival, so it also hides how long the check took.
constexpr Duration kFailureDelay = std::chrono::milliseconds(100);
constexpr Duration kReauthenticationIntervalMin = std::chrono::seconds(1);
// Keeps a distant expiry within the range of a Duration.
constexpr std::chrono::milliseconds kLifetimeMax = std::chrono::years(100);

template <class Request>
bool IsKeyOf(int16_t api_key) {
  return api_key == Request::kMessage.api_key;
}

Refusal Unexpected(int16_t api_key, std::string_view when) {
  const Api* api = ApiWithKey(api_key);
  return {ErrorCode::kIllegalSaslState,
          (api != nullptr ? std::string(api->name) : "API " + std::to_string(api_key)) +
              " is not allowed " + std::string(when)};
}

}  // namespace

Answer<bool> SaslSession::Claims(int32_t frame_bytes, int16_t api_key) {
  const bool begins_again = IsKeyOf<SaslHandshakeRequest>(api_key) && MayReauthenticate();
  if (state_ == State::kAuthenticated && !begins_again) {
    if (expires_at_ == Instant::Never() || broker_.host.clock.Now() < expires_at_) return false;
    return security::RejectLogin("the session of " + caller_.identity->principal +
                                 " has expired, and its client has not re-authenticated");
  }
  const auto screened = Screen(frame_bytes, api_key);
  if (screened) return true;
  RecordFailure(screened.error().message);
  return std::unexpected(screened.error());
}

// Otherwise a handshake is an ordinary request, and is answered with ILLEGAL_SASL_STATE.
bool SaslSession::MayReauthenticate() const {
  return expires_at_ != Instant::Never() &&
         (!reauthenticated_at_ ||
          broker_.host.clock.Now() >= *reauthenticated_at_ + kReauthenticationIntervalMin);
}

Answer<void> SaslSession::Screen(int32_t frame_bytes, int16_t api_key) const {
  const size_t bytes_max = kLoginRequestBytesMax + (exchange_ ? exchange_->message_bytes_max() : 0);
  const bool is_expected =
      exchange_ != nullptr ||
      (state_ != State::kFailed && IsKeyOf<SaslHandshakeRequest>(api_key)) ||
      (state_ == State::kExpectsVersionsOrHandshake && IsKeyOf<ApiVersionsRequest>(api_key));
  if (!is_expected) {
    return std::unexpected(Unexpected(
        api_key, "before a login: the client's security.protocol must be the listener's"));
  }
  if (frame_bytes >= 0 && std::cmp_less_equal(frame_bytes, bytes_max)) return {};
  return security::RejectLogin("a frame of " + std::to_string(frame_bytes) +
                               " bytes exceeds the limit of " + std::to_string(bytes_max) +
                               " during a login");
}

void SaslSession::Serve(Incoming incoming) {
  const RequestFrame& frame = incoming.frame;
  if (!exchange_ && IsKeyOf<ApiVersionsRequest>(frame.api->key)) {
    return ServeApiVersions(std::move(incoming));
  }
  Responder responder{frame.correlation_id, frame.version, broker_.host.clock.Now(),
                      std::move(incoming.done)};
  if (!exchange_) return ServeHandshake(frame.body, std::move(responder));
  if (!IsKeyOf<SaslAuthenticateRequest>(frame.api->key)) {
    const SaslHandshakeResponse illegal{static_cast<int16_t>(ErrorCode::kIllegalSaslState)};
    Pieces response =
        IsKeyOf<SaslHandshakeRequest>(frame.api->key) ? Encoded(illegal, responder) : Pieces();
    return Fail(Unexpected(frame.api->key, "during a SASL exchange"), std::move(response),
                std::move(responder));
  }
  const auto request = Decode<SaslAuthenticateRequest>(frame.body, frame.version);
  if (!request) return Fail(request.error(), {}, std::move(responder));
  Evaluate(request->auth_bytes, std::move(responder));
}

void SaslSession::ServeBareToken(const Bytes& token, Callback<void(Outcome)> done) {
  Evaluate(token.view(), {.received_at = broker_.host.clock.Now(), .done = std::move(done)});
}

// A client whose version was refused asks again with an older one.
void SaslSession::ServeApiVersions(Incoming incoming) {
  if (incoming.frame.is_version_served || ++version_requests_ == kVersionRequestsMax) {
    state_ = State::kExpectsHandshake;
  }
  kafka::Serve(broker_, std::move(incoming));
}

void SaslSession::ServeHandshake(const Bytes& body, Responder responder) {
  const auto request = Decode<SaslHandshakeRequest>(body, responder.version);
  if (!request) return Fail(request.error(), {}, std::move(responder));
  const auto& enabled = broker_.authenticator->settings().mechanisms;
  SaslHandshakeResponse response{.mechanisms = {enabled.begin(), enabled.end()}};
  exchange_ = broker_.authenticator->BeginSasl(request->mechanism, caller_);
  if (!exchange_) {
    response.error_code = static_cast<int16_t>(ErrorCode::kUnsupportedSaslMechanism);
    Pieces refusal = Encoded(response, responder);
    return Fail({ErrorCode::kUnsupportedSaslMechanism,
                 security::QuotedForLog(request->mechanism) + " is not in --sasl_mechanisms"},
                std::move(refusal), std::move(responder));
  }
  has_bare_tokens_ = responder.version == 0;
  if (std::exchange(state_, State::kExchanging) != State::kAuthenticated) {
    mechanism_ = request->mechanism;
  } else if (request->mechanism == mechanism_) {
    reauthenticated_at_ = responder.received_at;
  } else {
    // As in Kafka, the client learns of it with its next message.
    RecordFailure("the mechanism must not change when a client re-authenticates");
    state_ = State::kExpectsAcknowledgement;
  }
  responder.done({Encoded(response, responder), std::nullopt});
}

void SaslSession::Evaluate(std::string_view message, Responder responder) {
  if (state_ == State::kExpectsAcknowledgement) {
    return Reject({ErrorCode::kSaslAuthenticationFailed, "its login has failed"},
                  std::move(responder));
  }
  exchange_->Evaluate(message, lifetime_.Bind([this, responder = std::move(responder)](
                                                  Answer<access::SaslStep> step) mutable {
    OnEvaluated(std::move(step), std::move(responder));
  }));
}

void SaslSession::OnEvaluated(Answer<access::SaslStep> step, Responder responder) {
  if (!step) return Reject(step.error(), std::move(responder));
  if (step->failure) {
    RecordFailure(step->failure->message);
    state_ = State::kExpectsAcknowledgement;
  }
  Duration lifetime{};
  if (step->identity) {
    if (caller_.identity && caller_.identity->principal != step->identity->principal) {
      return Reject({ErrorCode::kSaslAuthenticationFailed,
                     "the principal must not change when a client re-authenticates"},
                    std::move(responder));
    }
    lifetime = BeginSession(std::move(step->identity));
  }
  responder.done({ReplyOf(step->reply, lifetime, responder), std::nullopt});
}

// Returns its lifetime; zero if it has no limit.
Duration SaslSession::BeginSession(std::shared_ptr<const security::Identity> identity) {
  Duration lifetime =
      std::min<Duration>(broker_.authenticator->settings().session_max, kLifetimeMax);
  if (identity->expires_at) {
    const std::chrono::milliseconds left(identity->expires_at->ms -
                                         broker_.host.clock.WallNow().ms);
    const Duration of_token = std::clamp(left, std::chrono::milliseconds(1), kLifetimeMax);
    if (lifetime == Duration::zero() || of_token < lifetime) lifetime = of_token;
  }
  expires_at_ =
      lifetime == Duration::zero() ? Instant::Never() : broker_.host.clock.Now() + lifetime;
  state_ = State::kAuthenticated;
  caller_.identity = std::move(identity);
  broker_.audit->Record(access::LoginEvent{caller_, mechanism_, exchange_->claimed_name(), ""});
  exchange_ = nullptr;
  return lifetime;
}

template <class Response>
Pieces SaslSession::Encoded(const Response& response, const Responder& responder) {
  auto frame = EncodeResponse(responder.correlation_id, PartOf(response, responder.version));
  CHECK(frame) << frame.error();
  return std::move(*frame);
}

Pieces SaslSession::ReplyOf(const std::optional<std::string>& reply, Duration lifetime,
                            const Responder& responder) const {
  const std::string message = reply.value_or("");
  if (!has_bare_tokens_) {
    const auto lifetime_ms = std::chrono::ceil<std::chrono::milliseconds>(lifetime).count();
    return Encoded(
        SaslAuthenticateResponse{.auth_bytes = message, .session_lifetime_ms = lifetime_ms},
        responder);
  }
  if (!reply) return {};
  std::string length(sizeof(int32_t), '\0');
  codec::StoreBigEndian(static_cast<int32_t>(message.size()), length.data());
  return {Bytes::FromString(length + message)};
}

// Clients give up on SASL_AUTHENTICATION_FAILED, and retry after a close without a response.
void SaslSession::Reject(const Refusal& why, Responder responder) {
  Pieces response;
  if (why.code == ErrorCode::kSaslAuthenticationFailed && !has_bare_tokens_) {
    const std::string message =
        "Authentication failed: invalid credentials for SASL mechanism " + mechanism_;
    response =
        Encoded(SaslAuthenticateResponse{static_cast<int16_t>(why.code), message}, responder);
  }
  Fail(why, std::move(response), std::move(responder));
}

void SaslSession::Fail(const Refusal& why, Pieces response, Responder responder) {
  RecordFailure(why.message);
  state_ = State::kFailed;
  exchange_ = nullptr;
  Outcome outcome{std::move(response), why};
  broker_.host.strand.RunAt(responder.received_at + kFailureDelay,
                            [done = std::move(responder.done),
                             outcome = std::move(outcome)]() mutable { done(std::move(outcome)); });
}

void SaslSession::RecordFailure(std::string_view cause) {
  if (std::exchange(is_failure_recorded_, true)) return;
  const std::string name = exchange_ ? exchange_->claimed_name() : "";
  broker_.audit->Record(access::LoginEvent{caller_, mechanism_, name, cause});
}

}  // namespace weir::kafka
