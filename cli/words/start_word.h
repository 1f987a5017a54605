// SPDX-License-Identifier: Apache-2.0
// Where somebody wants to begin to read, as typed.
#pragma once

#include <cstdint>
#include <string_view>

#include "client/core/consumer_core.h"
#include "common/base/error.h"

namespace weir::cli {

struct StartWord {
  client::ConsumerConfig::Start from = client::ConsumerConfig::Start::kEarliest;
  // For kOffset.
  Offset offset{0};
  // Not 0: so many offsets before the end of each partition instead.
  int64_t last = 0;

  bool operator==(const StartWord&) const = default;
};

// "100", "-10" (the last 10), "beginning" or "end".
Result<StartWord> ParseStart(std::string_view text);

}  // namespace weir::cli
