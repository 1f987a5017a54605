// SPDX-License-Identifier: Apache-2.0
// Asks the leaders of partitions how many records their readers have left. On the strand of the
// peers, which outlive the tasks.
#pragma once

#include <set>

#include "common/host/task.h"
#include "storage/coordinator/peers.h"
#include "storage/metrics/lag.h"

namespace weir::coordinator {

// It calls each leader once, and a second time if records have to be counted. `timeout` is for each
// call. A leader that responds only to the first leaves an upper bound.
host::Task<metrics::LagSurvey> SurveyLag(Peers* peers, std::set<metrics::Reader> readers,
                                         Duration timeout = Peers::kPatience);

// The second step alone, up to the high watermarks of `ranges`.
host::Task<metrics::LagSurvey> CountRecords(Peers* peers, metrics::LogRanges ranges,
                                            std::set<metrics::Reader> readers,
                                            Duration timeout = Peers::kPatience);

}  // namespace weir::coordinator
