// SPDX-License-Identifier: Apache-2.0
// Several ISR changes in one entry. Pure.
#pragma once

#include <vector>

#include "controller/decide/commands.h"

namespace weir::decide {

// Those that would be refused, or that do not fit, are left out.
struct ChangeIsrs {
  static constexpr bool kIsOfFeature = true;
  std::vector<ChangeIsr> changes;
};

Decision Decide(const metadata::Image& tip, const ChangeIsrs& command, machine::Now now);

}  // namespace weir::decide
