// SPDX-License-Identifier: Apache-2.0
// A connection's SaslSession serves logins. A SASL request gets here only on a listener without
// SASL, or after a login when the client may not re-authenticate.
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka {

void SaslHandshakeApi::Serve(Broker& /*broker*/, std::shared_ptr<Call<SaslHandshakeApi>> call) {
  call->Answer({.error_code = static_cast<int16_t>(ErrorCode::kIllegalSaslState)});
}

void SaslAuthenticateApi::Serve(Broker& /*broker*/,
                                std::shared_ptr<Call<SaslAuthenticateApi>> call) {
  call->Answer({.error_code = static_cast<int16_t>(ErrorCode::kIllegalSaslState),
                .error_message = "SaslAuthenticate is not expected on this connection"});
}

}  // namespace weir::kafka
