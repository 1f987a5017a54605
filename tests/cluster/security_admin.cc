// SPDX-License-Identifier: Apache-2.0
#include "tests/cluster/security_admin.h"

#include <glog/logging.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "client/driver/admin.h"
#include "proto/admin/security.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/consenting_call.h"

namespace weir::cluster {
namespace {

using AclMessage = admin::v1::Acl;

std::string Base64Of(const std::string& text) {
  const std::vector<unsigned char> in(text.begin(), text.end());
  std::vector<unsigned char> out((2 * in.size()) + 4);
  const int size = EVP_EncodeBlock(out.data(), in.data(), static_cast<int>(in.size()));
  return {out.begin(), out.begin() + size};
}

// An Acl and an AclFilter have the same fields.
template <class Message>
void Fill(const security::Acl& acl, Message& message) {
  message.set_resource_type(static_cast<AclMessage::ResourceType>(acl.resource_type));
  message.set_pattern_type(static_cast<AclMessage::PatternType>(acl.pattern_type));
  message.set_resource_name(acl.resource_name);
  message.set_principal(acl.principal);
  message.set_host(acl.host);
  message.set_operation(static_cast<AclMessage::Operation>(acl.operation));
  message.set_permission(static_cast<AclMessage::Permission>(acl.permission));
}

admin::v1::UpdateQuotaRequest RequestAbout(const security::QuotaEntity& entity) {
  using Kind = security::QuotaName::Kind;
  const auto fill = [](const security::QuotaName& name, admin::v1::QuotaEntity::Name* message) {
    message->set_name(name.name);
    message->set_is_default(name.kind == Kind::kDefault);
  };
  admin::v1::UpdateQuotaRequest request;
  auto* message = request.mutable_entity();
  if (entity.user.kind != Kind::kAbsent) fill(entity.user, message->mutable_user());
  if (entity.client_id.kind != Kind::kAbsent) fill(entity.client_id, message->mutable_client_id());
  if (entity.ip.kind != Kind::kAbsent) fill(entity.ip, message->mutable_ip());
  return request;
}

}  // namespace

security::Settings SecuredSettings() {
  security::Settings settings;
  settings.protocols = {{"kafka", security::Protocol::kSaslSsl},
                        {std::string(security::kClientListener), security::Protocol::kSaslSsl}};
  settings.tls.internal_mode = security::InternalTls::kRequire;
  settings.authentication.certificate_rules = "RULE:^CN=([^,]*)$/$1/,DEFAULT";
  settings.authorization.mode = security::AuthorizationMode::kEnforce;
  settings.authorization.super_users = {"User:admin"};
  return settings;
}

std::string PasswordOf(const std::string& user) { return "password of " + user; }

sim::Credentials PasswordCredentials(const std::string& user, const std::string& password) {
  return {.is_encrypted = true, .authorization = "Basic " + Base64Of(user + ":" + password)};
}

security::Acl Allow(std::string principal, security::Operation operation,
                    security::Resource resource) {
  return {.resource_type = resource.type,
          .resource_name = std::string(resource.name),
          .principal = std::move(principal),
          .operation = operation};
}

security::Acl Deny(std::string principal, security::Operation operation,
                   security::Resource resource) {
  security::Acl acl = Allow(std::move(principal), operation, resource);
  acl.permission = security::Permission::kDeny;
  return acl;
}

admin::v1::CreateAclsRequest RequestToCreate(const std::vector<security::Acl>& acls) {
  admin::v1::CreateAclsRequest request;
  for (const security::Acl& acl : acls) Fill(acl, *request.add_acls());
  return request;
}

admin::v1::DeleteAclsRequest RequestToDelete(const std::vector<security::Acl>& acls) {
  admin::v1::DeleteAclsRequest request;
  for (const security::Acl& acl : acls) Fill(acl, *request.add_filters());
  return request;
}

bool SecurityAdmin::CreateUser(const std::string& name) {
  admin::v1::CreateUserRequest request;
  request.set_name("users/" + name);
  request.set_password(PasswordOf(name));
  return Change("Users/CreateUser", request);
}

bool SecurityAdmin::DeleteUser(const std::string& name) {
  admin::v1::DeleteUserRequest request;
  request.set_name("users/" + name);
  return Change("Users/DeleteUser", request);
}

bool SecurityAdmin::AddAcls(const std::vector<security::Acl>& acls) {
  return Change("Acls/CreateAcls", RequestToCreate(acls));
}

bool SecurityAdmin::RemoveAcls(const std::vector<security::Acl>& acls) {
  return Change("Acls/DeleteAcls", RequestToDelete(acls));
}

bool SecurityAdmin::CreateRole(const std::string& name, const std::vector<std::string>& members) {
  admin::v1::CreateRoleRequest request;
  request.set_name("roles/" + name);
  for (const std::string& member : members) request.add_members(member);
  return Change("Roles/CreateRole", request);
}

bool SecurityAdmin::SetQuota(const security::QuotaEntity& entity,
                             const std::map<std::string, double>& values) {
  admin::v1::UpdateQuotaRequest request = RequestAbout(entity);
  for (const auto& [key, value] : values) {
    admin::v1::QuotaValue* set = request.add_set();
    set->set_key(key);
    set->set_value(value);
  }
  return Change("Quotas/UpdateQuota", request);
}

bool SecurityAdmin::RemoveQuota(const security::QuotaEntity& entity, const std::string& key) {
  admin::v1::UpdateQuotaRequest request = RequestAbout(entity);
  request.add_remove(key);
  return Change("Quotas/UpdateQuota", request);
}

bool SecurityAdmin::Change(const std::string& method,
                           const google::protobuf::MessageLite& request) {
  // Every response to a change of this API begins with the metadata index.
  using Response = admin::v1::CreateUserResponse;
  auto is_accepted = std::make_shared<std::optional<bool>>();
  CallWithConsent<Response>(cluster_.admin(), method, request,
                            [method, is_accepted](const client::Outcome<Response>& outcome) {
                              if (!outcome)
                                LOG(ERROR) << method << " failed: " << outcome.error().message;
                              *is_accepted = outcome.has_value();
                            });
  cluster_.world().RunUntil([&] { return is_accepted->has_value(); });
  return is_accepted->value_or(false) && AwaitNodes();
}

bool SecurityAdmin::AwaitNodes() {
  if (!cluster_.world().RunUntil([this] { return cluster_.active() != nullptr; })) return false;
  const LogIndex index = cluster_.metadata().index;
  const auto has_applied = [this, index](const std::string& name) {
    const storage::StorageNode* node = cluster_.node(name);
    return node == nullptr || node->image().index >= index;
  };
  const std::vector<std::string> names = cluster_.node_names();
  const bool is_applied =
      cluster_.world().RunUntil([&] { return std::ranges::all_of(names, has_applied); });
  // A node posts each image to its other threads.
  cluster_.world().RunFor(std::chrono::milliseconds(1));
  return is_applied;
}

}  // namespace weir::cluster
