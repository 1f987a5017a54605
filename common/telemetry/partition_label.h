// SPDX-License-Identifier: Apache-2.0
// Labels a series with its partition, if the scrape asks for that detail.
#pragma once

#include <string>

#include "common/base/ids.h"
#include "common/telemetry/sheet.h"

namespace weir::telemetry {

// Without the label, the partitions of a topic add up.
inline Labels WithPartition(Labels labels, PartitionIndex index, Detail detail) {
  if (detail == Detail::kPartitions)
    labels.emplace_back("partition", std::to_string(index.value()));
  return labels;
}

}  // namespace weir::telemetry
