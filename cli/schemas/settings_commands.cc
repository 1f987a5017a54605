// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/dry_run.h"
#include "cli/schemas/commands.h"
#include "cli/schemas/schema_file.h"
#include "cli/schemas/schema_words.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
using SettingsUpdate = admin::UpdateSchemaSettingsRequest;

struct SettingsOptions {
  std::string subject;
  std::string context;
  // KEY=VALUE, or only keys.
  std::vector<std::string> words;
  std::string mode;
  bool force = false;

  Result<std::string> Scope() const {
    if (context.empty()) return subject;
    const auto name = ParseSchemaContext(context);
    if (!name || name->empty()) return name;
    return ":" + *name + ":";
  }
};

Json ValueOfSetting(const admin::SchemaSettings& settings, const std::string& key) {
  const auto value = SchemaSettingOf(settings, key);
  return value ? Json(*value) : Json();
}

host::Task<int> ShowSettings(Cluster& cluster, Common common, SettingsOptions options,
                             std::vector<std::string> keys) {
  const auto scope = options.Scope();
  if (!scope) co_return Complain(scope.error().message, kUsage);
  admin::GetSchemaSettingsRequest request;
  request.set_subject(*scope);
  const auto settings =
      co_await Ask<admin::GetSchemaSettingsResponse>(cluster, "Schemas/GetSchemaSettings", request);
  if (!settings) co_return Complain(settings.error());
  Listing listing({"key", "value", "set_here"});
  for (const std::string& key : keys) {
    listing.Add({key, ValueOfSetting(settings->effective(), key),
                 SchemaSettingOf(settings->own(), key).has_value()});
  }
  Print(common, listing);
  co_return kOk;
}

// It prints the values that apply afterwards.
host::Task<int> UpdateSettings(Cluster& cluster, Common common, SettingsOptions options,
                               SettingsUpdate request, std::vector<std::string> keys) {
  const auto scope = options.Scope();
  if (!scope) co_return Complain(scope.error().message, kUsage);
  request.set_subject(*scope);
  request.set_force(options.force);
  request.set_validate_only(common.dry_run);
  const auto updated = co_await Ask<admin::UpdateSchemaSettingsResponse>(
      cluster, "Schemas/UpdateSchemaSettings", request);
  if (!updated) co_return Complain(updated.error());
  Listing listing({"key", "value", "status"});
  for (const std::string& key : keys) {
    listing.Add({key, ValueOfSetting(updated->effective(), key), StatusOf(common)});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> GetSchemaConfig(Cluster& cluster, Common common, SettingsOptions options) {
  return ShowSettings(cluster, std::move(common), std::move(options), SchemaConfigKeys());
}

Result<std::string> AddAssignment(const std::string& word, admin::SchemaSettings& settings) {
  const size_t equals = word.find('=');
  if (equals == std::string::npos) {
    return Fail(Error::Kind::kInvalid, "write KEY=VALUE, as in compatibility=FULL");
  }
  const std::string key = word.substr(0, equals);
  RETURN_IF_ERROR(CheckSchemaConfigKey(key));
  const auto value = TextOrFile(word.substr(equals + 1));
  if (!value) return value;
  RETURN_IF_ERROR(SetSchemaSetting(settings, key, *value));
  return key;
}

host::Task<int> SetSchemaConfig(Cluster& cluster, Common common, SettingsOptions options) {
  SettingsUpdate request;
  std::vector<std::string> keys;
  for (const std::string& word : options.words) {
    const auto key = AddAssignment(word, *request.mutable_settings());
    if (!key) co_return Complain(key.error().message, kUsage);
    keys.push_back(*key);
  }
  co_return co_await UpdateSettings(cluster, common, options, request, keys);
}

host::Task<int> ResetSchemaConfig(Cluster& cluster, Common common, SettingsOptions options) {
  const std::vector<std::string> keys = options.words.empty() ? SchemaConfigKeys() : options.words;
  SettingsUpdate request;
  for (const std::string& key : keys) {
    const auto known = CheckSchemaConfigKey(key);
    if (!known) co_return Complain(known.error().message, kUsage);
    request.add_reset(key);
  }
  co_return co_await UpdateSettings(cluster, common, options, request, keys);
}

host::Task<int> GetSchemaMode(Cluster& cluster, Common common, SettingsOptions options) {
  return ShowSettings(cluster, std::move(common), std::move(options), {"mode"});
}

host::Task<int> SetSchemaMode(Cluster& cluster, Common common, SettingsOptions options) {
  SettingsUpdate request;
  const auto set = SetSchemaSetting(*request.mutable_settings(), "mode", options.mode);
  if (!set) co_return Complain(set.error().message, kUsage);
  const std::vector<std::string> keys = {"mode"};
  co_return co_await UpdateSettings(cluster, common, options, request, keys);
}

host::Task<int> ResetSchemaMode(Cluster& cluster, Common common, SettingsOptions options) {
  SettingsUpdate request;
  request.add_reset("mode");
  return UpdateSettings(cluster, std::move(common), std::move(options), request, {"mode"});
}

}  // namespace

void AddSchemaSettingsCommands(CLI::App* noun, Invocation& invocation) {
  using SettingsCommand = host::Task<int> (*)(Cluster&, Common, SettingsOptions);
  auto options = std::make_shared<SettingsOptions>();
  auto add = [&](CLI::App* parent, const std::string& name, const char* help,
                 SettingsCommand command) {
    CLI::App* verb = parent->add_subcommand(name, help);
    verb->footer("Examples:\n  weir schema " + parent->get_name() + " " + name +
                 " --subject orders-value");
    CLI::Option* subject =
        verb->add_option("--subject", options->subject, "Of this subject; default: the registry")
            ->check(NotEmpty());
    verb->add_option("--context", options->context, "Of this context, such as .staging")
        ->check(NotEmpty())
        ->excludes(subject);
    AddFormat(verb, invocation);
    if (name != "get") AddDryRun(verb, invocation);
    OnCluster(verb, invocation, [options, command](Cluster& cluster, Common common) {
      return command(cluster, std::move(common), *options);
    });
    return verb;
  };

  CLI::App* config = noun->add_subcommand("config", "Manage compatibility and other settings");
  config->require_subcommand(1);
  add(config, "get", "Show the settings that apply", GetSchemaConfig);
  add(config, "set", "Change settings", SetSchemaConfig)
      ->footer(
          "A subject inherits from its context, and that from the registry. The compatibility is\n"
          "BACKWARD, FORWARD or FULL, each also with _TRANSITIVE, or NONE.\n"
          "Examples:\n"
          "  weir schema config set compatibility=FULL --subject orders-value\n"
          "  weir schema config set compatibility_policy=LENIENT normalize=true\n"
          "  weir schema config set default_metadata=@owner.json --context .staging")
      ->add_option("SETTING", options->words, "KEY=VALUE or KEY=@FILE; get lists the keys")
      ->required();
  add(config, "reset", "Inherit settings again", ResetSchemaConfig)
      ->add_option("KEY", options->words, "The settings; by default all");

  CLI::App* mode = noun->add_subcommand("mode", "Manage which changes are allowed");
  mode->require_subcommand(1);
  add(mode, "get", "Show the mode that applies", GetSchemaMode);
  CLI::App* set = add(mode, "set", "Change the mode", SetSchemaMode);
  set->footer(
      "In IMPORT, a new schema must come with its id, so applications cannot take one.\n"
      "Examples:\n"
      "  weir schema mode set READONLY --subject orders-value\n"
      "  weir schema mode set IMPORT --force");
  set->add_option("MODE", options->mode, "READWRITE, READONLY, READONLY_OVERRIDE or IMPORT")
      ->required();
  set->add_flag("--force", options->force, "Allow IMPORT although there are schemas already");
  add(mode, "reset", "Inherit the mode again", ResetSchemaMode);
}

}  // namespace weir::cli
