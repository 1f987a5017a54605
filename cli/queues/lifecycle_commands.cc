// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/command/consent.h"
#include "cli/command/dry_run.h"
#include "cli/queues/commands.h"
#include "cli/queues/queue_call.h"
#include "cli/words/setting_units.h"
#include "common/base/strings.h"
#include "common/metadata/config_definition.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/queues.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

struct NewQueue {
  std::string name;
  std::vector<std::string> topics;
  std::vector<std::string> configs;
  bool from_beginning = false;
  bool if_not_exists = false;
};

host::Task<client::Outcome<admin::Queue>> FindQueue(Cluster& cluster, const std::string& name) {
  return Ask<admin::Queue>(cluster, "Queues/GetQueue",
                           RequestForQueue<admin::GetQueueRequest>(name));
}

int PrintQueueStatus(const Common& common, const std::string& name, const std::string& status) {
  Listing listing({"queue", "status"});
  listing.Add({name, status});
  Print(common, listing);
  return kOk;
}

host::Task<int> ConfigureQueue(Cluster& cluster, Common common, NewQueue queue) {
  std::map<std::string, std::string> settings;
  if (queue.from_beginning) settings["share.auto.offset.reset"] = "earliest";
  for (const std::string& text : queue.configs) {
    const auto setting = ParseConfig(text);
    if (!setting) co_return Complain(setting.error().message, kUsage);
    settings.insert_or_assign(setting->first, setting->second);
  }
  if (settings.empty()) co_return kOk;
  admin::UpdateConfigsRequest request;
  request.set_name("configs/groups/" + queue.name);
  request.set_validate_only(common.dry_run);
  for (const auto& [key, value] : settings) {
    auto& added = *request.add_set();
    added.set_key(key);
    added.set_value(value);
  }
  const auto updated =
      co_await AskToChange<admin::UpdateConfigsResponse>(cluster, "Configs/UpdateConfigs", request);
  co_return updated ? kOk : Complain(updated.error());
}

// As the timestamp of SeekGroup.
int64_t StartTimestampOf(const std::string& offset_reset, WallTime now) {
  if (const auto age = metadata::ParseByDuration(offset_reset))
    return std::max<int64_t>(now.ms - (*age / std::chrono::milliseconds(1)), 0);
  return Trimmed(offset_reset) == "earliest" ? -2 : -1;
}

host::Task<int> CreateQueue(Cluster& cluster, Common common, NewQueue queue) {
  const auto existing = co_await FindQueue(cluster, queue.name);
  if (existing && queue.if_not_exists) co_return PrintQueueStatus(common, queue.name, "EXISTS");
  if (existing)
    co_return Complain("the queue " + queue.name +
                       " exists already; to add a topic, use weir group seek");
  if (existing.error().reason != "GROUP_ID_NOT_FOUND") co_return Complain(existing.error());
  admin::SeekGroupRequest request;
  request.set_name("groups/" + queue.name);
  request.mutable_topics()->Assign(queue.topics.begin(), queue.topics.end());
  request.set_is_share_group(true);
  request.set_create_only(true);
  request.set_timestamp_ms(-1);
  request.set_validate_only(true);
  auto sought = co_await Ask<admin::SeekGroupResponse>(cluster, "Groups/SeekGroup", request);
  if (!sought) co_return Complain(sought.error());
  if (const int code = co_await ConfigureQueue(cluster, common, queue); code != kOk) co_return code;
  if (common.dry_run) co_return PrintQueueStatus(common, queue.name, StatusOf(common));
  const auto reset = co_await OffsetResetOf(cluster, queue.name);
  if (!reset) co_return Complain(reset.error());
  request.set_timestamp_ms(StartTimestampOf(*reset, cluster.host.clock.WallNow()));
  request.set_validate_only(false);
  sought = co_await Ask<admin::SeekGroupResponse>(cluster, "Groups/SeekGroup", request);
  if (!sought) co_return Complain(sought.error());
  int64_t passed = 0;
  for (const auto& each : sought->moves()) passed += each.after() - each.log_start();
  if (passed > 0)
    Complain("the queue starts after " + std::to_string(passed) +
             " existing offsets; to get those too: weir group seek " + queue.name + " --to start");
  co_return PrintQueueStatus(common, queue.name, StatusOf(common));
}

host::Task<int> DeleteQueue(Cluster& cluster, Common common, std::string name) {
  const auto queue = co_await FindQueue(cluster, name);
  if (!queue) co_return Complain(queue.error());
  admin::DeleteGroupRequest request;
  request.set_name("groups/" + name);
  const auto [declined, deleted] = co_await AskWithConsent<admin::DeleteGroupResponse>(
      cluster, common, "Groups/DeleteGroup", request,
      {"Delete the queue " + name + " with its settings?", Asks::kAlways});
  if (declined) co_return *declined;
  if (!deleted) co_return Complain(deleted.error());
  admin::UpdateConfigsRequest reset;
  reset.set_name("configs/groups/" + name);
  reset.set_validate_only(common.dry_run);
  for (const auto& each : queue->settings()) {
    if (!each.is_default()) reset.add_reset(each.key());
  }
  if (!reset.reset().empty()) {
    const auto updated =
        co_await AskToChange<admin::UpdateConfigsResponse>(cluster, "Configs/UpdateConfigs", reset);
    if (!updated) co_return Complain("its settings stay: " + updated.error().message);
  }
  co_return PrintQueueStatus(common, name, StatusOf(common));
}

}  // namespace

void AddLifecycleCommands(CLI::App* noun, Invocation& invocation) {
  auto queue = std::make_shared<NewQueue>();
  CLI::App* create = noun->add_subcommand("create", "Create a queue before its workers start");
  CLI::App* remove = noun->add_subcommand("delete", "Delete a queue that has no members");
  for (CLI::App* verb : {create, remove}) {
    verb->add_option("QUEUE", queue->name, "Its group.id")->required()->check(NotEmpty());
    AddDryRun(verb, invocation);
    AddFormat(verb, invocation);
  }
  create->add_option("-t,--topic", queue->topics, "The topics that it reads")
      ->required()
      ->delimiter(',');
  create->add_flag("--from-beginning", queue->from_beginning,
                   "Also deliver the existing records: sets share.auto.offset.reset=earliest");
  create->add_option("-c,--config", queue->configs, "A setting, key=value; may be repeated");
  create->add_flag("--if-not-exists", queue->if_not_exists,
                   "Succeed if the queue exists, and leave it unchanged");
  create->footer(
      "Examples:\n  weir queue create workers --topic jobs\n"
      "  weir queue create workers --topic jobs --from-beginning -c share.delivery.count.limit=3");
  OnCluster(create, invocation, [queue](Cluster& cluster, Common common) {
    return CreateQueue(cluster, std::move(common), *queue);
  });
  AddYes(remove, invocation);
  remove->footer("Its topics and their records stay.\nExamples:\n  weir queue delete workers");
  OnCluster(remove, invocation, [queue](Cluster& cluster, Common common) {
    return DeleteQueue(cluster, std::move(common), queue->name);
  });
}

}  // namespace weir::cli
