// SPDX-License-Identifier: Apache-2.0
// The decisions about backups and restores. Repeating one that was applied changes nothing. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/restoration.h"

namespace weir::decide {

// As metadata::kRestoreEpochGap, for producer ids.
inline constexpr int64_t kRestoreProducerIdGap = 100'000'000;

// Adds a backup to the cluster's history.
struct RegisterBackup {
  static constexpr bool kIsOfFeature = true;

  int64_t token = 0;
};

// Recreates what some records of a backup describe.
struct RestoreMetadata {
  static constexpr bool kIsOfFeature = true;

  metadata::BucketClaim claim;
  // A remote log directly follows its partition.
  std::vector<metadata::v1::Record> records;
  std::vector<RecordRestorer> restorers;
  // For the placement of replicas.
  uint64_t seed = 0;
  std::optional<RequestKey> request_id = {};
};

Decision Decide(const metadata::Image& tip, const RegisterBackup& command, Now now);
// All of its records, or none.
Decision Decide(const metadata::Image& tip, const RestoreMetadata& command, Now now);

// A FeatureMigration: a bucket that kept only the newest backup does not begin to hold on to
// deleted records, which someone may have to erase by a deadline.
bool MigrateBackups(Draft& draft, int32_t level);

}  // namespace weir::decide
