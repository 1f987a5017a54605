// SPDX-License-Identifier: Apache-2.0
// Credentials with their files read: what the command's connections are made with.
#pragma once

#include <string>
#include <vector>

#include "cli/profile/credentials.h"
#include "common/base/error.h"
#include "common/host/posix/transport_security.h"

namespace weir::cli {

struct Login {
  host::TransportSecurity transport;
  // Empty unless it logs in with a password.
  std::string user;

  bool uses_tls() const { return transport.credentials != nullptr; }
  // Every call carries a password or a token. Such calls are for the client ports of nodes only.
  bool sends_secret() const { return !transport.authorization.empty(); }
};

// Prompts at the terminal if a user has no password.
Result<Login> LoadLogin(const Credentials& credentials);

// Says on stderr that `secret` ("the password") is sent unencrypted, unless all are on loopback.
void WarnOfPlaintext(const std::string& secret, const std::vector<std::string>& endpoints);

}  // namespace weir::cli
