// SPDX-License-Identifier: Apache-2.0
// bucket_bugs_test.py runs single tests of other programs with a bug, and expects them to fail.
#pragma once

#include <cstdlib>

#include "common/base/planted_bug.h"

namespace weir {

inline void PlantBugFromEnvironment() {
  constexpr int kHasNoBugs = 77;
  const char* bug = std::getenv("WEIR_PLANTED_BUG");
  if (bug == nullptr) return;
  if (!kHasPlantedBugs) std::exit(kHasNoBugs);
  planted_bug = bug;
}

}  // namespace weir
