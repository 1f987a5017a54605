// SPDX-License-Identifier: Apache-2.0
// The result of checking a password, a token or a certificate.
#pragma once

#include <memory>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/security/identity.h"

namespace weir::access {

struct VerifiedLogin {
  std::shared_ptr<const security::Identity> identity;
  // The same credentials have succeeded on this thread before.
  bool is_cached = false;
};

// May come within the call. A refusal is as that of SaslExchange::Evaluated.
using Verified = Callback<void(Answer<VerifiedLogin>)>;

}  // namespace weir::access
