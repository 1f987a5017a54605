// SPDX-License-Identifier: Apache-2.0
// The server's side of one SASL login, whatever its mechanism. One strand.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/security/identity.h"

namespace weir::access {

struct SaslStep {
  // For the client. An empty message differs from none where tokens travel without a header.
  std::optional<std::string> reply;
  // Set if the login has succeeded.
  std::shared_ptr<const security::Identity> identity = {};
  // Set if it has failed, and the mechanism has the client acknowledge `reply` first.
  std::optional<Refusal> failure = {};
};

class SaslExchange {
 public:
  // SASL_AUTHENTICATION_FAILED for bad credentials; BROKER_NOT_AVAILABLE if they cannot be checked
  // now. The message is for the operator, never for the client.
  using Evaluated = Callback<void(Answer<SaslStep>)>;

  virtual ~SaslExchange() = default;

  // One message at a time, and none after a success or a failure. `done` may come within the call,
  // and may destroy the exchange.
  virtual void Evaluate(std::string_view message, Evaluated done) = 0;

  virtual size_t message_bytes_max() const = 0;
  // Empty until the client has named itself.
  const std::string& claimed_name() const { return claimed_name_; }

 protected:
  std::string claimed_name_;
};

}  // namespace weir::access
