// SPDX-License-Identifier: Apache-2.0
// Kafka's APIs for delegation tokens, against a simulated cluster.
#include <chrono>
#include <string>

#include "common/security/sasl/scram_keys.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {
namespace {

constexpr std::string_view kTokenSecret = "the secret of all nodes";

cluster::ClusterShape WithTokens(security::Settings settings) {
  settings.authentication.delegation_tokens = {.secret = std::string(kTokenSecret),
                                               .renewal_period = std::chrono::seconds(60),
                                               .lifetime_max = std::chrono::seconds(100)};
  return {.security = std::move(settings)};
}

template <class Fixture>
class AskingForTokens : public Fixture {
 protected:
  using Fixture::Fixture;

  void ExpectOfEveryTokenApi(int code) {
    EXPECT_EQ(this->template Ask<CreateDelegationTokenApi>("node-1", {}).response.error_code, code);
    EXPECT_EQ(this->template Ask<RenewDelegationTokenApi>("node-1", {}).response.error_code, code);
    EXPECT_EQ(this->template Ask<ExpireDelegationTokenApi>("node-1", {}).response.error_code, code);
    EXPECT_EQ(this->template Ask<DescribeDelegationTokenApi>("node-1", {}).response.error_code,
              code);
  }
};

class TokensOnPlaintext : public AskingForTokens<KafkaTest> {
 protected:
  TokensOnPlaintext() : AskingForTokens(WithTokens({})) {}
};

TEST_F(TokensOnPlaintext, AreNotAllowed) { ExpectOfEveryTokenApi(64); }

using TokensWithoutASecret = AskingForTokens<SecuredKafkaTest>;

TEST_F(TokensWithoutASecret, AreDisabled) { ExpectOfEveryTokenApi(61); }

class DelegationTokens : public SecuredKafkaTest {
 protected:
  explicit DelegationTokens(security::Settings settings = cluster::SecuredSettings())
      : SecuredKafkaTest(WithTokens(std::move(settings))) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(SecuredKafkaTest::SetUp());
    for (const char* user : {"alice", "bob", "carol"}) AddUser(user);
    ActAs("alice");
  }

  // As alice, with bob as the renewer.
  Received<CreateDelegationTokenApi> Create() {
    auto created = Ask<CreateDelegationTokenApi>("node-1", {.renewers = {{"User", "bob"}}});
    EXPECT_EQ(created.response.error_code, 0);
    EXPECT_TRUE(security_.AwaitNodes());
    return created;
  }
  size_t VisibleTo(const std::string& user,
                   const DescribeDelegationTokenRequest& request = {.owners = std::nullopt}) {
    ActAs(user);
    return Ask<DescribeDelegationTokenApi>("node-2", request).response.tokens.size();
  }
  int RenewAs(const std::string& user, std::string_view hmac) {
    ActAs(user);
    return Ask<RenewDelegationTokenApi>("node-2", {hmac, -1}).response.error_code;
  }
};

TEST_F(DelegationTokens, HaveTheNodesLifetimesAndAnHmacOfTheirId) {
  const auto created = Create();
  const auto& token = created.response;
  EXPECT_EQ(token.principal_name, "alice");
  EXPECT_EQ(token.token_requester_principal_type, "User");
  EXPECT_EQ(token.expiry_timestamp_ms - token.issue_timestamp_ms, 60'000);
  EXPECT_EQ(token.max_timestamp_ms - token.issue_timestamp_ms, 100'000);
  EXPECT_EQ(token.hmac, security::DelegationTokenHmac(kTokenSecret, token.token_id));

  const auto described = Ask<DescribeDelegationTokenApi>("node-3", {.owners = std::nullopt});
  EXPECT_EQ(described.response.tokens.at(0).hmac, token.hmac);
  EXPECT_EQ(described.response.tokens.at(0).renewers.at(0).principal_name, "bob");

  const auto brief = Ask<CreateDelegationTokenApi>("node-1", {.max_lifetime_ms = 5000}, 1);
  EXPECT_EQ(brief.response.expiry_timestamp_ms - brief.response.issue_timestamp_ms, 5000);
}

TEST_F(DelegationTokens, AreRenewedAndExpiredByOwnersAndRenewersOnly) {
  const auto created = Create();
  const std::string_view hmac = created.response.hmac;
  EXPECT_EQ(RenewAs("admin", hmac), 63);
  ActAs("carol");
  EXPECT_EQ(Ask<ExpireDelegationTokenApi>("node-2", {hmac, -1}).response.error_code, 63);
  EXPECT_EQ(RenewAs("alice", "another hmac"), 62);
  cluster_.world().RunFor(std::chrono::seconds(50));
  EXPECT_EQ(RenewAs("bob", hmac), 0);
  EXPECT_EQ(image().security.tokens.begin()->second.expires_at.ms,
            created.response.max_timestamp_ms);
  EXPECT_EQ(Ask<ExpireDelegationTokenApi>("node-2", {hmac, -1}).response.error_code, 0);
  EXPECT_EQ(RenewAs("alice", hmac), 62);
}

TEST_F(DelegationTokens, AreExpiredByASuperUser) {
  const auto created = Create();
  ActAs("admin");
  EXPECT_EQ(
      Ask<ExpireDelegationTokenApi>("node-2", {created.response.hmac, -1}).response.error_code, 0);
  EXPECT_TRUE(image().security.tokens.empty());
}

TEST_F(DelegationTokens, AreRemovedAfterTheyExpire) {
  const auto created = Create();
  cluster_.world().RunFor(std::chrono::seconds(61));
  EXPECT_EQ(RenewAs("alice", created.response.hmac), 66);
  EXPECT_TRUE(cluster_.world().RunUntil([&] { return image().security.tokens.empty(); },
                                        std::chrono::minutes(10)));
}

TEST_F(DelegationTokens, AreHiddenFromOtherUsers) {
  Create();
  EXPECT_EQ(VisibleTo("bob"), 1U);
  EXPECT_EQ(VisibleTo("carol"), 0U);
  EXPECT_EQ(VisibleTo("carol", {.owners = {{{"User", "alice"}}}}), 0U);
  ASSERT_TRUE(security_.AddAcls({cluster::Allow("User:carol", security::Operation::kDescribeTokens,
                                                {security::ResourceType::kUser, "User:alice"})}));
  EXPECT_EQ(VisibleTo("carol"), 1U);
  EXPECT_EQ(VisibleTo("admin", {.owners = {{{"User", "carol"}}}}), 0U);
  EXPECT_EQ(VisibleTo("admin", {.owners = {{{"User", "alice"}}}}), 1U);
}

class TokensInLogMode : public DelegationTokens {
 protected:
  TokensInLogMode() : DelegationTokens(Logging()) {}

  static security::Settings Logging() {
    security::Settings settings = cluster::SecuredSettings();
    settings.authorization.mode = security::AuthorizationMode::kLog;
    return settings;
  }
};

TEST_F(TokensInLogMode, AreHiddenFromOtherUsersToo) {
  Create();
  EXPECT_EQ(VisibleTo("bob"), 1U);
  EXPECT_EQ(VisibleTo("carol"), 0U);
}

TEST_F(DelegationTokens, NeedAnAclForAnotherOwner) {
  const CreateDelegationTokenRequest for_bob{"User", "bob"};
  EXPECT_EQ(Ask<CreateDelegationTokenApi>("node-1", for_bob).response.error_code, 65);
  ASSERT_TRUE(security_.AddAcls({cluster::Allow("User:alice", security::Operation::kCreateTokens,
                                                {security::ResourceType::kUser, "User:bob"})}));
  const auto created = Ask<CreateDelegationTokenApi>("node-1", for_bob);
  EXPECT_EQ(created.response.error_code, 0);
  EXPECT_EQ(created.response.principal_name, "bob");
  EXPECT_EQ(created.response.token_requester_principal_name, "alice");
  EXPECT_EQ(Ask<CreateDelegationTokenApi>("node-1", {"User", "admin"}).response.error_code, 65);
  EXPECT_EQ(
      Ask<CreateDelegationTokenApi>("node-1", {.renewers = {{"Group", "ops"}}}).response.error_code,
      67);
}

}  // namespace
}  // namespace weir::kafka
