// SPDX-License-Identifier: Apache-2.0
// Turns a risk to a topic's records into a loss with figures, from what its leaders say. Pure.
#pragma once

#include <optional>

#include "common/base/time.h"
#include "common/consent/plan.h"
#include "proto/node/leader_records.pb.h"

namespace weir::consent {

// What to ask the leaders, besides the partitions.
node::v1::LeaderOffsetsRequest LeaderQuestionOf(const Loss& risk, WallTime now);

// Nothing if the change only puts records at risk, and there are none.
std::optional<Loss> WithFigures(Loss risk, const node::v1::LeaderOffsetsResponse& found);

}  // namespace weir::consent
