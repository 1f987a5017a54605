// SPDX-License-Identifier: Apache-2.0
// A node's own settings for statistics.
#pragma once

namespace weir::statistics {

struct Config {
  // Whether the node samples its traffic for Statistics.GetHistory.
  bool keeps_history = true;
};

}  // namespace weir::statistics
