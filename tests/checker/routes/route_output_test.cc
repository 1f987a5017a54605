// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/routes/route_output.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "common/records/key_partition.h"

namespace weir::checker {
namespace {

using testing::HasSubstr;

client::ReadRecord Numbered(int number) {
  return {.timestamp = {number},
          .value = Bytes::FromString(number % 2 == 0 ? "even" : "odd"),
          .headers = {{.key = "id", .value = Bytes::FromString(std::to_string(number))}}};
}

// The source has the numbers 0 to 5 in one partition, and the target is for the even ones.
class RouteOutput : public testing::Test {
 protected:
  RouteOutput() {
    for (int i = 0; i < 6; ++i) source_[{PartitionIndex(0), Offset(i)}] = Numbered(i);
  }

  void Append(std::initializer_list<int> numbers, int partition = 0) {
    for (const int number : numbers) {
      target_.seen[{PartitionIndex(partition), Offset(target_.appended++)}] = Numbered(number);
    }
  }
  client::ReadRecord& FirstCopy() { return target_.seen.begin()->second; }
  std::string Verdict() {
    Findings findings;
    CheckRouteOutput(source_, target_, findings);
    return findings.empty() ? "" : findings.all().front().words;
  }

  TopicRecords source_;
  RouteTarget target_{.topic = "even",
                      .passes = [](const auto& record) { return record.timestamp.ms % 2 == 0; },
                      .partition_counts = {2}};
};

TEST_F(RouteOutput, AcceptsThePlainFilter) {
  Append({0, 2, 4});
  EXPECT_EQ(Verdict(), "");
}

TEST_F(RouteOutput, AcceptsThatRecordsWereRemovedUnread) {
  Append({0, 2, 4});
  target_.seen.erase(target_.seen.begin());
  EXPECT_EQ(Verdict(), "");
}

TEST_F(RouteOutput, RejectsALostRecord) {
  Append({0, 4});
  EXPECT_THAT(Verdict(), HasSubstr("nobody has read 2"));
}

TEST_F(RouteOutput, RejectsADuplicateInAnyPartition) {
  Append({0, 2});
  Append({2}, 1);
  EXPECT_THAT(Verdict(), HasSubstr("record 2 is there twice"));
}

TEST_F(RouteOutput, RejectsADuplicateThatWasRemovedUnread) {
  Append({0, 0, 2, 4});
  target_.seen.erase(target_.seen.begin());
  EXPECT_THAT(Verdict(), HasSubstr("4 records were appended, and 3 match"));
}

TEST_F(RouteOutput, RejectsARecordThatDoesNotMatch) {
  Append({0, 1, 4});
  EXPECT_THAT(Verdict(), HasSubstr("record 1 is not a committed record that matches"));
}

TEST_F(RouteOutput, RejectsARecordThatIsNotCommitted) {
  Append({0, 2, 6});
  EXPECT_THAT(Verdict(), HasSubstr("record 6 is not a committed record"));
}

TEST_F(RouteOutput, RejectsAnotherOrder) {
  Append({0, 4, 2});
  EXPECT_THAT(Verdict(), HasSubstr("record 2 is out of order"));
}

TEST_F(RouteOutput, RejectsAChangedTimestamp) {
  Append({0, 2, 4});
  FirstCopy().timestamp = {7};
  EXPECT_THAT(Verdict(), HasSubstr("record 0 has changed"));
}

TEST_F(RouteOutput, RejectsARecordWithoutAKeyInAnotherPartition) {
  Append({0, 2, 4}, 1);
  EXPECT_THAT(Verdict(), HasSubstr("does not belong in partition 1"));
}

TEST_F(RouteOutput, RejectsAKeyInAnotherPartition) {
  Append({0, 2, 4});
  std::string key = "k";
  while (records::PartitionOfKey(key, 2) == PartitionIndex(0)) key += "k";
  FirstCopy().key = source_.begin()->second.key = Bytes::FromString(key);
  EXPECT_THAT(Verdict(), HasSubstr("record 0 does not belong in partition 0"));
}

}  // namespace
}  // namespace weir::checker
