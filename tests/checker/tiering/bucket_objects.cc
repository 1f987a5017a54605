// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/bucket_objects.h"

#include <algorithm>
#include <utility>

namespace weir::checker {

void BucketObjects::Written(const std::string& key) {
  if (!ever_written_.insert(key).second) findings_.Add(Checker::kObjects, key, " is written twice");
  stored_.insert(key);
}

void BucketObjects::Deleted(const std::string& key) {
  stored_.erase(key);
  if (IsInRoot(key)) {
    findings_.Add(Checker::kObjects, key, " is deleted, but its partition's root references it");
  } else if (backup_.contains(key)) {
    findings_.Add(Checker::kObjects, key, " is deleted, but the newest backup needs it");
  }
}

void BucketObjects::Committed(const PartitionId& id, Keys referenced) {
  CheckExist(referenced, "a committed root");
  roots_[id] = std::move(referenced);
}

void BucketObjects::BackedUp(const tier::BackupName& name, Keys referenced) {
  if (name < backup_name_) return;
  CheckExist(referenced, "the newest backup");
  backup_name_ = name;
  backup_ = std::move(referenced);
}

std::vector<std::string> BucketObjects::Orphans() const {
  std::vector<std::string> orphans;
  for (const std::string& key : stored_) {
    if (!IsInRoot(key) && !backup_.contains(key)) orphans.push_back(key);
  }
  return orphans;
}

void BucketObjects::CheckExist(const Keys& keys, const std::string& referrer) {
  for (const std::string& key : keys) {
    if (stored_.contains(key)) continue;
    findings_.Add(Checker::kObjects, referrer, " references ", key, ", which ",
                  ever_written_.contains(key) ? "was deleted" : "was never written");
  }
}

bool BucketObjects::IsInRoot(const std::string& key) const {
  return std::ranges::any_of(roots_, [&](const auto& root) { return root.second.contains(key); });
}

}  // namespace weir::checker
