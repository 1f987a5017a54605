// SPDX-License-Identifier: Apache-2.0
// Reads the fingerprints of a log's batches, and keeps them while a follower repeats its request.
// One strand only.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/log/log.h"
#include "storage/replica/fingerprint.h"

namespace weir::partition {

class FingerprintCache {
 public:
  using Fingerprints = std::vector<replica::Fingerprint>;

  // Those of the last 1,024 batches and gaps in [from, to) that are not corrupt. It returns null
  // while they are being read, and the caller tries again later.
  const Fingerprints* Find(log::Log* log, Offset from, Offset to);
  // It is called before the log is destroyed, and after it was truncated.
  void Clear() { ranges_.clear(); }

 private:
  struct Range {
    bool is_being_read = false;
    std::optional<Fingerprints> fingerprints;
  };

  static host::Task<void> Read(std::weak_ptr<Range> range, log::Log* log, Offset from, Offset to);

  std::map<std::pair<Offset, Offset>, std::shared_ptr<Range>> ranges_;
};

}  // namespace weir::partition
