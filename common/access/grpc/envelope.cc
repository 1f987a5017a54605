// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/envelope.h"

#include <memory>
#include <string_view>
#include <utility>

#include "common/codec/payload.h"
#include "common/security/identity.h"
#include "proto/node/forwarding.pb.h"

namespace weir::access {
namespace {

using security::LoginMethod;
using EnvelopeMessage = node::v1::Envelope;
using node::v1::ForwardResponse;

// A method of a later version counts as none: permissions depend on the principal alone.
LoginMethod LoginMethodNamed(std::string_view name) {
  using enum LoginMethod;
  for (const LoginMethod method : {kCertificate, kPassword, kDelegationToken, kOAuth, kKerberos}) {
    if (NameOf(method) == name) return method;
  }
  return kNone;
}

void PutIdentity(const security::Identity& identity, EnvelopeMessage::Client* out) {
  out->set_principal(identity.principal);
  out->mutable_groups()->Assign(identity.groups.begin(), identity.groups.end());
  out->set_login_method(std::string(NameOf(identity.method)));
  out->set_user_created_at(identity.user_created_at.value());
  out->set_token_id(identity.token_id);
}

security::Identity IdentityIn(const EnvelopeMessage::Client& client) {
  return {.principal = client.principal(),
          .groups = {client.groups().begin(), client.groups().end()},
          .method = LoginMethodNamed(client.login_method()),
          .user_created_at = LogIndex(client.user_created_at()),
          .token_id = client.token_id()};
}

}  // namespace

Pieces EncodeEnvelope(const Envelope& envelope) {
  const host::Caller& caller = envelope.client;
  EnvelopeMessage message;
  message.set_method(envelope.method);
  EnvelopeMessage::Client* client = message.mutable_client();
  PutIdentity(caller.identity ? *caller.identity : security::Identity(), client);
  client->set_address(caller.address);
  client->set_client_id(caller.client_id);
  client->set_listener(caller.listener);
  client->set_is_encrypted(caller.is_encrypted);
  return codec::WithPayload(message, EnvelopeMessage::kRequestFieldNumber, envelope.request);
}

std::optional<Envelope> DecodeEnvelope(const Bytes& bytes) {
  EnvelopeMessage message;
  auto request = codec::SplitPayload(bytes, EnvelopeMessage::kRequestFieldNumber, &message);
  const EnvelopeMessage::Client& client = message.client();
  if (!request || client.principal().empty()) return std::nullopt;
  return Envelope{{.address = client.address(),
                   .client_id = client.client_id(),
                   .listener = client.listener(),
                   .is_encrypted = client.is_encrypted(),
                   .identity = std::make_shared<const security::Identity>(IdentityIn(client))},
                  message.method(),
                  *std::move(request)};
}

Pieces EncodeForwardResponse(Pieces response) {
  return codec::WithPayload(ForwardResponse(), ForwardResponse::kResponseFieldNumber,
                            std::move(response));
}

std::optional<Bytes> DecodeForwardResponse(const Bytes& bytes) {
  ForwardResponse message;
  return codec::SplitPayload(bytes, ForwardResponse::kResponseFieldNumber, &message);
}

}  // namespace weir::access
