// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/acl_fingerprint.h"

#include <string>

#include "common/security/sasl/scram_keys.h"

namespace weir::mirror {

uint64_t AclFingerprintOf(const security::Acl& acl) {
  std::string text = {static_cast<char>(acl.resource_type), static_cast<char>(acl.pattern_type),
                      static_cast<char>(acl.operation), static_cast<char>(acl.permission)};
  for (const std::string* field : {&acl.resource_name, &acl.principal, &acl.host}) {
    text += std::to_string(field->size()) + ":" + *field;
  }
  uint64_t fingerprint = 0;
  for (const char byte : Hash(security::ScramMechanism::kSha256, text).substr(0, 8)) {
    fingerprint = fingerprint << 8 | static_cast<uint8_t>(byte);
  }
  return fingerprint;
}

}  // namespace weir::mirror
