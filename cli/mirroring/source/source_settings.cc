// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/source/source_settings.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/mirroring/source/pem_blocks.h"
#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/http/url.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

using admin::v1::MirrorSecrets;
using admin::v1::MirrorSource;

constexpr std::pair<MirrorSource::Mechanism, std::string_view> kSaslNames[] = {
    {MirrorSource::MECHANISM_PLAIN, "PLAIN"},
    {MirrorSource::MECHANISM_SCRAM_SHA_256, "SCRAM-SHA-256"},
    {MirrorSource::MECHANISM_SCRAM_SHA_512, "SCRAM-SHA-512"},
    {MirrorSource::MECHANISM_OAUTHBEARER, "OAUTHBEARER"}};
constexpr char kMechanismChoices[] = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER";

Result<MirrorSource::Mechanism> ParseMechanism(const std::string& text) {
  std::string name = LowerCase(text);
  std::ranges::replace(name, '_', '-');
  if (name.empty() || name == "none") return MirrorSource::MECHANISM_UNSPECIFIED;
  for (const auto& [mechanism, known] : kSaslNames) {
    if (LowerCase(known) == name) return mechanism;
  }
  return Fail(Error::Kind::kInvalid, "a mirror cannot log in with the mechanism " +
                                         flags::Printable(text) + "; use " + kMechanismChoices);
}

Result<void> ApplyServers(const SourceSettings& settings, MirrorSource& source) {
  if (!settings.bootstrap_servers) return {};
  if (settings.bootstrap_servers->contains('@')) {
    return Fail(Error::Kind::kInvalid,
                "write the source as HOST:PORT, and its login with --source-user and "
                "--source-password-file");
  }
  // Kafka's clients ignore a listener's name, as in SASL_SSL://host:9092.
  std::vector<std::string> items = flags::ItemsOf(*settings.bootstrap_servers);
  for (std::string& item : items) {
    const size_t scheme_end = item.find("://");
    if (scheme_end != std::string::npos && !item.starts_with("http")) item.erase(0, scheme_end + 3);
  }
  const auto servers = ParseEndpoints(Joined(items));
  if (!servers) {
    return Fail(Error::Kind::kInvalid,
                "write the source's Kafka listeners as HOST:PORT,..., as in kafka-1:9092, not " +
                    flags::Printable(*settings.bootstrap_servers));
  }
  source.mutable_bootstrap_servers()->Assign(servers->begin(), servers->end());
  return {};
}

Result<void> ReadPem(const std::optional<PemInput>& input,
                     Result<std::string> (*extract)(std::string_view), std::string& field) {
  if (!input) return {};
  const bool is_file = !input->path.empty();
  const auto text =
      is_file ? input::ReadFile(input->path, input::kPem) : Result<std::string>(input->text);
  if (!text) return std::unexpected(text.error().While(input->origin));
  auto blocks = extract(*text);
  if (!blocks) {
    const std::string what = input->origin + (is_file ? " " + input->path : "");
    return std::unexpected(blocks.error().While("cannot use " + what));
  }
  field = *std::move(blocks);
  return {};
}

Result<void> ApplyTls(const SourceSettings& settings, MirrorSource& source,
                      MirrorSecrets& secrets) {
  source.set_tls(settings.tls.value_or(source.tls()));
  if (!source.tls()) {
    source.clear_ca_pem();
    source.clear_certificate_pem();
    return {};
  }
  auto read = ReadPem(settings.ca, CertificatesIn, *source.mutable_ca_pem());
  if (read) read = ReadPem(settings.certificate, CertificatesIn, *source.mutable_certificate_pem());
  if (!read) return read;
  if (settings.key && source.certificate_pem().empty()) {
    return Fail(Error::Kind::kInvalid, settings.key->origin + " needs --source-cert FILE");
  }
  if (settings.key) return ReadPem(settings.key, PrivateKeyIn, *secrets.mutable_private_key());
  read = ReadPem(settings.certificate, PrivateKeyIn, *secrets.mutable_private_key());
  if (!read && read.error().message.ends_with("as PEM")) {
    read.error().message += "; give the key with --source-key FILE";
  }
  return read;
}

void AssignIfGiven(const std::optional<std::string>& value, std::string* field) {
  if (value) *field = *value;
}

Result<void> ApplyLogin(const SourceSettings& settings, MirrorSource& source,
                        MirrorSecrets& secrets) {
  if (settings.mechanism) {
    const auto mechanism = ParseMechanism(*settings.mechanism);
    if (!mechanism) return std::unexpected(mechanism.error());
    source.set_mechanism(*mechanism);
  }
  if (source.mechanism() != MirrorSource::MECHANISM_OAUTHBEARER) {
    source.clear_token_url();
    source.clear_token_scope();
    source.clear_sasl_extensions();
  }
  if (source.mechanism() == MirrorSource::MECHANISM_UNSPECIFIED) {
    source.clear_user();
    if (settings.mechanism || (!settings.user && !settings.password)) return {};
    return Fail(Error::Kind::kInvalid,
                std::string("a login needs --source-mechanism with ") + kMechanismChoices);
  }
  AssignIfGiven(settings.user, source.mutable_user());
  AssignIfGiven(settings.password, secrets.mutable_password());
  AssignIfGiven(settings.token_url, source.mutable_token_url());
  AssignIfGiven(settings.token_scope, source.mutable_token_scope());
  AssignIfGiven(settings.sasl_extensions, source.mutable_sasl_extensions());
  const bool has_own_token =
      source.mechanism() == MirrorSource::MECHANISM_OAUTHBEARER && source.token_url().empty();
  if (has_own_token || !source.user().empty()) return {};
  return Fail(Error::Kind::kInvalid, SaslNameOf(source.mechanism()) + " needs --source-user NAME");
}

Result<void> ApplyRegistry(const SourceSettings& settings, MirrorSource& source,
                           MirrorSecrets& secrets) {
  AssignIfGiven(settings.registry_url, source.mutable_schema_registry_url());
  if (source.schema_registry_url().empty()) {
    source.clear_schema_registry_user();
    if (settings.registry_url || (!settings.registry_user && !settings.registry_password))
      return {};
    return Fail(Error::Kind::kInvalid, "a login at the registry needs --source-registry URL");
  }
  AssignIfGiven(settings.registry_user, source.mutable_schema_registry_user());
  AssignIfGiven(settings.registry_password, secrets.mutable_schema_registry_password());
  return {};
}

// The message leaves the URL out, because it may hold a password.
Result<void> CheckUrl(const std::string& url, const std::string& what) {
  const auto parts = http::ParseUrl(url);
  if (url.empty() || (parts && parts->is_http())) return {};
  return Fail(Error::Kind::kInvalid, "write the URL of " + what +
                                         " as https://HOST[:PORT][/PATH] or with http://, and "
                                         "without a login");
}

}  // namespace

void SourceSettings::FillFrom(const SourceSettings& other) {
  const auto fill = [&](auto... members) {
    ((this->*members = this->*members ? this->*members : other.*members), ...);
  };
  using S = SourceSettings;
  // A key belongs to its certificate.
  if (!certificate) fill(&S::certificate, &S::key);
  fill(&S::bootstrap_servers, &S::tls, &S::ca, &S::mechanism, &S::user, &S::password, &S::token_url,
       &S::token_scope, &S::sasl_extensions, &S::registry_url, &S::registry_user,
       &S::registry_password, &S::http_ca);
}

Result<void> ApplySettings(const SourceSettings& settings, MirrorSource& source,
                           MirrorSecrets& secrets) {
  auto applied = ApplyServers(settings, source);
  if (applied) applied = ApplyTls(settings, source, secrets);
  if (applied) applied = ApplyLogin(settings, source, secrets);
  if (applied) applied = ApplyRegistry(settings, source, secrets);
  if (applied) applied = CheckUrl(source.token_url(), "the token endpoint");
  if (applied) applied = CheckUrl(source.schema_registry_url(), "the schema registry");
  if (!applied) return applied;
  if (source.token_url().empty() && source.schema_registry_url().empty()) {
    source.clear_http_ca_pem();
    return {};
  }
  return ReadPem(settings.http_ca, CertificatesIn, *source.mutable_http_ca_pem());
}

std::string SaslNameOf(MirrorSource::Mechanism mechanism) {
  for (const auto& [known, name] : kSaslNames) {
    if (known == mechanism) return std::string(name);
  }
  return "";
}

}  // namespace weir::cli
