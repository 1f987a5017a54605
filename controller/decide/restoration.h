// SPDX-License-Identifier: Apache-2.0
// How a feature takes its records of a backup into the metadata. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "common/base/error_code.h"
#include "common/metadata/records.h"

namespace weir::decide {

inline std::unexpected<Refusal> RefuseRecord(const std::string& why) {
  return Refuse(ErrorCode::kInvalidRequest, "the backup cannot be restored: " + why);
}

// One entry of a restore, while it is drafted.
class Restoration {
 public:
  virtual ~Restoration() = default;

  virtual const metadata::Image& image() const = 0;
  virtual size_t record_count() const = 0;
  // Whether this entry creates it.
  virtual bool IsNew(const TopicId& topic) const = 0;
  virtual bool IsNew(const PartitionId& partition) const = 0;
  virtual Answer<void> Add(const metadata::v1::Record& record) = 0;
};

struct RecordRestorer {
  bool (metadata::v1::Record::*is_own)() const = nullptr;
  Answer<void> (*restore)(Restoration& entry, metadata::v1::Record record) = nullptr;
};

}  // namespace weir::decide
