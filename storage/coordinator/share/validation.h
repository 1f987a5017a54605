// SPDX-License-Identifier: Apache-2.0
// What can be checked of a share group's command before the group is found or created. Pure.
#pragma once

#include <string>

#include "common/metadata/image.h"
#include "storage/coordinator/share/commands.h"

namespace weir::coordinator::share {

// Half of what a coordinator's log accepts before it has to commit.
inline constexpr size_t kDecisionBytesMax = 4 << 20;
// A checkpoint's record, without the group's id.
inline constexpr size_t kCheckpointBytes = 110;

Answer<void> Validate(const metadata::Image& image, const std::string& id,
                      const Heartbeat& heartbeat);
Answer<void> Validate(const metadata::Image& image, const std::string& id, const LoadState& load);
Answer<void> Validate(const metadata::Image& image, const std::string& id, const WriteState& write);
Answer<void> Validate(const metadata::Image& image, const std::string& id, const DescribeOffsets&);
Answer<void> Validate(const metadata::Image& image, const std::string& id,
                      const AlterOffsets& alter);
Answer<void> Validate(const metadata::Image& image, const std::string& id, const DeleteOffsets&);
Answer<void> Validate(const metadata::Image& image, const std::string& id,
                      const CopyOffsets& command);

// That one decision can write this many checkpoints.
Answer<void> CheckPartitionCount(const std::string& id, size_t partitions);

// Whether the command creates a group that does not exist.
inline bool CreatesGroup(const Heartbeat& heartbeat) { return heartbeat.epoch == 0; }
inline bool CreatesGroup(const LoadState& load) {
  return load.creates_group && load.first_page == 0;
}
inline bool CreatesGroup(const AlterOffsets& alter) {
  return (!alter.offsets.empty() || !alter.read_topics.empty()) && !alter.validate_only;
}
inline bool CreatesGroup(const CopyOffsets&) { return true; }
inline bool CreatesGroup(const Command auto&) { return false; }

// The error of a command that finds no share group. To a writer, its state was deleted.
Refusal WithoutGroup(const LoadState& load, Refusal not_found);
Refusal WithoutGroup(const WriteState& write, Refusal not_found);
inline Refusal WithoutGroup(const Command auto&, Refusal not_found) { return not_found; }

}  // namespace weir::coordinator::share
