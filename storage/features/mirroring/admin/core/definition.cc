// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/core/definition.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "storage/features/mirroring/admin/core/source_fields.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorSecrets;
using admin::v1::MirrorSource;
using admin::v1::MirrorSpec;

constexpr size_t kFilterBytesMax = 255;
constexpr size_t kNameBytesMax = 1 << 10;
// A token may be long.
constexpr size_t kPasswordBytesMax = 16 << 10;
constexpr size_t kSpecBytesMax = 256 << 10;

Answer<void> FirstError(std::initializer_list<Answer<void>> results) {
  const auto failed = std::ranges::find_if(results, [](const Answer<void>& each) { return !each; });
  return failed == results.end() ? Answer<void>() : *failed;
}

Answer<void> Require(bool holds, std::string_view rule) {
  if (holds) return {};
  return Refuse(ErrorCode::kInvalidRequest, std::string(rule));
}

bool HasControlCharacter(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return std::iscntrl(c) != 0; });
}

Answer<void> CheckText(const std::string& field, std::string_view text, size_t bytes_max) {
  return Require(text.size() <= bytes_max && !HasControlCharacter(text),
                 field + " must be one line of at most " + std::to_string(bytes_max) + " bytes");
}

bool IsTopicFilter(std::string_view filter) {
  return std::ranges::all_of(filter, [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("._-*").contains(static_cast<char>(c));
  });
}

// A group's id may have any character.
Answer<void> CheckFilters(const std::string& field, const Filters& filters, bool is_of_groups) {
  if (filters.size() > kFiltersMax) {
    return Require(false, field + " has more than 1000 entries; use '*' for any text");
  }
  for (const std::string& filter : filters) {
    if (filter.empty() || filter.size() > kFilterBytesMax) {
      return Require(false, "each entry of " + field + " must have 1 to 255 characters");
    }
    if (filter != ".*" && (is_of_groups || IsTopicFilter(filter))) continue;
    return Require(false, "\"" + PrintableExcerpt(filter) + "\" in " + field +
                              " must be one name, in which '*' stands for any text; it is no "
                              "regular expression and no list");
  }
  return {};
}

Answer<void> CheckSettingFilters(const Filters& filters) {
  Filters topics;
  Filters keys;
  for (const std::string& filter : filters) {
    const size_t colon = filter.find(':');
    if (colon != std::string::npos) topics.Add(filter.substr(0, colon));
    keys.Add(filter.substr(colon + 1));
  }
  return FirstError({CheckFilters("excluded_settings", topics, false),
                     CheckFilters("excluded_settings", keys, false)});
}

Answer<void> CheckOptions(const MirrorSpec& spec) {
  const int32_t interval = spec.sync_interval_ms();
  return FirstError({CheckFilters("topics", spec.topics(), false),
                     CheckFilters("excluded_topics", spec.excluded_topics(), false),
                     CheckFilters("groups", spec.groups(), true),
                     CheckFilters("excluded_groups", spec.excluded_groups(), true),
                     CheckSettingFilters(spec.excluded_settings()),
                     CheckFilters("skip_expired_topics", spec.skip_expired_topics(), false),
                     Require(spec.bytes_per_second() == 0 || spec.bytes_per_second() >= 1024,
                             "bytes_per_second must be 1024 or more, or 0 for no limit"),
                     Require(spec.replication_factor() >= 0 && spec.replication_factor() <= 32,
                             "replication_factor must be 1 to 32, or 0 for the cluster's default"),
                     Require(interval == 0 || (interval >= 100 && interval <= 3'600'000),
                             "sync_interval_ms must be 100 to 3600000, or 0 for 5000"),
                     Require(spec.ByteSizeLong() <= kSpecBytesMax,
                             "the spec has more than 256 KiB; use fewer filters or certificates")});
}

Answer<void> NormalizeSource(MirrorSource& source) {
  return FirstError(
      {Require(MirrorSource::Mechanism_IsValid(source.mechanism()),
               "mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"),
       NormalizeAddresses(source), NormalizeCertificates("ca_pem", *source.mutable_ca_pem()),
       NormalizeCertificates("certificate_pem", *source.mutable_certificate_pem()),
       NormalizeCertificates("http_ca_pem", *source.mutable_http_ca_pem()),
       NormalizeUrl("token_url", *source.mutable_token_url(), /*may_have_query=*/true),
       NormalizeUrl("schema_registry_url", *source.mutable_schema_registry_url(),
                    /*may_have_query=*/false),
       CheckText("user", source.user(), kNameBytesMax),
       CheckText("token_scope", source.token_scope(), kNameBytesMax),
       CheckText("schema_registry_user", source.schema_registry_user(), kNameBytesMax)});
}

bool HasMechanism(const MirrorSource& source) {
  return source.mechanism() != MirrorSource::MECHANISM_UNSPECIFIED;
}

// As RFC 7628 has them, where "auth" is the token itself.
bool AreExtensions(std::string_view list) {
  return std::ranges::all_of(std::views::split(list, ','), [](const auto& part) {
    const std::string_view item(part.begin(), part.end());
    const std::string_view name = item.substr(0, item.find('='));
    return !name.empty() && name != "auth" && item.size() > name.size() + 1 &&
           std::ranges::all_of(name, [](unsigned char c) { return std::isalpha(c) != 0; });
  });
}

Answer<void> CheckLogin(const MirrorSource& source, const MirrorSecrets& secrets) {
  const bool is_oauth = source.mechanism() == MirrorSource::MECHANISM_OAUTHBEARER;
  const bool is_token = is_oauth && source.token_url().empty();
  const bool has_user = !source.user().empty();
  const bool has_password = !secrets.password().empty();
  return FirstError(
      {Require(HasMechanism(source) || (!has_user && !has_password),
               "a user or password needs a mechanism, such as PLAIN or SCRAM-SHA-512"),
       Require(is_oauth || source.token_url().empty(), "token_url needs the mechanism OAUTHBEARER"),
       Require(is_oauth || source.sasl_extensions().empty(),
               "sasl_extensions needs the mechanism OAUTHBEARER"),
       Require(AreExtensions(source.sasl_extensions()),
               "sasl_extensions must look like logicalCluster=lkc-1,identityPoolId=pool-2"),
       CheckText("sasl_extensions", source.sasl_extensions(), kNameBytesMax),
       Require(source.token_scope().empty() || !source.token_url().empty(),
               "token_scope needs token_url"),
       Require(!is_token || (has_password && !has_user),
               "OAUTHBEARER needs token_url with the client's id and secret as user and password, "
               "or only a token as the password"),
       Require(!HasMechanism(source) || is_token || (has_user && has_password),
               "the mechanism needs a user and a password"),
       CheckText("password", secrets.password(), kPasswordBytesMax)});
}

Answer<void> CheckTls(const MirrorSource& source, const MirrorSecrets& secrets) {
  return FirstError(
      {Require(source.tls() || (source.ca_pem().empty() && source.certificate_pem().empty()),
               "ca_pem and certificate_pem are used only with tls; set that too"),
       Require(source.certificate_pem().empty() == secrets.private_key().empty(),
               "a client certificate needs both certificate_pem and private_key"),
       Require(source.http_ca_pem().empty() || !source.token_url().empty() ||
                   !source.schema_registry_url().empty(),
               "http_ca_pem is used only for token_url and schema_registry_url; the brokers' "
               "authorities belong in ca_pem")});
}

Answer<void> CheckRegistry(const MirrorSource& source, const MirrorSecrets& secrets) {
  const std::string& user = source.schema_registry_user();
  return FirstError({Require(user.empty() || !source.schema_registry_url().empty(),
                             "schema_registry_user needs schema_registry_url"),
                     Require(!user.contains(':'),
                             "schema_registry_user must not contain ':'; give what follows it as "
                             "schema_registry_password"),
                     Require(user.empty() == secrets.schema_registry_password().empty(),
                             "a login at the registry needs both schema_registry_user and "
                             "schema_registry_password"),
                     CheckText("schema_registry_password", secrets.schema_registry_password(),
                               kPasswordBytesMax)});
}

// Removing an address sends nothing to a new place.
bool HasNoNewBroker(const MirrorSource& before, const MirrorSource& after) {
  const auto is_known = [&](const std::string& address) {
    return std::ranges::count(before.bootstrap_servers(), address) > 0;
  };
  return before.tls() == after.tls() && before.ca_pem() == after.ca_pem() &&
         std::ranges::all_of(after.bootstrap_servers(), is_known);
}

// PLAIN would disclose a password that SCRAM does not.
bool MayKeepPassword(const MirrorSource& before, const MirrorSource& after) {
  return HasNoNewBroker(before, after) && before.mechanism() == after.mechanism() &&
         before.token_url() == after.token_url() &&
         (after.token_url().empty() || before.http_ca_pem() == after.http_ca_pem());
}

bool MayKeepRegistryPassword(const MirrorSource& before, const MirrorSource& after) {
  return before.schema_registry_url() == after.schema_registry_url() &&
         before.http_ca_pem() == after.http_ca_pem();
}

struct StoredSecret {
  std::string field;
  const std::string& value;
  bool is_used = false;
  bool may_be_kept = false;
};

Answer<void> Inherit(const StoredSecret& stored, std::string& secret) {
  if (!secret.empty() || !stored.is_used || stored.value.empty()) return {};
  if (stored.may_be_kept) secret = stored.value;
  return Require(stored.may_be_kept,
                 "give " + stored.field +
                     " again: a stored secret is not used with a new address, URL, mechanism or "
                     "TLS setting");
}

MirrorSource BrokerLoginOf(MirrorSource source) {
  source.clear_schema_registry_url();
  source.clear_schema_registry_user();
  if (source.token_url().empty()) source.clear_http_ca_pem();
  return source;
}

}  // namespace

Answer<Definition> ValidDefinition(Definition definition) {
  auto& [spec, secrets] = definition;
  // A field of a later version may be a secret, or an option that would be ignored.
  spec.DiscardUnknownFields();
  secrets.DiscardUnknownFields();
  if (spec.predates_roles_and_quotas()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "only an upgrade sets predates_roles_and_quotas; use exclude_acls or "
                  "exclude_quotas instead");
  }
  spec.clear_predates_roles_and_quotas();
  MirrorSource& source = *spec.mutable_source();
  const Answer<void> valid =
      FirstError({NormalizeSource(source), NormalizePrivateKey(*secrets.mutable_private_key()),
                  CheckLogin(source, secrets), CheckTls(source, secrets),
                  CheckRegistry(source, secrets), CheckOptions(spec)});
  if (!valid) return std::unexpected(valid.error());
  return definition;
}

Answer<Definition> UpdatedDefinition(const Definition& stored,
                                     const std::optional<MirrorSpec>& spec,
                                     const MirrorSecrets& secrets) {
  Definition updated{spec.value_or(stored.spec), secrets};
  const MirrorSource& before = stored.spec.source();
  MirrorSource& after = *updated.spec.mutable_source();
  const Answer<void> inherited = FirstError(
      {NormalizeSource(after),
       Inherit({"password", stored.secrets.password(), HasMechanism(after),
                MayKeepPassword(before, after)},
               *updated.secrets.mutable_password()),
       Inherit({"private_key", stored.secrets.private_key(), !after.certificate_pem().empty(),
                HasNoNewBroker(before, after)},
               *updated.secrets.mutable_private_key()),
       Inherit({"schema_registry_password", stored.secrets.schema_registry_password(),
                !after.schema_registry_user().empty(), MayKeepRegistryPassword(before, after)},
               *updated.secrets.mutable_schema_registry_password())});
  if (!inherited) return std::unexpected(inherited.error());
  // A manifest or a program from that time does not know the field, and so must not end it.
  const bool still_predates =
      stored.spec.predates_roles_and_quotas() &&
      (!updated.spec.has_predates_roles_and_quotas() || updated.spec.predates_roles_and_quotas());
  if (still_predates) updated.spec.clear_predates_roles_and_quotas();
  Answer<Definition> valid = ValidDefinition(std::move(updated));
  if (valid && still_predates) valid->spec.set_predates_roles_and_quotas(true);
  return valid;
}

bool HasSameLogin(const Definition& a, const Definition& b) {
  return a.secrets.password() == b.secrets.password() &&
         a.secrets.private_key() == b.secrets.private_key() &&
         BrokerLoginOf(a.spec.source()).SerializeAsString() ==
             BrokerLoginOf(b.spec.source()).SerializeAsString();
}

bool HasSameRegistryLogin(const Definition& a, const Definition& b) {
  return MayKeepRegistryPassword(a.spec.source(), b.spec.source()) &&
         a.spec.source().schema_registry_user() == b.spec.source().schema_registry_user() &&
         a.secrets.schema_registry_password() == b.secrets.schema_registry_password();
}

}  // namespace weir::mirror
