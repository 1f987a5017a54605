// SPDX-License-Identifier: Apache-2.0
// What every edge asks before it serves a caller. It applies the authorization mode to the
// decisions of security::Authorizer, and records them in the audit log. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "common/base/error_code.h"
#include "common/host/host.h"
#include "common/metadata/image.h"
#include "common/security/acl.h"
#include "common/security/settings.h"

namespace weir::security {
class Authorizer;
struct Identity;
}  // namespace weir::security

namespace weir::access {

class AuditLog;

// The anonymous identity for a caller without one.
const security::Identity& IdentityOf(const host::Caller& caller);
// The address without its port and brackets, as ACLs and quotas name it.
std::string_view HostOf(const host::Caller& caller);

class AccessControl {
 public:
  // `audit` outlives it.
  AccessControl(security::AuthorizationSettings settings, AuditLog& audit);
  ~AccessControl();

  // Until it has an image of a cluster, only super users and Weir's processes are allowed anything.
  void Publish(const metadata::Image& image);
  bool is_loaded() const;

  // False in mode kOff.
  bool is_enabled() const { return mode_ != security::AuthorizationMode::kOff; }
  bool is_enforcing() const { return mode_ == security::AuthorizationMode::kEnforce; }

  // Recorded in the audit log under `action`. The refusal has the resource type's error code.
  Answer<void> Authorize(const host::Caller& caller, std::string_view action,
                         security::Operation operation, security::Resource resource);
  // Not recorded: for filtering a list, and for a check that has a fallback.
  bool Allows(const host::Caller& caller, security::Operation operation,
              security::Resource resource) const;
  // Whether `operation` is allowed on some resource of that type. Not recorded.
  bool AllowsOnAny(const host::Caller& caller, security::Operation operation,
                   security::ResourceType type) const;
  // One bit for each operation's number, as Kafka's responses have it.
  int32_t AuthorizedOperations(const host::Caller& caller, security::Resource resource) const;

  // `changed` is called within Publish after each change of ACLs, roles, users or delegation
  // tokens, for as long as somebody holds the result.
  [[nodiscard]] std::shared_ptr<const void> WhenChanged(std::function<void()> changed);

  // The decisions themselves, whatever the mode.
  const security::Authorizer& authorizer() const;

 private:
  struct Parts;
  const security::AuthorizationMode mode_;
  const std::unique_ptr<Parts> parts_;
};

}  // namespace weir::access
