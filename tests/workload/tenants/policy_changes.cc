// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/tenants/policy_changes.h"

#include <algorithm>
#include <utility>

#include "client/driver/admin.h"
#include "proto/admin/security.pb.h"
#include "tests/cluster/security_admin.h"

namespace weir::workload {
namespace {

using cluster::Allow;
using cluster::Deny;
using enum security::Operation;

constexpr Duration kChangeRetryPause = std::chrono::milliseconds(100);

// A controller that cannot commit tells its clients to ask again.
bool IsWorthRetrying(const client::Failure& failure) {
  return failure.is_transient() || failure.reason == "THROTTLING_QUOTA_EXCEEDED";
}

security::Acl Prefixed(security::Acl acl) {
  acl.pattern_type = security::PatternType::kPrefixed;
  acl.resource_name.resize((acl.resource_name.size() + 1) / 2);
  return acl;
}

std::vector<security::Acl> ChangingAclsOn(const std::string& name) {
  const auto topic = security::Resource::Topic(name);
  return {Allow("User:bob", kAll, topic),
          Allow("User:bob", kDescribe, topic),
          Deny("User:bob", kWrite, topic),
          Deny("User:bob", kRead, topic),
          Prefixed(Allow("User:bob", kWrite, topic)),
          Allow("User:bob", kRead, security::Resource::Topic("*")),
          Prefixed(Deny("Role:visitors", kRead, topic)),
          Deny("Role:visitors", kWrite, topic)};
}

}  // namespace

PolicyChanges::PolicyChanges(cluster::Cluster& cluster, std::string topic, Duration pause)
    : cluster_(cluster),
      host_(cluster.client_process().host()),
      topic_(std::move(topic)),
      pause_(pause),
      acls_(ChangingAclsOn(topic_)),
      present_{acls_.front()} {}

bool PolicyChanges::Begin() {
  cluster::SecurityAdmin admin(cluster_);
  const auto topic = security::Resource::Topic(topic_);
  const bool is_ready =
      std::ranges::all_of(kTenantUsers, [&](const char* user) { return admin.CreateUser(user); }) &&
      admin.CreateRole("staff", {"User:alice"}) && admin.CreateRole("visitors", {"User:carol"}) &&
      admin.AddAcls(
          {Allow("Role:staff", kAll, topic), Allow("Role:visitors", kAll, topic), acls_.front()});
  if (is_ready) ChangeLater();
  return is_ready;
}

void PolicyChanges::ChangeLater() {
  const Duration pause(host_.random.Next() % static_cast<uint64_t>(2 * pause_.count()));
  host_.strand.RunAt(host_.clock.Now() + pause, lifetime_.Bind([this] {
    if (has_ended_) return;
    const uint64_t draw = host_.random.Next() % 20;
    if (draw < 4 && !deleted_.empty()) return ToggleUser(std::string(*deleted_.begin()));
    if (draw < 2) return ToggleUser(draw == 0 ? "bob" : "carol");
    if (draw < 7) return ToggleMembership();
    ToggleAcl();
  }));
}

void PolicyChanges::ToggleAcl() {
  const security::Acl& acl = acls_[host_.random.Next() % acls_.size()];
  if (present_.erase(acl) > 0) return Change("Acls/DeleteAcls", cluster::RequestToDelete({acl}));
  present_.insert(acl);
  Change("Acls/CreateAcls", cluster::RequestToCreate({acl}));
}

void PolicyChanges::ToggleMembership() {
  is_member_ = !is_member_;
  admin::v1::UpdateRoleRequest request;
  request.set_name("roles/visitors");
  *(is_member_ ? request.add_add_members() : request.add_remove_members()) = "User:carol";
  Change("Roles/UpdateRole", std::move(request));
}

void PolicyChanges::ToggleUser(const std::string& user) {
  if (deleted_.erase(user) > 0) {
    admin::v1::CreateUserRequest request;
    request.set_name("users/" + user);
    request.set_password(cluster::PasswordOf(user));
    return Change("Users/CreateUser", std::move(request));
  }
  deleted_.insert(user);
  admin::v1::DeleteUserRequest request;
  request.set_name("users/" + user);
  Change("Users/DeleteUser", std::move(request));
}

template <class Request>
void PolicyChanges::Change(std::string method, Request request) {
  request.set_request_id(host_.random.NextUuid().ToBytes());
  is_under_way_ = true;
  Send(method, std::make_shared<const Request>(std::move(request)));
}

void PolicyChanges::Send(const std::string& method,
                         const std::shared_ptr<const google::protobuf::MessageLite>& request) {
  // Every response to a change of this API begins with the metadata index.
  using Response = admin::v1::CreateUserResponse;
  auto done = [this, method, request](const client::Outcome<Response>& outcome) {
    if (!outcome && IsWorthRetrying(outcome.error())) {
      host_.strand.RunAt(host_.clock.Now() + kChangeRetryPause,
                         lifetime_.Bind([this, method, request] { Send(method, request); }));
      return;
    }
    if (!outcome) {
      findings_.Add(checker::Checker::kAccess, method, " was refused: ", outcome.error().message);
    }
    ++changes_;
    is_under_way_ = false;
    ChangeLater();
  };
  cluster_.admin().Call<Response>(method, *request, lifetime_.Bind(std::move(done)));
}

}  // namespace weir::workload
