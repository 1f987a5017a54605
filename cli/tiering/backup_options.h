// SPDX-License-Identifier: Apache-2.0
// The options with which the commands that restore choose a backup.
#pragma once

#include <string>

#include "cli/command/commands.h"
#include "proto/admin/restore.pb.h"

namespace weir::cli {

struct BackupOptions {
  std::string id;
  std::string before;

  // It must outlive `verb`.
  void AddTo(CLI::App* verb);
  Result<admin::v1::BackupChoice> ToChoice(WallTime now) const;
};

// A backup is named after the time at which it began, and its restore point comes later.
void WarnIfTakenAround(const admin::v1::BackupChoice& choice, WallTime backed_up_at);

}  // namespace weir::cli
