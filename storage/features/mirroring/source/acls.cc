// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/source/acls.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "common/host/work.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/settings.h"
#include "storage/features/mirroring/core/filters.h"
#include "storage/features/mirroring/source/core/acl_filter.h"
#include "storage/features/mirroring/source/core/echoes.h"
#include "storage/kafka/schema/describe_acls.h"

namespace weir::mirror {
namespace {

host::Task<Answer<SourceAcls>> ReadAllAcls(kafka::client::Client client, std::string own_cluster) {
  constexpr int8_t kAny = 1;
  const auto connection = co_await client.Any();
  if (!connection) co_return std::unexpected(connection.error());
  if (!(*connection)->VersionOf(kafka::DescribeAclsRequest::kMessage)) {
    co_return SourceAcls{.has_authorizer = false};
  }
  const kafka::DescribeAclsRequest request{.resource_type_filter = kAny,
                                           .resource_name_filter = std::nullopt,
                                           .pattern_type_filter = kAny,
                                           .principal_filter = std::nullopt,
                                           .host_filter = std::nullopt,
                                           .operation = kAny,
                                           .permission_type = kAny,
                                           .weir_mirror_cluster = own_cluster};
  const auto response = co_await (*connection)->Call<kafka::DescribeAclsApi>(request);
  if (!response) co_return std::unexpected(response.error());
  co_return AclsIn(response->message);
}

}  // namespace

host::Task<Answer<SourceAcls>> ReadSourceAcls(Link link, std::set<std::string> topics) {
  Answer<SourceAcls> all =
      co_await ReadAllAcls(link.client, link.core->image().cluster_id.ToString());
  if (!all) co_return all;
  if (link.spec.predates_roles_and_quotas()) all->roles.reset();
  // The audit topic does not count as a filter: without any, a wildcard stays one.
  *link.spec.mutable_excluded_topics() = std::move(link.stated_excluded_topics);
  const metadata::Image& image = link.core->image();
  std::set<std::string> copied;
  std::set<std::string> promoted;
  for (const auto& [id, topic] : image.mirrored_topics) {
    const std::string& name = image.topics.Find(id)->name;
    if (topic.mirror != link.name && (topic.is_read_only() || !CopiesTopic(link.spec, name)))
      continue;
    topics.insert(name);
    (topic.phase < metadata::MirrorPhase::kSealing ? copied : promoted).insert(name);
  }
  for (const auto& [name, id] : image.topic_ids) {
    const bool was_mirrored = image.configs.Contains(
        {metadata::ConfigScope::kTopic, id.ToString(), std::string(kFormerMirrorKey)});
    if (was_mirrored && !image.IsMirrored(id) && CopiesTopic(link.spec, name))
      promoted.insert(name);
  }
  auto filter = [all = *std::move(all), spec = std::move(link.spec), topics = std::move(topics),
                 copied, promoted, here = image.security, image, name = link.name] {
    const metadata::Mirror* mirror = image.mirrors.Find(name);
    SourceAcls acls = WithoutStaleEchoes(all, spec, topics, WithKnownOrigins(image, name), here);
    acls = WithoutPromoted(FilterAcls(std::move(acls), spec, topics, here), copied, promoted, here);
    for (const security::Acl& acl : all.copied) {
      if (here.acls.Contains(acl)) acls.shared.push_back(acl);
    }
    return WithNamedRoles(std::move(acls),
                          mirror != nullptr ? mirror->copied_members : std::vector<uint64_t>(),
                          here);
  };
  co_return co_await host::Computed(link.core->host.work, std::move(filter));
}

std::set<std::string> WritableTopicsOf(const storage::ShardCore& core) {
  std::set<std::string> writable;
  for (const auto& [name, id] : core.image().topic_ids) {
    if (!name.starts_with("__") && !core.image().IsMirrored(id)) writable.insert(name);
  }
  writable.erase(core.node->security().audit_topic);
  return writable;
}

// Nothing tells which topics a group or a transactional id is used with.
bool MayServe(const security::Acl& acl, const std::set<std::string>& topics) {
  return acl.resource_type == security::ResourceType::kTopic ? !AclsByName(acl, topics).empty()
                                                             : !topics.empty();
}

}  // namespace weir::mirror
