// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/backup_choice.h"

#include <algorithm>
#include <functional>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/concat.h"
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

Answer<SavedTopic> ChooseSavedTopic(const std::string& name, std::span<const SavedTopic> topics,
                                    const admin::v1::BackupChoice& choice) {
  const auto count = std::ranges::count_if(topics, &SavedTopic::was_written);
  if (count == 0) return topics.front();
  if (count == 1 || choice.before_ms() != 0) {
    return *std::ranges::find_if(topics, &SavedTopic::was_written);
  }
  std::string message = Concat(count, " different topics with records have been named ", name,
                               "; choose one of them, of which the newest comes first");
  const char* separator = ": ";
  for (const SavedTopic& each : topics) {
    if (!each.was_written) continue;
    message += Concat(std::exchange(separator, ", or "), "--backup ", TextOf(each.backup), " with ",
                      each.offset_count, " offsets");
  }
  return Refuse(ErrorCode::kOperationNotAttempted, message);
}

std::string DescribeOtherTopic(const std::string& name, const SavedTopic& other) {
  return Concat("The name ", name, " was used again. Another topic of that name has ",
                other.offset_count, " offsets in its last backup: weir topic restore ", name,
                " --as NAME --backup ", TextOf(other.backup), " brings that one back.");
}

}  // namespace weir::tier
