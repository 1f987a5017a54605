// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/redrive_plan.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/record_reader.h"
#include "storage/features/queues/share/core/headers.h"

namespace weir::queues {
namespace {

class RedrivePlan : public testing::Test {
 protected:
  void Add(std::string_view group, std::string_view topic, std::string_view partition,
           std::vector<records::Header> headers = {}) {
    headers.insert(headers.end(), {{share::kDeadLetterTopicHeader, topic},
                                   {share::kDeadLetterPartitionHeader, partition},
                                   {share::kDeadLetterGroupHeader, group}});
    builder_.Add({1}, "key", "v" + std::to_string(builder_.count()), headers);
  }

  std::vector<RedriveStep> Plan(int64_t from, int64_t end, int64_t records_max = 100) const {
    const Bytes batch = records::BatchBuilder(builder_).Build();
    return PlanRedrive(rules_, batch, Offset(from), Offset(end), records_max).value();
  }

  // "PARTITION:VALUES>NEXT " for each step that sends something, then the position and the skipped.
  static std::string Outline(const std::vector<RedriveStep>& steps) {
    std::string text;
    int64_t skipped = 0;
    for (const RedriveStep& step : steps) {
      skipped += step.skipped_count;
      if (!step.destination) continue;
      text += std::to_string(step.destination->index.value()) + ":";
      for (const records::Record& record : RecordsOf(step)) text += *record.value;
      text += ">" + std::to_string(step.next.value()) + " ";
    }
    return text + "at " + std::to_string(steps.back().next.value()) + " skipped " +
           std::to_string(skipped);
  }

  static std::vector<records::Record> RecordsOf(const RedriveStep& step) {
    records::RecordReader reader(*records::ParseBatch(step.batch.view()), step.batch.view());
    std::vector<records::Record> all;
    while (const auto record = reader.Next().value()) all.push_back(*record);
    EXPECT_EQ(std::ssize(all), step.redriven_count);
    return all;
  }

  RedriveRules rules_{"workers", {{"jobs", {TopicId(Uuid::FromRandom(1, 2)), 2, 1000}}}, {5000}};
  records::BatchBuilder builder_;
};

TEST_F(RedrivePlan, SendsOnlyThisGroupsRecordsEachToItsPartition) {
  Add("workers", "jobs", "0");
  Add("others", "jobs", "0");
  Add("workers", "jobs", "0");
  Add("workers", "jobs", "1");
  Add("others", "jobs", "0");
  EXPECT_EQ(Outline(Plan(0, 5)), "0:v0v2>3 1:v3>5 at 5 skipped 0");
  EXPECT_EQ(Outline(Plan(1, 3)), "0:v2>3 at 3 skipped 0");
  EXPECT_EQ(Outline(Plan(0, 5, 1)), "0:v0>1 at 1 skipped 0");
  EXPECT_EQ(Outline(Plan(4, 9)), "at 9 skipped 0");
}

TEST_F(RedrivePlan, SkipsForgedDestinationsAndDeadLettersWithoutACopy) {
  Add("workers", "payroll", "0");
  Add("workers", "jobs", "x");
  Add("workers", "jobs", "-1");
  Add("workers", "jobs", "0", {{share::kDeadLetterOmittedHeader, "too large"}});
  EXPECT_EQ(Outline(Plan(0, 4)), "at 4 skipped 4");
}

TEST_F(RedrivePlan, SendsToATopicThatWasRecreatedWithFewerPartitions) {
  Add("workers", "jobs", "5");
  EXPECT_EQ(Outline(Plan(0, 1)), "1:v0>1 at 1 skipped 0");
}

TEST_F(RedrivePlan, KeepsOnlyTheRecordsOwnHeadersAndDropsItsDelay) {
  Add("workers", "jobs", "0",
      {{share::kDelayHeader, "9"}, {"trace", "abc"}, {share::kDeliverAtHeader, "9"}});
  const std::vector<RedriveStep> steps = Plan(0, 1);
  const records::Record expected{Offset(0), {5000}, "key", "v0", {{"trace", "abc"}}};
  EXPECT_EQ(RecordsOf(steps.back()), std::vector{expected});
}

TEST_F(RedrivePlan, KeepsBatchesWithinTheTopicsLimit) {
  const std::string padding(600, 'x');
  Add("workers", "jobs", "0", {{"padding", padding}});
  Add("workers", "jobs", "0", {{"padding", padding}});
  EXPECT_EQ(Outline(Plan(0, 2)), "0:v0>1 0:v1>2 at 2 skipped 0");
}

TEST_F(RedrivePlan, FailsOnlyIfItCannotAdvance) {
  Add("workers", "jobs", "0");
  const Bytes batches = Bytes::FromString(builder_.Build().ToString() + std::string(80, 'x'));
  EXPECT_EQ(Outline(PlanRedrive(rules_, batches, Offset(0), Offset(2), 9).value()),
            "0:v0>1 at 1 skipped 0");
  EXPECT_FALSE(PlanRedrive(rules_, batches, Offset(1), Offset(2), 9));
}

}  // namespace
}  // namespace weir::queues
