// SPDX-License-Identifier: Apache-2.0
#include "cli/tiering/backup_options.h"

#include <algorithm>
#include <cstdint>

#include "cli/words/moment.h"

namespace weir::cli {

void BackupOptions::AddTo(CLI::App* verb) {
  // An unset variable of a script must not select the newest backup.
  const auto is_given = [](const std::string& text) {
    return std::string(text.empty() ? "it is empty; leave it out for the newest backup" : "");
  };
  CLI::Option* by_id =
      verb->add_option("--backup", id, "The backup's id, as weir bucket backups shows it")
          ->check(is_given);
  verb->add_option("--before", before,
                   "Use the newest backup from before this time: 2026-05-01T13:45:00Z, or -2h")
      ->check(is_given)
      ->excludes(by_id);
}

Result<admin::v1::BackupChoice> BackupOptions::ToChoice(WallTime now) const {
  admin::v1::BackupChoice choice;
  choice.set_id(id);
  if (before.empty()) return choice;
  const auto time = ParseMoment(before, now);
  if (!time) return std::unexpected(time.error().While("--before"));
  choice.set_before_ms(std::max<int64_t>(time->ms, 1));
  return choice;
}

void WarnIfTakenAround(const admin::v1::BackupChoice& choice, WallTime backed_up_at) {
  constexpr int64_t kBackupLastsMs = 60'000;
  if (choice.before_ms() == 0 || choice.before_ms() - backed_up_at.ms >= kBackupLastsMs) return;
  Complain(
      "warning: this backup began less than a minute before that time, and may include later "
      "changes; check its offsets, or give an earlier time");
}

}  // namespace weir::cli
