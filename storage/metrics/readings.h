// SPDX-License-Identifier: Apache-2.0
// What a scrape copies of a storage node, to be added up elsewhere. Values.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/access/quota/client_quotas.h"
#include "common/metadata/image.h"
#include "storage/broker/directories/directory.h"
#include "storage/coordinator/group/state.h"
#include "storage/coordinator/txn/state.h"
#include "storage/kafka/telemetry/telemetry_clients.h"
#include "storage/metrics/lag.h"
#include "storage/metrics/tally.h"
#include "storage/traffic/traffic.h"

namespace weir::metrics {

// Of one whose log is open.
struct ReplicaReading {
  PartitionId id;
  bool leads = false;
  uint64_t bytes = 0;
  Offset start;
  Offset stable_end;
  Offset high_watermark;
  bool is_damaged = false;
  // About how many of `bytes` are also in the bucket.
  uint64_t uploaded_bytes = 0;
  bool has_damaged_objects = false;
};

struct FolderReading {
  std::string path;
  bool works = false;
  broker::RoomLeft room = {};
  journal::Usage journal = {};
};

struct ShardReading {
  traffic::Traffic traffic;
  traffic::RackFlows rack_flows;
  std::map<const char*, int64_t> requests;
  access::ThrottleCounts throttled;
  kafka::TelemetryReading telemetry;
  std::vector<ReplicaReading> replicas;
  // Those that the shard owns.
  std::vector<FolderReading> folders;
  std::vector<compaction::Cleaner::Totals> cleaning;
  // What is committed, of the coordinators that are active.
  std::vector<coordinator::group::State> groups;
  std::vector<coordinator::txn::State> transactions;

  Rooms taken;
  uint64_t scrubbed_bytes = 0;
  uint64_t mended_bytes = 0;
};

struct NodeReading {
  Standing standing;
  WallTime at;
  std::vector<ShardReading> shards = {};
  LagSurvey lags = {};
};

}  // namespace weir::metrics
