// SPDX-License-Identifier: Apache-2.0
// Decides of each topic, partition, setting, group, ACL, role and quota of a source whether it is
// copied, left out for a reason, or missing. Pure.
#pragma once

#include <map>
#include <string>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "storage/features/mirroring/compare/core/removal.h"
#include "storage/features/mirroring/core/account.h"
#include "storage/features/mirroring/groups/core/local_offset.h"
#include "storage/features/mirroring/source/core/quotas.h"
#include "storage/features/mirroring/source/core/responses.h"

namespace weir::mirror {

// Its arguments outlive it.
struct Accountant {
  const metadata::Image& image;
  const metadata::Mirror& mirror;
  const admin::v1::MirrorSpec& spec;
  Account& account;

  // For a topic that the filters select, and that does not belong to the mirror.
  void AddUncopiedTopic(const std::string& name, const Answer<SourceSettings>& settings) const;
  void AddSettings(const TopicId& topic, const Answer<SourceSettings>& settings) const;
  // `there` was read before `here`.
  void AddPartition(const PartitionId& id, const LogBounds& here, const LogBounds& there) const;
  // `there` has the group's offsets in the mirror's topics, and `source_ends` their high
  // watermarks. With `is_syncing`, the next round will bring a copied offset up to date.
  void AddGroup(const std::string& group, const LocalGroup& here,
                const std::map<PartitionId, SourceOffset>& there,
                const std::map<PartitionId, Offset>& source_ends, bool is_syncing) const;
  void AddQueueSettings(const std::string& group, const Answer<SourceSettings>& settings) const;
  void AddAcls(const Answer<SourceAcls>& acls) const;
  void AddRoles(const SourceAcls& acls) const;
  void AddQuotas(const Answer<SourceQuotas>& quotas) const;
};

}  // namespace weir::mirror
