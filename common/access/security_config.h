// SPDX-License-Identifier: Apache-2.0
// What a service is given to secure its edges.
#pragma once

#include "common/security/settings.h"

namespace weir::access {

class AuditSink;
class IdentityProviders;

struct SecurityConfig {
  security::Settings settings;
  // Either may be null. They outlive the service.
  AuditSink* audit_sink = nullptr;
  IdentityProviders* identity_providers = nullptr;
};

}  // namespace weir::access
