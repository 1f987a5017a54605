// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/source/client_config.h"

#include <gtest/gtest.h>

#include "cli/mirroring/source/pem_blocks.h"
#include "cli/mirroring/source/properties.h"

namespace weir::cli {
namespace {

using admin::v1::MirrorSecrets;
using admin::v1::MirrorSource;

constexpr char kCertificate[] = "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n";
constexpr char kKey[] = "-----BEGIN PRIVATE KEY-----\nREVG\n-----END PRIVATE KEY-----\n";

struct Configured {
  MirrorSource source;
  MirrorSecrets secrets;
  std::string error;
};

Configured Configure(std::string_view file, SourceSettings options = {}, MirrorSource before = {}) {
  Configured result{.source = std::move(before)};
  const auto config = ParseClientConfig(file);
  if (!config) return {.error = config.error().message};
  options.FillFrom(config->settings);
  const auto applied = ApplySettings(options, result.source, result.secrets);
  if (!applied) result.error = applied.error().message;
  return result;
}

TEST(Properties, FollowJavasSyntax) {
  const auto read = ParseProperties(
      "# a comment is not continued \\\n"
      "a = 1 \n  ! b=2\nc:x\\\n    y\\\\\nd e\\=\\tf\ng\\ h=\\u00e9\\ud83d\\ude00\ni\na=3\\");
  EXPECT_EQ(*read,
            (Properties{{"a", "3"}, {"c", "xy\\"}, {"d", "e=\tf"}, {"g h", "é😀"}, {"i", ""}}));
}

TEST(Properties, NameTheLineOfABadEscape) {
  EXPECT_TRUE(ParseProperties("a=1\nb=C:\\users").error().message.starts_with("line 2 "));
  EXPECT_FALSE(ParseProperties("a=\\ud83d"));
}

TEST(Jaas, TakesBothQuotesAndBareValues) {
  const auto entry = ParseJaas(R"(a.Module required a="x\"; y" b = 'z'c=true;)");
  EXPECT_EQ(entry->login_module, "a.Module");
  EXPECT_EQ(entry->options, (Properties{{"a", "x\"; y"}, {"b", "z"}, {"c", "true"}}));
  for (const char* text : {"", "M a=\"1\";", "M required a=\"hunter2", "M required hunter2;"}) {
    EXPECT_FALSE(ParseJaas(text).error().message.contains("hunter2")) << text;
  }
}

TEST(ClientConfig, ReadsAJavaClientsFile) {
  const Configured read = Configure(
      "bootstrap.servers=SASL_SSL://a:9092, b:9092\nacks=all\nsecurity.protocol=SASL_SSL\n"
      "sasl.mechanism=SCRAM-SHA-512\n"
      "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\ \n"
      "  username=\"alice\" \\\n  password=\"p=;#\";\n"
      "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- \\\n QU \\\n JD \\\n"
      " -----END CERTIFICATE-----\n"
      "schema.registry.url=https://r:8081,https://s:8081\nbasic.auth.user.info=key:se:cret\n");
  ASSERT_EQ(read.error, "");
  ASSERT_EQ(read.source.bootstrap_servers_size(), 2);
  EXPECT_EQ(read.source.bootstrap_servers(0), "a:9092");
  EXPECT_TRUE(read.source.tls());
  EXPECT_EQ(read.source.ca_pem(), kCertificate);
  EXPECT_EQ(read.source.mechanism(), MirrorSource::MECHANISM_SCRAM_SHA_512);
  EXPECT_EQ(read.source.user(), "alice");
  EXPECT_EQ(read.secrets.password(), "p=;#");
  EXPECT_EQ(read.source.schema_registry_url(), "https://r:8081");
  EXPECT_EQ(read.source.schema_registry_user(), "key");
  EXPECT_EQ(read.secrets.schema_registry_password(), "se:cret");
}

TEST(ClientConfig, KeepsTheBackslashesOfLibrdkafkasPassword) {
  const Configured read = Configure(
      "metadata.broker.list=a:1\nsecurity.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\n"
      "sasl.password=a\\ub\\\nsasl.username=bob\n");
  EXPECT_FALSE(read.source.tls());
  EXPECT_EQ(read.source.user(), "bob");
  EXPECT_EQ(read.secrets.password(), "a\\ub\\");
}

TEST(ClientConfig, ReadsAnOauthClient) {
  const Configured read = Configure(
      "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n"
      "sasl.oauthbearer.token.endpoint.url=https://idp/token\n"
      "sasl.jaas.config=M required clientId='id' clientSecret='secret' scope='kafka';");
  EXPECT_EQ(read.source.user(), "id");
  EXPECT_EQ(read.secrets.password(), "secret");
  EXPECT_EQ(read.source.token_url(), "https://idp/token");
  EXPECT_EQ(read.source.token_scope(), "kafka");
}

TEST(ClientConfig, KeepsSecretsOutOfWhatAMirrorShows) {
  const Configured read =
      Configure("security.protocol=SSL\nschema.registry.url=https://key:hunter%402@r/path",
                {.certificate = PemInput{.origin = "--source-cert",
                                         .text = std::string(kKey) + kCertificate}});
  EXPECT_EQ(read.source.certificate_pem(), kCertificate);
  EXPECT_EQ(read.secrets.private_key(), kKey);
  EXPECT_EQ(read.source.schema_registry_url(), "https://r/path");
  EXPECT_EQ(read.secrets.schema_registry_password(), "hunter@2");
  for (const SourceSettings& options : {SourceSettings{.bootstrap_servers = "a:hunter2@b:1"},
                                        SourceSettings{.registry_url = "http://a:hunter2@b"}}) {
    const std::string error = Configure("bootstrap.servers=a:1", options).error;
    EXPECT_TRUE(error.contains("login")) << error;
    EXPECT_FALSE(error.contains("hunter2"));
  }
}

TEST(ClientConfig, YieldsToOptions) {
  const std::string file = "security.protocol=SSL\nssl.truststore.location=/missing.jks";
  EXPECT_TRUE(Configure(file).error.starts_with("ssl.truststore.location: cannot read"));
  const PemInput ca{.origin = "--source-ca", .text = kCertificate};
  EXPECT_EQ(Configure(file, {.ca = ca}).source.ca_pem(), kCertificate);
}

TEST(ClientConfig, ChangesOnlyWhatItMentions) {
  MirrorSource before;
  before.set_tls(true);
  before.set_ca_pem(kCertificate);
  before.set_mechanism(MirrorSource::MECHANISM_PLAIN);
  before.set_user("alice");
  const MirrorSource moved = Configure("bootstrap.servers=b:1", {}, before).source;
  EXPECT_EQ(moved.ca_pem(), kCertificate);
  EXPECT_EQ(moved.user(), "alice");
  EXPECT_EQ(Configure("security.protocol=PLAINTEXT", {}, before).source.ByteSizeLong(), 0U);
}

TEST(ClientConfig, SaysWhatAMirrorCannotDo) {
  const std::pair<const char*, const char*> cases[] = {
      {"{\"a\": 1}", "neither bootstrap.servers"},
      {"security.protocol=TLS", "must be PLAINTEXT"},
      {"sasl.username=a", "no security.protocol"},
      {"security.protocol=SASL_SSL", "mechanism 'GSSAPI'"},
      {"security.protocol=SASL_SSL\nsasl.mechanism=PLAIN", "needs --source-user"},
      {"security.protocol=SASL_SSL\nsasl.jaas.config=M required tokenauth=true;", "delegation"},
      {"bootstrap.servers=kafka", "HOST:PORT"}};
  for (const auto& [file, expected] : cases) {
    EXPECT_TRUE(Configure(file).error.contains(expected)) << file << ": " << Configure(file).error;
  }
}

TEST(ClientConfig, WarnsOfWhatItDoesNotFollow) {
  const auto config = ParseClientConfig(
      "security.protocol=SASL_SSL\nssl.endpoint.identification.algorithm=\nconfig.providers=env\n"
      "sasl.jaas.config=M required username=\"a\" password=\"${env:PASSWORD}\";");
  EXPECT_EQ(config->warnings.size(), 2U);
  EXPECT_FALSE(config->settings.password);
}

TEST(PemBlocks, SayHowToConvertAKeyStoreAndAnEncryptedKey) {
  EXPECT_TRUE(CertificatesIn("\xFE\xED\xFE\xED").error().message.contains("keytool"));
  const auto encrypted = PrivateKeyIn("-----BEGIN ENCRYPTED PRIVATE KEY-----");
  EXPECT_TRUE(encrypted.error().message.contains("openssl pkey"));
}

TEST(PemBlocks, NeverTakeAKeyForPartOfACertificateThatIsCutShort) {
  const std::string text = std::string("-----BEGIN CERTIFICATE-----\nQQ\n") + kKey + kCertificate;
  EXPECT_EQ(*CertificatesIn(text), kCertificate);
}

}  // namespace
}  // namespace weir::cli
