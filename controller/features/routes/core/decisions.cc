// SPDX-License-Identifier: Apache-2.0
#include "controller/features/routes/core/decisions.h"

#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/excerpt.h"
#include "common/metadata/group_settings.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/route_records.h"
#include "common/metadata/topic_name.h"
#include "common/pattern/rule_set.h"
#include "common/pattern/version.h"
#include "common/security/identity.h"
#include "controller/decide/draft.h"
#include "controller/features/routes/core/cycles.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Route;

Answer<void> CheckName(const Image& tip, const Route& route) {
  const std::string& name = route.name;
  if (!metadata::ValidateTopicName(name)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "\"" + Excerpt(name, metadata::kTopicNameMax) +
                      "\" cannot name a route; use 1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'");
  }
  if (tip.routes.Find(name) == nullptr) return {};
  return Refuse(ErrorCode::kDuplicateResource,
                "route " + name + " already exists; choose another name, or delete it first");
}

// `role` is "the source", for one.
Answer<void> CheckTopic(const Image& tip, const std::string& topic, const std::string& role) {
  if (topic.empty()) return Refuse(ErrorCode::kInvalidRequest, role + " is empty; name a topic");
  const std::string subject = "topic " + Excerpt(topic, metadata::kTopicNameMax) + ", " + role;
  if (metadata::IsInternalTopic(topic)) {
    return Refuse(ErrorCode::kInvalidTopicException,
                  subject + ", is internal; routes connect ordinary topics");
  }
  if (tip.TopicNamed(topic) != nullptr) return {};
  return Refuse(ErrorCode::kUnknownTopicOrPartition, subject + ", does not exist; create it first");
}

Answer<void> CheckTarget(const Image& tip, const std::string& topic, const std::string& role) {
  RETURN_IF_ERROR(CheckTopic(tip, topic, role));
  if (!tip.IsMirrored(tip.TopicNamed(topic)->id)) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "topic " + topic + ", " + role +
                    ", is a mirror's read-only copy; choose another, or run weir mirror promote "
                    "first");
}

Answer<void> CheckTopics(const Image& tip, const Route& route) {
  Answer<void> checked = CheckTopic(tip, route.source, "the source");
  for (size_t i = 0; checked && i < route.rules.size(); ++i) {
    checked =
        CheckTarget(tip, route.rules[i].target, "the target of rule " + std::to_string(i + 1));
  }
  if (checked && !route.invalid_target.empty()) {
    checked = CheckTarget(tip, route.invalid_target, "the target for invalid records");
  }
  if (checked && tip.TopicNamed(route.source)->id != route.source_id) {
    return Refuse(ErrorCode::kUnknownTopicId,
                  "topic " + route.source + " was created during this call; try again");
  }
  return checked;
}

Answer<void> CheckPatterns(const Image&, const Route& route) {
  if (route.rules.empty()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a route needs at least one rule, which is a pattern and a target");
  }
  std::vector<std::string> patterns;
  for (const metadata::RouteRule& rule : route.rules) patterns.push_back(rule.pattern);
  const auto compiled =
      pattern::RuleSet::Compile(patterns, static_cast<pattern::Version>(route.pattern_version));
  if (!compiled) return Refuse(ErrorCode::kInvalidRequest, compiled.error().ToString());
  if (route.invalid_target.empty() || compiled->reads_value()) return {};
  return Refuse(ErrorCode::kInvalidRequest,
                "no pattern looks at the value, so no record would count as invalid; leave out the "
                "target for invalid records");
}

size_t RuleBytesOf(const Route& route) {
  size_t bytes = 0;
  for (const metadata::RouteRule& rule : route.rules) {
    bytes += sizeof(rule) + rule.pattern.size() + rule.target.size();
  }
  return bytes;
}

Answer<void> CheckClusterLimits(const Image& tip, const Route& added) {
  size_t bytes = RuleBytesOf(added);
  for (const auto& [name, route] : tip.routes) bytes += RuleBytesOf(route);
  if (tip.routes.size() < kClusterRoutesMax && bytes <= kClusterRuleBytesMax) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "a cluster can have at most " + std::to_string(kClusterRoutesMax) +
                    " routes with " + std::to_string(kClusterRuleBytesMax >> 20) +
                    " MiB of rules; delete some first");
}

Answer<void> CheckOwnerLimits(const Image& tip, const Route& added) {
  const std::string& owner = added.owner.principal;
  // On a cluster without logins, everybody is that user.
  if (owner == security::kAnonymous) return {};
  constexpr std::string_view kKey = "weir.route.max.per.owner";
  const auto count_max = static_cast<size_t>(metadata::ClusterNumberOf(tip, kKey));
  const size_t bytes_max =
      std::max(kClusterRuleBytesMax * count_max / kClusterRoutesMax, RuleBytesOf(added));
  size_t count = 1;
  size_t bytes = RuleBytesOf(added);
  for (const auto& [name, route] : tip.routes) {
    if (route.owner.principal != owner || name == added.name) continue;
    ++count;
    bytes += RuleBytesOf(route);
  }
  if (count <= count_max && bytes <= bytes_max) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                owner + " may own " + std::to_string(count_max) + " routes with " +
                    std::to_string(bytes_max >> 10) +
                    " KiB of rules; delete some, or raise the cluster's " + std::string(kKey));
}

Answer<void> CheckAcyclic(const Image& tip, const Route& added) {
  const auto cycle = FindCycle(tip, added);
  if (!cycle) return {};
  return Refuse(ErrorCode::kInvalidRequest,
                "records could be copied in a cycle, so choose another target: " + *cycle);
}

Answer<Route> FindRoute(const Image& tip, const std::string& name, LogIndex created_in) {
  const Route* route = tip.routes.Find(name);
  if (route != nullptr && route->created_in == created_in) return *route;
  return Refuse(ErrorCode::kResourceNotFound,
                "route " + Excerpt(name, metadata::kTopicNameMax) + " does not exist");
}

Answer<void> AddRouteChange(Draft& draft, const CreateRoute& command, Now now) {
  const Image& tip = draft.image();
  Route route = command.route;
  route.pattern_version = std::to_underlying(pattern::kNewestVersion);
  route.skips.clear();
  for (const auto check : {CheckName, CheckPatterns, CheckTopics, CheckClusterLimits,
                           CheckOwnerLimits, CheckAcyclic}) {
    RETURN_IF_ERROR(check(tip, route));
  }
  route.created_in = metadata::NextIndex(tip);
  route.created_at = now.wall;
  draft.Add(metadata::ToRecord(route));
  return {};
}

Answer<void> AddRouteChange(Draft& draft, const SetRoutePaused& command, Now) {
  auto route = FindRoute(draft.image(), command.name, command.created_in);
  if (!route) return std::unexpected(route.error());
  if (std::exchange(route->is_paused, command.is_paused) != command.is_paused) {
    draft.Add(metadata::ToRecord(*route));
  }
  return {};
}

Answer<void> AddRouteChange(Draft& draft, const SetRouteOwner& command, Now) {
  auto route = FindRoute(draft.image(), command.name, command.created_in);
  if (!route) return std::unexpected(route.error());
  if (std::exchange(route->owner, command.owner) == command.owner) return {};
  RETURN_IF_ERROR(CheckOwnerLimits(draft.image(), *route));
  draft.Add(metadata::ToRecord(*route));
  return {};
}

Answer<void> AddRouteChange(Draft& draft, const DeleteRoute& command, Now) {
  const auto route = FindRoute(draft.image(), command.name, command.created_in);
  if (!route) return std::unexpected(route.error());
  draft.Add(metadata::ToRemoveRouteRecord(command.name));
  return {};
}

Answer<void> AddRouteChange(Draft& draft, const SkipRouteRecords& command, Now) {
  const Image& tip = draft.image();
  auto route = FindRoute(tip, command.name, command.created_in);
  if (!route) return std::unexpected(route.error());
  std::map<PartitionId, metadata::RouteSkip> by_source;
  for (const metadata::RouteSkip& skip : route->skips) by_source[skip.source] = skip;
  for (const metadata::RouteSkip& skip : command.skips) by_source[skip.source] = skip;
  route->skips.clear();
  for (const auto& [source, skip] : by_source) {
    if (tip.partitions.Contains(source)) route->skips.push_back(skip);
  }
  draft.Add(metadata::ToRecord(*route));
  return {};
}

}  // namespace

Decision Decide(const Image& tip, const ChangeRoute& command, Now now) {
  Draft draft(tip);
  const Answer<void> added = std::visit(
      [&](const auto& change) { return AddRouteChange(draft, change, now); }, command.change);
  if (!added) return {std::nullopt, std::unexpected(added.error())};
  if (draft.exceeds_bytes()) {
    return RefuseDecision(ErrorCode::kPolicyViolation,
                          "the route and its owner's groups are too large to store");
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
