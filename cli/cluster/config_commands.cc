// SPDX-License-Identifier: Apache-2.0
// Settings of topics and of the cluster, and the levels of its features.
#include <iostream>
#include <optional>

#include "cli/cluster/commands.h"
#include "cli/cluster/mirrored_settings.h"
#include "cli/cluster/topic_defaults.h"
#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/topic_selection.h"
#include "cli/words/setting_units.h"
#include "common/metadata/cluster_config_table.h"
#include "common/text/nearest.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct ConfigOptions {
  // Without any of them: the cluster.
  std::string topic;
  std::optional<int> node;
  std::optional<std::string> group;
  std::optional<std::string> subscription;
  std::vector<std::string> words;
  // Beside words that are set.
  std::vector<std::string> resets;
  std::string name() const {
    if (node) return "configs/nodes/" + std::to_string(*node);
    if (group) return "configs/groups/" + *group;
    if (subscription) return "configs/clientMetrics/" + *subscription;
    return topic.empty() ? "configs/cluster" : "configs/topics/" + topic;
  }
};

host::Task<int> ComplainOf(Cluster& cluster, ConfigOptions options, client::Failure failure) {
  if (options.topic.empty()) co_return Complain(failure);
  co_return co_await ComplainOfTopic(cluster, options.topic, std::move(failure));
}

void NameUnknownKeys(const ConfigOptions& options, const admin::GetConfigsResponse& answer) {
  std::vector<std::string> keys;
  for (const auto& config : answer.configs()) keys.push_back(config.key());
  for (const std::string& word : options.words) {
    if (std::ranges::count(keys, word) > 0) continue;
    const auto nearest = Nearest(word, keys);
    Complain("there is no setting " + word + " here; " +
             (nearest ? "did you mean " + *nearest + "?" : "without a key, all are listed"));
  }
}

host::Task<int> Get(Cluster& cluster, Common common, ConfigOptions options) {
  admin::GetConfigsRequest request;
  request.set_name(options.name());
  auto answer = co_await Ask<admin::GetConfigsResponse>(cluster, "Configs/GetConfigs", request);
  if (!answer) co_return co_await ComplainOf(cluster, options, answer.error());
  if (request.name() == "configs/cluster") {
    for (std::string& key : options.words) {
      if (const auto own = metadata::TopicConfigOfBrokers(key); !own.empty()) key = own;
      AddTopicDefault(key, *answer);
    }
  }
  NameUnknownKeys(options, *answer);
  Listing listing({"key", "value", "is_default", "is_ignored", "description"});
  for (const auto& config : answer->configs()) {
    bool is_wanted = options.words.empty() || std::ranges::count(options.words, config.key()) > 0;
    if (!is_wanted) continue;
    listing.Add({config.key(), config.value(), config.is_default(), config.is_ignored(),
                 config.description()});
  }
  Print(common, listing);
  co_return kOk;
}

host::Task<int> Update(Cluster& cluster, Common common, ConfigOptions options,
                       admin::UpdateConfigsRequest request) {
  request.set_name(options.name());
  const auto [declined, answer] = co_await AskWithConsent<admin::UpdateConfigsResponse>(
      cluster, common, "Configs/UpdateConfigs", request, {"Change the settings?"});
  if (declined) co_return *declined;
  if (!answer) co_return co_await ComplainOf(cluster, options, answer.error());
  if (!options.topic.empty()) co_await WarnOfMirroredSettings(cluster, options.topic, request);
  std::string status = StatusOf(common);
  Listing listing({"key", "status", "value"});
  for (const auto& config : request.set()) listing.Add({config.key(), status, config.value()});
  for (const std::string& key : request.reset()) listing.Add({key, status, Json()});
  Print(common, listing);
  co_return kOk;
}

host::Task<int> Set(Cluster& cluster, Common common, ConfigOptions options) {
  admin::UpdateConfigsRequest request;
  for (const std::string& word : options.words) {
    auto setting = ParseConfig(word);
    if (!setting) co_return Complain(setting.error().message, kUsage);
    auto* config = request.add_set();
    config->set_key(setting->first);
    config->set_value(setting->second);
  }
  for (const std::string& key : options.resets) request.add_reset(key);
  co_return co_await Update(cluster, common, options, std::move(request));
}

host::Task<int> Reset(Cluster& cluster, Common common, ConfigOptions options) {
  admin::UpdateConfigsRequest request;
  for (const std::string& word : options.words) request.add_reset(word);
  co_return co_await Update(cluster, common, options, std::move(request));
}

host::Task<int> Configure(Cluster& cluster, Common common, ConfigOptions options) {
  if (options.topic.empty()) co_return Complain("the topic's name is empty", kUsage);
  const bool changes = !options.words.empty() || !options.resets.empty();
  co_return co_await (changes ? Set : Get)(cluster, common, options);
}

using ConfigCommand = host::Task<int> (*)(Cluster&, Common, ConfigOptions);

struct Verb {
  const char* name;
  const char* help;
  const char* word;
  const char* word_help;
  const char* footer;
  bool changes;
};

// From version 2.4 on, CLI11 rejects a name such as KEY=VALUE, and it has no way to rename.
CLI::Option* AddWords(CLI::App* verb, const char* name, ConfigOptions& options, const char* help) {
  struct Positional : CLI::Option {
    static void Rename(CLI::Option& option, const char* to) { option.*& Positional::pname_ = to; }
  };
  CLI::Option* words = verb->add_option("WORDS", options.words, help);
  Positional::Rename(*words, name);
  return words;
}

void AddVerb(CLI::App* noun, const Verb& verb, Invocation& invocation, ConfigCommand command) {
  auto options = std::make_shared<ConfigOptions>();
  CLI::App* added = noun->add_subcommand(verb.name, verb.help);
  auto* words = AddWords(added, verb.word, *options, verb.word_help);
  auto* topic = added
                    ->add_option("-t,--topic", options->topic,
                                 "This topic's settings; default: the cluster's")
                    ->check(NotEmpty());
  auto* node = added->add_option("--node", options->node, "This node's settings")->excludes(topic);
  auto* group = added->add_option("--group", options->group, "This group's or queue's settings")
                    ->excludes(topic, node);
  added
      ->add_option("--client-metrics", options->subscription,
                   "The settings of this subscription to client metrics")
      ->excludes(topic, node, group);
  if (verb.changes) {
    words->required();
    AddDryRun(added, invocation);
    AddYes(added, invocation);
  }
  added->footer(verb.footer);
  AddFormat(added, invocation);
  OnCluster(added, invocation, [options, command](Cluster& cluster, Common common) {
    return command(cluster, common, *options);
  });
}

std::string FeatureName(const std::string& name) {
  constexpr std::string_view kPrefix = "features/";
  return name.starts_with(kPrefix) ? name.substr(kPrefix.size()) : name;
}

host::Task<int> ListFeatures(Cluster& cluster, Common common) {
  auto answer = co_await Ask<admin::ListFeaturesResponse>(cluster, "Features/ListFeatures",
                                                          admin::ListFeaturesRequest());
  if (!answer) co_return Complain(answer.error());
  Listing listing({"feature", "level", "min_level", "max_level", "behind"});
  for (const auto& feature : answer->features()) {
    Json behind = Json::array();
    for (const std::string& name : feature.behind()) behind.push_back(name);
    listing.Add({FeatureName(feature.name()), feature.level(), feature.min_level(),
                 feature.max_level(), std::move(behind)});
  }
  Print(common, listing);
  co_return kOk;
}

struct UpgradeOptions {
  std::string feature;
  int level = 0;
};

host::Task<int> Raise(Cluster& cluster, Common common, UpgradeOptions options, Listing& listing) {
  const int code =
      ConfirmedIfAttended(common, "Raise " + options.feature + " to level " +
                                      std::to_string(options.level) + "? This cannot be undone.");
  if (code != kOk) co_return code;
  admin::UpgradeFeatureRequest request;
  request.set_name("features/" + options.feature);
  request.set_level(options.level);
  request.set_validate_only(common.dry_run);
  auto answer = co_await AskToChange<admin::UpgradeFeatureResponse>(
      cluster, "Features/UpgradeFeature", request);
  if (!answer) co_return Complain(answer.error());
  listing.Add({options.feature, StatusOf(common), options.level});
  co_return kOk;
}

host::Task<int> Upgrade(Cluster& cluster, Common common, UpgradeOptions options) {
  Listing listing({"feature", "status", "level"});
  const int code = co_await Raise(cluster, common, options, listing);
  if (code == kOk) Print(common, listing);
  co_return code;
}

host::Task<int> UpgradeAll(Cluster& cluster, Common common) {
  auto answer = co_await Ask<admin::ListFeaturesResponse>(cluster, "Features/ListFeatures",
                                                          admin::ListFeaturesRequest());
  if (!answer) co_return Complain(answer.error());
  for (const auto& feature : answer->features()) {
    if (feature.behind().empty()) continue;
    co_return Complain(
        "these run an older version, or do not answer: " + TextOf(ListOf(feature.behind())) +
        "; start them with the newest first, and see: weir version");
  }
  Listing listing({"feature", "status", "level"});
  int code = kOk;
  for (const auto& feature : answer->features()) {
    const std::string name = FeatureName(feature.name());
    if (feature.level() >= feature.max_level()) {
      listing.Add({name, "UNCHANGED", feature.level()});
    } else if (code == kOk) {
      code = co_await Raise(cluster, common, {name, feature.max_level()}, listing);
    }
  }
  if (listing.size() > 0) Print(common, listing);
  co_return code;
}

}  // namespace

void AddConfigureCommand(CLI::App* topic_noun, Invocation& invocation) {
  auto options = std::make_shared<ConfigOptions>();
  CLI::App* verb =
      topic_noun->add_subcommand("configure", "Change a topic's settings, or show them");
  verb->add_option("NAME", options->topic, kTopicListHelp)->required();
  AddWords(verb, "KEY=VALUE", *options, "The settings to change");
  verb->add_option("--reset", options->resets, "Reset this setting to its default; may be repeated")
      ->allow_extra_args(false);
  verb->footer(
      "Examples:\n  weir topic configure orders retention.ms=7d\n"
      "  weir topic configure orders --reset retention.ms");
  AddDryRun(verb, invocation);
  AddYes(verb, invocation);
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, [options](Cluster& cluster, Common common) {
    return ForEachTopic(
        cluster, std::move(common), {options->topic},
        [options](Cluster& at, Common each, std::string topic) {
          return Configure(at, each,
                           {.topic = topic, .words = options->words, .resets = options->resets});
        },
        options->words.empty() && options->resets.empty() ? TopicUse::kRead : TopicUse::kChange);
  });
}

void AddUpgradeCommand(CLI::App* cluster_noun, Invocation& invocation) {
  CLI::App* verb = cluster_noun->add_subcommand(
      "upgrade", "Raise all features, once all processes run the new version");
  verb->footer(
      "This cannot be undone.\n"
      "Examples:\n"
      "  weir cluster upgrade --dry-run\n"
      "  weir cluster upgrade");
  AddDryRun(verb, invocation);
  AddYes(verb, invocation);
  AddFormat(verb, invocation);
  OnCluster(verb, invocation, UpgradeAll);
}

void AddConfigCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand(
      "config", "Show and change the settings of topics, groups, nodes and the cluster");
  noun->require_subcommand(1);
  AddVerb(noun,
          {"get", "Show settings, including defaults", "KEY", "Only these settings",
           "Examples:\n"
           "  weir config get --topic orders\n"
           "  weir config get --topic orders retention.ms\n"
           "  weir config get\n"
           "A setting marked IS-IGNORED is accepted for Kafka's tools and has no effect.",
           false},
          invocation, Get);
  AddVerb(noun,
          {"set", "Change settings", "KEY=VALUE", "The settings to change",
           "A cluster-wide value applies to every topic that does not override it. Kafka's broker "
           "names\n"
           "work too, as in log.retention.hours=24.\n"
           "Examples:\n"
           "  weir config set --topic orders retention.ms=7d\n"
           "  weir config set min.insync.replicas=2\n"
           "  weir config set auto.create.topics.enable=true",
           true},
          invocation, Set);
  AddVerb(noun,
          {"reset", "Reset settings to their defaults", "KEY", "The settings to reset",
           "Examples:\n  weir config reset --topic orders retention.ms", true},
          invocation, Reset);
}

void AddFeatureCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun =
      app.add_subcommand("feature", "Show and raise feature levels, such as the metadata version");
  noun->require_subcommand(1);
  CLI::App* list = noun->add_subcommand(
      "list", "List the current and the highest supported level of each feature");
  list->footer(
      "MAX-LEVEL is the highest level that all controllers and nodes support. BEHIND lists the\n"
      "processes that hold it back: they run an older version, or are unreachable.\n"
      "Examples:\n"
      "  weir feature list\n"
      "  weir feature list --format json");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  OnCluster(list, invocation, ListFeatures);

  auto options = std::make_shared<UpgradeOptions>();
  CLI::App* upgrade =
      noun->add_subcommand("upgrade", "Raise a level, once all processes run the new version");
  upgrade->add_option("FEATURE", options->feature, "Its name")->required();
  upgrade->add_option("LEVEL", options->level, "The new level")
      ->required()
      ->check(CLI::PositiveNumber);
  AddDryRun(upgrade, invocation);
  AddYes(upgrade, invocation);
  upgrade->footer(
      "This cannot be undone.\n"
      "Examples:\n"
      "  weir feature upgrade metadata 17 --dry-run");
  AddFormat(upgrade, invocation);
  OnCluster(upgrade, invocation, [options](Cluster& cluster, Common common) {
    return Upgrade(cluster, common, *options);
  });
}

}  // namespace weir::cli
