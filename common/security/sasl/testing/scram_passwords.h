// SPDX-License-Identifier: Apache-2.0
// SCRAM with plain passwords, for tests and simulated clients. Salted passwords are remembered for
// each thread, so only the first login takes milliseconds.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/security/sasl/scram_client.h"
#include "common/security/state.h"

namespace weir::security {

// The client's final message, or nothing if it refuses `server_first`. `nonce_prefix` is put before
// the server's nonce.
std::optional<std::string> ProvePassword(ScramClient& client, std::string_view password,
                                         std::string_view server_first,
                                         std::string_view nonce_prefix = "");

// What a server stores for `password`.
ScramCredential MakeScramCredential(ScramMechanism mechanism, std::string_view password,
                                    std::string_view salt, int32_t iterations = 4096);

}  // namespace weir::security
