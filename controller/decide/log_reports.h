// SPDX-License-Identifier: Apache-2.0
// Elections by what one node's leaders report of their replicas' logs, in one entry. Pure.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/machine/decision.h"
#include "common/metadata/image.h"
#include "common/metadata/log_report.h"
#include "controller/decide/commands.h"

namespace weir::decide {

// The outcome is LogsCompared. A report that is stale, or that does not fit, decides nothing.
struct LogReports {
  static constexpr bool kIsOfFeature = true;
  NodeId node;
  NodeEpoch node_epoch;
  std::vector<std::pair<PartitionId, metadata::LogReport>> reports = {};
};

Decision Decide(const metadata::Image& tip, const LogReports& command, machine::Now now);

// Stores the losses that were found below kSuspectedLossLevel, once that level is reached.
struct StoreSuspectedLosses {
  static constexpr bool kIsOfFeature = true;
  std::map<PartitionId, Offset> losses;
};

Decision Decide(const metadata::Image& tip, const StoreSuspectedLosses& command, machine::Now now);

// A node that has registered again may have lost what it had.
void DropStaleLogs(const metadata::Image& image, metadata::LogReport& report);

}  // namespace weir::decide
