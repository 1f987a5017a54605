// SPDX-License-Identifier: Apache-2.0
// Planted bugs that break a rule of one part, and are found where that part is held against a dumb
// model of its rules: no cluster is needed, and no simulation would run for long enough.
#include <gtest/gtest.h>

#include "controller/raft/raft_storm_fixture.h"
#include "storage/coordinator/streams/churn_fixture.h"
#include "storage/journal/corruption_contract.h"
#include "storage/log/admission_model.h"
#include "storage/log/producers_model.h"
#include "tests/planted/planted_fixture.h"

namespace weir {
namespace {

struct Planted {
  const char* bug;
  // What is wrong with one trial; empty where nothing is.
  std::string (*fault)(uint64_t seed);
  uint64_t seeds_max;
};

constexpr Planted kPlanted[] = {
    {"log: sequences do not wrap", log::FaultOfProducers, 20},
    {"log: a producer's old epoch may write", log::FaultOfProducers, 20},
    {"log: one batch is remembered", log::FaultOfProducers, 20},
    {"log: no key is needed", log::FaultOfAdmission, 100},
    {"log: a stamped batch keeps its checksum", log::FaultOfAdmission, 50},
    {"log: a header's timestamp is believed", log::FaultOfAdmission, 100},
    {"journal: a frame does not repeat the one before", journal::FaultOfCorruption, 3},
    {"journal: a batch is not compared with its checksum", journal::FaultOfCorruption, 3},
    {"journal: a corrupt frame is taken for a torn one", journal::FaultOfCorruption, 3},
    {"journal: a torn frame counts", journal::FaultOfCorruption, 3},
    {"journal: a missing frame goes unnoticed", journal::FaultOfCorruption, 3},
    {"journal: a short file goes unnoticed", journal::FaultOfCorruption, 3},
    {"journal: records outlive a lost Forget", journal::FaultOfCorruption, 3},
    {"journal: the head's copy is not read", journal::FaultOfCorruption, 3},
    {"raft: votes are asked for in a term that may be forgotten", raft::FaultInStorm, 5},
    {"streams: a task becomes active before it is released", coordinator::streams::FaultInChurn, 5},
};

class PlantedRule : public PlantedTest<Planted> {};

TEST_P(PlantedRule, IsMissed) {
  const Planted& planted = GetParam();
  for (uint64_t seed = 1; seed <= planted.seeds_max; ++seed) {
    ASSERT_EQ(planted.fault(seed), "") << "without any bug";
  }
  planted_bug = planted.bug;
  std::string fault;
  for (uint64_t seed = 1; seed <= planted.seeds_max && fault.empty(); ++seed) {
    fault = planted.fault(seed);
  }
  planted_bug = "";
  EXPECT_NE(fault, "") << "nobody found \"" << planted.bug << '"';
}

std::string NameOf(const testing::TestParamInfo<Planted>& tested) {
  return NameOfBug(tested.param.bug);
}

INSTANTIATE_TEST_SUITE_P(All, PlantedRule, testing::ValuesIn(kPlanted), NameOf);

}  // namespace
}  // namespace weir
