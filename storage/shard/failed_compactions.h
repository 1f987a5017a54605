// SPDX-License-Identifier: Apache-2.0
// Puts the failures of compaction, on disk or in the bucket, into a shard's health report.
#pragma once

#include <map>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "proto/node/health.pb.h"
#include "storage/partition/proto_ids.h"

namespace weir::storage {

inline void AddFailedCompactions(const std::map<PartitionId, Error>& failures,
                                 node::v1::HealthReport& report) {
  // The controller refuses a report above 64 KiB.
  constexpr int kEntriesMax = 20;
  constexpr size_t kErrorBytesMax = 300;
  for (const auto& [id, error] : failures) {
    if (report.failed_compactions_size() == kEntriesMax) return;
    node::v1::HealthReport::FailedCompaction* out = report.add_failed_compactions();
    partition::PutId(id, out);
    out->set_error(error.message.substr(0, kErrorBytesMax));
  }
}

}  // namespace weir::storage
