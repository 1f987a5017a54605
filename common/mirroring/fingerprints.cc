// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/fingerprints.h"

#include <bit>
#include <initializer_list>
#include <string>
#include "common/security/sasl/scram_keys.h"

namespace weir::mirror {
namespace {

uint64_t FingerprintOf(std::string text, std::initializer_list<std::string_view> fields) {
  for (const std::string_view field : fields)
    text.append(std::to_string(field.size())).append(":").append(field);
  uint64_t fingerprint = 0;
  for (const char byte : Hash(security::ScramMechanism::kSha256, text).substr(0, 8)) {
    fingerprint = fingerprint << 8 | static_cast<uint8_t>(byte);
  }
  return fingerprint;
}

}  // namespace

uint64_t AclFingerprintOf(const security::Acl& acl) {
  return FingerprintOf({static_cast<char>(acl.resource_type), static_cast<char>(acl.pattern_type),
                        static_cast<char>(acl.operation), static_cast<char>(acl.permission)},
                       {acl.resource_name, acl.principal, acl.host});
}

uint64_t MemberFingerprintOf(std::string_view role, std::string_view member) {
  return FingerprintOf("", {role, member});
}

uint64_t QuotaFingerprintOf(const security::QuotaEntity& entity, security::QuotaType type,
                            double value) {
  const auto& [user, client_id, ip] = entity;
  return FingerprintOf(
      {static_cast<char>(user.kind), static_cast<char>(client_id.kind), static_cast<char>(ip.kind),
       static_cast<char>(type)},
      {user.name, client_id.name, ip.name, std::to_string(std::bit_cast<uint64_t>(value))});
}

}  // namespace weir::mirror
