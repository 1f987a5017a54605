// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/shard_routes.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/schema_prefix.h"
#include "common/records/routed_batch.h"
#include "common/security/identity.h"
#include "storage/features/routes/core/record_matcher.h"
#include "storage/features/routes/partition_router.h"

namespace weir::route {
namespace {

// A deleted route's last appends may still be on their way, and must be recognized as duplicates.
constexpr Duration kForgetAfter = std::chrono::minutes(1);
// A follower can get the batches of a new route before it gets the metadata that has the route.
constexpr LogIndex kMetadataLagMax{10'000'000};
constexpr Duration kReportAfter = std::chrono::seconds(5);
// These keep a health report within its size. The others are reported when these are dealt with.
constexpr int kReportedRoutesMax = 20;
constexpr size_t kReportedReasonBytesMax = 600;

// Those that were created or deleted, or have gained partitions.
std::set<std::string> ChangedTopics(const metadata::Image& before, const metadata::Image& after) {
  std::set<std::string> names;
  decltype(after.topic_ids)::Diff(
      before.topic_ids, after.topic_ids,
      [&](const std::string& name, const auto... /*ids*/) { names.insert(name); });
  // Most changes are of leaders and in-sync replicas.
  if (names.empty() && before.partitions.size() == after.partitions.size()) return names;
  decltype(after.partitions)::Diff(
      before.partitions, after.partitions,
      [&](const PartitionId& id, const metadata::Partition* was, const metadata::Partition* is) {
        const metadata::Topic* topic = after.topics.Find(id.topic);
        if (topic != nullptr && (was == nullptr || is == nullptr)) names.insert(topic->name);
      });
  return names;
}

bool HaveRightsChanged(const security::State& before, const security::State& after) {
  return before.users != after.users || before.acls != after.acls || before.roles != after.roles;
}

bool IsDeleted(const metadata::RouteOwner& owner, const metadata::Image& image) {
  if (owner.user_created_at == LogIndex(0)) return false;
  if (!owner.principal.starts_with(security::kUserPrefix)) return true;
  const auto* user =
      image.security.users.Find(owner.principal.substr(security::kUserPrefix.size()));
  return user == nullptr || user->created_at != owner.user_created_at;
}

storage::Principal PrincipalOf(const metadata::RouteOwner& owner) {
  auto identity = std::make_shared<const security::Identity>(
      security::Identity{.principal = owner.principal, .groups = owner.groups});
  return {.caller = {.address = owner.host, .identity = std::move(identity)}};
}

std::optional<std::string> FindMissingRight(const storage::InternalClient& client,
                                            const metadata::Route& route,
                                            const std::vector<std::string>& targets) {
  const std::string owner = "its owner " + route.owner.principal;
  const std::string action = "routes/" + route.name;
  if (!client.MayAudited(action, security::Operation::kRead, route.source)) {
    return owner + " needs READ on topic " + route.source;
  }
  const auto denied = std::ranges::find_if_not(targets, [&](const std::string& target) {
    return client.MayAudited(action, security::Operation::kWrite, target);
  });
  if (denied != targets.end()) return owner + " needs WRITE on topic " + *denied;
  return std::nullopt;
}

}  // namespace

struct ShardRoutes::Entry {
  bool Uses(const std::string& topic) const {
    return topic == source_name || std::ranges::binary_search(target_names, topic);
  }

  std::string name;
  std::string source_name;
  std::vector<std::string> target_names;
  // Nil while there is no such topic.
  TopicId source;
  bool is_compiling = false;
  std::optional<std::string> compile_error;
  RouteStatus status;
  std::map<PartitionId, PartitionRouter> routers;
  Lifetime lifetime;
};

ShardRoutes::ShardRoutes(ShardParts shard, storage::InternalClient client, size_t memory_bytes)
    : shard_(std::move(shard)), client_(std::move(client)), budget_(shard_.host, memory_bytes) {}

ShardRoutes::~ShardRoutes() = default;

void ShardRoutes::Publish(const metadata::Image& before, const metadata::Image& after) {
  decltype(after.routes)::Diff(
      before.routes, after.routes,
      [this](const std::string& name, const metadata::Route* was, const metadata::Route* is) {
        if (was != nullptr && (is == nullptr || is->created_in != was->created_in)) Remove(*was);
        if (is == nullptr) return;
        std::unique_ptr<Entry>& entry = routes_[is->created_in];
        if (!entry) entry = std::make_unique<Entry>(name, is->source, TargetNames(*is));
        // A router acts as the owner that it was created for. The next one resumes at the
        // checkpoint.
        if (was != nullptr && was->owner != is->owner) entry->routers.clear();
        Refresh(*entry);
      });
  if (routes_.empty()) return;
  const std::set<std::string> topics = ChangedTopics(before, after);
  bool concerns_all = HaveRightsChanged(before.security, after.security);
  decltype(after.configs)::Diff(before.configs, after.configs,
                                [&](const metadata::ConfigKey& key, const auto... /*values*/) {
                                  concerns_all |= key.key == metadata::kSchemaContextKey;
                                });
  if (topics.empty() && !concerns_all) return;
  for (auto& [created_in, entry] : routes_) {
    const auto is_used = [&entry](const std::string& topic) { return entry->Uses(topic); };
    if (concerns_all || std::ranges::any_of(topics, is_used)) Refresh(*entry);
  }
}

void ShardRoutes::Remove(const metadata::Route& route) {
  routes_.erase(route.created_in);
  auto forget = [this, names = TargetNames(route)] {
    for (const std::string& name : names) {
      const TopicId* topic = image().topic_ids.Find(name);
      if (topic == nullptr) continue;
      image().ForEachPartition(*topic, [this](const PartitionId& id, const auto& /*partition*/) {
        ForgetDeletedRoutes(id);
      });
    }
  };
  strand().RunAt(shard_.host.clock.Now() + kForgetAfter, lifetime_.Bind(std::move(forget)));
}

void ShardRoutes::Refresh(Entry& entry) {
  const metadata::Route& route = *image().routes.Find(entry.name);
  RouteStatus& status = entry.status;
  status.is_paused = route.is_paused;
  status.targets = FindTargets(image(), entry.target_names);
  int32_t target_partitions = 0;
  for (const Target& target : status.targets) target_partitions += target.partition_count;
  status.differs_from_predecessor =
      !status.targets.empty() && target_partitions != route.inherited_target_partitions;
  status.may_accept_all_json = route.pattern_version == 1;
  status.schema_context = metadata::SchemaContextOf(image(), route.source);
  status.skips.clear();
  for (const metadata::RouteSkip& skip : route.skips) status.skips[skip.source] = skip;
  std::optional<Obstacle> obstacle = route.is_paused ? std::nullopt : WhyBlocked(route, entry);
  if (obstacle && status.obstacle) obstacle->since = status.obstacle->since;
  status.obstacle = std::move(obstacle);
  const TopicId* source = image().topic_ids.Find(route.source);
  const TopicId id = source == nullptr ? TopicId() : *source;
  if (std::exchange(entry.source, id) != id) entry.routers.clear();
  for (auto& [partition, router] : entry.routers) router.Review();
  image().ForEachPartition(
      id, [&](const PartitionId& partition, const auto& /*record*/) { Assign(entry, partition); });
}

std::optional<Obstacle> ShardRoutes::WhyBlocked(const metadata::Route& route,
                                                const Entry& entry) const {
  const auto obstacle = [&](std::string reason, const std::string& remedy) {
    return Obstacle{
        .reason = std::move(reason),
        .since = shard_.host.clock.Now(),
        .next_step = remedy + ", or delete the route with weir route delete " + route.name};
  };
  const auto missing = [&](const std::string& role, const std::string& topic) {
    return obstacle("the " + role + " topic " + topic + " does not exist",
                    "Create it with weir topic create " + topic);
  };
  if (!image().topic_ids.Contains(route.source)) return missing("source", route.source);
  for (const std::string& name : entry.target_names) {
    if (!image().topic_ids.Contains(name)) return missing("target", name);
  }
  if (entry.compile_error) return obstacle(*entry.compile_error, "Upgrade the node");
  const std::string& context = entry.status.schema_context;
  for (const std::string& target : entry.target_names) {
    const std::string other = metadata::SchemaContextOf(image(), target);
    if (context.empty() || context == (other.empty() ? ":.:" : other)) continue;
    return obstacle("the source's schema ids are of the context " + context +
                        ", and would mean other schemas in " + target,
                    "Give " + target + " the source's " + metadata::kSchemaContextKey);
  }
  const std::string set_owner = "weir route set-owner " + route.name;
  if (IsDeleted(route.owner, image())) {
    return obstacle("its owner " + route.owner.principal + " was deleted",
                    "Give it another owner with " + set_owner);
  }
  return FindMissingRight(client_.As(PrincipalOf(route.owner)), route, entry.target_names)
      .transform([&](std::string right) {
        return obstacle(std::move(right), "Add that ACL, change the owner with " + set_owner);
      });
}

void ShardRoutes::Assign(Entry& entry, const PartitionId& source) {
  const partition::Partition* here = shard_.records->partitions().Find(source);
  const std::optional<LeaderEpoch> epoch = here == nullptr ? std::nullopt : here->leading();
  if (const auto found = entry.routers.find(source); found != entry.routers.end()) {
    if (found->second.epoch() == epoch) return;
    entry.routers.erase(found);
  }
  if (!epoch) return;
  const metadata::Route& route = *image().routes.Find(entry.name);
  Assignment assignment{
      .shard = shard_,
      .client = client_.As(PrincipalOf(route.owner)),
      .budget = &budget_,
      .route = route.name,
      .route_created_in = route.created_in,
      .source = source,
      .epoch = *epoch,
      .reader = {.caller = PrincipalOf(route.owner).caller,
                 .topic = route.source,
                 .needs_certainty = true,
                 .style = JsonStyleOf(static_cast<pattern::Version>(route.pattern_version))}};
  entry.routers.try_emplace(source, std::move(assignment), entry.status,
                            FirstCheckpoint(route, source));
  if (!std::exchange(entry.is_compiling, true)) Compile(entry);
}

void ShardRoutes::Compile(Entry& entry) {
  auto plan = std::make_shared<std::optional<std::expected<Plan, pattern::PatternError>>>();
  auto compiled = [this, &entry, plan] {
    if (auto& result = plan->value()) {
      entry.status.plan = std::make_shared<const Plan>(std::move(*result));
    } else {
      entry.compile_error = "this node cannot run rule " + std::to_string(result.error().rule + 1) +
                            ": " + result.error().message;
    }
    Refresh(entry);
  };
  budget_.Run([plan, route = *image().routes.Find(entry.name)] { *plan = Plan::Compile(route); },
              entry.lifetime.Bind(std::move(compiled)));
}

void ShardRoutes::Opened(const PartitionId& id) {
  ForgetDeletedRoutes(id);
  LeadershipChanged(id);
}

void ShardRoutes::LeadershipChanged(const PartitionId& id) {
  for (auto& [created_in, entry] : routes_) {
    if (entry->source == id.topic) Assign(*entry, id);
  }
}

void ShardRoutes::Closing(const PartitionId& id) {
  for (auto& [created_in, entry] : routes_) entry->routers.erase(id);
}

void ShardRoutes::ForgetDeletedRoutes(const PartitionId& id) {
  const partition::Partition* here = shard_.records->partitions().Find(id);
  log::Log* log = here == nullptr ? nullptr : here->settled_log();
  if (log == nullptr || !log->producers().has_routes()) return;
  // A restore brings the routes back after their targets.
  if (image().bucket.is_restoring) return;
  std::set<LogIndex> live;
  for (const auto& [created_in, entry] : routes_) live.insert(records::RouteTag(created_in));
  for (const auto& [name, route] : image().routes) {
    for (const ProducerId inherited : route.inherited_producers) {
      if (inherited != kNoProducer) live.insert(records::RouteTagOf(inherited));
    }
  }
  log->ForgetRoutes([&](LogIndex tag) {
    const LogIndex ahead = records::RouteTag(LogIndex(tag - image().index));
    return !live.contains(tag) && (ahead == LogIndex(0) || ahead > kMetadataLagMax);
  });
}

std::vector<node::v1::RouteProgress> ShardRoutes::ProgressOf(LogIndex route_created_in) const {
  std::vector<node::v1::RouteProgress> progress;
  const auto entry = routes_.find(route_created_in);
  if (entry == routes_.end()) return progress;
  for (const auto& [id, router] : entry->second->routers) progress.push_back(router.Progress());
  return progress;
}

std::vector<RouteReading> ShardRoutes::Readings() const {
  std::vector<RouteReading> readings;
  for (const auto& [created_in, entry] : routes_) {
    RouteReading reading{.name = entry->name, .totals = entry->status.totals};
    // A route without a source has no partition to say so.
    if (const auto& obstacle = entry->status.obstacle) {
      reading.stuck_for = shard_.host.clock.Now() - obstacle->since;
    }
    reading.has_unknown_position = entry->source.is_nil();
    // No node has a router for a partition without a leader.
    image().ForEachPartition(entry->source,
                             [&](const PartitionId&, const metadata::Partition& each) {
                               reading.has_unknown_position |= each.leader == kNoNode;
                             });
    for (const auto& [id, router] : entry->routers) {
      const node::v1::RouteProgress each = router.Progress();
      if (each.position() >= 0) reading.readers.push_back({id, Offset(each.position())});
      reading.has_unknown_position |= each.position() < 0;
      reading.stuck_for =
          std::max<Duration>(reading.stuck_for, std::chrono::milliseconds(each.stuck_for_ms()));
    }
    readings.push_back(std::move(reading));
  }
  return readings;
}

void ShardRoutes::ReportStuck(node::v1::HealthReport& report) const {
  for (const auto& [created_in, entry] : routes_) {
    if (report.stuck_routes_size() == kReportedRoutesMax) return;
    node::v1::HealthReport::StuckRoute stuck;
    const auto describe = [&](int32_t partition, const std::string& reason,
                              const std::string& step) {
      stuck.set_route(entry->name);
      stuck.set_route_created_in(created_in.value());
      stuck.set_partition(partition);
      stuck.set_reason(Excerpt(reason, kReportedReasonBytesMax));
      stuck.set_next_step(step);
    };
    for (const node::v1::RouteProgress& each : ProgressOf(created_in)) {
      if (std::chrono::milliseconds(each.stuck_for_ms()) < kReportAfter) continue;
      if (stuck.route().empty()) describe(each.partition(), each.stuck_reason(), each.next_step());
      stuck.set_partition_count(stuck.partition_count() + 1);
    }
    const auto& whole = entry->status.obstacle;
    if (whole && shard_.host.clock.Now() - whole->since >= kReportAfter) {
      describe(-1, whole->reason, whole->next_step);
    }
    if (!stuck.route().empty()) *report.add_stuck_routes() = std::move(stuck);
  }
}

}  // namespace weir::route
