// SPDX-License-Identifier: Apache-2.0
// What identifies a request across its retries. A value.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/ids.h"

namespace weir::decide {

struct RequestKey {
  // Implicit: a command is built with the id alone, and the edge adds the fingerprint.
  RequestKey(RequestId request_id) : id(request_id) {}

  // The client's choice.
  RequestId id;
  // Of the request's content. Two requests with one id and different fingerprints are a client's
  // mistake, not a retry.
  std::optional<uint32_t> fingerprint;
};

}  // namespace weir::decide
