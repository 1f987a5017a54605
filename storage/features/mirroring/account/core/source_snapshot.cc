// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/account/core/source_snapshot.h"

#include <iterator>

#include "common/mirroring/old_spec.h"
#include "storage/features/mirroring/core/filters.h"

namespace weir::mirror {

void SourceSnapshot::SetTopics(const std::set<std::string>& names) {
  std::erase_if(topics_, [&](const auto& each) { return !names.contains(each.first); });
  for (const std::string& name : names) topics_.try_emplace(name);
}

void SourceSnapshot::SetSettings(const std::string& topic, const SourceSettings& settings) {
  const auto at = topics_.try_emplace(topic).first;
  if (at->second && *at->second == settings) return;
  if (at != topics_.begin()) at->second = std::prev(at)->second;
  if (!at->second || *at->second != settings)
    at->second = std::make_shared<SourceSettings>(settings);
}

void SourceSnapshot::KeepGroups(const std::set<std::string>& groups) {
  std::erase_if(groups_, [&](const auto& each) { return !groups.contains(each.first); });
}

void SourceSnapshot::Compare(const Accountant& accountant,
                             const Answer<LocalGroups>& groups) const {
  const auto& [image, mirror, spec, account] = accountant;
  for (const auto& [name, settings] : topics_) {
    const TopicId* id = image.topic_ids.Find(name);
    const metadata::MirroredTopic* copy = id != nullptr ? image.mirrored_topics.Find(*id) : nullptr;
    if (copy == nullptr || copy->mirror != mirror.name) {
      if (CopiesTopic(spec, name)) accountant.AddUncopiedTopic(name, SourceSettings());
    } else if (settings && copy->is_read_only()) {
      accountant.AddSettings(*id, *settings);
    }
  }
  if (groups) {
    CompareGroups(accountant, *groups);
  } else {
    account.LeftOut("group", "", groups.error().message);
  }
  if (acls_ && !spec.exclude_acls()) accountant.AddAcls(*acls_);
  if (quotas_ && CopiesQuotas(spec)) accountant.AddQuotas(*quotas_);
}

void SourceSnapshot::CompareGroups(const Accountant& accountant, const LocalGroups& here) const {
  std::map<PartitionId, Offset> ends;
  for (const auto& [topic, copy] : accountant.image.mirrored_topics) {
    if (copy.mirror != accountant.mirror.name || !copy.is_read_only()) continue;
    for (PartitionId id{topic, {}}; accountant.image.partitions.Contains(id); ++id.index)
      ends.emplace(id, Offset::Max());
  }
  for (const auto& [group, offsets] : groups_) {
    std::map<PartitionId, SourceOffset> there;
    for (const auto& [id, offset] : offsets) {
      if (ends.contains(id)) there[id].offset = offset;
    }
    accountant.AddGroup(group, here.contains(group) ? here.at(group) : LocalGroup(), there, ends,
                        /*is_syncing=*/false);
  }
  for (const auto& [group, local] : here) {
    if (!groups_.contains(group) && CopiesGroup(accountant.spec, group))
      accountant.AddGroup(group, local, {}, ends, /*is_syncing=*/false);
  }
}

}  // namespace weir::mirror
