// SPDX-License-Identifier: Apache-2.0
// What the lean client does on one connection. Each function runs on a thread of its own, and
// stops the process at the first error response or wrong offset.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "bench/lean/connection.h"
#include "bench/lean/prebuilt_batch.h"
#include "bench/lean/socket.h"

namespace weir::bench {

using SteadyClock = std::chrono::steady_clock;

// A leader and the partitions that one connection to it uses.
struct Route {
  Address leader;
  std::string topic;
  std::vector<int32_t> partitions;
  Security security = {};
};

struct Tally {
  int64_t records = 0;
  int64_t requests = 0;
  // Of record batches as they were sent or received.
  int64_t batch_bytes = 0;
  SteadyClock::duration longest_gap{};
  std::vector<SteadyClock::duration> latencies;
  // Of consumers that follow a paced producer.
  std::vector<SteadyClock::duration> deliveries;

  void Add(const Tally& other);
};

// One route per leader. Waits until each leader serves all its partitions.
std::vector<Route> FindRoutes(const Address& bootstrap, const std::string& topic,
                              const Security& security);

struct FillPlan {
  SteadyClock::time_point end;
  int64_t records_max = 0;
  size_t in_flight_max = 0;
  // Called with the time since the previous response, before a response is checked.
  std::function<void(SteadyClock::duration)> on_gap;
};

// Produces as fast as the leader acknowledges.
Tally Fill(const Route& route, const PrebuiltBatch& batch, const FillPlan& plan);

struct PacePlan {
  SteadyClock::time_point first_due;
  SteadyClock::duration interval;
  // Latencies of batches that are due before this are not recorded.
  SteadyClock::time_point warm_up_end;
  SteadyClock::time_point end;
  // With consumers, the route must have one partition, which is empty and has no other producer.
  uint32_t consumers = 0;
};

// Produces on a schedule. A latency starts when its batch was due, even if it was sent later.
Tally Pace(const Route& route, const PrebuiltBatch& batch, const PacePlan& plan);

struct ReadPlan {
  SteadyClock::time_point end;
  int32_t fetch_bytes = 0;
  // Whether to start again at offset 0 after reaching the high watermarks.
  bool repeats = false;
};

// Fetches one partition after the other from offset 0, and reads only the batch headers.
Tally Read(const Route& route, const ReadPlan& plan);

}  // namespace weir::bench
