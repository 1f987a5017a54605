// SPDX-License-Identifier: Apache-2.0
// What every edge asks before it serves a caller. It applies the authorization mode to the
// decisions of security::Authorizer, and records them in the audit log. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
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

  // Recorded in the audit log under `action`. The refusal has the resource type's error code, or
  // BROKER_NOT_AVAILABLE while the ACLs are not loaded.
  Answer<void> Authorize(const host::Caller& caller, std::string_view action,
                         security::Operation operation, security::Resource resource);
  // For a check that has a fallback: `TryAuthorize(...) || Authorize(...)`. Only a grant is
  // recorded. In mode kLog it is false where kEnforce would deny, so that the fallback is recorded.
  bool TryAuthorize(const host::Caller& caller, std::string_view action,
                    security::Operation operation, security::Resource resource);
  // For a producer id: WRITE on any topic, or IDEMPOTENT_WRITE on the cluster.
  Answer<void> AuthorizeIdempotentWrite(const host::Caller& caller, std::string_view action);

  // The next three are not recorded, and allow everything unless the mode is kEnforce. They are for
  // optional parts of a response; a list needs a ListingFilter.
  bool Allows(const host::Caller& caller, security::Operation operation,
              security::Resource resource) const;
  // Whether `operation` is allowed on some resource of that type.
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
  friend class ListingFilter;
  struct Parts;
  const security::AuthorizationMode mode_;
  const std::unique_ptr<Parts> parts_;
};

// Picks the items of one listing that a caller may see. Hidden items are no denials. But in mode
// kLog a listing that kEnforce would leave empty is recorded, once, when the filter is destroyed:
// that caller has probably been forgotten. All that it is given outlives it.
class ListingFilter {
 public:
  ListingFilter(AccessControl& control, const host::Caller& caller, std::string_view action,
                security::Operation operation, security::ResourceType type)
      : control_(control), caller_(caller), action_(action), operation_(operation), type_(type) {}
  ~ListingFilter();
  ListingFilter(const ListingFilter&) = delete;
  ListingFilter& operator=(const ListingFilter&) = delete;

  bool Shows(std::string_view name) { return !control_.is_enabled() || Check(name); }
  // A sentence for the caller, if the listing may lack items. It follows from the caller's rights
  // alone. If it depended on the items, searching and paging would reveal the hidden names.
  std::optional<std::string> WhyPartial() const;

 private:
  bool Check(std::string_view name);

  AccessControl& control_;
  const host::Caller& caller_;
  const std::string_view action_;
  const security::Operation operation_;
  const security::ResourceType type_;
  bool has_allowed_item_ = false;
  std::optional<std::string> first_denied_;
};

}  // namespace weir::access
