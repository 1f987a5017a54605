// SPDX-License-Identifier: Apache-2.0
// The life of the objects in a bucket. A key is written once, and an object exists for as long as a
// partition's current root or the newest backup references it. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "storage/features/tiering/backup/backup.h"
#include "tests/checker/findings.h"

namespace weir::checker {

class BucketObjects {
 public:
  using Keys = std::set<std::string>;

  // `findings` outlives this.
  explicit BucketObjects(Findings& findings) : findings_(findings) {}

  void Written(const std::string& key);
  void Deleted(const std::string& key);
  // A partition's root has changed. That of a deleted partition references nothing.
  void Committed(const PartitionId& id, Keys referenced);
  // A backup is complete. `referenced` includes its own key.
  void BackedUp(const tier::BackupName& name, Keys referenced);

  // The objects that neither a root nor the newest backup references.
  std::vector<std::string> Orphans() const;

 private:
  void CheckExist(const Keys& keys, const std::string& referrer);
  bool IsInRoot(const std::string& key) const;

  Findings& findings_;
  Keys ever_written_;
  Keys stored_;
  std::map<PartitionId, Keys> roots_;
  tier::BackupName backup_name_;
  Keys backup_;
};

}  // namespace weir::checker
