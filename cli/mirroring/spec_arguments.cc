// SPDX-License-Identifier: Apache-2.0
#include "cli/mirroring/spec_arguments.h"

#include <chrono>
#include <iostream>
#include <map>
#include <utility>

#include "cli/command/commands.h"
#include "cli/connection/secret_input.h"
#include "cli/mirroring/source/client_config.h"
#include "cli/words/quantity.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

using admin::v1::MirrorSource;
using admin::v1::MirrorSpec;

const std::map<std::string, void (*)(MirrorSpec&)>& Resets() {
  static const std::map<std::string, void (*)(MirrorSpec&)> kResets = {
      {"topic", [](MirrorSpec& spec) { spec.clear_topics(); }},
      {"exclude-topic", [](MirrorSpec& spec) { spec.clear_excluded_topics(); }},
      {"group", [](MirrorSpec& spec) { spec.clear_groups(); }},
      {"exclude-group", [](MirrorSpec& spec) { spec.clear_excluded_groups(); }},
      {"exclude-setting", [](MirrorSpec& spec) { spec.clear_excluded_settings(); }},
      {"skip-expired-topic", [](MirrorSpec& spec) { spec.clear_skip_expired_topics(); }},
      {"throttle", [](MirrorSpec& spec) { spec.clear_bytes_per_second(); }},
      {"replication-factor", [](MirrorSpec& spec) { spec.clear_replication_factor(); }},
      {"sync-interval", [](MirrorSpec& spec) { spec.clear_sync_interval_ms(); }},
      {"source-ca", [](MirrorSpec& spec) { spec.mutable_source()->clear_ca_pem(); }},
      {"source-cert", [](MirrorSpec& spec) { spec.mutable_source()->clear_certificate_pem(); }},
      {"source-mechanism", [](MirrorSpec& spec) { spec.mutable_source()->clear_mechanism(); }},
      {"source-token-url", [](MirrorSpec& spec) { spec.mutable_source()->clear_token_url(); }},
      {"source-token-scope", [](MirrorSpec& spec) { spec.mutable_source()->clear_token_scope(); }},
      {"source-sasl-extensions",
       [](MirrorSpec& spec) { spec.mutable_source()->clear_sasl_extensions(); }},
      {"source-registry",
       [](MirrorSpec& spec) { spec.mutable_source()->clear_schema_registry_url(); }},
      {"source-registry-user",
       [](MirrorSpec& spec) { spec.mutable_source()->clear_schema_registry_user(); }},
      {"source-http-ca", [](MirrorSpec& spec) { spec.mutable_source()->clear_http_ca_pem(); }}};
  return kResets;
}

// A flag, and for `update` also its opposite.
void AddSwitch(CLI::App* verb, const std::string& name, std::optional<bool>& value,
               const std::string& help, bool is_default = false) {
  const std::string changing = (is_default ? "--no-" : "--") + name;
  const std::string restoring = (is_default ? "--" : "--no-") + name;
  CLI::Option* change =
      verb->add_flag_callback(changing, [=, &value] { value = !is_default; }, help);
  if (verb->get_name() != "update") return;
  verb->add_flag_callback(
          restoring, [=, &value] { value = is_default; }, "Undo " + changing)
      ->excludes(change);
}

void AddSourceOptions(CLI::App* verb, SpecArguments& arguments) {
  SourceSettings& source = arguments.source;
  const auto add = [&](const char* name, auto& value, const char* help) {
    verb->add_option(name, value, help)->check(NotEmpty());
  };
  const auto add_pem = [&](const char* name, std::optional<PemInput>& input, const char* help) {
    const auto take = [name, &input](const std::string& path) { input = PemInput{name, path}; };
    verb->add_option_function<std::string>(name, take, help)->check(NotEmpty());
  };
  add("--source", source.bootstrap_servers, "The source's Kafka listeners, host:port,...");
  add("--source-config", arguments.config_file,
      "A Kafka client's .properties file for the source; other options take precedence");
  AddSwitch(verb, "source-tls", source.tls, "Use TLS, and trust the system's authorities");
  add_pem("--source-ca", source.ca, "Use TLS, and trust the authorities in this PEM file");
  add_pem("--source-cert", source.certificate, "A PEM file with a client certificate");
  add_pem("--source-key", source.key, "A PEM file with its key, unless that is in the same file");
  add("--source-mechanism", source.mechanism, "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
  add("--source-user", source.user, "The user at the source, or the OAuth client's id");
  add("--source-password-file", arguments.password_file,
      "A file with the password, client secret or token; at a terminal, the default is a prompt");
  add("--source-token-url", source.token_url, "The token endpoint of an OAuth server");
  add("--source-token-scope", source.token_scope, "The scope to request there");
  add("--source-sasl-extensions", source.sasl_extensions,
      "Of an OAuth login, as in logicalCluster=lkc-1,identityPoolId=pool-2");
  add("--source-registry", source.registry_url, "Copy the schemas of the registry at this URL");
  add("--source-registry-user", source.registry_user, "The user or API key at the registry");
  add("--source-registry-password-file", arguments.registry_password_file,
      "A file with its password");
  add_pem("--source-http-ca", source.http_ca,
          "A PEM file of the authorities to trust for the registry and the token endpoint");
}

Result<void> ReadSecretInto(const std::string& path, std::optional<std::string>& secret) {
  if (path.empty()) return {};
  auto read = ReadSecretFile(path);
  if (!read) return std::unexpected(read.error());
  secret = *std::move(read);
  return {};
}

Result<void> FillFromFile(const std::string& path, SourceSettings& settings) {
  const auto text = input::ReadFile(path, input::kConfig);
  if (!text) return std::unexpected(text.error());
  const auto config = ParseClientConfig(*text);
  if (!config) return std::unexpected(config.error().While("cannot use " + path));
  for (const std::string& warning : config->warnings) {
    std::cerr << "weir: warning: " << path << ": " << warning << '\n';
  }
  settings.FillFrom(config->settings);
  return {};
}

Result<SourceSettings> SettingsOf(const SpecArguments& arguments) {
  SourceSettings settings = arguments.source;
  if (settings.ca || settings.certificate || settings.key) {
    if (settings.tls == false) {
      return Fail(Error::Kind::kInvalid, "--no-source-tls excludes certificates and keys");
    }
    settings.tls = true;
  }
  if (settings.token_url && !settings.mechanism) settings.mechanism = "OAUTHBEARER";
  auto read = ReadSecretInto(arguments.password_file, settings.password);
  if (read) read = ReadSecretInto(arguments.registry_password_file, settings.registry_password);
  if (read && !arguments.config_file.empty()) read = FillFromFile(arguments.config_file, settings);
  if (!read) return std::unexpected(read.error());
  return settings;
}

Result<void> ApplyQuantities(const SpecArguments& arguments, MirrorSpec& spec) {
  if (!arguments.throttle.empty()) {
    const auto rate = ParseBytes(arguments.throttle);
    if (!rate) return std::unexpected(rate.error().While("--throttle"));
    if (*rate > 0 && *rate < 1024) {
      return Fail(Error::Kind::kInvalid, "--throttle is 1KiB or more, as in 50MB, or 0 for none");
    }
    spec.set_bytes_per_second(*rate);
  }
  if (!arguments.sync_interval.empty()) {
    const auto interval = ParseDuration(arguments.sync_interval);
    constexpr auto kMillisecond = std::chrono::milliseconds(1);
    if (!interval || *interval < 100 * kMillisecond || *interval > std::chrono::hours(1)) {
      return Fail(Error::Kind::kInvalid, "--sync-interval is from 100ms to 1h, as in 30s");
    }
    spec.set_sync_interval_ms(static_cast<int32_t>(*interval / kMillisecond));
  }
  spec.set_replication_factor(arguments.replication_factor.value_or(spec.replication_factor()));
  return {};
}

void ApplyChoices(const SpecArguments& arguments, MirrorSpec& spec) {
  const auto replace = [](const std::vector<std::string>& given, auto* field) {
    if (!given.empty()) field->Assign(given.begin(), given.end());
  };
  replace(arguments.topics, spec.mutable_topics());
  replace(arguments.excluded_topics, spec.mutable_excluded_topics());
  replace(arguments.groups, spec.mutable_groups());
  replace(arguments.excluded_groups, spec.mutable_excluded_groups());
  replace(arguments.excluded_settings, spec.mutable_excluded_settings());
  replace(arguments.skip_expired_topics, spec.mutable_skip_expired_topics());
  spec.set_exclude_acls(!arguments.copies_acls.value_or(!spec.exclude_acls()));
  spec.set_exclude_quotas(!arguments.copies_quotas.value_or(!spec.exclude_quotas()));
  spec.set_follow_deletions(arguments.follows_deletions.value_or(spec.follow_deletions()));
  spec.set_skip_expired(arguments.skips_expired.value_or(spec.skip_expired()));
}

Result<void> PromptIfEmpty(std::string& secret, const std::string& place, const char* option) {
  if (!secret.empty()) return {};
  if (!CanPrompt()) {
    return Fail(Error::Kind::kInvalid, "the login at " + place + " needs " + option + " FILE");
  }
  auto entered = PromptForSecret("Password at " + place + ": ");
  if (!entered) return std::unexpected(entered.error());
  secret = *std::move(entered);
  return {};
}

}  // namespace

void AddSpecOptions(CLI::App* verb, SpecArguments& arguments) {
  AddSourceOptions(verb, arguments);
  const auto add = [&](const char* name, std::vector<std::string>& values, const char* help) {
    verb->add_option(name, values, help)->allow_extra_args(false)->check(NotEmpty());
  };
  add("--topic", arguments.topics, "Copy these topics, where * is any text; the default is all");
  add("--exclude-topic", arguments.excluded_topics, "Leave out these topics");
  add("--group", arguments.groups, "Copy the offsets of these groups; the default is all");
  add("--exclude-group", arguments.excluded_groups, "Leave out these groups");
  add("--exclude-setting", arguments.excluded_settings,
      "Do not copy this topic setting, as KEY or TOPIC:KEY, so that it can be set here");
  AddSwitch(verb, "acls", arguments.copies_acls, "Do not copy ACLs and roles", /*is_default=*/true);
  AddSwitch(verb, "quotas", arguments.copies_quotas, "Do not copy quotas", /*is_default=*/true);
  AddSwitch(verb, "follow-deletions", arguments.follows_deletions,
            "Delete records here when the source deletes them");
  AddSwitch(verb, "skip-expired", arguments.skips_expired,
            "Go on if the source has deleted records before they were copied");
  add("--skip-expired-topic", arguments.skip_expired_topics, "The same, only in these topics");
  verb->add_option("--throttle", arguments.throttle,
                   "The most bytes a second that each node copies, as in 50MB; 0 is no limit")
      ->check(NotEmpty());
  verb->add_option("--replication-factor", arguments.replication_factor,
                   "Of the topics that it creates; the default is the cluster's")
      ->check(CLI::Range(1, 32));
  verb->add_option("--sync-interval", arguments.sync_interval,
                   "How often topics, settings, offsets, ACLs and schemas are copied; default 5s")
      ->check(NotEmpty());
}

void AddResetOption(CLI::App* verb, SpecArguments& arguments) {
  std::vector<std::string> names;
  for (const auto& [name, reset] : Resets()) names.push_back(name);
  verb->add_option("--reset", arguments.resets, "Return this option to its default")
      ->allow_extra_args(false)
      ->check(CLI::IsMember(names));
}

Result<MirrorDefinition> NewDefinition(const SpecArguments& arguments) {
  auto definition = ChangedDefinition(arguments, MirrorSpec());
  if (!definition) return definition;
  const MirrorSource& source = definition->spec.source();
  if (source.bootstrap_servers().empty()) {
    return Fail(Error::Kind::kInvalid,
                "give --source HOST:PORT, or a --source-config FILE with bootstrap.servers");
  }
  Result<void> entered;
  if (source.mechanism() != MirrorSource::MECHANISM_UNSPECIFIED) {
    entered = PromptIfEmpty(*definition->secrets.mutable_password(), "the source",
                            "--source-password-file");
  }
  if (entered && !source.schema_registry_user().empty()) {
    entered = PromptIfEmpty(*definition->secrets.mutable_schema_registry_password(), "the registry",
                            "--source-registry-password-file");
  }
  if (!entered) return std::unexpected(entered.error());
  return definition;
}

Result<MirrorDefinition> ChangedDefinition(const SpecArguments& arguments,
                                           const MirrorSpec& before) {
  MirrorDefinition definition{.spec = before};
  for (const std::string& option : arguments.resets) Resets().at(option)(definition.spec);
  ApplyChoices(arguments, definition.spec);
  const auto settings = SettingsOf(arguments);
  if (!settings) return std::unexpected(settings.error());
  auto applied = ApplyQuantities(arguments, definition.spec);
  if (applied) {
    applied = ApplySettings(*settings, *definition.spec.mutable_source(), definition.secrets);
  }
  if (!applied) return std::unexpected(applied.error());
  return definition;
}

}  // namespace weir::cli
