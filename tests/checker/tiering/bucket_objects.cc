// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/bucket_objects.h"

#include <algorithm>
#include <iterator>
#include <ranges>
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
  }
  if (!backups_.empty() && backups_.rbegin()->second.key == key) {
    findings_.Add(Checker::kObjects, key, " is deleted, but it is the newest backup");
  }
  std::erase_if(backups_, [&](const auto& each) { return each.second.key == key; });
  for (const auto& [name, backup] : backups_) {
    if (!backup.referenced.contains(key)) continue;
    return findings_.Add(Checker::kObjects, key, " is deleted, but ", backup.key, " needs it");
  }
}

void BucketObjects::Committed(const PartitionId& id, Keys referenced) {
  CheckExist(referenced, "a committed root");
  roots_[id] = std::move(referenced);
}

void BucketObjects::BackedUp(const tier::BackupName& name, std::string key, Keys referenced) {
  // A late write can store a backup that has expired. The oldest that is kept is the second one.
  const auto later = backups_.upper_bound(name);
  if (later != backups_.end() && std::distance(backups_.begin(), later) < 2) return;
  CheckExist(referenced, key);
  backups_[name] = {std::move(key), std::move(referenced)};
}

std::vector<std::string> BucketObjects::Orphans() const {
  const auto recent = backups_ | std::views::values | std::views::reverse;
  std::vector<std::string> orphans;
  for (const std::string& key : stored_) {
    const auto needs = [&](const Backup& each) {
      return each.key == key || each.referenced.contains(key);
    };
    if (!IsInRoot(key) && std::ranges::none_of(recent | std::views::take(kBackupsMax), needs)) {
      orphans.push_back(key);
    }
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
