// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <optional>
#include <set>

#include "cli/cluster/commands.h"
#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/command/pages.h"
#include "cli/command/topic_selection.h"
#include "cli/consume/commands.h"
#include "cli/output/list_caveats.h"
#include "cli/records/commands.h"
#include "cli/records/leader_call.h"
#include "cli/tiering/commands.h"
#include "cli/tiering/tiering_output.h"
#include "cli/topics/commands.h"
#include "cli/words/moment.h"
#include "cli/words/setting_units.h"
#include "common/base/strings.h"
#include "proto/admin/statistics.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct CreateOptions {
  std::vector<std::string> topics;
  std::optional<int> partitions;
  int replicas = 0;
  std::vector<std::string> configs;
  bool if_not_exists = false;
};

// Says for which nodes the topic waits until it has all the copies that it should have.
host::Task<void> TellWhoIsAway(Cluster& cluster, std::string topic) {
  admin::GetTopicRequest request;
  request.set_name("topics/" + topic);
  auto answer = co_await Ask<admin::GetTopicResponse>(cluster, "Topics/GetTopic", request);
  if (!answer) co_return;
  std::set<int32_t> away;
  for (const auto& partition : answer->partitions()) {
    for (int32_t node : partition.replicas()) {
      if (std::ranges::count(partition.isr(), node) == 0) away.insert(node);
    }
  }
  if (away.empty()) co_return;
  std::cerr << "weir: replicas of '" << topic << "' on these nodes are not in sync yet, as where a "
            << "node is offline; it has fewer copies until they are:";
  for (int32_t node : away) std::cerr << ' ' << node;
  std::cerr << '\n';
}

void WarnOfOfflineNodes(const std::string& topic, const admin::CreateTopicResponse& dry_run) {
  if (dry_run.offline_nodes().empty()) return;
  std::cerr << "weir: replicas of '" << topic << "' on these nodes would not be in sync, because "
            << "the nodes are offline; it would have fewer copies until they are back:";
  for (int32_t node : dry_run.offline_nodes()) std::cerr << ' ' << node;
  std::cerr << '\n';
}

// The next command must find it, whichever node it asks.
host::Task<void> AwaitTopic(Cluster& cluster, std::string topic, int64_t metadata_index) {
  auto located =
      co_await host::Await<client::Outcome<weir::log::v1::LocateResponse>>([&](auto done) {
        cluster.routing.Locate({topic}, metadata_index, cluster.patience, std::move(done));
      });
  if (!located && !located.error().is_access_error()) {
    std::cerr << "weir: created, but no node has heard of it yet\n";
  }
  co_await TellWhoIsAway(cluster, topic);
}

host::Task<int> Create(Cluster& cluster, Common common, CreateOptions options, std::string topic,
                       Listing& listing) {
  // The API would take it for a field that is left out.
  if (options.partitions == 0) {
    co_return Complain("a topic cannot have 0 partitions: give 1 or more (INVALID_PARTITIONS)");
  }
  admin::CreateTopicRequest request;
  request.set_topic(topic);
  request.set_partition_count(options.partitions.value_or(0));
  request.set_replication_factor(options.replicas);
  request.set_validate_only(common.dry_run);
  for (const std::string& text : options.configs) {
    auto setting = ParseConfig(text);
    if (!setting) co_return Complain(setting.error().message, kUsage);
    auto* config = request.add_configs();
    config->set_key(setting->first);
    config->set_value(setting->second);
  }
  auto answer = co_await host::Await<client::Outcome<admin::CreateTopicResponse>>(
      [&](auto done) { cluster.admin.CreateTopic(request, std::move(done)); });
  if (!answer && options.if_not_exists && answer.error().reason == "TOPIC_ALREADY_EXISTS") {
    listing.Add({topic, "EXISTS", Json(), Json(), Json()});
    co_return kOk;
  }
  if (!answer) co_return Complain(answer.error());
  if (common.dry_run) WarnOfOfflineNodes(topic, *answer);
  if (!common.dry_run) co_await AwaitTopic(cluster, topic, answer->metadata_index());
  listing.Add({topic, StatusOf(common), answer->topic().partition_count(),
               answer->topic().replication_factor(),
               common.dry_run ? Json() : Json(IdText(answer->topic().topic_id()))});
  co_return kOk;
}

host::Task<int> CreateAll(Cluster& cluster, Common common, CreateOptions options) {
  const auto is_number = [](const std::string& word) {
    return word.find_first_not_of("0123456789") == std::string::npos;
  };
  if (std::any_of(options.topics.begin() + 1, options.topics.end(), is_number))
    co_return Complain("a number after the name needs --partitions or --replicas before it",
                       kUsage);
  Listing listing({"topic", "status", "partitions", "replicas", "topic_id"});
  int code = kOk;
  for (const std::string& topic : options.topics) {
    const int returned = co_await Create(cluster, common, options, topic, listing);
    code = std::max(code, returned);
  }
  if (listing.size() > 0) Print(common, listing);
  co_return code;
}

host::Task<int> List(Cluster& cluster, Common common, std::vector<std::string> patterns) {
  Listing listing({"topic", "partitions", "replicas", "topic_id", "created"});
  listing.OnlyIfWide({"created"});
  admin::ListTopicsRequest request;
  auto answer =
      co_await AskAllPages<admin::ListTopicsResponse>(cluster, "Topics/ListTopics", request);
  if (!answer) co_return Complain(answer.error());
  const TopicMatcher matcher(patterns);
  for (const auto& topic : answer->topics()) {
    const std::string name = topic.name().substr(std::string("topics/").size());
    if (!patterns.empty() && !matcher.Matches(name)) continue;
    listing.Add({name, topic.partition_count(), topic.replication_factor(),
                 IdText(topic.topic_id()), FormatMoment({topic.created_at_ms()})});
  }
  Print(common, listing);
  NoteCaveatsOf(*answer);
  co_return kOk;
}

// Nothing if the topic is not tiered.
host::Task<std::optional<admin::TopicTiering>> TieringOf(Cluster& cluster, std::string topic,
                                                         admin::GetConfigsResponse configs) {
  auto enables = [](const auto& config) {
    return config.key() == "remote.storage.enable" && config.value() != "false";
  };
  // Without the permission to see the settings, there are none. A topic whose tiering is off may
  // still be downloading.
  const bool is_expected =
      configs.configs().empty() || std::ranges::any_of(configs.configs(), enables);
  admin::GetTopicTieringRequest request;
  request.set_name("topics/" + topic);
  auto tiering = co_await Ask<admin::TopicTiering>(cluster, "Tiering/GetTopicTiering", request);
  if (tiering && tiering->state() != admin::TopicTiering::STATE_OFF) co_return *tiering;
  if (!tiering && is_expected && tiering.error().code != host::StatusCode::kUnimplemented) {
    std::cerr << "weir: tiered storage is left out: " << tiering.error().message << '\n';
  }
  co_return std::nullopt;
}

// Null unless the topic is a read-only copy. Statistics wait for all nodes, and a description
// must not, so it is also null if they are slow.
host::Task<Json> MirrorOf(Cluster& cluster, std::string topic) {
  using Response = admin::ListTopicStatisticsResponse;
  admin::ListTopicStatisticsRequest request;
  request.set_topic(topic);
  client::Admin impatient(cluster.host, cluster.routing, {.overall = std::chrono::seconds(1)});
  const auto listed = co_await host::Await<client::Outcome<Response>>([&](auto done) {
    impatient.Call<Response>("Statistics/ListTopicStatistics", request, std::move(done));
  });
  if (!listed || listed->topics().empty() || listed->topics(0).mirror().empty()) co_return Json();
  co_return Json(listed->topics(0).mirror());
}

host::Task<int> Describe(Cluster& cluster, Common common, std::string topic) {
  admin::GetTopicRequest request;
  request.set_name("topics/" + topic);
  auto answer = co_await Ask<admin::GetTopicResponse>(cluster, "Topics/GetTopic", request);
  if (!answer) co_return co_await ComplainOfTopic(cluster, topic, answer.error());
  admin::GetConfigsRequest ask;
  ask.set_name("configs/topics/" + topic);
  auto configs = co_await Ask<admin::GetConfigsResponse>(cluster, "Configs/GetConfigs", ask);
  if (!configs && configs.error().code == host::StatusCode::kPermissionDenied) {
    std::cerr << "weir: the settings are left out: " << configs.error().message << '\n';
    configs = admin::GetConfigsResponse();
  }
  if (!configs) co_return Complain(configs.error());
  const auto tiering = co_await TieringOf(cluster, topic, *configs);
  const Json mirror = co_await MirrorOf(cluster, topic);

  Listing partitions({"partition", "leader", "leader_epoch", "replicas", "isr", "why_leaderless",
                      "eligible_leaders", "adding", "removing"});
  partitions.OnlyIfWide({"eligible_leaders", "adding", "removing"});
  for (const auto& each : answer->partitions()) {
    partitions.Add({each.partition(), each.leader(), each.leader_epoch(), ListOf(each.replicas()),
                    ListOf(each.isr()), each.why_leaderless(), ListOf(each.eligible_leaders()),
                    ListOf(each.adding()), ListOf(each.removing())});
  }
  Listing settings({"key", "value", "is_default"});
  for (const auto& each : configs->configs()) {
    settings.Add({each.key(), each.value(), each.is_default()});
  }
  Json object = {{"topic", topic},
                 {"topic_id", IdText(answer->topic().topic_id())},
                 {"partition_count", answer->topic().partition_count()},
                 {"replication_factor", answer->topic().replication_factor()}};
  if (!mirror.is_null()) object["read_only_mirror"] = mirror;
  if (common.for_programs()) {
    object["partitions"] = partitions.ToJson();
    object["configs"] = settings.ToJson();
    object["tiering"] = tiering ? TopicTieringJson(*tiering) : Json();
    PrintObject(common, object);
    co_return kOk;
  }
  PrintObject(common, object);
  for (const auto& [heading, listing] :
       {std::pair("PARTITIONS", &partitions), std::pair("CONFIGS", &settings)}) {
    std::cout << '\n';
    PrintHeading(heading);
    Print(common, *listing);
  }
  if (tiering) PrintTopicTiering(common, *tiering);
  co_return kOk;
}

host::Task<int> AddPartitions(Cluster& cluster, Common common, std::string topic, int count) {
  admin::AddPartitionsRequest request;
  request.set_name("topics/" + topic);
  request.set_partition_count(count);
  const auto [declined, answer] = co_await AskWithConsent<admin::AddPartitionsResponse>(
      cluster, common, "Topics/AddPartitions", request, {"Add the partitions?"});
  if (declined) co_return *declined;
  if (!answer) co_return co_await ComplainOfTopic(cluster, topic, answer.error());
  co_await TellWhoIsAway(cluster, topic);
  Listing listing({"topic", "status", "partitions"});
  listing.Add({topic, StatusOf(common), answer->partition_count()});
  Print(common, listing);
  co_return kOk;
}

host::Task<int> Delete(Cluster& cluster, Common common, std::vector<std::string> words) {
  using Response = admin::DeleteTopicResponse;
  const auto selected = co_await SelectTopics(cluster, words);
  if (!selected) co_return Complain(selected.error());
  const std::vector<std::string>& topics = *selected;
  std::vector<admin::DeleteTopicRequest> requests(topics.size());
  std::vector<client::Outcome<Response>> answers;
  std::vector<admin::Effect> effects;
  for (size_t i = 0; i < topics.size(); ++i) {
    requests[i].set_name("topics/" + topics[i]);
    requests[i].set_validate_only(true);
    answers.push_back(co_await Ask<Response>(cluster, "Topics/DeleteTopic", requests[i]));
    if (!answers[i] && answers[i].error().is_transient()) co_return Complain(answers[i].error());
    if (answers[i]) effects.push_back(answers[i]->effect());
  }
  const Question question{"Delete " + Joined(topics, ", ") + "?",
                          effects.empty() ? Asks::kIfRequired : Asks::kAlways};
  if (int code = AskForConsent(common, effects, question); code != kOk) co_return code;
  Listing listing({"topic", "status"});
  int code = kOk;
  for (size_t i = 0; i < topics.size(); ++i) {
    if (answers[i] && !common.dry_run) {
      const auto [declined, deleted] = co_await ConfirmEffect<Response>(
          common, CallerOf<Response>(cluster, "Topics/DeleteTopic"), requests[i],
          answers[i]->effect(), {"Delete " + topics[i] + "?", Asks::kAlways});
      if (declined) co_return *declined;
      answers[i] = deleted;
    }
    if (!answers[i]) code = co_await ComplainOfTopic(cluster, topics[i], answers[i].error());
    listing.Add({topics[i], answers[i] ? StatusOf(common) : answers[i].error().reason});
  }
  Print(common, listing);
  co_return code;
}

void AddCreate(CLI::App* noun, Invocation& invocation) {
  auto options = std::make_shared<CreateOptions>();
  CLI::App* create = noun->add_subcommand("create", "Create topics");
  create->add_option("NAME", options->topics, "The names of the topics")->required();
  create->add_option("-p,--partitions", options->partitions,
                     "How many partitions it has; default: the cluster's num.partitions");
  create->add_option("-r,--replicas", options->replicas,
                     "The replication factor; default: the cluster's default.replication.factor, "
                     "or the number of nodes if fewer");
  create->add_option("-c,--config", options->configs, "A setting, key=value; may be repeated");
  create->add_flag("--if-not-exists", options->if_not_exists,
                   "Succeed if the topic exists, and leave it unchanged");
  create->footer(
      "Examples:\n"
      "  weir topic create orders\n"
      "  weir topic create orders --partitions 6 --replicas 3 -c min.insync.replicas=2\n"
      "  weir topic create logs -c weir.durability=cache -c retention.ms=7d");
  AddFormat(create, invocation);
  AddDryRun(create, invocation);
  OnCluster(create, invocation, [options](Cluster& cluster, Common common) {
    return CreateAll(cluster, std::move(common), *options);
  });
}

void AddAddPartitions(CLI::App* noun, Invocation& invocation) {
  auto topic = std::make_shared<std::string>();
  auto count = std::make_shared<int>(0);
  CLI::App* add = noun->add_subcommand("add-partitions", "Give a topic more partitions");
  add->add_option("NAME", *topic, kTopicListHelp)->required();
  add->add_option("COUNT", *count, "The new total number of partitions")
      ->required()
      ->check(CLI::PositiveNumber);
  add->footer(
      "This cannot be undone, and later records of a key may go to another partition.\n"
      "For a compacted topic that has records, it asks first.\n"
      "Examples:\n"
      "  weir topic add-partitions orders 12");
  AddFormat(add, invocation);
  AddDryRun(add, invocation);
  AddYes(add, invocation);
  OnCluster(add, invocation, [topic, count](Cluster& cluster, Common common) {
    return ForEachTopic(cluster, common, {*topic},
                        [count](Cluster& at, Common each, std::string name) {
                          return AddPartitions(at, each, name, *count);
                        });
  });
}

void AddDelete(CLI::App* noun, Invocation& invocation) {
  auto topics = std::make_shared<std::vector<std::string>>();
  CLI::App* remove = noun->add_subcommand("delete", "Delete topics and all their records");
  remove->add_option("NAME", *topics, kTopicsHelp)->required();
  AddYes(remove, invocation);
  AddDryRun(remove, invocation);
  remove->footer("Examples:\n  weir topic delete orders\n  weir topic delete orders logs --yes");
  AddFormat(remove, invocation);
  OnNamed(remove, invocation, [topics](const Common& common) {
    return RunOnCluster(common, [&](Cluster& cluster) { return Delete(cluster, common, *topics); });
  });
}

}  // namespace

void AddTopicCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("topic", "Create, list, describe and delete topics");
  noun->require_subcommand(1);
  AddCreate(noun, invocation);

  AddOffsetsCommand(noun, invocation);

  CLI::App* list = noun->add_subcommand("list", "List the topics");
  list->footer("Examples:\n  weir topic list\n  weir topic list --format json");
  AddFormat(list, invocation);
  AddWatch(list, invocation);
  auto topics = std::make_shared<std::vector<std::string>>();
  list->add_option("NAME", *topics, kTopicsHelp);
  OnCluster(list, invocation, [topics](Cluster& cluster, Common common) {
    return List(cluster, std::move(common), *topics);
  });

  CLI::App* describe =
      noun->add_subcommand("describe", "Show a topic's partitions, settings and tiered storage");
  describe->add_option("NAME", *topics, kTopicsHelp)->required();
  describe->footer(
      "Examples:\n  weir topic describe orders\n  weir topic describe orders --format json");
  AddFormat(describe, invocation);
  AddWatch(describe, invocation);
  OnCluster(describe, invocation, [topics](Cluster& cluster, Common common) {
    return ForEachTopic(cluster, std::move(common), *topics, Describe, TopicUse::kRead);
  });

  AddAddPartitions(noun, invocation);
  AddConfigureCommand(noun, invocation);
  AddDelete(noun, invocation);
  AddTrimCommand(noun, invocation);
  AddTopicRestoreCommand(noun, invocation);
  AddProduceCommand(*noun, invocation);
  AddConsumeCommand(*noun, invocation);
}

}  // namespace weir::cli
