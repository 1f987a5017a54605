// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/cluster_reader.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>

#include "cli/command/pages.h"
#include "cli/manifest/format/mirror_fields.h"
#include "cli/manifest/format/rendering.h"
#include "cli/manifest/format/route_pattern.h"
#include "cli/manifest/format/setting.h"
#include "cli/manifest/side_by_side.h"
#include "cli/security/quota_words.h"
#include "common/consent/hazards.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/internal_topics.h"
#include "common/pattern/version.h"
#include "common/security/admin/messages.h"
#include "common/security/identity.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/process.pb.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/statistics.pb.h"

namespace weir::cli::manifest {
namespace {

std::string ShortName(const std::string& resource) {
  return resource.substr(resource.find('/') + 1);
}

template <class Request>
Request Masked(std::initializer_list<const char*> paths) {
  Request request;
  for (const char* path : paths) request.mutable_read_mask()->add_paths(path);
  return request;
}

// The cluster can have no such objects, or a controller is asked what only nodes serve.
bool IsUnsupported(const client::Failure& failure) {
  return failure.reason == "SECURITY_DISABLED" || failure.code == host::StatusCode::kUnimplemented;
}

bool IsDenied(const client::Failure& failure) {
  return failure.code == host::StatusCode::kPermissionDenied;
}

class ClusterReader {
 public:
  ClusterReader(Cluster& cluster, Query query) : cluster_(cluster), query_(std::move(query)) {}

  host::Task<client::Outcome<ClusterState>> Read() {
    using Step = host::Task<void> (ClusterReader::*)();
    const std::vector<std::pair<Kind, Step>> steps = {
        {Kind::kUser, &ClusterReader::ReadUsers},    {Kind::kRole, &ClusterReader::ReadRoles},
        {Kind::kAcl, &ClusterReader::ReadAcls},      {Kind::kQuota, &ClusterReader::ReadQuotas},
        {Kind::kTopic, &ClusterReader::ReadTopics},  {Kind::kRoute, &ClusterReader::ReadRoutes},
        {Kind::kMirror, &ClusterReader::ReadMirrors}};
    co_await ReadCaller();
    if (!failure_) co_await ReadClusterId();
    for (const auto& [kind, step] : steps) {
      if (!failure_ && query_.kinds.contains(kind)) co_await (this->*step)();
    }
    if (!failure_) co_await ReadAllSettings();
    if (failure_) co_return std::unexpected(*failure_);
    co_return std::move(state_);
  }

 private:
  template <class Response>
  bool Has(Kind kind, const client::Outcome<Response>& outcome) {
    if (outcome) return true;
    if (IsDenied(outcome.error())) {
      state_.denied_kinds[kind] = outcome.error().message;
    } else if (!IsUnsupported(outcome.error())) {
      failure_ = outcome.error();
    }
    return false;
  }

  Object& Add(Kind kind, const std::string& name) {
    const Id id{kind, name};
    return state_.objects.try_emplace(id, Object{.id = id}).first->second;
  }

  host::Task<client::Outcome<admin::ExplainAccessResponse>> Explain(admin::Acl::Operation operation,
                                                                    admin::Acl::ResourceType type) {
    admin::ExplainAccessRequest request;
    request.set_operation(operation);
    request.set_resource_type(type);
    request.set_resource_name(std::string(security::kWildcard));
    return Ask<admin::ExplainAccessResponse>(cluster_, "Acls/ExplainAccess", request);
  }

  // A node tells it to everybody, and a controller only to those who may describe the cluster.
  host::Task<void> ReadClusterId() {
    std::string bytes;
    const auto described = co_await Ask<admin::GetClusterResponse>(cluster_, "Cluster/GetCluster",
                                                                   admin::GetClusterRequest());
    if (described) {
      bytes = described->cluster_id();
    } else {
      const auto located = co_await host::Await<client::Outcome<log::v1::LocateResponse>>(
          [&](auto done) { cluster_.routing.Locate({}, 0, cluster_.patience, std::move(done)); });
      if (!located) failure_ = located.error();
      if (located) bytes = located->cluster_id();
    }
    state_.cluster_id = Uuid::FromBytes(bytes).value_or(Uuid()).ToString();
  }

  host::Task<void> ReadCaller() {
    Caller& caller = state_.caller;
    if (!cluster_.login.user.empty()) caller.principal = "User:" + cluster_.login.user;
    const auto explained =
        co_await Explain(admin::Acl::OPERATION_ALTER, admin::Acl::RESOURCE_TYPE_CLUSTER);
    if (!explained) {
      if (!IsUnsupported(explained.error())) failure_ = explained.error();
      co_return;
    }
    caller.principal = explained->principal();
    caller.is_administrator = explained->enforced() && explained->allowed();
    caller.super_user = explained->super_user();
    caller.groups = {explained->groups().begin(), explained->groups().end()};
    caller.host = explained->host();
    if (const auto rule = security::FromMessage(explained->rule())) caller.deciding_rule = *rule;
    if (!explained->enforced() || !caller.super_user.empty()) co_return;
    if (!co_await SeesAll(admin::Acl::RESOURCE_TYPE_TOPIC)) {
      state_.partial_kinds.insert({Kind::kTopic, Kind::kRoute});
    }
    if (!co_await SeesAll(admin::Acl::RESOURCE_TYPE_GROUP)) {
      state_.partial_kinds.insert({Kind::kQueue, Kind::kGroup});
    }
  }

  // Lists leave out what the caller may not describe, without a word. In doubt, this is false.
  host::Task<bool> SeesAll(admin::Acl::ResourceType type) {
    const auto explained = co_await Explain(admin::Acl::OPERATION_DESCRIBE, type);
    if (!explained || !explained->allowed() || !explained->has_rule()) co_return false;
    admin::ListAclsRequest request;
    request.mutable_matching()->set_resource_type(type);
    request.mutable_matching()->set_permission(admin::Acl::PERMISSION_DENY);
    const auto denials =
        co_await AskAllPages<admin::ListAclsResponse>(cluster_, "Acls/ListAcls", request);
    const auto may_hide = [&](const admin::Acl& acl) {
      const bool is_of_another = acl.principal().starts_with(security::kUserPrefix) &&
                                 acl.principal() != security::kEveryUser &&
                                 acl.principal() != state_.caller.principal;
      return !is_of_another && (acl.operation() == admin::Acl::OPERATION_DESCRIBE ||
                                acl.operation() == admin::Acl::OPERATION_ALL);
    };
    co_return denials&& std::ranges::none_of(denials->acls(), may_hide);
  }

  host::Task<void> ReadUsers() {
    const auto all = co_await AskAllPages<admin::ListUsersResponse>(cluster_, "Users/ListUsers",
                                                                    admin::ListUsersRequest());
    if (!Has(Kind::kUser, all)) co_return;
    for (const admin::User& user : all->users()) Add(Kind::kUser, ShortName(user.name()));
  }

  host::Task<void> ReadRoles() {
    const auto all = co_await AskAllPages<admin::ListRolesResponse>(cluster_, "Roles/ListRoles",
                                                                    admin::ListRolesRequest());
    if (!Has(Kind::kRole, all)) co_return;
    for (const admin::Role& role : all->roles()) {
      Object& object = Add(Kind::kRole, ShortName(role.name()));
      for (const std::string& member : role.members()) object.entries[member].shown = member;
      for (const std::string& member : role.mirrored_members())
        state_.mirrored_entries.emplace(object.id, member);
    }
  }

  host::Task<void> ReadAcls() {
    const auto all = co_await AskAllPages<admin::ListAclsResponse>(cluster_, "Acls/ListAcls",
                                                                   admin::ListAclsRequest());
    if (!Has(Kind::kAcl, all)) co_return;
    for (const admin::Acl& message : all->mirrored_acls()) {
      if (const auto acl = security::FromMessage(message)) state_.mirrored_acls.insert(*acl);
    }
    for (const admin::Acl& message : all->acls()) {
      const auto acl = security::FromMessage(message);
      if (acl && CanExpress(*acl)) {
        Add(Kind::kAcl, acl->principal).AddAcl(*acl);
      } else {
        state_.inexpressible.emplace(
            Id{Kind::kAcl, message.principal()},
            "the ACL " + (acl ? security::TextOf(*acl) : "of " + message.principal()));
      }
    }
  }

  host::Task<void> ReadQuotas() {
    const auto all = co_await AskAllPages<admin::ListQuotasResponse>(cluster_, "Quotas/ListQuotas",
                                                                     admin::ListQuotasRequest());
    if (!Has(Kind::kQuota, all)) co_return;
    for (const admin::Quota& quota : all->quotas()) {
      const Id id{Kind::kQuota, WordOf(quota.entity())};
      for (const std::string& key : quota.mirrored_keys()) state_.mirrored_entries.emplace(id, key);
      for (const admin::QuotaValue& limit : quota.values()) {
        if (CanExpress(quota.entity(), limit)) {
          Add(id.kind, id.name).entries[limit.key()].shown = AmountOf(limit);
        } else {
          state_.inexpressible.emplace(id, limit.key() + " of " + id.ToString());
        }
      }
    }
  }

  host::Task<void> ReadTopics() {
    const auto all = co_await AskAllPages<admin::ListTopicsResponse>(cluster_, "Topics/ListTopics",
                                                                     admin::ListTopicsRequest());
    if (!Has(Kind::kTopic, all)) co_return;
    for (const admin::Topic& topic : all->topics()) {
      const std::string name = ShortName(topic.name());
      if (metadata::IsInternalTopic(name)) continue;
      Object& object = Add(Kind::kTopic, name);
      object.fields["partitions"].shown = topic.partition_count();
      object.fields["replicas"].shown = topic.most_replica_count();
      state_.topics[name] = {.topic_id = topic.topic_id(),
                             .is_protected = true,
                             .origin_mirror = topic.origin_mirror(),
                             .route_count = topic.route_count(),
                             .gets_dead_letters = topic.gets_dead_letters(),
                             .least_replica_count = topic.least_replica_count(),
                             .most_replica_count = topic.most_replica_count()};
    }
    co_await ReadTopicStatistics();
    co_await ProtectAuditTopic();
  }

  // Only these tell a mirror's topics to a caller without rights on the cluster.
  host::Task<void> ReadTopicStatistics() {
    admin::ListTopicStatisticsRequest request;
    request.set_page_size(1000);
    while (true) {
      const auto page = co_await Ask<admin::ListTopicStatisticsResponse>(
          cluster_, "Statistics/ListTopicStatistics", request);
      if (!Has(Kind::kTopic, page)) co_return;
      for (const admin::TopicStatistics& row : page->topics()) {
        const auto topic = state_.topics.find(row.topic());
        if (topic == state_.topics.end()) continue;
        topic->second.is_protected = false;
        topic->second.is_mirrored = !row.mirror().empty();
        topic->second.is_tiered = row.tiered();
      }
      request.set_skip(request.skip() + page->topics_size());
      if (page->topics().empty() || request.skip() >= page->total_size()) co_return;
    }
  }

  host::Task<void> ProtectAuditTopic() {
    const auto process =
        co_await Ask<admin::Process>(cluster_, "Processes/GetProcess", admin::GetProcessRequest());
    if (!process) co_return;
    for (const admin::ProcessFlag& flag : process->flags()) {
      if (flag.name() != "audit_topic" || !state_.topics.contains(flag.value())) continue;
      state_.topics[flag.value()].is_protected = true;
    }
  }

  host::Task<void> ReadRoutes() {
    const auto all = co_await AskAllPages<admin::ListRoutesResponse>(cluster_, "Routes/ListRoutes",
                                                                     admin::ListRoutesRequest());
    if (!Has(Kind::kRoute, all)) co_return;
    for (const admin::Route& route : all->routes()) {
      Object& object = Add(Kind::kRoute, ShortName(route.name()));
      object.fields["source"].shown = route.source();
      object.fields["owner"].shown = route.owner();
      if (route.pattern_version() < std::to_underlying(pattern::kNewestVersion)) {
        object.fields["pattern-version"].shown = std::max(1, route.pattern_version());
      }
      if (!route.invalid_target().empty()) {
        object.fields["invalid-target"].shown = route.invalid_target();
      }
      for (const admin::RouteRule& rule : route.rules()) {
        const auto pattern = NormalPattern(std::string_view(rule.pattern()));
        object.rules.push_back(RuleOf(rule.target(), pattern ? *pattern : Json(rule.pattern())));
      }
    }
  }

  host::Task<void> ReadMirrors() {
    const auto request = Masked<admin::ListMirrorsRequest>({"mirrors.name", "mirrors.spec"});
    const auto all =
        co_await AskAllPages<admin::ListMirrorsResponse>(cluster_, "Mirrors/ListMirrors", request);
    if (!Has(Kind::kMirror, all)) co_return;
    for (const admin::Mirror& mirror : all->mirrors()) {
      Add(Kind::kMirror, ShortName(mirror.name())).fields = FieldsOf(mirror.spec());
      if (!mirror.spec().predates_roles_and_quotas()) continue;
      const Id id{Kind::kMirror, ShortName(mirror.name())};
      state_.inexpressible.emplace(
          id, "the fact that " + id.ToString() + " copies neither roles nor quotas");
    }
  }

  bool Wants(const Id& id) const {
    return query_.named.contains(id) || AnyMatches(query_.selected, id);
  }

  // A group's settings can exist without the group. Those that exist are listed too, so that a
  // denial of their settings is reported.
  host::Task<std::vector<std::string>> ListConfiguredGroups(Kind kind) {
    std::vector<std::string> names;
    admin::ListConfigsRequest request;
    request.set_parent("configs/groups");
    const auto configured =
        co_await AskAllPages<admin::ListConfigsResponse>(cluster_, "Configs/ListConfigs", request);
    if (Has(kind, configured)) {
      for (const auto& each : configured->resources())
        names.push_back(ShortName(ShortName(each.name())));
    }
    const auto all = co_await AskAllPages<admin::ListGroupsResponse>(cluster_, "Groups/ListGroups",
                                                                     admin::ListGroupsRequest());
    if (!Has(kind, all)) co_return names;
    for (const admin::Group& group : all->groups()) names.push_back(ShortName(group.name()));
    co_return names;
  }

  host::Task<std::set<std::string>> GroupsToRead() {
    const auto is_of_group = [](const Id& id) {
      return id.kind == Kind::kQueue || id.kind == Kind::kGroup;
    };
    std::set<std::string> names;
    std::optional<Kind> listed_kind;
    for (const Id& id : query_.named) {
      if (is_of_group(id)) names.insert(id.name);
    }
    for (const Selector& selector : query_.selected) {
      if (!is_of_group(selector.id)) continue;
      if (selector.is_prefix) listed_kind = selector.id.kind;
      if (!selector.is_prefix) names.insert(selector.id.name);
    }
    if (!listed_kind) co_return names;
    const std::vector<std::string> all = co_await ListConfiguredGroups(*listed_kind);
    for (const std::string& name : all) {
      if (Wants({Kind::kQueue, name}) || Wants({Kind::kGroup, name})) names.insert(name);
    }
    co_return names;
  }

  host::Task<void> ReadAllSettings() {
    std::vector<Id> ids;
    if (query_.kinds.contains(Kind::kCluster)) ids.push_back({Kind::kCluster, ""});
    for (const auto& [name, topic] : state_.topics) {
      if (Wants({Kind::kTopic, name})) ids.push_back({Kind::kTopic, name});
    }
    const std::set<std::string> groups = co_await GroupsToRead();
    for (const std::string& name : groups) {
      if (!name.empty()) ids.push_back({Kind::kGroup, name});
    }
    co_await SideBySide(cluster_.host, ids.size(), [&](size_t i) { return ReadSettings(ids[i]); });
  }

  host::Task<bool> ReadSettings(Id id) {
    auto request = Masked<admin::GetConfigsRequest>(
        {"configs.key", "configs.value", "configs.source", "configs.default_value"});
    request.set_name(ConfigsNameOf(id));
    const auto read =
        co_await Ask<admin::GetConfigsResponse>(cluster_, "Configs/GetConfigs", request);
    if (read) {
      TakeSettings(id, *read);
    } else if (IsDenied(read.error())) {
      state_.denied_settings[id] = read.error().message;
      if (id.kind == Kind::kGroup)
        state_.denied_settings[{Kind::kQueue, id.name}] = read.error().message;
    } else if (read.error().reason == "UNKNOWN_TOPIC_OR_PARTITION") {
      state_.objects.erase(id);
      state_.topics.erase(id.name);
    } else {
      failure_ = read.error();
    }
    co_return !failure_;
  }

  void TakeSettings(const Id& id, const admin::GetConfigsResponse& response) {
    if (id.kind == Kind::kTopic) {
      for (const std::string_view key : consent::kHazardKeys) {
        state_.topics[id.name].inherited.emplace(key, metadata::FindConfig(key)->default_value);
      }
    }
    const std::string own_source = WordFor(id.kind);
    for (const admin::Config& config : response.configs()) {
      if (id.kind == Kind::kTopic && std::ranges::count(consent::kHazardKeys, config.key()) > 0) {
        state_.topics[id.name].inherited[config.key()] = config.default_value();
      }
      if (config.source() != own_source) continue;
      const Id owner{id.kind == Kind::kGroup ? KindOfGroupSetting(config.key()) : id.kind, id.name};
      // A setting of a later version may be a secret.
      if (const auto setting = NormalSetting(owner.kind, config.key(), config.value())) {
        Add(owner.kind, owner.name).entries[setting->key] = setting->value;
      } else {
        state_.inexpressible.emplace(owner, config.key() + " of " + owner.ToString());
      }
    }
  }

  Cluster& cluster_;
  const Query query_;
  ClusterState state_;
  std::optional<client::Failure> failure_;
};

}  // namespace

host::Task<client::Outcome<ClusterState>> ReadCluster(Cluster& cluster, Query query) {
  ClusterReader reader(cluster, std::move(query));
  co_return co_await reader.Read();
}

std::vector<std::string> GapsIn(const ClusterState& state, const std::vector<Selector>& selectors) {
  std::vector<std::string> gaps;
  std::set<Kind> kinds;
  for (const Selector& selector : selectors) {
    const Kind kind = selector.id.kind;
    if (const auto denied = state.denied_kinds.find(kind); denied != state.denied_kinds.end()) {
      if (!kinds.insert(kind).second) continue;
      gaps.push_back("the kind " + WordFor(kind) + " is left out: " + denied->second);
    } else if (selector.is_prefix && state.partial_kinds.contains(kind)) {
      if (!kinds.insert(kind).second) continue;
      gaps.push_back("any " + WordFor(kind) + " that " + Legible(state.caller.principal) +
                     " may not describe is left out");
    }
  }
  for (const auto& [id, reason] : state.denied_settings) {
    if (AnyMatches(selectors, id)) gaps.push_back(id.ToString() + " is left out: " + reason);
  }
  for (const auto& [id, what] : state.inexpressible) {
    if (!AnyMatches(selectors, id)) continue;
    gaps.push_back(Legible(what) + " is left out, because this version of weir cannot write it");
  }
  return gaps;
}

}  // namespace weir::cli::manifest
