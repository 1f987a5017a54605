// SPDX-License-Identifier: Apache-2.0
// The rules that turn a certificate's subject or a Kerberos principal into a user, in Kafka's
// syntax. Patterns are RE2's, which has no lookaround and no backreferences. Copies are cheap.
// Pure.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/error_code.h"

namespace weir::security {

// Kafka's ssl.principal.mapping.rules: DEFAULT and RULE:pattern/replacement/[LU], with commas.
class CertificateRules {
 public:
  static Result<CertificateRules> Parse(std::string_view text);

  // "User:name", by the first rule that applies.
  Answer<std::string> PrincipalOf(std::string_view subject) const;

 private:
  struct Rule;
  std::vector<std::shared_ptr<const Rule>> rules_;
};

// Kafka's sasl.kerberos.principal.to.local.rules: DEFAULT and
// RULE:[components:format](filter)s/pattern/replacement/[g][/L|/U], with commas.
class KerberosRules {
 public:
  static Result<KerberosRules> Parse(std::string_view text);

  // "User:name", by the first rule that applies. DEFAULT applies to `default_realm` alone.
  Answer<std::string> PrincipalOf(std::string_view kerberos_name,
                                  std::string_view default_realm) const;

 private:
  struct Rule;
  std::vector<std::shared_ptr<const Rule>> rules_;
};

}  // namespace weir::security
