// SPDX-License-Identifier: Apache-2.0
// The series of tiered storage, on a node with a bucket. On any thread.
#pragma once

#include <vector>

#include "common/metadata/image.h"
#include "common/telemetry/sheet.h"
#include "storage/features/tiering/status/reading.h"

namespace weir::tier {

void PutTiering(telemetry::Sheet& sheet, const std::vector<Reading>& shards,
                const metadata::Image& image, telemetry::Detail detail);

}  // namespace weir::tier
