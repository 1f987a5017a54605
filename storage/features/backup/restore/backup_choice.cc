// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/backup_choice.h"

#include <algorithm>
#include <functional>
#include <string>
#include <tuple>

#include "common/base/excerpt.h"

namespace weir::tier {

Result<std::vector<BackupName>> ChosenBackups(std::span<const BackupName> backups,
                                              const admin::v1::BackupChoice& choice) {
  if (!choice.id().empty() && choice.before_ms() != 0) {
    return Fail(Error::Kind::kInvalid, "choose a backup by its id or by a time, not by both");
  }
  if (backups.empty()) return Fail(Error::Kind::kNotFound, "the bucket has no backup");
  std::vector<BackupName> chosen(backups.rbegin(), backups.rend());
  std::string what = "with the id " + Excerpt(choice.id(), 100);
  if (!choice.id().empty()) {
    std::erase_if(chosen, [&](const BackupName& name) { return TextOf(name) != choice.id(); });
  } else if (choice.before_ms() != 0) {
    what = "from before that time";
    std::erase_if(chosen,
                  [&](const BackupName& name) { return name.taken_at.ms >= choice.before_ms(); });
    // After a restore of an older backup, the order of the names is not that of the times.
    std::ranges::sort(chosen, std::greater(),
                      [](const BackupName& name) { return std::tuple(name.taken_at, name); });
  }
  if (!chosen.empty()) return chosen;
  return Fail(Error::Kind::kNotFound,
              "the bucket has no backup " + what + "; weir bucket backups lists those that it has");
}

}  // namespace weir::tier
