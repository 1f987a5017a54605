// SPDX-License-Identifier: Apache-2.0
// The server's side of one SCRAM exchange (RFC 5802). Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/security/sasl/messages.h"
#include "common/security/state.h"

namespace weir::security {

class ScramServer {
 public:
  struct Verdict {
    // The key that the client's proof matches; empty if its password is wrong.
    std::string stored_key;
    std::string server_final;
  };

  // `nonce` is unpredictable and printable, and has no comma.
  ScramServer(ScramMechanism mechanism, ScramClientFirst first, ScramCredential credential,
              std::string_view nonce);

  const std::string& server_first() const { return server_first_; }
  // Refuses a message that is malformed or belongs to another exchange.
  Answer<Verdict> Verify(std::string_view client_final) const;

 private:
  const ScramMechanism mechanism_;
  const ScramClientFirst first_;
  const ScramCredential credential_;
  const std::string combined_nonce_;
  const std::string server_first_;
};

}  // namespace weir::security
