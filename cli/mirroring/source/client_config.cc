// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/source/client_config.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>

#include "cli/mirroring/source/properties.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/http/url.h"

namespace weir::cli {
namespace {

using Keys = std::initializer_list<const char*>;

constexpr std::string_view kLibrdkafkaLoginKeys[] = {"sasl.username", "sasl.password",
                                                     "sasl.oauthbearer.client.secret"};

// The first of the keys that has a value.
std::optional<std::string> ValueOf(const Properties& properties, Keys keys) {
  for (const char* key : keys) {
    const auto found = properties.find(key);
    if (found != properties.end() && !found->second.empty()) return found->second;
  }
  return std::nullopt;
}

std::optional<PemInput> PemOf(const Properties& properties, Keys keys) {
  for (const char* key : keys) {
    const auto value = ValueOf(properties, {key});
    // With "probe", librdkafka looks for the system's certificate authorities.
    if (!value || *value == "probe") continue;
    const bool is_path = std::string_view(key).ends_with(".location") && !value->contains("-----");
    return is_path ? PemInput{.origin = key, .path = *value}
                   : PemInput{.origin = key, .text = *value};
  }
  return std::nullopt;
}

void ReadTlsKeys(const Properties& properties, ClientConfig& config) {
  SourceSettings& settings = config.settings;
  settings.ca = PemOf(properties, {"ssl.truststore.certificates", "ssl.truststore.location",
                                   "ssl.ca.pem", "ssl.ca.location"});
  settings.certificate = PemOf(properties, {"ssl.keystore.certificate.chain", "ssl.certificate.pem",
                                            "ssl.certificate.location", "ssl.keystore.location"});
  settings.key = PemOf(properties, {"ssl.keystore.key", "ssl.key.pem", "ssl.key.location"});
  const auto algorithm = properties.find("ssl.endpoint.identification.algorithm");
  if ((algorithm != properties.end() && LowerCase(algorithm->second) != "https") ||
      ValueOf(properties, {"enable.ssl.certificate.verification"}) == "false") {
    config.warnings.emplace_back(
        "a mirror verifies the source's certificate and host name, although the file turns that "
        "off");
  }
}

Result<Properties> JaasOptionsOf(const Properties& properties) {
  const auto text = ValueOf(properties, {"sasl.jaas.config"});
  if (!text) return Properties();
  auto entry = ParseJaas(*text);
  if (!entry) return std::unexpected(entry.error());
  if (entry->options.contains("tokenauth")) {
    return Fail(Error::Kind::kInvalid,
                "a mirror cannot log in with a delegation token; give it a user of its own");
  }
  return std::move(entry->options);
}

// librdkafka has one list, and Java's login modules have an option for each.
std::optional<std::string> ExtensionsIn(const Properties& properties) {
  std::optional<std::string> list = ValueOf(properties, {"sasl.oauthbearer.extensions"});
  for (const auto& [key, value] : properties) {
    for (const std::string_view prefix : {"extension_", "oauth.sasl.extension."}) {
      if (!key.starts_with(prefix)) continue;
      list = (list ? *list + "," : "") + key.substr(prefix.size()) + "=" + value;
    }
  }
  return list;
}

Result<void> ReadSaslKeys(const Properties& properties, SourceSettings& settings) {
  auto all = JaasOptionsOf(properties);
  if (!all) return std::unexpected(all.error());
  // The client's own keys have dots, which those of Kafka's login modules do not.
  all->insert(properties.begin(), properties.end());
  // The default is that of Kafka's clients, and is refused later unless an option replaces it.
  settings.mechanism = ValueOf(*all, {"sasl.mechanism", "sasl.mechanisms"}).value_or("GSSAPI");
  if (LowerCase(*settings.mechanism) != "oauthbearer") {
    settings.user = ValueOf(*all, {"username", "sasl.username"});
    settings.password = ValueOf(*all, {"password", "sasl.password"});
    return {};
  }
  settings.user = ValueOf(*all, {"sasl.oauthbearer.client.credentials.client.id", "clientId",
                                 "sasl.oauthbearer.client.id", "oauth.client.id"});
  settings.password =
      ValueOf(*all, {"sasl.oauthbearer.client.credentials.client.secret", "clientSecret",
                     "sasl.oauthbearer.client.secret", "oauth.client.secret"});
  settings.token_url =
      ValueOf(*all, {"sasl.oauthbearer.token.endpoint.url", "oauth.token.endpoint.uri"});
  settings.token_scope = ValueOf(*all, {"sasl.oauthbearer.scope", "scope", "oauth.scope"});
  settings.sasl_extensions = ExtensionsIn(*all);
  settings.http_ca = PemOf(*all, {"https.ca.pem", "https.ca.location"});
  return {};
}

Result<void> ReadProtocolKeys(const Properties& properties, ClientConfig& config) {
  const auto given = ValueOf(properties, {"security.protocol"});
  if (!given) {
    if (!ValueOf(properties, {"sasl.jaas.config", "sasl.username", "sasl.mechanism",
                              "ssl.truststore.location", "ssl.ca.location"})) {
      return {};
    }
    return Fail(Error::Kind::kInvalid,
                "it has settings for SASL or TLS, but no security.protocol: add SASL_SSL, SSL or "
                "SASL_PLAINTEXT");
  }
  const std::string protocol = LowerCase(*given);
  constexpr std::string_view kProtocols[] = {"plaintext", "ssl", "sasl_plaintext", "sasl_ssl"};
  if (std::ranges::count(kProtocols, protocol) == 0) {
    return Fail(Error::Kind::kInvalid,
                "security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
  }
  config.settings.tls = protocol.ends_with("ssl");
  if (*config.settings.tls) ReadTlsKeys(properties, config);
  if (protocol.starts_with("sasl")) return ReadSaslKeys(properties, config.settings);
  config.settings.mechanism = "";
  return {};
}

// Takes "user:password@" out of the URL.
std::optional<std::string> TakeUserInfo(std::string& url) {
  const size_t scheme_end = url.find("://");
  const size_t at = url.rfind('@');
  if (scheme_end == std::string::npos || at == std::string::npos || at < scheme_end) {
    return std::nullopt;
  }
  const std::string encoded = url.substr(scheme_end + 3, at - scheme_end - 3);
  url.erase(scheme_end + 3, encoded.size() + 1);
  const auto decoded = http::SplitPath(encoded);
  return decoded && decoded->size() == 1 ? decoded->front() : encoded;
}

void ReadRegistryKeys(const Properties& properties, SourceSettings& settings) {
  const auto urls = ValueOf(properties, {"schema.registry.url"});
  if (!urls) return;
  settings.registry_url = flags::Unquoted(urls->substr(0, urls->find(',')));
  auto login = TakeUserInfo(*settings.registry_url);
  if (!login) {
    login = ValueOf(properties, {"basic.auth.user.info", "schema.registry.basic.auth.user.info"});
  }
  if (ValueOf(properties, {"basic.auth.credentials.source"}) == "SASL_INHERIT") {
    settings.registry_user = settings.user;
    settings.registry_password = settings.password;
  } else if (login && login->contains(':')) {
    settings.registry_user = login->substr(0, login->find(':'));
    settings.registry_password = login->substr(login->find(':') + 1);
  }
  const auto ca = PemOf(
      properties, {"schema.registry.ssl.truststore.certificates",
                   "schema.registry.ssl.truststore.location", "schema.registry.ssl.ca.location"});
  if (ca) settings.http_ca = ca;
}

// A provider's reference would be sent as the password.
void DropProvidedSecrets(ClientConfig& config) {
  for (auto* secret : {&config.settings.password, &config.settings.registry_password}) {
    if (!*secret || !(*secret)->contains("${")) continue;
    secret->reset();
    config.warnings.emplace_back("a password that comes from config.providers is not read");
  }
}

}  // namespace

Result<ClientConfig> ParseClientConfig(std::string_view text) {
  const auto properties = ParseProperties(text, kLibrdkafkaLoginKeys);
  if (!properties) return std::unexpected(properties.error());
  if (!ValueOf(*properties, {"bootstrap.servers", "metadata.broker.list", "security.protocol",
                             "sasl.jaas.config", "sasl.username", "schema.registry.url"})) {
    return Fail(Error::Kind::kInvalid,
                "it has neither bootstrap.servers nor security.protocol; give a Kafka client's "
                ".properties file");
  }
  ClientConfig config;
  config.settings.bootstrap_servers =
      ValueOf(*properties, {"bootstrap.servers", "metadata.broker.list"});
  RETURN_IF_ERROR(ReadProtocolKeys(*properties, config));
  ReadRegistryKeys(*properties, config.settings);
  if (properties->contains("config.providers")) DropProvidedSecrets(config);
  return config;
}

}  // namespace weir::cli
