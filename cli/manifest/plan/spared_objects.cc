// SPDX-License-Identifier: Apache-2.0
// Pruning by kind or prefix spares what no manifest would list.
#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <set>

#include "cli/manifest/plan/planner.h"
#include "common/mirroring/acls.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

// The usual names in schema registries, Kafka Connect, Debezium, MirrorMaker and Kafka Streams.
constexpr std::array kSystemTopics = {"_*",
                                      "*connect*[-_.]offset*",
                                      "*connect*[-_.]config*",
                                      "*connect*[-_.]status*",
                                      "*schema*history*",
                                      "*.internal",
                                      "*heartbeats",
                                      "*-changelog",
                                      "*-repartition",
                                      "*-subscription-re*-topic"};

template <class Holds>
int CountRoutes(const Objects& objects, Holds holds) {
  int count = 0;
  for (auto at = objects.lower_bound({Kind::kRoute, ""});
       at != objects.end() && at->first.kind == Kind::kRoute; ++at) {
    count += holds(at->second) ? 1 : 0;
  }
  return count;
}

std::string WhyTopicIsSpared(const Planner& planner, const std::string& name) {
  const TopicState& topic = planner.state.topics.at(name);
  if (!topic.origin_mirror.empty()) return "mirror " + topic.origin_mirror + " has brought it here";
  if (topic.gets_dead_letters) return "it gets a queue's dead letters";
  const auto goes_too = [&](const Object& route) {
    return planner.Deletes(route.id) && TopicsOf(route).contains(name);
  };
  if (topic.route_count > 0 && topic.route_count > CountRoutes(planner.state.objects, goes_too))
    return "a route uses it";
  const auto matches = [&](const char* pattern) { return fnmatch(pattern, name.c_str(), 0) == 0; };
  return std::ranges::any_of(kSystemTopics, matches) ? "it is named like another system's own topic"
                                                     : "";
}

// The cluster does not tell a queue's owner, nor the groups of a route's.
bool MayServeUnknownOwner(const Planner& planner, const security::Acl& acl) {
  using enum security::Operation;
  if (acl.permission == security::Permission::kDeny) return false;
  const bool writes = acl.operation == kWrite || acl.operation == kAll;
  if (writes && !mirror::AclsByName(acl, planner.dead_letter_topics).empty()) return true;
  if (acl.principal != security::kEveryUser && !acl.principal.starts_with(security::kGroupPrefix))
    return false;
  return CountRoutes(planner.state.objects, [&](const Object& route) {
           std::set<std::string> topics;
           for (const auto& [topic, line] : TopicsOf(route)) topics.insert(topic);
           return !planner.Deletes(route.id) && !mirror::AclsByName(acl, topics).empty();
         }) > 0;
}

std::string WhyAclsAreNeeded(const Planner& planner, const Object& live) {
  if (RunsARoute(planner, live.id.name)) return "a route runs with its rights";
  for (const auto& [key, acl] : live.acls) {
    if (MayServeUnknownOwner(planner, acl)) return "a route or a queue may need " + key;
    const auto named = mirror::AclsByName(acl, planner.unlisted_promoted);
    if (!named.empty())
      return "it has rights on " + named.front().resource_name +
             ", which a mirror has brought and the files lack";
  }
  return "";
}

bool HasMirroredAcl(const Planner& planner, const Object& live) {
  return std::ranges::any_of(live.acls, [&](const auto& each) {
    return planner.state.mirrored_acls.contains(each.second);
  });
}

std::string WhyAclsAreSpared(const Planner& planner, const Object& live) {
  const auto denies = [](const auto& each) {
    return each.second.permission == security::Permission::kDeny;
  };
  std::string why = WhyAclsAreNeeded(planner, live);
  if (!why.empty() || std::ranges::none_of(live.acls, denies)) return why;
  // Through a wildcard, a role or a group, one principal's DENY can limit another's ALLOW.
  for (const auto& [id, other] : planner.state.objects) {
    if (id.kind != Kind::kAcl || !AnyMatches(planner.options.prune, id)) continue;
    const bool is_needed =
        HasMirroredAcl(planner, other) ||
        (!planner.wanted.contains(id) && !WhyAclsAreNeeded(planner, other).empty());
    if (planner.Prunes(id) && (planner.PrunesByName(id) || !is_needed)) continue;
    return "its DENY may limit the spared ACLs of " + id.name;
  }
  return "";
}

}  // namespace

bool RunsARoute(const Planner& planner, const std::string& principal) {
  const Object* role =
      principal.starts_with(security::kRolePrefix)
          ? planner.state.Find(
                {Kind::kRole, principal.substr(std::string_view(security::kRolePrefix).size())})
          : nullptr;
  // The cluster does not tell the groups of a route's owner.
  const std::string prefix(security::kGroupPrefix);
  const bool has_group = role != nullptr && role->entries.lower_bound(prefix) !=
                                                role->entries.lower_bound(prefix + "\xff");
  const auto stays_owned = [&](const Object& route) {
    const auto wanted = planner.wanted.find(route.id);
    const bool is_given = wanted != planner.wanted.end() && wanted->second.fields.contains("owner");
    const std::string owner = (is_given ? wanted->second : route).Text("owner");
    return !planner.Deletes(route.id) &&
           (owner == principal || (role != nullptr && role->entries.contains(owner)) || has_group);
  };
  return CountRoutes(planner.state.objects, stays_owned) +
             CountRoutes(planner.wanted, stays_owned) >
         0;
}

std::string WhySpared(const Planner& planner, const Id& id) {
  if (id.kind == Kind::kTopic) return WhyTopicIsSpared(planner, id.name);
  if (id.kind == Kind::kAcl) return WhyAclsAreSpared(planner, *planner.state.Find(id));
  if (id.kind == Kind::kRole) {
    const Id acls{Kind::kAcl, std::string(security::kRolePrefix) + id.name};
    if (RunsARoute(planner, acls.name)) return "a route runs with its rights";
    const auto copied = planner.state.mirrored_entries.lower_bound({id, ""});
    if (copied != planner.state.mirrored_entries.end() && copied->first == id)
      return "a mirror has copied its members";
    const bool stay = planner.state.objects.contains(acls) &&
                      (AnyMatches(planner.options.keep, acls) ||
                       HasMirroredAcl(planner, *planner.state.Find(acls)) ||
                       !WhyAclsAreSpared(planner, *planner.state.Find(acls)).empty());
    return stay ? "its ACLs are kept" : "";
  }
  const bool is_owner =
      id.kind == Kind::kUser && RunsARoute(planner, std::string(security::kUserPrefix) + id.name);
  return is_owner ? "a route runs with its rights" : "";
}

}  // namespace weir::cli::manifest
