// SPDX-License-Identifier: Apache-2.0
// Authentication, authorization, quotas and audit for the edges of one thread. One strand.
#pragma once

#include "common/access/audit/audit_log.h"
#include "common/access/authentication/authenticator.h"
#include "common/access/authorization/access_control.h"
#include "common/access/quota/client_quotas.h"
#include "common/access/security_config.h"
#include "common/host/host.h"
#include "common/metadata/image.h"

namespace weir::access {

struct SecurityServices {
  SecurityServices(host::Host host, const SecurityConfig& config)
      : settings(config.settings),
        audit(host, config.audit_sink),
        authenticator(host, settings.authentication, config.identity_providers, audit),
        access(settings.authorization, audit),
        quotas(host) {}

  void Publish(const metadata::Image& image) {
    authenticator.Publish(image);
    quotas.Publish(image);
    // Last: those who wait for a change ask the other two.
    access.Publish(image);
  }

  const security::Settings settings;
  AuditLog audit;
  Authenticator authenticator;
  AccessControl access;
  ClientQuotas quotas;
};

}  // namespace weir::access
