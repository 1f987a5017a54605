// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/account/core/accountant.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/metadata/group_config_table.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/quota_keys.h"
#include "common/security/identity.h"
#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {
namespace {

std::string PlaceOf(const metadata::Image& image, const PartitionId& id) {
  return image.topics.Find(id.topic)->name + "/" + std::to_string(id.index.value());
}

std::string OffsetsFrom(Offset start, Offset end) {
  return "the offsets from " + std::to_string(start.value()) + " to " +
         std::to_string(end.value() - 1);
}

struct Shortfall {
  bool is_missing = false;
  std::string reason;
  bool skips = false;
};

std::optional<Shortfall> CompareOffset(const LocalOffset* here, const SourceOffset& there,
                                       Offset source_end, bool will_follow) {
  if (there.error != ErrorCode::kNone) {
    return Shortfall{true,
                     "the source does not tell its offset: " + std::string(NameOf(there.error))};
  }
  const bool is_claimed = here != nullptr && !here->is_mirrored;
  if (is_claimed && here->offset == there.offset) return std::nullopt;
  if (here != nullptr && here->offset == there.offset) {
    const int64_t finished = there.lag > 0 ? source_end - there.offset - there.lag : 0;
    if (finished <= 0) return std::nullopt;
    return Shortfall{false, "up to " + std::to_string(finished) +
                                " finished records are delivered again, because the source does "
                                "not tell which they are; drain the queue there first"};
  }
  const std::string both =
      "it is at " + std::to_string(there.offset.value()) + " at the source, and " +
      (here != nullptr ? "at " + std::to_string(here->offset.value()) : "has no offset") + " here";
  if (is_claimed) {
    return Shortfall{
        false,
        both + ", which a client has committed; if the source is right, use weir group seek"};
  }
  if (here != nullptr && here->offset == source_end && there.offset > source_end)
    return Shortfall{false, both + ", where the log ends"};
  if (will_follow) return Shortfall{false, both + " until the next round"};
  return Shortfall{true, both +
                             "; stop any consumers at the source, and see weir mirror describe or "
                             "use weir group seek"};
}

}  // namespace

void Accountant::AddUncopiedTopic(const std::string& name,
                                  const Answer<SourceSettings>& settings) const {
  std::string why = "it is not created yet; see weir mirror describe " + mirror.name;
  if (image.TopicNamed(name) != nullptr) {
    why = "another topic of this name exists here; exclude it, delete it, or fail back";
  } else if (!settings) {
    why = "its settings cannot be read: " + settings.error().message;
  } else if (mirror.is_finished) {
    why = "the mirror is finished, and takes up no topic; copy it with a new one";
  }
  account.Missing("topic", name, why);
}

void Accountant::AddSettings(const TopicId& topic, const Answer<SourceSettings>& settings) const {
  const std::string& name = image.topics.Find(topic)->name;
  if (SkipsExpired(spec, name) && metadata::TopicConfigOf(image, topic).is_compacted)
    account.LeftOut("topic", name, kSkippedTombstonesReason);
  if (!settings) return account.Missing("setting", name, settings.error().message);
  const SettingsPlan plan = PlanSettings(spec, image, topic, name, *settings);
  for (const std::string& key : plan.stricter_here) {
    account.LeftOut("setting", name + " " + key,
                    "it is excluded, and deletes records here that the source keeps with " +
                        settings->at(key).value);
  }
  for (const auto& [key, why] : plan.refused) account.LeftOut("setting", name + " " + key, why);
  for (const std::string& key : plan.cluster_specific) {
    const std::string& there = settings->at(key).value;
    if (metadata::FindTopicConfig(key) == nullptr ||
        metadata::EffectiveTopicConfig(image, topic, key).value == there)
      continue;
    account.LeftOut("setting", name + " " + key,
                    "the source has " + there + ", and each cluster sets this for itself");
  }
  for (const auto& [key, value] : plan.held) {
    account.LeftOut("setting", name + " " + key,
                    "the source has " + value + ", which would delete records here");
  }
  for (const auto& [key, value] : plan.changes) {
    if (plan.held.contains(key)) continue;
    account.LeftOut("setting", name + " " + key,
                    "the source has " + value +
                        ", and it is not copied yet, or conflicts with another setting here");
  }
}

void Accountant::AddQueueSettings(const std::string& group,
                                  const Answer<SourceSettings>& settings) const {
  if (!settings) {
    return account.LeftOut(
        "group", group,
        "its settings are not copied, and cannot be compared: " + settings.error().message);
  }
  for (const auto& [key, there] : *settings) {
    const auto* definition = metadata::FindGroupConfig(key);
    if (definition == nullptr || key.starts_with("consumer.") || key.starts_with("streams.") ||
        metadata::EffectiveGroupConfig(image, group, *definition).value == there.value)
      continue;
    account.LeftOut(
        "setting", group + " " + key,
        "the source's queue has " + there.value + "; set it with weir config set --group");
  }
}

void Accountant::AddPartition(const PartitionId& id, const LogBounds& here,
                              const LogBounds& there) const {
  const metadata::MirroredPartition* found = image.mirrored_partitions.Find(id);
  const metadata::MirroredPartition stored =
      found != nullptr ? *found : metadata::MirroredPartition();
  const bool is_promoted = !image.IsMirrored(id.topic);
  const std::string place = PlaceOf(image, id);
  const Offset end = is_promoted ? stored.copied_end : here.high_watermark;
  if (stored.is_diverged) {
    account.Add(!is_promoted, "partition", place, "the source's log no longer continues the copy");
  }
  if ((is_promoted || !stored.is_diverged) && end < there.high_watermark &&
      !PLANTED_BUG("mirror: a partial copy is verified")) {
    account.Missing("partition", place, "the copy lacks " + OffsetsFrom(end, there.high_watermark));
  }
  if (stored.skipped_offsets > 0) {
    account.LeftOut("partition", place,
                    "the source deleted " + std::to_string(stored.skipped_offsets) +
                        " offsets before they were copied");
  }
  if (const Offset start = std::min(here.start, end); start > there.start) {
    account.LeftOut("partition", place,
                    "this cluster has deleted " + OffsetsFrom(there.start, start));
  }
}

// One item stands for the group in each topic. A skip goes before a repetition.
void Accountant::AddGroup(const std::string& group, const LocalGroup& here,
                          const std::map<PartitionId, SourceOffset>& there,
                          const std::map<PartitionId, Offset>& source_ends, bool is_syncing) const {
  std::map<TopicId, std::vector<Shortfall>> by_topic;
  const auto add = [&](const PartitionId& id, const Shortfall& each, bool skips) {
    by_topic[id.topic].push_back(
        {each.is_missing, "in " + PlaceOf(image, id) + " " + each.reason, skips});
  };
  for (const auto& [id, source] : there) {
    const LocalOffset* local = here.offsets.contains(id) ? &here.offsets.at(id) : nullptr;
    const bool will_follow = is_syncing && image.mirrored_topics.Find(id.topic)->is_copied();
    if (const auto shortfall = CompareOffset(local, source, source_ends.at(id), will_follow))
      add(id, *shortfall, local != nullptr && local->offset > source.offset);
  }
  for (const auto& [id, local] : here.offsets) {
    if (!there.contains(id) && source_ends.contains(id))
      add(id, {false, "only this cluster has an offset"}, /*skips=*/true);
  }
  for (const auto& [topic, all] : by_topic) {
    Shortfall worst = std::ranges::max(
        all, {}, [](const Shortfall& each) { return std::pair(each.is_missing, each.skips); });
    if (all.size() > 1) worst.reason += " (" + std::to_string(all.size()) + " partitions differ)";
    account.Add(worst.is_missing, "group", group, worst.reason);
  }
}

void Accountant::AddRoles(const SourceAcls& acls) const {
  if (!acls.roles) {
    for (const security::Acl& acl : acls.copied) {
      const auto role = RoleOf(acl);
      if (!role) continue;
      account.Add(
          acl.permission == security::Permission::kDeny && !image.security.roles.Contains(*role),
          "acl", TextOf(acl), "the members of its role are not copied; set them with weir role");
    }
    return;
  }
  const std::string step = "see weir mirror describe " + mirror.name;
  for (const auto& [name, role] : *acls.roles) {
    const security::Role* stored = image.security.roles.Find(name);
    const security::Role here = stored != nullptr ? *stored : security::Role();
    for (const std::string& member : role.members) {
      if (std::ranges::binary_search(here.members, member)) continue;
      account.Missing("role", name, Concat(member, " is not a member here; ", step));
    }
    for (const std::string& member : here.members) {
      if (std::ranges::binary_search(role.members, member)) continue;
      const bool is_revoked =
          std::ranges::binary_search(mirror.copied_members, MemberFingerprintOf(name, member));
      account.Add(is_revoked, "role", name,
                  member + " is a member only here; remove it" +
                      (is_revoked ? ", and add it again if it needs the role here"
                                  : " unless it needs the role here"));
    }
  }
}

void Accountant::AddQuotas(const Answer<SourceQuotas>& quotas) const {
  if (!quotas) return account.Missing("quota", "", quotas.error().message);
  for (const auto& [entity, reason] : quotas->left_out) account.LeftOut("quota", entity, reason);
  if (!quotas->is_listed) return;
  auto planned = image.security.quotas;
  for (const QuotaChange& change : PlanQuotas(quotas->copied, mirror, image.security).changes) {
    const security::QuotaValues* stored = planned.Find(change.entity);
    if (stored != nullptr && *stored == change.values) continue;
    account.Missing("quota", TextOf(change.entity),
                    "its last change is not copied; see weir mirror describe " + mirror.name);
    planned.Set(change.entity, change.values);
  }
  for (const auto& [entity, values] : quotas->copied) {
    const security::QuotaValues* here = planned.Find(entity);
    if (here == nullptr || std::ranges::includes(*here, values)) continue;
    account.LeftOut("quota", TextOf(entity),
                    "this cluster has values of its own; remove them to follow the source");
  }
}

void Accountant::AddAcls(const Answer<SourceAcls>& acls) const {
  if (!acls) return account.Missing("acl", "", acls.error().message);
  AddRoles(*acls);
  for (const security::Acl& acl : acls->copied) {
    if (image.security.acls.Contains(acl)) continue;
    account.Missing("acl", TextOf(acl),
                    "it is not copied; see weir mirror describe " + mirror.name);
  }
  std::set<std::string> topics;
  for (const auto& [id, topic] : image.mirrored_topics) {
    if (topic.mirror == mirror.name) topics.insert(image.topics.Find(id)->name);
  }
  std::set<security::Acl> narrowed;
  for (const security::Acl& acl : acls->withheld) {
    for (const security::Acl& named : AclsByName(acl, topics)) narrowed.insert(named);
  }
  for (const auto& [acl, stored] : image.security.acls) {
    using enum security::ResourceType;
    const bool is_pattern = acl.pattern_type == security::PatternType::kPrefixed ||
                            acl.resource_name == security::kWildcard;
    const bool is_selected =
        acl.resource_type == kGroup
            ? is_pattern || CopiesGroup(spec, acl.resource_name)
            : acl.resource_type == kTransactionalId || !AclsByName(acl, topics).empty();
    if (!acls->has_authorizer || !is_selected || narrowed.contains(acl) ||
        std::ranges::binary_search(acls->shared, acl) ||
        std::ranges::binary_search(acls->copied, acl))
      continue;
    account.LeftOut("acl", TextOf(acl),
                    "only this cluster has it; remove it if the source has revoked it");
  }
  for (const security::Acl& acl : acls->withheld) {
    account.LeftOut("acl", TextOf(acl), "the source does not control a promoted topic");
  }
  for (const std::string& reason : acls->refused) account.LeftOut("acl", "", reason);
  if (acls->other_count == 0) return;
  account.LeftOut("acl", "",
                  "those on the cluster and on other resources are never copied; the source has " +
                      std::to_string(acls->other_count));
}

}  // namespace weir::mirror
