// SPDX-License-Identifier: Apache-2.0
// KafkaTest on a secured cluster. Ask and Connect log in as the super user, until ActAs names
// another user.
//
//   AddUser("alice", {Allow("User:alice", Operation::kRead, Resource::Topic("orders"))});
//   ActAs("alice");
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "tests/cluster/security_admin.h"
#include "tests/kafka/reading_fixture.h"

namespace weir::kafka {

class SecuredKafkaTest : public ReadingTest {
 protected:
  explicit SecuredKafkaTest(cluster::ClusterShape shape = {.security = cluster::SecuredSettings()},
                            uint64_t seed = 7)
      : ReadingTest(std::move(shape), seed) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(ReadingTest::SetUp());
    AddUser("admin");
    ActAs("admin");
  }

  void AddUser(const std::string& name, const std::vector<security::Acl>& acls = {}) {
    ASSERT_TRUE(security_.CreateUser(name));
    if (!acls.empty()) ASSERT_TRUE(security_.AddAcls(acls));
  }
  // Closes the connections that Ask has opened.
  void ActAs(const std::string& user, const std::string& client_id = "simulated") {
    ConnectWith({.login = LoginOf(user), .client_id = client_id});
  }
  static Login LoginOf(const std::string& user) {
    return {.user = user, .password = cluster::PasswordOf(user)};
  }

  cluster::SecurityAdmin security_{cluster_};
};

}  // namespace weir::kafka
