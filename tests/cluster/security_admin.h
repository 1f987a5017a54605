// SPDX-License-Identifier: Apache-2.0
// Users, ACLs, roles and quotas of a simulated cluster, changed through its admin API.
//
//   Cluster cluster(seed, {.security = SecuredSettings()});
//   SecurityAdmin admin(cluster);
//   ASSERT_TRUE(admin.CreateUser("alice"));
//   ASSERT_TRUE(admin.AddAcls({Allow("User:alice", Operation::kRead, Resource::Topic("orders"))}));
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/security/acl.h"
#include "common/security/settings.h"
#include "common/security/state.h"
#include "tests/cluster/cluster.h"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf
namespace weir::admin::v1 {
class CreateAclsRequest;
class DeleteAclsRequest;
}  // namespace weir::admin::v1

namespace weir::cluster {

// SASL_SSL on the Kafka listener and the client port, certificates between all processes, and ACLs
// enforced. The certificate CN=NAME is User:NAME, and User:admin is the one super user.
security::Settings SecuredSettings();

// The password that SecurityAdmin gives a user.
std::string PasswordOf(const std::string& user);
// For Cluster::AddClient: a gRPC client that sends a password over TLS.
sim::Credentials PasswordCredentials(const std::string& user, const std::string& password);

// Literal, and from every address. `principal` has its prefix: "User:alice", "Role:readers".
security::Acl Allow(std::string principal, security::Operation operation,
                    security::Resource resource);
security::Acl Deny(std::string principal, security::Operation operation,
                   security::Resource resource);

admin::v1::CreateAclsRequest RequestToCreate(const std::vector<security::Acl>& acls);
admin::v1::DeleteAclsRequest RequestToDelete(const std::vector<security::Acl>& acls);

// Each method runs the world until every thread of every running node has applied the change.
// False: it was refused, which is logged, or took more than a minute.
class SecurityAdmin {
 public:
  explicit SecurityAdmin(Cluster& cluster) : cluster_(cluster) {}

  [[nodiscard]] bool CreateUser(const std::string& name);
  [[nodiscard]] bool DeleteUser(const std::string& name);
  [[nodiscard]] bool AddAcls(const std::vector<security::Acl>& acls);
  [[nodiscard]] bool RemoveAcls(const std::vector<security::Acl>& acls);
  [[nodiscard]] bool CreateRole(const std::string& name, const std::vector<std::string>& members);
  // By Kafka's keys, such as "producer_byte_rate".
  [[nodiscard]] bool SetQuota(const security::QuotaEntity& entity,
                              const std::map<std::string, double>& values);
  [[nodiscard]] bool RemoveQuota(const security::QuotaEntity& entity, const std::string& key);
  // Any other change: Change("Users/SetPassword", request).
  [[nodiscard]] bool Change(const std::string& method,
                            const google::protobuf::MessageLite& request);
  // For a change that was made in another way, such as through Kafka's protocol.
  [[nodiscard]] bool AwaitNodes();

 private:
  Cluster& cluster_;
};

}  // namespace weir::cluster
