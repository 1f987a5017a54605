// SPDX-License-Identifier: Apache-2.0
// What a service is given to secure its edges.
#pragma once

#include <string>

#include "common/security/settings.h"

namespace weir::access {

class AuditSink;
class IdentityProviders;

struct SecurityConfig {
  security::Settings settings;
  // Either may be null. They outlive the service.
  AuditSink* audit_sink = nullptr;
  IdentityProviders* identity_providers = nullptr;
  // Empty: none.
  std::string audit_topic;
};

}  // namespace weir::access
