// SPDX-License-Identifier: Apache-2.0
// What a mirror's rounds last read from its source. A failover compares this cluster with it. Pure.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/mirroring/account/core/accountant.h"

namespace weir::mirror {

class SourceSnapshot {
 public:
  using Offsets = std::vector<std::pair<PartitionId, Offset>>;

  // The source's topics that the mirror copies or should copy.
  void SetTopics(const std::set<std::string>& names);
  void SetSettings(const std::string& topic, const SourceSettings& settings);
  void SetOffsets(const std::string& group, Offsets offsets) {
    groups_[group] = std::move(offsets);
  }
  void KeepGroups(const std::set<std::string>& groups);
  void SetAcls(SourceAcls acls) { acls_ = std::move(acls); }
  void SetQuotas(SourceQuotas quotas) { quotas_ = std::move(quotas); }

  void Compare(const Accountant& accountant, const Answer<LocalGroups>& groups) const;

 private:
  void CompareGroups(const Accountant& accountant, const LocalGroups& here) const;

  // Null until the topic's settings are read. Neighbours with equal settings share them.
  std::map<std::string, std::shared_ptr<const SourceSettings>> topics_;
  std::map<std::string, Offsets> groups_;
  std::optional<SourceAcls> acls_;
  std::optional<SourceQuotas> quotas_;
};

}  // namespace weir::mirror
