// SPDX-License-Identifier: Apache-2.0
// tests/planted runs single tests of this program with a bug, and expects them to fail.
#include "common/base/planted_bug.h"

#include <gtest/gtest.h>

#include <cstdlib>

namespace weir {
namespace {

class BugFromEnvironment : public testing::Environment {
 public:
  void SetUp() override {
    const char* bug = std::getenv("WEIR_PLANTED_BUG");
    if (bug != nullptr) planted_bug = bug;
  }
};

[[maybe_unused]] const testing::Environment* const kBugFromEnvironment =
    testing::AddGlobalTestEnvironment(new BugFromEnvironment);

}  // namespace
}  // namespace weir
