// SPDX-License-Identifier: Apache-2.0
// The public keys with which an issuer signs its tokens: a JSON Web Key Set (RFC 7517). Immutable,
// so threads can share it. Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/error_code.h"

namespace weir::security {

inline constexpr size_t kKeySetBytesMax = 1 << 20;

class JsonWebKeySet {
 public:
  // Keeps RSA keys of 2048 to 8192 bits, and keys on P-256, P-384, P-521 and Ed25519. It skips
  // others, and those that are not for signatures; kInvalid if none is left.
  static Result<JsonWebKeySet> Parse(std::string_view document);

  // Whether the key `key_id` has signed `text`; any key, if `key_id` is empty. The algorithm must
  // be one that the key is for, so "none" and HMAC never are. RESOURCE_NOT_FOUND if there is no key
  // of that id.
  Answer<void> Verify(std::string_view algorithm, std::string_view key_id, std::string_view text,
                      std::string_view signature) const;

  size_t size() const { return keys_.size(); }

 private:
  struct Key;
  std::vector<std::shared_ptr<const Key>> keys_;
};

}  // namespace weir::security
