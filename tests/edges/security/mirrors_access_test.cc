// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Mirrors under ACLs and the audit log.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "tests/edges/security/secured_ports_fixture.h"

namespace weir::edges {
namespace {

using MirrorsAccess = SecuredPortsTest;

TEST_F(MirrorsAccess, OnlyAClusterAdministratorMayNameASource) {
  using security::Operation;
  using security::Resource;
  AddUser("owner",
          {May(Operation::kAll, Resource::Topic("*")), May(Operation::kCreate, Resource::Cluster()),
           May(Operation::kAlterConfigs, Resource::Cluster())});
  AddUser("operator", {May(Operation::kAlter, Resource::Cluster())});
  for (const std::string verb : {"Check", "Create", "Update", "Verify", "FailBack"}) {
    const std::string method = "Mirrors/" + verb + "Mirror";
    EXPECT_TRUE(CallAdmin("owner", method, "").is_denied()) << verb;
    EXPECT_EQ(CallAdmin("operator", method, "").reason(), "INVALID_REQUEST") << verb;
  }
}

TEST_F(MirrorsAccess, NoSecretIsInAnErrorOrInTheAuditLog) {
  const std::string definition = R"(
      spec { source {
        bootstrap_servers: ['kafka:9092', 'me:hunter2@kafka:9092'] user: 'mirror-user'
        certificate_pem: '-----BEGIN PRIVATE KEY-----\nhunter2'
        token_url: 'https://login?client_secret=hunter2'
        schema_registry_url: 'https://me:hunter2@registry' } }
      secrets { password: 'hunter2' private_key: 'hunter2' schema_registry_password: 'hunter2' })";
  for (const std::string method : {"CheckMirror", "CreateMirror", "UpdateMirror"}) {
    const std::string name = method == "CheckMirror" ? "" : "name: 'mirrors/old' ";
    const Received received = CallAdmin(kAdmin, "Mirrors/" + method, name + definition);
    EXPECT_FALSE(received.status.ok());
    EXPECT_FALSE(received.status.message.contains("hunter2")) << received.status.message;
    Wait(std::chrono::seconds(2));
    EXPECT_EQ(audit_.LinesWith({method, "User:admin", "kafka:9092", "mirror-user"}).size(), 1U);
  }
  EXPECT_TRUE(audit_.LinesWith({"hunter2"}).empty());
}

}  // namespace
}  // namespace weir::edges
