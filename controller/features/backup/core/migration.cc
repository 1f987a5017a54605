// SPDX-License-Identifier: Apache-2.0
#include <cstdint>
#include <string>

#include "common/metadata/image.h"
#include "common/metadata/records.h"
#include "common/metadata/tiering.h"
#include "controller/decide/draft.h"
#include "controller/features/backup/core/decisions.h"

namespace weir::decide {

bool MigrateBackups(Draft& draft, int32_t level) {
  constexpr int32_t kFirstLevelWithSeveralBackups = 12;
  if (level >= kFirstLevelWithSeveralBackups || draft.image().bucket.origin.is_nil()) return true;
  const metadata::ConfigKey key{metadata::ConfigScope::kCluster, "",
                                std::string(metadata::kBackupRetention)};
  const std::string only_the_newest = "0";
  if (!draft.image().configs.Contains(key)) draft.Add(metadata::ToRecord(key, &only_the_newest));
  return true;
}

}  // namespace weir::decide
