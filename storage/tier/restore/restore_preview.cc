// SPDX-License-Identifier: Apache-2.0
#include "storage/tier/restore/restore_preview.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "common/metadata/internal_topics.h"
#include "common/metadata/placement.h"
#include "common/metadata/tiering.h"
#include "storage/tier/restore/restore_plan.h"

namespace weir::tier {
namespace {

using admin::v1::RestoreClusterResponse;

void DescribePartition(const Backup& backup, const PartitionId& id,
                       RestoreClusterResponse::Partition& out) {
  out.set_partition(id.index.value());
  const metadata::RemoteLog* log = RestoredLog(backup, id);
  if (log == nullptr) return;
  out.set_start_offset(log->start.value());
  out.set_end_offset(log->end.value());
  out.set_bytes(log->bytes);
  out.set_complete_until_ms(CompleteUntil(backup, id).value_or(WallTime{0}).ms);
}

void DescribeTopic(const Backup& backup, const TopicId& topic, int32_t node_count,
                   RestoreClusterResponse::Topic& out) {
  out.set_tiered(metadata::IsTiered(backup.image, topic));
  out.set_partition_count(backup.image.PartitionCount(topic));
  int32_t factor = 0;
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto& partition) {
    factor = std::max(factor, metadata::TargetReplicationFactor(partition));
    if (out.tiered()) DescribePartition(backup, id, *out.add_partitions());
  });
  out.set_original_replication_factor(factor);
  out.set_replication_factor(std::min(factor, node_count));
}

void AddSecurityWarnings(const security::State& saved, const security::State& current,
                         bool enforces_acls, RestoreClusterResponse& out) {
  if (!saved.acls.empty() && !enforces_acls) {
    out.add_warnings(
        "The backup has ACLs, but this cluster does not enforce them, so every client can read the "
        "restored records. To prevent that, restart its processes with --authorization=enforce "
        "first.");
  }
  for (const auto& [name, user] : current.users) {
    const security::User* old = saved.users.Find(name);
    if (old == nullptr || *old == user) continue;
    out.add_warnings("User " + name + " already exists here, and keeps the password that it has.");
  }
  if (!saved.tokens.empty()) out.add_warnings("Delegation tokens are not restored.");
}

void AddDefaultWarnings(const Backup& backup, const metadata::Image& cluster,
                        RestoreClusterResponse& out) {
  std::set<std::pair<std::string, std::string>> kept;
  for (const auto& [id, topic] : backup.image.topics) {
    for (const auto& setting : KeptDefaults(backup, id, cluster)) kept.insert(setting);
  }
  for (const auto& [key, value] : kept) {
    out.add_warnings("This cluster has another default for " + key +
                     ". Tiered topics that had the built-in default get " + key + "=" + value +
                     " as their own setting, so that they keep their records.");
  }
}

}  // namespace

RestoreClusterResponse PreviewRestore(const Backup& backup, const metadata::Image& cluster,
                                      bool enforces_acls) {
  const metadata::Image& image = backup.image;
  RestoreClusterResponse out;
  out.set_source_cluster_id(image.cluster_id.ToBytes());
  out.set_backed_up_at_ms(backup.taken_at.ms);
  const auto node_count = static_cast<int32_t>(metadata::PlaceableOrAway(cluster).size());
  for (const auto& [name, id] : image.topic_ids) {
    if (metadata::IsInternalTopic(name)) continue;
    RestoreClusterResponse::Topic& topic = *out.add_topics();
    topic.set_topic(name);
    DescribeTopic(backup, id, node_count, topic);
  }
  std::set<std::string> groups;
  for (const auto& group : RestoredOffsets(backup)) groups.insert(group.group_id());
  out.set_group_count(static_cast<int32_t>(groups.size()));
  out.set_user_count(static_cast<int32_t>(image.security.users.size()));
  out.set_acl_count(static_cast<int32_t>(image.security.acls.size()));
  out.set_route_count(static_cast<int32_t>(image.routes.size()));
  AddSecurityWarnings(image.security, cluster.security, enforces_acls, out);
  AddDefaultWarnings(backup, cluster, out);
  return out;
}

}  // namespace weir::tier
