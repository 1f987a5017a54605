// SPDX-License-Identifier: Apache-2.0
#include "common/access/authorization/access_control.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/access/audit/audit_log.h"
#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/security/authorizer.h"

namespace weir::access {
namespace {

using security::AccessRequest;
using security::Decision;
using security::Operation;
using security::Resource;

// Longer than any topic's name.
constexpr size_t kAuditedNameBytesMax = 256;

AccessRequest RequestOf(const host::Caller& caller, Operation operation, Resource resource) {
  return {IdentityOf(caller), HostOf(caller), operation, resource};
}

bool AffectsAccess(const security::State& before, const security::State& after) {
  return before.acls != after.acls || before.roles != after.roles || before.users != after.users ||
         before.tokens != after.tokens;
}

// Callbacks that may come and go while they are being called.
class Subscribers {
 public:
  std::shared_ptr<const void> Add(std::function<void()> changed) {
    const auto entry = callbacks_->emplace_hint(callbacks_->end(), ++last_id_, std::move(changed));
    return {&*entry, [callbacks = callbacks_, entry](const void*) { callbacks->erase(entry); }};
  }

  // Those that are added meanwhile already know the change.
  void Notify() const {
    const uint64_t last_id = last_id_;
    for (auto at = callbacks_->begin(); at != callbacks_->end() && at->first <= last_id;) {
      // A copy, because the call may end its own subscription.
      const auto [id, changed] = *at;
      changed();
      at = callbacks_->upper_bound(id);
    }
  }

 private:
  using Callbacks = std::map<uint64_t, std::function<void()>>;

  // Shared with the subscriptions, which may outlive this.
  const std::shared_ptr<Callbacks> callbacks_ = std::make_shared<Callbacks>();
  uint64_t last_id_ = 0;
};

}  // namespace

const security::Identity& IdentityOf(const host::Caller& caller) {
  static const security::Identity kAnonymousIdentity;
  return caller.identity ? *caller.identity : kAnonymousIdentity;
}

std::string_view HostOf(const host::Caller& caller) { return host::HostOf(caller.address); }

struct AccessControl::Parts {
  Parts(security::AuthorizationSettings settings, AuditLog& log)
      : authorizer(std::move(settings)), audit(log) {}

  void Record(const host::Caller& caller, std::string_view action, const AccessRequest& request,
              AuditOutcome outcome, std::string_view reason = {}) {
    Resource resource = request.resource;
    std::string excerpt;
    if (resource.name.size() > kAuditedNameBytesMax) {
      excerpt = Excerpt(resource.name, kAuditedNameBytesMax);
      resource.name = excerpt;
    }
    audit.Record(AuthorizationEvent{caller, action, request.operation, resource, outcome, reason});
  }

  security::Authorizer authorizer;
  AuditLog& audit;
  security::State state;
  Subscribers subscribers;
};

AccessControl::AccessControl(security::AuthorizationSettings settings, AuditLog& audit)
    : mode_(settings.mode), parts_(std::make_unique<Parts>(std::move(settings), audit)) {}

AccessControl::~AccessControl() = default;

void AccessControl::Publish(const metadata::Image& image) {
  if (image.cluster_id.is_nil()) return;
  const bool has_changed = !is_loaded() || AffectsAccess(parts_->state, image.security);
  // Also when they are equal: the next comparison skips only what the two share.
  parts_->state = image.security;
  parts_->authorizer.Update(image.security);
  if (has_changed) parts_->subscribers.Notify();
}

bool AccessControl::is_loaded() const { return parts_->authorizer.is_loaded(); }

Answer<void> AccessControl::Authorize(const host::Caller& caller, std::string_view action,
                                      Operation operation, Resource resource) {
  if (!is_enabled()) return {};
  const AccessRequest request = RequestOf(caller, operation, resource);
  const Decision decision = parts_->authorizer.Decide(request);
  if (decision.is_allowed()) {
    parts_->Record(caller, action, request, AuditOutcome::kAllowed);
    return {};
  }
  // No verdict on the caller: clients take an authorization error as final.
  if (decision.basis == Decision::Basis::kNotLoaded) {
    if (!is_enforcing()) return {};
    return Refuse(ErrorCode::kBrokerNotAvailable, "the ACLs are not loaded yet: try again");
  }
  parts_->Record(caller, action, request,
                 is_enforcing() ? AuditOutcome::kDenied : AuditOutcome::kWouldDeny,
                 Explain(request, decision));
  if (!is_enforcing()) return {};
  return Refuse(DenialCodeOf(resource.type),
                "not authorized: " + TextOf(request.identity.principal, operation, resource));
}

bool AccessControl::TryAuthorize(const host::Caller& caller, std::string_view action,
                                 Operation operation, Resource resource) {
  if (!is_enabled()) return true;
  const AccessRequest request = RequestOf(caller, operation, resource);
  if (!parts_->authorizer.Decide(request).is_allowed()) return false;
  parts_->Record(caller, action, request, AuditOutcome::kAllowed);
  return true;
}

Answer<void> AccessControl::AuthorizeIdempotentWrite(const host::Caller& caller,
                                                     std::string_view action) {
  if (!is_enabled() ||
      parts_->authorizer.AllowsOnAny(IdentityOf(caller), HostOf(caller), Operation::kWrite,
                                     security::ResourceType::kTopic)) {
    return {};
  }
  return Authorize(caller, action, Operation::kIdempotentWrite, Resource::Cluster());
}

bool AccessControl::Allows(const host::Caller& caller, Operation operation,
                           Resource resource) const {
  return !is_enforcing() ||
         parts_->authorizer.Decide(RequestOf(caller, operation, resource)).is_allowed();
}

bool AccessControl::AllowsOnAny(const host::Caller& caller, Operation operation,
                                security::ResourceType type) const {
  return !is_enforcing() ||
         parts_->authorizer.AllowsOnAny(IdentityOf(caller), HostOf(caller), operation, type);
}

int32_t AccessControl::AuthorizedOperations(const host::Caller& caller, Resource resource) const {
  int32_t bits = 0;
  for (const Operation operation : OperationsOn(resource.type)) {
    if (Allows(caller, operation, resource)) bits |= 1 << static_cast<int>(operation);
  }
  return bits;
}

std::shared_ptr<const void> AccessControl::WhenChanged(std::function<void()> changed) {
  return parts_->subscribers.Add(std::move(changed));
}

const security::Authorizer& AccessControl::authorizer() const { return parts_->authorizer; }

ListingFilter::~ListingFilter() {
  if (has_allowed_item_ || !first_denied_ || !control_.is_loaded()) return;
  control_.parts_->Record(caller_, action_, RequestOf(caller_, operation_, {type_, *first_denied_}),
                          AuditOutcome::kWouldDeny,
                          "the listing would be empty: no ACL allows any of its items");
}

std::optional<std::string> ListingFilter::WhyPartial() const {
  if (!control_.is_enforcing() ||
      control_.authorizer().AllowsOnAll(IdentityOf(caller_), HostOf(caller_), operation_, type_)) {
    return std::nullopt;
  }
  std::string noun = LowerCase(NameOf(type_));
  std::ranges::replace(noun, '_', ' ');
  return "ACLs hide any " + noun + " on which you lack " + std::string(NameOf(operation_)) + ".";
}

bool ListingFilter::Check(std::string_view name) {
  if (control_.is_enforcing()) return control_.Allows(caller_, operation_, {type_, name});
  if (has_allowed_item_) return true;
  has_allowed_item_ =
      control_.authorizer().Decide(RequestOf(caller_, operation_, {type_, name})).is_allowed();
  if (!first_denied_ && !has_allowed_item_) first_denied_ = name;
  return true;
}

}  // namespace weir::access
