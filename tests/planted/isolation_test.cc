// SPDX-License-Identifier: Apache-2.0
// A healthy partition keeps its latency beside each kind of trouble, and does not once a bug is
// planted in the budget that the two share: see tests/checker/isolation.h.
#include "tests/checker/isolation.h"

#include <gmock/gmock.h>

#include <iostream>
#include <string>

#include "tests/planted/planted_fixture.h"

namespace weir::checker {
namespace {

using enum Trouble;

void ExpectIsolatedFrom(Trouble trouble) {
  for (uint64_t seed = 1; seed <= 2; ++seed) {
    EXPECT_THAT(WrongBeside(trouble, seed), testing::IsEmpty()) << "seed " << seed;
  }
}

TEST(Isolation, HoldsBesideAStalledFollower) { ExpectIsolatedFrom(kStalledFollower); }
TEST(Isolation, HoldsBesideAStalledDisk) { ExpectIsolatedFrom(kStalledDisk); }
TEST(Isolation, HoldsBesideACrowdedStalledDisk) { ExpectIsolatedFrom(kCrowdedStalledDisk); }
TEST(Isolation, HoldsBesideAThrottledReassignment) { ExpectIsolatedFrom(kThrottledReassignment); }
TEST(Isolation, HoldsBesideAFlood) { ExpectIsolatedFrom(kFlood); }
TEST(Isolation, HoldsBesideIdleConsumers) { ExpectIsolatedFrom(kIdleConsumers); }
TEST(Isolation, HoldsBesideStuckConsumers) { ExpectIsolatedFrom(kStuckConsumers); }

struct Planted {
  const char* bug;
  Trouble trouble;
};

const Planted kPlanted[] = {
    {"isolation: memory is held until replicated", kStalledFollower},
    {"isolation: memory is held until replicated", kFlood},
    {"isolation: any queue stops all", kStalledDisk},
    {"isolation: stalled appends keep their memory", kCrowdedStalledDisk},
    {"isolation: throttled on a shared stream", kThrottledReassignment},
    {"isolation: a waiting request keeps its reservation", kIdleConsumers},
    {"isolation: a fetch waits for its first partition", kStuckConsumers},
};

class IsolationBug : public PlantedTest<Planted> {};

TEST_P(IsolationBug, IsFound) {
  planted_bug = GetParam().bug;
  const auto wrong = WrongBeside(GetParam().trouble, /*seed=*/1);
  planted_bug = "";
  ASSERT_FALSE(wrong.empty()) << "nobody found \"" << GetParam().bug << "\"";
  std::cout << GetParam().bug << ": " << wrong.front() << '\n';
}

std::string NameOf(const testing::TestParamInfo<Planted>& info) {
  return NameOfBug(info.param.bug) + "_" + std::to_string(info.index);
}

INSTANTIATE_TEST_SUITE_P(All, IsolationBug, testing::ValuesIn(kPlanted), NameOf);

}  // namespace
}  // namespace weir::checker
