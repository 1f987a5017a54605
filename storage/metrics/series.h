// SPDX-License-Identifier: Apache-2.0
// A storage node's series, out of a reading. On any thread.
#pragma once

#include <map>
#include <set>
#include <string>

#include "common/telemetry/partition_label.h"
#include "common/telemetry/sheet.h"
#include "storage/metrics/readings.h"

namespace weir::metrics {

using telemetry::Detail;
using telemetry::Labels;
using telemetry::Sheet;

void PutNode(Sheet& sheet, const NodeReading& node);
void PutClients(Sheet& sheet, const NodeReading& node);

void PutTopics(Sheet& sheet, const NodeReading& node, Detail detail);

void PutCoordinators(Sheet& sheet, const NodeReading& node, Detail detail);

// Those whose lag the last of them needs.
std::set<Reader> ReadersOfGroups(const NodeReading& node);

using telemetry::WithPartition;

}  // namespace weir::metrics
