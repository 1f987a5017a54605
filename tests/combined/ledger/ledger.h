// SPDX-License-Identifier: Apache-2.0
// Judges a history by one rule: an acknowledged record is readable, delivered and routed as
// promised, unless retention, compaction or a command that announced it has removed it. Pure.
#pragma once

#include <string>
#include <vector>

#include "tests/combined/ledger/history.h"

namespace weir::combined {

// One line for each violation, which begins with its kind, as in "lost: record 7 (...) is missing".
std::vector<std::string> Violations(const History& history);

}  // namespace weir::combined
