// SPDX-License-Identifier: Apache-2.0
// A share partition's progress as its group's coordinator stores it: a summary, and pages that list
// the unfinished records. docs/design/share-groups.md has the format. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "storage/features/queues/share/core/run.h"

namespace weir::share {

// As ShareSummary in proto/node/share_state.proto.
struct Summary {
  Offset start;
  Offset frontier;
  int64_t unfinished_count = 0;
  int64_t delayed_count = 0;
  int64_t dead_letter_count = 0;
  int64_t expired_count = 0;
  std::string dead_letter_plan;
  bool operator==(const Summary&) const = default;
};

struct Page {
  PageIndex index;
  // Empty: the page lists nothing, and is not stored.
  std::string bytes;
};

// `runs` ascend, and lie within the page.
Page EncodePage(PageIndex index, std::span<const Run> runs);

// The runs in their Stored() form. CORRUPT_MESSAGE if the bytes are no page that this version
// reads.
Answer<std::vector<Run>> DecodePage(const Page& page);

}  // namespace weir::share
