// SPDX-License-Identifier: Apache-2.0
// The methods of the service weir.node.v1.RestorePoints.
#pragma once

namespace weir::tier {

inline constexpr const char* kPauseCommitsMethod = "/weir.node.v1.RestorePoints/PauseCommits";
inline constexpr const char* kResumeCommitsMethod = "/weir.node.v1.RestorePoints/ResumeCommits";
inline constexpr const char* kSnapshotGroupsMethod = "/weir.node.v1.RestorePoints/SnapshotGroups";
inline constexpr const char* kCutLogsMethod = "/weir.node.v1.RestorePoints/CutLogs";
inline constexpr const char* kCollectCutsMethod = "/weir.node.v1.RestorePoints/CollectCuts";

}  // namespace weir::tier
