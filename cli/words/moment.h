// SPDX-License-Identifier: Apache-2.0
// Points in time as people write them.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::cli {

// What ParseRfc3339 reads, "2026-05-01" and Kafka's "2026-05-01T13:45:00.000" (both UTC), "-90m"
// (so long before `now`), "@1777643100" (seconds since 1970), or milliseconds since 1970.
// Refused: another time without a zone, and a bare number that is most likely in another unit.
Result<WallTime> ParseMoment(std::string_view written, WallTime now);

// "2026-05-01T13:45:00.250Z".
std::string FormatMoment(WallTime time);

}  // namespace weir::cli
