// SPDX-License-Identifier: Apache-2.0
// The life of the objects in a bucket. A key is written once, and an object exists for as long as a
// partition's current root or a backup references it. The newest backup stays. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "tests/checker/findings.h"

namespace weir::checker {

class BucketObjects {
 public:
  using Keys = std::set<std::string>;
  static constexpr size_t kBackupsMax = 16;

  // `findings` outlives this.
  explicit BucketObjects(Findings& findings) : findings_(findings) {}

  void Written(const std::string& key);
  void Deleted(const std::string& key);
  // A partition's root has changed. That of a deleted partition references nothing.
  void Committed(const PartitionId& id, Keys referenced);
  void BackedUp(const tier::BackupName& name, std::string key, Keys referenced);

  // The objects that neither a root nor one of the last kBackupsMax backups references.
  std::vector<std::string> Orphans() const;

 private:
  struct Backup {
    std::string key;
    Keys referenced;
  };

  void CheckExist(const Keys& keys, const std::string& referrer);
  bool IsInRoot(const std::string& key) const;

  Findings& findings_;
  Keys ever_written_;
  Keys stored_;
  std::map<PartitionId, Keys> roots_;
  std::map<tier::BackupName, Backup> backups_;
};

}  // namespace weir::checker
