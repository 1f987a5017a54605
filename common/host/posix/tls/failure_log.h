// SPDX-License-Identifier: Apache-2.0
// Logs why connections fail without letting peers flood the log: each cause once in ten seconds,
// and a limited number of causes. Any thread.
#pragma once

#include <string>

#include "common/base/error.h"

namespace weir::host {

// Whether TLS ended the connection, and not the network.
inline bool IsTlsFailure(const Error& error) {
  return error.kind == Error::Kind::kInvalid || error.kind == Error::Kind::kReadOnly;
}

// `connection` is "from ADDRESS" or "to ADDRESS".
void LogConnectionFailure(const std::string& connection, const std::string& cause);

}  // namespace weir::host
