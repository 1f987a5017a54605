// SPDX-License-Identifier: Apache-2.0
// Kafka's APIs for ACLs, SCRAM credentials and quotas, against a simulated cluster.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "common/security/sasl/scram_keys.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/secured_fixture.h"

namespace weir::kafka {
namespace {

using Codes = std::vector<int>;
using QuotaEntities = std::vector<AlterClientQuotasRequest::Entity>;

// Kafka's numbers.
constexpr int8_t kAny = 1;
constexpr int8_t kMatch = 2;
constexpr int8_t kTopicType = 2;
constexpr int8_t kClusterType = 4;
constexpr int8_t kLiteral = 3;
constexpr int8_t kPrefixed = 4;
constexpr int8_t kRead = 3;
constexpr int8_t kAllow = 3;

template <class Items>
Codes CodesOf(const Items& items) {
  Codes codes;
  for (const auto& item : items) codes.push_back(item.error_code);
  return codes;
}

CreateAclsRequest::Creation ReadTopic(std::string_view name, int8_t pattern = kLiteral) {
  return {kTopicType, name, pattern, "User:alice", "*", kRead, kAllow};
}

template <class Filter>
Filter AclsOn(std::optional<std::string_view> name, int8_t pattern = kAny) {
  return {kAny, name, pattern, std::nullopt, std::nullopt, kAny, kAny};
}

using SecurityApisOff = KafkaTest;

TEST_F(SecurityApisOff, AnswerSecurityDisabledForAcls) {
  const auto described = Ask<DescribeAclsApi>("node-1", AclsOn<DescribeAclsRequest>({}));
  EXPECT_EQ(described.response.error_code, 54);
  EXPECT_EQ(CodesOf(Ask<CreateAclsApi>("node-1", {{ReadTopic("a")}}).response.results), Codes{54});
  const DeleteAclsRequest remove{{AclsOn<DeleteAclsRequest::Filter>({})}};
  EXPECT_EQ(CodesOf(Ask<DeleteAclsApi>("node-1", remove).response.filter_results), Codes{54});
}

class SecurityApis : public SecuredKafkaTest {
 protected:
  // "NAME" for a literal pattern, "NAME*" for a prefixed one.
  std::vector<std::string> Described(const DescribeAclsRequest& filter) {
    std::vector<std::string> names;
    const auto answer = Ask<DescribeAclsApi>("node-1", filter);
    EXPECT_EQ(answer.response.error_code, 0);
    for (const auto& resource : answer.response.resources) {
      names.push_back(std::string(resource.resource_name) +
                      (resource.pattern_type == kPrefixed ? "*" : ""));
    }
    return names;
  }

  int AlterQuota(QuotaEntities entity, std::string_view key, double value,
                 bool validate_only = false) {
    const AlterClientQuotasRequest request{{{std::move(entity), {{key, value}}}}, validate_only};
    return Ask<AlterClientQuotasApi>("node-1", request).response.entries.at(0).error_code;
  }
  // The first value of each entity, or the error code.
  std::vector<double> Quotas(std::vector<DescribeClientQuotasRequest::Component> components,
                             bool strict) {
    const auto answer = Ask<DescribeClientQuotasApi>("node-1", {std::move(components), strict});
    if (answer.response.error_code != 0) return {-1.0 * answer.response.error_code};
    std::vector<double> values;
    for (const auto& entry : answer.response.entries.value())
      values.push_back(entry.values.at(0).value);
    std::ranges::sort(values);
    return values;
  }

  bool CanLogIn(const Login& login) {
    ConnectWith({.login = login});
    const auto client = Connect("node-1");
    cluster_.world().RunUntil([&] { return client->is_logged_in() || client->ended(); });
    ActAs("admin");
    return client->is_logged_in();
  }
};

TEST_F(SecurityApis, CreateDescribeAndDeleteAclsInEveryVersion) {
  using Names = std::vector<std::string>;
  for (int version = 1; version <= 3; ++version) {
    const CreateAclsRequest create{
        {ReadTopic("orders"), ReadTopic("ord", kPrefixed), ReadTopic("x")}};
    ASSERT_EQ(CodesOf(Ask<CreateAclsApi>("node-1", create, version).response.results), Codes(3, 0));
    EXPECT_EQ(Described(AclsOn<DescribeAclsRequest>({})), (Names{"orders", "x", "ord*"}));
    EXPECT_EQ(Described(AclsOn<DescribeAclsRequest>("orders")), Names{"orders"});
    EXPECT_EQ(Described(AclsOn<DescribeAclsRequest>("orders", kMatch)), (Names{"orders", "ord*"}));

    using Filter = DeleteAclsRequest::Filter;
    const DeleteAclsRequest remove{{AclsOn<Filter>("orders", kMatch), AclsOn<Filter>("orders")}};
    const auto removed = Ask<DeleteAclsApi>("node-1", remove, version);
    EXPECT_EQ(removed.response.filter_results.at(0).matching_acls.size(), 2U);
    EXPECT_EQ(removed.response.filter_results.at(1).matching_acls.at(0).principal, "User:alice");
    EXPECT_EQ(Described(AclsOn<DescribeAclsRequest>({})), Names{"x"});
  }
}

TEST_F(SecurityApis, RefuseEachBadAclAndKeepTheOthers) {
  CreateAclsRequest create{std::vector(7, ReadTopic("orders"))};
  create.creations[1].resource_name = "";
  create.creations[2].resource_type = kClusterType;
  create.creations[3].principal = "alice";
  create.creations[4].operation = kAny;
  create.creations[5].resource_pattern_type = kMatch;
  create.creations[6].host = "";
  EXPECT_EQ(CodesOf(Ask<CreateAclsApi>("node-1", create).response.results),
            (Codes{0, 42, 42, 42, 42, 42, 42}));

  // UNKNOWN must not be taken for ANY.
  DeleteAclsRequest remove{{AclsOn<DeleteAclsRequest::Filter>({})}};
  remove.filters[0].operation = 0;
  EXPECT_EQ(CodesOf(Ask<DeleteAclsApi>("node-1", remove).response.filter_results), Codes{42});
  EXPECT_EQ(image().security.acls.size(), 1U);
}

TEST_F(SecurityApis, TakeMoreAclsThanOneAdminCallDoes) {
  std::vector<std::string> names(2500);
  CreateAclsRequest create;
  for (size_t i = 0; i < names.size(); ++i) {
    names[i] = "t" + std::to_string(i);
    create.creations.push_back(ReadTopic(names[i]));
  }
  EXPECT_EQ(CodesOf(Ask<CreateAclsApi>("node-1", create).response.results), Codes(2500, 0));
  const auto removed = Ask<DeleteAclsApi>("node-1", {{AclsOn<DeleteAclsRequest::Filter>({})}});
  EXPECT_EQ(removed.response.filter_results.at(0).matching_acls.size(), 2500U);
}

TEST_F(SecurityApis, AuthorizeBeforeTheyValidate) {
  using security::Operation;
  const auto cluster = security::Resource::Cluster();
  AddUser("nobody");
  AddUser("viewer", {cluster::Allow("User:viewer", Operation::kDescribe, cluster),
                     cluster::Allow("User:viewer", Operation::kDescribeConfigs, cluster)});
  for (const std::string user : {"nobody", "viewer"}) {
    ActAs(user);
    const bool may_read = user == "viewer";
    EXPECT_EQ(Ask<DescribeAclsApi>("node-1", {}).response.error_code, may_read ? 42 : 31);
    EXPECT_EQ(Quotas({{"planet"}}, false), std::vector<double>{may_read ? -35.0 : -31.0});
    EXPECT_EQ(Ask<DescribeUserScramCredentialsApi>("node-1", {}).response.error_code,
              may_read ? 0 : 31);
    EXPECT_EQ(CodesOf(Ask<CreateAclsApi>("node-1", {{ReadTopic("")}}).response.results), Codes{31});
    const DeleteAclsRequest remove{.filters = std::vector<DeleteAclsRequest::Filter>(1)};
    EXPECT_EQ(CodesOf(Ask<DeleteAclsApi>("node-1", remove).response.filter_results), Codes{31});
    EXPECT_EQ(AlterQuota({}, "no_such_key", -1), 31);
    const AlterUserScramCredentialsRequest alter{.deletions = {{"", 0}, {"", 0}}};
    EXPECT_EQ(CodesOf(Ask<AlterUserScramCredentialsApi>("node-1", alter).response.results),
              Codes{31});
  }
}

TEST_F(SecurityApis, StoreACredentialWithWhichItsUserLogsIn) {
  const std::string salted =
      SaltPassword(security::ScramMechanism::kSha512, "pencil", "salt", 8192);
  const AlterUserScramCredentialsRequest set{.upsertions = {{"alice", 2, 8192, "salt", salted}}};
  ASSERT_EQ(CodesOf(Ask<AlterUserScramCredentialsApi>("node-1", set).response.results), Codes{0});
  EXPECT_TRUE(CanLogIn({"SCRAM-SHA-512", "alice", "pencil"}));
  EXPECT_FALSE(CanLogIn({"SCRAM-SHA-256", "alice", "pencil"}));

  const auto described = Ask<DescribeUserScramCredentialsApi>(
      "node-1", {.users = {{{"admin"}, {"admin"}, {"alice"}, {"bob"}}}});
  EXPECT_EQ(CodesOf(described.response.results), (Codes{92, 0, 91}));
  const std::vector<DescribeUserScramCredentialsResponse::Credential> expected = {{2, 8192}};
  EXPECT_TRUE(described.response.results.at(1).credential_infos == expected);
  EXPECT_EQ(Ask<DescribeUserScramCredentialsApi>("node-1", {}).response.results.size(), 2U);

  const AlterUserScramCredentialsRequest remove{.deletions = {{"alice", 2}}};
  ASSERT_EQ(CodesOf(Ask<AlterUserScramCredentialsApi>("node-1", remove).response.results),
            Codes{0});
  EXPECT_FALSE(CanLogIn({"SCRAM-SHA-512", "alice", "pencil"}));
}

TEST_F(SecurityApis, RefuseEachBadCredentialWithKafkasCode) {
  const std::string salted(32, 's');
  const AlterUserScramCredentialsRequest request{
      .deletions = {{"absent", 1}, {"twice", 1}},
      .upsertions = {{"", 1, 4096, "salt", salted},
                     {"ANONYMOUS", 1, 4096, "salt", salted},
                     {"few", 1, 4095, "salt", salted},
                     {"good", 1, 4096, "salt", salted},
                     {"many", 1, 16385, "salt", salted},
                     {"short", 2, 4096, "salt", salted},
                     {"twice", 2, 4096, "salt", salted},
                     {"unknown", 3, 4096, "salt", salted}}};
  const auto answer = Ask<AlterUserScramCredentialsApi>("node-1", request);
  std::map<std::string_view, int> codes;
  for (const auto& result : answer.response.results) codes[result.user] = result.error_code;
  const std::map<std::string_view, int> expected = {
      {"", 93},     {"ANONYMOUS", 93}, {"absent", 91}, {"few", 93},    {"good", 0},
      {"many", 93}, {"short", 93},     {"twice", 92},  {"unknown", 33}};
  EXPECT_EQ(codes, expected);
}

TEST_F(SecurityApis, FilterQuotasAsKafkaDoes) {
  using Values = std::vector<double>;
  ASSERT_EQ(AlterQuota({{"user", "alice"}}, "producer_byte_rate", 1), 0);
  ASSERT_EQ(AlterQuota({{"client-id", "app"}, {"user", "alice"}}, "consumer_byte_rate", 2), 0);
  ASSERT_EQ(AlterQuota({{"user", std::nullopt}}, "controller_mutation_rate", 3.5), 0);
  ASSERT_EQ(AlterQuota({{"ip", "2001:DB8:0:0:0:0:0:1"}}, "connection_creation_rate", 4), 0);
  ASSERT_EQ(AlterQuota({{"user", "bob"}}, "producer_byte_rate", 5, true), 0);

  EXPECT_EQ(Quotas({}, false), (Values{1, 2, 3.5, 4}));
  EXPECT_EQ(Quotas({}, true), Values{});
  EXPECT_EQ(Quotas({{"user", 0, "alice"}}, false), (Values{1, 2}));
  EXPECT_EQ(Quotas({{"user", 0, "alice"}}, true), Values{1});
  EXPECT_EQ(Quotas({{"user", 1, std::nullopt}}, true), Values{3.5});
  EXPECT_EQ(Quotas({{"user", 2, std::nullopt}}, true), (Values{1, 3.5}));
  EXPECT_EQ(Quotas({{"ip", 0, "2001:db8::0001"}}, true), Values{4});
  EXPECT_EQ(Quotas({{"ip", 2, std::nullopt}, {"user", 2, std::nullopt}}, false), Values{-42});
  EXPECT_EQ(Quotas({{"user", 0, std::nullopt}}, false), Values{-42});

  const AlterClientQuotasRequest remove{{{{{"user", "alice"}}, {{"producer_byte_rate", 0, true}}}}};
  const auto removed = Ask<AlterClientQuotasApi>("node-1", remove, 0);
  EXPECT_EQ(removed.response.entries.at(0).entity.at(0).entity_name, "alice");
  EXPECT_EQ(Quotas({{"user", 0, "alice"}}, false), Values{2});
}

TEST_F(SecurityApis, RefuseBadQuotas) {
  for (const QuotaEntities& entity :
       {QuotaEntities{}, QuotaEntities{{"planet", "mars"}}, QuotaEntities{{"user", ""}},
        QuotaEntities{{"user", "a"}, {"user", "b"}}, QuotaEntities{{"user", "a"}, {"ip", "::1"}},
        QuotaEntities{{"ip", "::1"}}}) {
    EXPECT_EQ(AlterQuota(entity, "producer_byte_rate", 1), 42);
  }
  EXPECT_EQ(AlterQuota({{"ip", "host.example"}}, "connection_creation_rate", 1), 42);
  EXPECT_EQ(AlterQuota({{"user", "a"}}, "connection_creation_rate", 1), 42);
  EXPECT_EQ(AlterQuota({{"user", "a"}}, "producer_byte_rate", 1.5), 42);
  EXPECT_EQ(AlterQuota({{"user", "a"}}, "request_percentage", 0), 42);
  const AlterClientQuotasRequest::Entry entry{{{"user", "a"}}, {{"producer_byte_rate", 1}}};
  EXPECT_EQ(CodesOf(Ask<AlterClientQuotasApi>("node-1", {{entry, entry}}).response.entries),
            Codes(2, 42));
  EXPECT_TRUE(image().security.quotas.empty());
}

}  // namespace
}  // namespace weir::kafka
