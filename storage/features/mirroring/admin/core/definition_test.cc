// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/core/definition.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/security/admin/redaction.h"

namespace weir::mirror {
namespace {

const std::string kBroker = "bootstrap_servers: 'a:9092' ";
const std::string kCertificate =
    R"('-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n' )";
const std::string kKey = R"('-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n' )";
const std::string kScram = "mechanism: MECHANISM_SCRAM_SHA_512 user: 'u' ";
const std::string kRegistry = "schema_registry_url: 'https://r' schema_registry_user: 'ru' ";

// All three are in Protobuf's text format.
Definition Given(const std::string& source, const std::string& secrets = "",
                 const std::string& options = "") {
  Definition definition;
  using google::protobuf::TextFormat;
  EXPECT_TRUE(TextFormat::ParseFromString("source {" + source + "} " + options, &definition.spec));
  EXPECT_TRUE(TextFormat::ParseFromString(secrets, &definition.secrets));
  return definition;
}

void ExpectRefusal(const Answer<Definition>& result, const std::string& words) {
  ASSERT_FALSE(result) << words;
  EXPECT_EQ(result.error().code, ErrorCode::kInvalidRequest);
  EXPECT_TRUE(result.error().message.contains(words)) << result.error();
  EXPECT_FALSE(result.error().message.contains("hunter2")) << result.error();
}

TEST(Definition, AcceptsAddressesAsPeoplePasteThem) {
  const auto valid = ValidDefinition(Given(
      R"(bootstrap_servers: [' a:9092, b:9093\r\n', '"PLAINTEXT://a:9092/"', '[::1]:1', ''])"));
  ASSERT_TRUE(valid) << valid.error();
  const auto& servers = valid->spec.source().bootstrap_servers();
  EXPECT_EQ(std::vector<std::string>(servers.begin(), servers.end()),
            (std::vector<std::string>{"a:9092", "b:9093", "[::1]:1"}));
  EXPECT_FALSE(valid->spec.source().tls());
}

TEST(Definition, TakesTlsFromTheListenersProtocol) {
  const auto valid =
      ValidDefinition(Given("bootstrap_servers: 'SASL_SSL://a:9092' " + kScram, "password: 'p'"));
  ASSERT_TRUE(valid) << valid.error();
  EXPECT_TRUE(valid->spec.source().tls());
}

TEST(Definition, SaysWhatAnAddressShouldBe) {
  const std::pair<std::string, std::string> cases[] = {
      {"''", "1 to 100 addresses"},
      {"'kafka'", "needs a port"},
      {"'kafka:0'", "needs a port"},
      {"'kafka:65536'", "must look like"},
      {"'::1:9092'", "must look like"},
      {"'kafka:9092/path'", "must look like"},
      {"'ka!fka:9092'", "must look like"},
      {"'u:hunter2@kafka:9092'", "give credentials as"},
      {"'https://kafka:9092'", "may begin only with"},
      {"'SSL://a:1,PLAINTEXT://b:1'", "one protocol"},
      {"'PLAINTEXT://a:1' tls: true", "but tls is set"},
      {"'SASL_SSL://a:1'", "give a mechanism"},
      {"'SSL://a:1' " + kScram, "without SASL"}};
  for (const auto& [servers, words] : cases) {
    ExpectRefusal(ValidDefinition(Given("bootstrap_servers: " + servers)), words);
  }
  std::string many;
  for (int port = 1; port <= 101; ++port) many += "a:" + std::to_string(port) + ",";
  ExpectRefusal(ValidDefinition(Given("bootstrap_servers: '" + many + "'")), "1 to 100");
}

TEST(Definition, StoresPemWithPlainLineEnds) {
  for (const std::string end : {R"(\r\n)", R"(\\n)"}) {
    const std::string pem = " -----BEGIN CERTIFICATE-----" + end + "QUJD" + end +
                            "-----END CERTIFICATE-----" + end + end;
    const auto valid = ValidDefinition(Given(kBroker + "tls: true ca_pem: '" + pem + "'"));
    ASSERT_TRUE(valid) << valid.error();
    EXPECT_EQ(valid->spec.source().ca_pem(),
              Given("ca_pem: " + kCertificate).spec.source().ca_pem());
  }
}

TEST(Definition, RefusesCredentialsThatAreMissingUnusedOrMisplaced) {
  const std::string oauth = "mechanism: MECHANISM_OAUTHBEARER ";
  const std::string password = "password: 'hunter2'";
  const std::string client = "tls: true certificate_pem: " + kCertificate;
  const std::string cases[][3] = {
      {kScram, "", "needs a user and a password"},
      {"", password, "needs a mechanism"},
      {"mechanism: 9", "", "must be PLAIN"},
      {kScram, R"(password: 'hunter2\n')", "one line"},
      {kScram + "token_url: 'https://t'", password, "needs the mechanism OAUTHBEARER"},
      {oauth + "user: 'u'", password, "only a token"},
      {oauth + "sasl_extensions: 'a=1,b'", password, "must look like logicalCluster"},
      {oauth + "sasl_extensions: 'auth=x'", password, "must look like logicalCluster"},
      {oauth + "token_scope: 's'", password, "needs token_url"},
      {oauth + "token_url: 'https://u:hunter2@t'", password, "must not contain credentials"},
      {oauth + "token_url: 'https://t?client_Secret=hunter2'", "", "must not contain credentials"},
      {"schema_registry_url: 'registry:8081'", "", "must be one URL"},
      {"schema_registry_url: 'http://r?key=hunter2'", "", "must be one URL"},
      {kRegistry, "", "needs both schema_registry_user"},
      {"", "schema_registry_password: 'hunter2'", "needs both schema_registry_user"},
      {"schema_registry_user: 'u'", "", "needs schema_registry_url"},
      {"ca_pem: " + kCertificate, "", "only with tls"},
      {"http_ca_pem: " + kCertificate, "", "belong in ca_pem"},
      {"tls: true ca_pem: '/etc/ca.pem'", "", "must be PEM text"},
      {client + kKey, "", "contains a private key"},
      {client, "", "needs both certificate_pem"},
      {"tls: true", "private_key: " + kKey, "needs both certificate_pem"},
      {client, "private_key: 'hunter2'", "must be PEM text"},
      {client, R"(private_key: '-----BEGIN ENCRYPTED PRIVATE KEY-----\nhunter2')", "decrypt"}};
  for (const auto& [source, secrets, words] : cases) {
    ExpectRefusal(ValidDefinition(Given(kBroker + source, secrets)), words);
  }
  EXPECT_TRUE(ValidDefinition(Given(kBroker + oauth, password)));
  EXPECT_TRUE(
      ValidDefinition(Given(kBroker + oauth + "user: 'u' token_url: 'https://t/a?p=b'", password)));
}

TEST(Definition, BoundsFiltersAndOptions) {
  const std::pair<std::string, std::string> cases[] = {
      {"topics: ''", "1 to 255"},
      {"topics: '.*'", "no regular expression"},
      {"excluded_topics: 'a,b'", "no list"},
      {"groups: '" + std::string(256, 'g') + "'", "1 to 255"},
      {"bytes_per_second: 1023", "1024 or more"},
      {"bytes_per_second: -1", "1024 or more"},
      {"replication_factor: 33", "1 to 32"},
      {"sync_interval_ms: 99", "100 to 3600000"}};
  for (const auto& [options, words] : cases) {
    ExpectRefusal(ValidDefinition(Given(kBroker, "", options)), words);
  }
  Definition many = Given(kBroker, "", "groups: 'any group, even this'");
  for (int i = 0; i < kFiltersMax; ++i) many.spec.add_topics("orders.*");
  EXPECT_TRUE(ValidDefinition(many));
  many.spec.add_topics("more");
  ExpectRefusal(ValidDefinition(many), "more than 1000");
}

class DefinitionUpdate : public testing::Test {
 protected:
  Answer<Definition> Update(const std::string& source, const std::string& secrets = "") const {
    const Definition given = Given(source, secrets, "topics: 'new'");
    return UpdatedDefinition(stored_, given.spec, given.secrets);
  }

  const std::string tls_ = "tls: true certificate_pem: " + kCertificate;
  const std::string rest_ = tls_ + kScram + kRegistry;
  const Definition stored_ =
      Given("bootstrap_servers: ['a:9092', 'b:9092'] " + rest_,
            "password: 'hunter2' schema_registry_password: 'r' private_key: " + kKey);
};

TEST_F(DefinitionUpdate, KeepsTheSecretsOfAnUnchangedSource) {
  const auto same = Update("bootstrap_servers: 'SASL_SSL://a:9092, b:9092' " + rest_);
  ASSERT_TRUE(same) << same.error();
  EXPECT_EQ(same->secrets.DebugString(), stored_.secrets.DebugString());
  EXPECT_TRUE(HasSameLogin(stored_, *same));
  const auto fewer = Update(kBroker + rest_);
  ASSERT_TRUE(fewer) << fewer.error();
  EXPECT_EQ(fewer->secrets.password(), "hunter2");
  EXPECT_FALSE(HasSameLogin(stored_, *fewer));
}

TEST_F(DefinitionUpdate, ReplacesOneSecretWithoutASpec) {
  const auto updated = UpdatedDefinition(stored_, {}, Given("", "password: 'new'").secrets);
  ASSERT_TRUE(updated) << updated.error();
  EXPECT_EQ(updated->secrets.password(), "new");
  EXPECT_EQ(updated->secrets.private_key(), stored_.secrets.private_key());
  EXPECT_FALSE(HasSameLogin(stored_, *updated));
}

TEST_F(DefinitionUpdate, SendsNoStoredSecretToANewPlace) {
  const std::string moved = "bootstrap_servers: 'a:9092,c:9092' " + rest_;
  ExpectRefusal(Update(moved), "give password again");
  ExpectRefusal(Update(moved, "password: 'p'"), "give private_key again");
  EXPECT_TRUE(Update(moved, "password: 'p' private_key: " + kKey));
  ExpectRefusal(Update(kBroker + kScram), "give password again");
  ExpectRefusal(Update(kBroker + rest_ + "ca_pem: " + kCertificate), "give password again");
  ExpectRefusal(Update(kBroker + tls_ + "mechanism: MECHANISM_PLAIN user: 'u'"),
                "give password again");
  ExpectRefusal(Update(kBroker + tls_ + kScram +
                       "schema_registry_url: 'http://r' schema_registry_user: 'ru'"),
                "give schema_registry_password again");
  ExpectRefusal(Update(kBroker + rest_ + "http_ca_pem: " + kCertificate),
                "give schema_registry_password again");

  const std::string oauth = kBroker + "mechanism: MECHANISM_OAUTHBEARER user: 'u' token_url: ";
  ExpectRefusal(UpdatedDefinition(Given(oauth + "'https://t'", "password: 'hunter2'"),
                                  Given(oauth + "'https://other'").spec, {}),
                "give password again");
}

TEST_F(DefinitionUpdate, BeginsToCopyRolesAndQuotasOnlyWhenToldTo) {
  admin::v1::MirrorSpec old = stored_.spec;
  old.set_predates_roles_and_quotas(true);
  ExpectRefusal(ValidDefinition({old, stored_.secrets}), "only an upgrade");
  ExpectRefusal(UpdatedDefinition(stored_, old, {}), "only an upgrade");
  const auto predates_after = [&](const std::optional<admin::v1::MirrorSpec>& spec) {
    return UpdatedDefinition({old, stored_.secrets}, spec, {})->spec.predates_roles_and_quotas();
  };
  EXPECT_TRUE(predates_after({}));
  EXPECT_TRUE(predates_after(old));
  admin::v1::MirrorSpec spec = stored_.spec;
  EXPECT_TRUE(predates_after(spec));
  spec.set_predates_roles_and_quotas(false);
  EXPECT_FALSE(predates_after(spec));
}

TEST_F(DefinitionUpdate, DropsSecretsThatAreNoLongerUsed) {
  const auto updated = Update("bootstrap_servers: 'c:9092'");
  ASSERT_TRUE(updated) << updated.error();
  EXPECT_EQ(updated->secrets.ByteSizeLong(), 0U);
}

TEST(MirrorSecrets, AreAllRedacted) {
  admin::v1::CreateMirrorRequest request;
  admin::v1::MirrorSecrets& secrets = *request.mutable_secrets();
  for (int i = 0; i < secrets.GetDescriptor()->field_count(); ++i) {
    secrets.GetReflection()->SetString(&secrets, secrets.GetDescriptor()->field(i), "hunter2");
  }
  security::Redact(request);
  EXPECT_EQ(request.secrets().DebugString(), "");
}

}  // namespace
}  // namespace weir::mirror
