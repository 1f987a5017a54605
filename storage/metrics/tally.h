// SPDX-License-Identifier: Apache-2.0
// What a node knows of itself beside its shards: what has happened to it, and how it stands.
// Values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/host/agreed_clock.h"
#include "common/metadata/image.h"

namespace weir::metrics {

struct Tally {
  void ImageChanged(NodeId self, const metadata::Image& before, const metadata::Image& after);
  void ClocksCompared(const host::ClusterTime& time, const host::Clock& own);

  int64_t leaderships = 0;
  // Replicas that have left, and joined, the ISRs of what it leads.
  int64_t isr_shrinks = 0;
  int64_t isr_expands = 0;
  // Nothing: too few clocks agree.
  std::optional<int64_t> clock_ahead_ms;
};

// Bytes of memory, by what they are for.
struct Rooms {
  int64_t append = 0;
  int64_t read = 0;
  int64_t kafka = 0;
};

struct Standing {
  metadata::Image image;
  Tally tally;
  bool has_session = false;
  uint64_t sessions = 0;
  int connections = 0;
  int64_t turned_away = 0;
  Rooms rooms;
  // Data folders that could not be opened.
  std::vector<std::string> unusable = {};
};

}  // namespace weir::metrics
