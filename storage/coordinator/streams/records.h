// SPDX-License-Identifier: Apache-2.0
// The parts of a streams group as Kafka's records, and back. Null makes a tombstone. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/coordinator/core/record.h"
#include "storage/coordinator/streams/state.h"

namespace weir::coordinator::streams {

Record EpochRecord(std::string_view group, int32_t epoch, const AssignmentInputs& inputs);
Record TargetEpochRecord(std::string_view group, int32_t epoch, WallTime at);
Record TopologyRecord(std::string_view group, const Topology& topology);
Record MemberRecord(std::string_view group, std::string_view id, const Member* member);
Record TargetRecord(std::string_view group, std::string_view id, const Tasks* target);
Record AssignmentRecord(std::string_view group, std::string_view id, const Assignment* assignment);

std::vector<Record> MemberTombstones(std::string_view group, std::string_view id);
std::vector<Record> GroupTombstones(std::string_view group, const GroupState& stored);

// A record of another type, or one that cannot be read, changes nothing.
void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value);

}  // namespace weir::coordinator::streams
