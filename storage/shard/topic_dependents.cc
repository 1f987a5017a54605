// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/topic_dependents.h"

#include <algorithm>
#include <utility>

#include "common/access/grpc/rules/requirement.h"
#include "common/base/concat.h"
#include "common/base/strings.h"
#include "common/host/sleep.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/mirror.h"
#include "common/metadata/route.h"
#include "common/metadata/share_config.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/internal_client/topic_readers.h"
#include "storage/shard/call_own.h"
#include "storage/shard/result_by.h"

namespace weir::consent {
namespace {

using security::Resource;

// Each takes a call to its coordinator.
constexpr size_t kNamedGroupsMax = 100;

Dependent Named(std::string_view noun, const std::string& name, bool is_visible,
                const std::string& use) {
  return {.resource = Concat(noun, "s/", name),
          .description = is_visible ? Concat(noun, ' ', name, ' ', use)
                                    : Concat("a ", noun, " that you may not see ", use),
          .is_hidden = !is_visible};
}

host::Task<Dependent> DescribeReader(const storage::ShardCore* core, host::Caller caller,
                                     std::string id, std::string topic) {
  co_await host::Yield(core->host.strand);
  if (!access::MayDescribe(*core->access, caller, Resource::Group(id))) {
    co_return Named("group", id, false, "reads " + topic);
  }
  admin::v1::GetGroupRequest request;
  request.set_name("groups/" + id);
  const auto group = co_await storage::CallOwn(core, caller, admin::v1::Groups::kGetGroup, request);
  if (!group) co_return Named("group", id, true, "reads " + topic);
  co_return Named(group->protocol() == "share" ? "queue" : "group", id, true,
                  Concat("reads ", topic, ", and has ", Counted(group->member_count(), "member")));
}

Dependent UnknownGroupsOn(const std::string& topic) {
  return {"groups/-", "a coordinator did not respond, and its groups may read " + topic};
}

std::vector<Dependent> WritersAndRoutesOn(const access::AccessControl& access,
                                          const host::Caller& caller, const metadata::Image& image,
                                          const metadata::Topic& topic) {
  std::vector<Dependent> found;
  for (const auto& [name, route] : image.routes) {
    const bool reads = route.source == topic.name;
    const bool writes =
        route.invalid_target == topic.name ||
        std::ranges::count(route.rules, topic.name, &metadata::RouteRule::target) > 0;
    if (!reads && !writes) continue;
    found.push_back(Named("route", name,
                          access::MayDescribe(access, caller, Resource::Topic(route.source)),
                          (reads ? "reads " : "writes to ") + topic.name));
  }
  const std::string dead_letters = "dead letters to " + topic.name;
  for (const auto& [setting, value] : image.configs) {
    if (!setting.key.ends_with(metadata::kDeadLetterTopicKey)) continue;
    if (Trimmed(value) != topic.name) continue;
    if (setting.scope == metadata::ConfigScope::kCluster) {
      found.push_back({"configs/cluster", "by default, queues send their " + dead_letters});
    } else {
      found.push_back(Named("queue", setting.resource,
                            access::MayDescribe(access, caller, Resource::Group(setting.resource)),
                            "sends its " + dead_letters));
    }
  }
  if (image.IsMirrored(topic.id)) {
    found.push_back(Named("mirror", image.mirrored_topics.Find(topic.id)->mirror, true,
                          "copies " + topic.name));
  }
  return found;
}

host::Task<std::vector<Dependent>> GroupsOn(const storage::ShardCore* core, host::Caller caller,
                                            std::string topic) {
  co_await host::Yield(core->host.strand);
  const storage::TopicReaders readers = co_await storage::FindReaders(core->peers, topic);
  std::vector<host::Task<Dependent>> calls;
  for (const std::string& id : readers.ids) {
    if (calls.size() < kNamedGroupsMax) calls.push_back(DescribeReader(core, caller, id, topic));
  }
  std::vector<Dependent> found = co_await host::All(std::move(calls));
  if (const auto more = std::ssize(readers.ids) - std::ssize(found); more > 0) {
    found.push_back(
        {"groups/-", Concat("topic ", topic, " is read by ", Counted(more, "more group"))});
  }
  if (!readers.unavailable_partitions.empty()) found.push_back(UnknownGroupsOn(topic));
  co_return found;
}

}  // namespace

host::Task<std::vector<Dependent>> DependentsOf(const storage::ShardCore* core, host::Caller caller,
                                                metadata::Topic topic) {
  std::vector<Dependent> found = WritersAndRoutesOn(*core->access, caller, core->image(), topic);
  const std::vector<Dependent> groups =
      co_await storage::ResultBy(&core->host.strand, core->host.clock.Now() + kSurveyPatience,
                                 GroupsOn(core, caller, topic.name), {UnknownGroupsOn(topic.name)});
  found.insert(found.end(), groups.begin(), groups.end());
  co_return found;
}

}  // namespace weir::consent
