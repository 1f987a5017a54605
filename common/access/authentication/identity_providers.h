// SPDX-License-Identifier: Apache-2.0
// The external systems that vouch for users: an OAuth issuer and a Kerberos realm. The threads of
// a process share one instance, and may call it concurrently.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/security/settings.h"

namespace weir::security {
class JsonWebKeySet;
}  // namespace weir::security

namespace weir::access {

struct SigningKeys {
  // Null until a fetch has succeeded. The pointer changes only when the issuer's document does.
  std::shared_ptr<const security::JsonWebKeySet> keys;
  // The number of fetches that have ended.
  uint64_t fetches = 0;
  // Why the last one failed; empty if it succeeded.
  std::string error;
};

// The server's side of one GSSAPI login (RFC 4752).
class KerberosAcceptor {
 public:
  struct Step {
    std::optional<std::string> reply;
    // Set by the last step: "alice@EXAMPLE.COM".
    std::string principal;
  };

  virtual ~KerberosAcceptor() = default;
  // Reads and writes files: call it on a work thread.
  virtual Answer<Step> Accept(std::string_view token) = 0;
};

// A request to an endpoint of the OAuth issuer.
struct IssuerRequest {
  std::string url;
  // The form-encoded body of a POST. Empty: a GET.
  std::string form = {};
  // The Authorization header; may be empty.
  std::string authorization = {};
};

// It ends by itself within seconds. To destroy it sooner may block.
class IssuerCall {
 public:
  virtual ~IssuerCall() = default;
  // Nothing while it runs; then, once, the response's body.
  virtual std::optional<Result<std::string>> Poll() = 0;
};

class IdentityProviders {
 public:
  virtual ~IdentityProviders() = default;

  virtual SigningKeys signing_keys() const = 0;
  // Asks for a fetch, which begins as soon as the rate limit allows. Returns the value of
  // SigningKeys::fetches at which that fetch has ended.
  virtual uint64_t RefreshSigningKeys() = 0;
  // Each call takes a thread, so the caller bounds their number.
  virtual std::unique_ptr<IssuerCall> CallIssuer(IssuerRequest request) = 0;

  // Null without a keytab.
  virtual std::unique_ptr<KerberosAcceptor> NewKerberosAcceptor() const = 0;
  virtual std::string kerberos_realm() const = 0;
};

// Defined by the target :providers, which the simulation does not link. It does not wait for the
// issuer. kInvalid, with what to change, if the keytab, the URL or its authority is unusable.
Result<std::shared_ptr<IdentityProviders>> MakeIdentityProviders(
    const security::AuthenticationSettings& settings);

}  // namespace weir::access
