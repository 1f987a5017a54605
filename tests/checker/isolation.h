// SPDX-License-Identifier: Apache-2.0
// Checks that a healthy partition keeps its latency while its neighbour on the same node is in
// trouble. Each run builds a simulated cluster with small memory budgets, starts the trouble, and
// times Produce, Fetch and Metadata on every shard while it lasts.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir::checker {

enum class Trouble {
  // Many partitions wait for a follower whose disk hangs, and their producers go on.
  kStalledFollower,
  // One of the leader's two disks hangs.
  kStalledDisk,
  // The same, and its producers send more than there is memory for requests.
  kCrowdedStalledDisk,
  // A reassignment to the healthy partition's follower has more to copy than a stream has credit.
  kThrottledReassignment,
  // Producers send as fast as they can to a partition with one slow follower.
  kFlood,
  // Consumers without fetch sessions wait on many empty partitions.
  kIdleConsumers,
  // Consumers do not read their responses, and hold their partition's share of the read budget.
  kStuckConsumers,
};

// What was slow or failed, in words; empty if nothing was.
std::vector<std::string> WrongBeside(Trouble trouble, uint64_t seed);

}  // namespace weir::checker
