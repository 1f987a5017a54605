// SPDX-License-Identifier: Apache-2.0
// Finds the topics that validate payloads, and whose own subjects have a version that does not
// allow that in full. It works only where the registry's log is led. One strand.
#pragma once

#include <map>
#include <string>

#include "proto/node/health.pb.h"
#include "storage/features/schemas/replica/registry.h"
#include "storage/features/schemas/validation/core/usage_table.h"

namespace weir::registry {

class GapWatch {
 public:
  // `registry` outlives it.
  explicit GapWatch(Registry& registry) : registry_(registry) {}

  void Tick();
  // Also reports the topics in which this shard has lately let records pass, whatever their
  // subject.
  void Report(const UsageTable& usage, node::v1::HealthReport& report) const;

 private:
  host::Task<void> Search(metadata::Image image, State state);

  Registry& registry_;
  bool is_searching_ = false;
  // What the last search has read.
  decltype(metadata::Image::configs) configs_;
  decltype(metadata::Image::topic_ids) topics_;
  Position change_;
  // So that each schema is parsed once.
  std::map<SchemaKey, bool> has_gap_;
  // By topic.
  std::map<std::string, std::string> gaps_;
};

}  // namespace weir::registry
