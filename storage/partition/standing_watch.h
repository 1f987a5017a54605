// SPDX-License-Identifier: Apache-2.0
// A watch on a partition that lasts beyond one request. It costs the reader nothing until the
// partition shows something else than the reader has seen. It may be passed to another strand.
#pragma once

#include <memory>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/host/strand.h"

namespace weir::partition {

struct ShownRange {
  Offset log_start;
  Offset high_watermark;

  bool operator==(const ShownRange&) const = default;
};

struct StandingWatch {
  ShownRange seen;
  // The reader's strand, which outlives the partition.
  host::Strand* strand = nullptr;
  // The reader ends the watch by dropping this. Only its strand may lock it.
  std::weak_ptr<Task0> changed;

  // Never calls the reader within this call.
  void Fire() const {
    strand->Post([changed = changed] {
      if (const auto call = changed.lock()) (*call)();
    });
  }
};

}  // namespace weir::partition
