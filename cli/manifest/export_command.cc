// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <memory>
#include <utility>

#include "cli/manifest/cluster_reader.h"
#include "cli/manifest/commands.h"
#include "cli/manifest/format/rendering.h"
#include "cli/manifest/format/setting.h"

namespace weir::cli {
namespace manifest {
namespace {

bool HasOwnAcls(const ClusterState& state, const Id& id) {
  const Object* acls = state.Find(id);
  return acls != nullptr && !std::ranges::all_of(acls->acls, [&](const auto& each) {
           return state.mirrored_acls.contains(each.second);
         });
}

Objects Exported(const ClusterState& state, const std::vector<Selector>& selectors) {
  Objects objects;
  for (const auto& [id, live] : state.objects) {
    const bool is_mirrored = id.kind == Kind::kTopic && state.topics.at(id.name).is_mirrored;
    if (!AnyMatches(selectors, id) || is_mirrored || state.denied_settings.contains(id)) continue;
    Object object = live;
    if (HasSettings(id.kind)) {
      std::erase_if(object.entries, [](const auto& entry) { return IsThrottle(entry.first); });
    }
    std::erase_if(object.acls,
                  [&](const auto& each) { return state.mirrored_acls.contains(each.second); });
    if (id.kind == Kind::kAcl && object.acls.empty()) continue;
    const auto is_copied = [&](const auto& entry) {
      // An exported DENY of a role would apply to nobody without its members.
      const Id acls{Kind::kAcl, "Role:" + id.name};
      return state.mirrored_entries.contains({id, entry.first}) &&
             (id.kind != Kind::kRole || !HasOwnAcls(state, acls));
    };
    if (std::erase_if(object.entries, is_copied) > 0 && object.entries.empty()) continue;
    if (id.kind == Kind::kTopic && state.topics.at(id.name).least_replica_count !=
                                       state.topics.at(id.name).most_replica_count) {
      std::cerr << "weir: warning: the partitions of " << id.name
                << " differ in their replicas, so that key is left out\n";
      object.fields.erase("replicas");
    }
    objects.emplace(id, std::move(object));
  }
  return objects;
}

// What was asked for by name must be there, or a script would go on with an empty file.
int CheckRequested(const ClusterState& state, const Objects& objects, const Selector& selector) {
  const Id& id = selector.id;
  if (state.denied_kinds.contains(id.kind)) return Complain(state.denied_kinds.at(id.kind));
  if (state.denied_settings.contains(id)) return Complain(state.denied_settings.at(id));
  if (selector.is_prefix || objects.contains(id)) return kOk;
  if (state.Find(id) != nullptr) return Complain(id.ToString() + " belongs to a mirror");
  const bool is_of_group = id.kind == Kind::kQueue || id.kind == Kind::kGroup;
  return Complain(is_of_group ? id.ToString() + " has no settings of its own"
                              : "there is no " + id.ToString() + " that you may describe");
}

host::Task<int> Export(Cluster& cluster, std::vector<Selector> requested) {
  Query query{.selected = requested};
  for (size_t kind = 0; requested.empty() && kind < kKindWords.size(); ++kind) {
    query.selected.push_back({.id = {.kind = static_cast<Kind>(kind)}});
  }
  for (const Selector& selector : query.selected) query.kinds.insert(selector.id.kind);
  const auto state = co_await ReadCluster(cluster, query);
  if (!state) co_return Complain(state.error());
  const Objects objects = Exported(*state, query.selected);
  for (const Selector& selector : requested) {
    if (const int code = CheckRequested(*state, objects, selector); code != kOk) co_return code;
  }
  const std::vector<std::string> gaps = GapsIn(*state, query.selected);
  for (const std::string& gap : gaps) std::cerr << "weir: warning: " << gap << '\n';
  if (!state->mirrored_entries.empty())
    std::cerr << "weir: warning: role members and quotas that follow a mirror may be left out "
                 "until it is deleted\n";
  std::cout << Rendered(objects, gaps);
  co_return kOk;
}

int RunExport(const Common& common, const std::vector<std::string>& words) {
  std::vector<Selector> selectors;
  for (const std::string& word : words) {
    const auto selector = ParseSelector(word);
    if (!selector) return Complain(selector.error().message, kUsage);
    selectors.push_back(*selector);
  }
  return RunOnCluster(common, [&](Cluster& cluster) { return Export(cluster, selectors); });
}

}  // namespace
}  // namespace manifest

void AddExportCommand(CLI::App& app, Invocation& invocation) {
  auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* command =
      app.add_subcommand("export", "Write the cluster's configuration as YAML, for weir apply");
  command
      ->add_option("KIND", *words,
                   "Only these: cluster, user, role, acl, quota, topic, queue, group, mirror or "
                   "route; also KIND:NAME or 'KIND:PREFIX*'")
      ->check(NotEmpty());
  command->footer(
      "It writes only settings that were set, and no secret, internal topic or mirrored topic.\n"
      "Examples:\n"
      "  weir export > cluster.yaml\n"
      "  weir export role acl\n"
      "  weir export 'topic:orders-*' queue:workers");
  OnNamed(command, invocation,
          [words](const Common& common) { return manifest::RunExport(common, *words); });
}

}  // namespace weir::cli
