// SPDX-License-Identifier: Apache-2.0
// What one shard has seen as a leader: when each schema was last produced to each topic, and how
// many records were invalid. It is bounded, and forgets the oldest uses first. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/features/schemas/validation/core/batch_check.h"

namespace weir::registry {

class UsageTable {
 public:
  static constexpr size_t kUsesMax = 5'000;

  struct Sighting {
    WallTime at;
    bool is_sampled = false;
  };
  struct Tally {
    int64_t invalid_records = 0;
    int64_t unchecked_records = 0;
    std::string latest_problem;
    WallTime latest_problem_at;
    // When a record last passed because its schema allows no full check.
    std::optional<WallTime> unchecked_at;
  };
  struct TallyKey {
    TopicId topic;
    bool only_counts = false;

    auto operator<=>(const TallyKey&) const = default;
  };
  using Uses = std::map<std::pair<TopicId, SchemaUse>, Sighting>;
  using Tallies = std::map<TallyKey, Tally>;

  void AddUse(const TopicId& topic, SchemaUse use, Sighting sighting);
  Tally& TallyOf(const TopicId& topic, bool only_counts) { return tallies_[{topic, only_counts}]; }
  void Forget(const TopicId& topic);

  const Uses& uses() const { return uses_; }
  const Tallies& tallies() const { return tallies_; }

 private:
  void ForgetOldestUses();

  Uses uses_;
  Tallies tallies_;
};

}  // namespace weir::registry
