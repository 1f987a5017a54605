// SPDX-License-Identifier: Apache-2.0
// Counts records by their offsets, and says whether that is exact. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "proto/node/leader_records.pb.h"

namespace weir::storage {

class RecordCount {
 public:
  // All records of the partitions in `found`.
  static RecordCount Of(const node::v1::LeaderOffsetsResponse& found);

  // The records of `partition` from its log start offset up to `end`.
  void AddBefore(const node::v1::LeaderOffsetsResponse::Partition& partition, int64_t end);
  void Add(int64_t offsets, bool is_exact);
  // A partition did not respond.
  void AddUnknown() { is_known_ = false; }

  // An upper bound unless it is exact.
  std::optional<int64_t> value() const { return is_known_ ? std::optional(count_) : std::nullopt; }
  // "12 records", "up to 12 records" or "an unknown number of records".
  std::string Text() const;

 private:
  int64_t count_ = 0;
  bool is_exact_ = true;
  bool is_known_ = true;
};

}  // namespace weir::storage
