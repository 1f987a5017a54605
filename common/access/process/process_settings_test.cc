// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/process_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::access {
namespace {

using security::Protocol;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Result<ProcessSettings> Parse(const FlagValues& flags, const std::string& host = "0.0.0.0") {
  ProcessDescription node{.id = 3};
  for (const char* name : {"kafka", "SASL_PLAINTEXT", "client", "internal", "http"}) {
    node.listeners.push_back({name, host + ":1"});
  }
  return ParseProcessSettings(node, flags);
}

FlagValues WithCertificate(FlagValues flags) {
  flags.insert({{"tls_cert", "node-3.crt"}, {"tls_key", "node-3.key"}, {"tls_ca", "ca"}});
  return flags;
}

TEST(ProcessSettings, SecureNothingByDefault) {
  const auto settings = Parse({});
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->security.tls.internal_mode, security::InternalTls::kOff);
  EXPECT_EQ(settings->security.ProtocolOf("kafka"), Protocol::kPlaintext);
  EXPECT_EQ(settings->security.ProtocolOf("SASL_PLAINTEXT"), Protocol::kSaslPlaintext);
  EXPECT_EQ(settings->audit.events, AuditEvents());
}

TEST(ProcessSettings, ListTheNamesThatBrowsersMayUse) {
  const ProcessDescription node{.listeners = {{"http", "Bound.Example:1"}, {"console", ""}},
                                .other_endpoints = {"Node-1.Example.:9292", "", "machine"}};
  const auto settings = ParseProcessSettings(node, {{"http_host_names", "Alias.Example, machine"}});
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_THAT(settings->security.host_names,
              ElementsAre("alias.example", "machine", "bound.example", "node-1.example"));
  for (const char* wrong : {"https://a.example", "a.example:8081", "*.example", "a.example/b"}) {
    EXPECT_FALSE(Parse({{"http_host_names", wrong}})) << wrong;
  }
}

TEST(ProcessSettings, GiveEachLoginMethodAPrefixOfItsOwn) {
  const auto settings = Parse({{"principal_prefixes", "oauth=idp/, Certificate=tls/"}});
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->security.authentication.oauth.principal_prefix, "idp/");
  EXPECT_EQ(settings->security.authentication.certificate_prefix, "tls/");
  for (const char* wrong : {"oauth", "oauth=", "ldap=a/", "oauth=a,kerberos=ab"}) {
    EXPECT_FALSE(Parse({{"principal_prefixes", wrong}})) << wrong;
  }
}

TEST(ProcessSettings, SetClientAuthForEachListener) {
  FlagValues flags = WithCertificate(
      {{"listener_security", "kafka=SASL_SSL,client=SASL_SSL"}, {"tls_client_auth", "required"}});
  EXPECT_THAT(ListenersExemptFromClientAuth(*Parse(flags)), ElementsAre("kafka"));
  flags["tls_client_auth"] = "required,kafka=required,client=none";
  EXPECT_THAT(ListenersExemptFromClientAuth(*Parse(flags)), IsEmpty());
  EXPECT_EQ(Parse(flags)->security.tls.ClientAuthOf("client"), security::ClientAuth::kNone);
  flags["tls_client_auth"] = "http=required";
  EXPECT_THAT(Parse(flags).error().message,
              HasSubstr("is not a listener of this process with SSL"));
}

TEST(ProcessSettings, ACertificateTurnsMutualTlsOn) {
  const auto settings = Parse(WithCertificate({}));
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->security.tls.internal_mode, security::InternalTls::kRequire);
  EXPECT_EQ(settings->security.tls.internal.key, "node-3.key");
}

TEST(ProcessSettings, TakeValuesAsPeopleTypeThem) {
  const auto settings =
      Parse(WithCertificate({{"listener_security", "kafka:sasl_ssl, client = SSL,"},
                             {"authorization", "Enforce"},
                             {"super_users", "User:CN=a,O=b; Group:ops;"},
                             {"sasl_mechanisms", "scram-sha-512, plain"},
                             {"audit_log", "stderr"}}));
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->security.ProtocolOf("kafka"), Protocol::kSaslSsl);
  EXPECT_EQ(settings->security.ProtocolOf("client"), Protocol::kSsl);
  EXPECT_THAT(settings->security.authorization.super_users,
              ElementsAre("User:CN=a,O=b", "Group:ops"));
  EXPECT_THAT(settings->security.authentication.mechanisms, ElementsAre("SCRAM-SHA-512", "PLAIN"));
  EXPECT_EQ(settings->audit.events, (AuditEvents{true, true, true, false}));
}

TEST(ProcessSettings, TheConsoleIsAsSecureAsTheClientListenerUnlessItIsNamed) {
  const ProcessDescription node{
      .listeners = {{"client", "127.0.0.1:1"},
                    {.name = "console", .bound = "0.0.0.0:2", .protocol_from = "client"}}};
  auto parse = [&](const std::string& protocols) {
    return ParseProcessSettings(node, WithCertificate({{"listener_security", protocols},
                                                       {"migrating_listeners", "client"}}))
        .value();
  };
  EXPECT_EQ(parse("client=SASL_SSL").security.ProtocolOf("console"), Protocol::kSaslSsl);
  EXPECT_THAT(ExposedListeners(parse("client=SASL_SSL")), IsEmpty());
  EXPECT_THAT(ExposedListeners(parse("client=SASL_SSL,console=SSL")), ElementsAre("console"));
}

TEST(ProcessSettings, AMistakeSaysWhatToChange) {
  const std::vector<std::pair<FlagValues, std::string>> mistakes = {
      {{{"tls_cert", "a"}}, "--tls_key go together"},
      {{{"tls_cert", "a"}, {"tls_key", "b"}}, "give all three"},
      {{{"internal_tls", "accept"}}, "--internal_tls needs --tls_cert"},
      {{{"internal_tls", "true"}}, "off, accept, connect, require"},
      {{{"tls_client_auth", "required"}}, "--client_tls_ca"},
      {{{"listener_security", "kafka=SSL"}}, "the listener kafka uses TLS"},
      {{{"listener_security", "kafak=SASL_PLAINTEXT"}}, "kafka, SASL_PLAINTEXT, client, http"},
      {{{"listener_security", "internal=SSL"}}, "--internal_tls secures"},
      {{{"listener_security", "SASL_SSL"}}, "NAME=PROTOCOL"},
      {{{"listener_security", "kafka=TLS"}}, "PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL"},
      {{{"listener_security", "SASL_PLAINTEXT=PLAINTEXT"}}, "contradicts"},
      {{{"migrating_listeners", "kafka"}}, "client, http"},
      {{{"authorization", "enforce"}}, "--super_users=User:admin"},
      {{{"super_users", "admin"}}, "User:admin;User:backup"},
      {{{"super_users", "User:a,User:b"}}, "with semicolons"},
      {{{"super_users", "User:admin,backup"}}, "looks like a list"},
      {{{"super_users", "User:CN=a, O=b"}}, "matches no certificate"},
      {{{"super_users", "User:*"}}, "not one principal"},
      {{{"oauth_jwks_url", "https://me:secret@issuer.example/keys"}}, "must not contain a user"},
      {{{"oauth_issuer", "https://issuer.example"}}, "--oauth_jwks_url"},
      {{{"sasl_session_max_s", "-1"}}, "from 0 to"},
      {{{"audit_topic", "__consumer_offsets"}}, "ordinary topic"},
      {{{"audit_events", "all"}}, "logins, denials, changes, grants"},
  };
  for (const auto& [flags, advice] : mistakes) {
    const auto settings = Parse(flags);
    ASSERT_FALSE(settings) << advice;
    EXPECT_THAT(settings.error().message, HasSubstr(advice));
    EXPECT_THAT(settings.error().message, testing::Not(HasSubstr(":secret")));
  }
}

TEST(ExposedListeners, AreThoseThatOtherMachinesUseWithoutAuthentication) {
  EXPECT_THAT(ExposedListeners(*Parse({})), ElementsAre("kafka", "client", "internal", "http"));
  for (const char* host : {"127.0.0.1", "127.0.3.4", "localhost", "[::1]"}) {
    EXPECT_THAT(ExposedListeners(*Parse({}, host)), IsEmpty()) << host;
  }
  EXPECT_THAT(ExposedListeners(*Parse({}, "127.example.org")), testing::SizeIs(4));

  FlagValues flags = WithCertificate({{"listener_security", "kafka=SSL,client=SASL_SSL,http=SSL"}});
  EXPECT_THAT(ExposedListeners(*Parse(flags)), ElementsAre("kafka", "http"));
  flags["tls_client_auth"] = "required";
  EXPECT_THAT(ExposedListeners(*Parse(flags)), IsEmpty());
  flags.insert({{"internal_tls", "connect"}, {"migrating_listeners", "client"}});
  EXPECT_THAT(ExposedListeners(*Parse(flags)), ElementsAre("client", "internal"));
}

}  // namespace
}  // namespace weir::access
