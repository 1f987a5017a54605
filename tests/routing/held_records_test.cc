// SPDX-License-Identifier: Apache-2.0
// What a route does with a record that a target refuses.
#include <random>

#include "tests/routing/routing_fixture.h"

namespace weir::route {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

std::string Incompressible(size_t size) {
  std::mt19937 random(1);
  std::string bytes;
  while (bytes.size() < size) bytes.push_back(static_cast<char>(random()));
  return bytes;
}

class HeldRecordsTest : public RoutingTest {
 protected:
  void AwaitHeldAt(int64_t offset) {
    AwaitStuck("refuses the record at offset " + std::to_string(offset) + ":");
  }
  // Empty, or the error's message.
  std::string Skip(int64_t start, int64_t end, int32_t partition = 0) {
    auto request = Named<admin::v1::SkipRouteRecordsRequest>("routes/copies");
    auto* range = request.add_ranges();
    range->set_partition(partition);
    range->set_start_offset(start);
    range->set_end_offset(end);
    std::optional<std::string> error;
    cluster_.admin().Call<admin::v1::SkipRouteRecordsResponse>(
        "Routes/SkipRouteRecords", request,
        [&](auto answer) { error = answer ? "" : answer.error().message; });
    cluster_.world().RunUntil([&] { return error.has_value(); }, kPatience);
    return error.value_or("no response");
  }

  const std::string large_ = std::string(50'000, 'x');
};

TEST_F(HeldRecordsTest, ARecordThatFitsOnlyCompressedIsCopied) {
  EXPECT_THAT(RouteCompressed(large_), ElementsAre(large_));
}

TEST_F(HeldRecordsTest, ARecordThatIsTooLargeWaitsThroughARestartUntilTheTargetTakesIt) {
  const Values values = {"1", large_, Incompressible(2000), "2"};
  Configure("topics/copies", {{"max.message.bytes", "1000"}});
  Produce(values);
  CreateRoute();
  AwaitHeldAt(2);
  RestartAllNodes();
  AwaitHeldAt(2);
  EXPECT_THAT(StuckFinding(),
              AllOf(HasSubstr("route copies is stuck in partition 0"),
                    HasSubstr("max.message.bytes"), HasSubstr("weir route skip copies")));
  EXPECT_THAT(Read(), ElementsAre("1", large_));
  cluster_.world().RunFor(std::chrono::seconds(60));
  Configure("topics/copies", {{"max.message.bytes", "3000"}});
  EXPECT_EQ(AwaitCaughtUp().ShortDebugString(), "matched: 4");
  EXPECT_EQ(Read(), values);
  EXPECT_EQ(StuckFinding(), "");
}

TEST_F(HeldRecordsTest, AnOperatorSkipsWhatTheyNameAndNoMore) {
  Configure("topics/events", {{"compression.type", "lz4"}});
  Configure("topics/copies", {{"cleanup.policy", "compact"}});
  Produce({"1"});
  Produce({"a", "b"}, std::nullopt);
  Produce({"2"}, "other");
  Produce({"c"}, std::nullopt);
  CreateRoute();
  AwaitHeldAt(1);
  EXPECT_THAT(Skip(2, 3), HasSubstr("the route is not held at offset 2 of partition 0"));
  EXPECT_THAT(Skip(1, 6), HasSubstr("must be 2 to 5"));
  EXPECT_THAT(Skip(1, 2, 1), HasSubstr("has no partition 1"));
  EXPECT_EQ(Skip(1, 2), "");
  AwaitHeldAt(2);
  EXPECT_EQ(Skip(1, 2), "");
  EXPECT_EQ(Skip(2, 5), "");
  EXPECT_EQ(AwaitCaughtUp().ShortDebugString(), "matched: 5 rejected: 3");
  Produce({"d"}, std::nullopt);
  RestartAllNodes();
  AwaitHeldAt(5);
  EXPECT_THAT(Read(), ElementsAre("1", "2"));
}

TEST_F(HeldRecordsTest, TheRouteGoesOnWhenTheSourceDeletesTheRecord) {
  Configure("topics/copies", {{"cleanup.policy", "compact"}});
  Produce({"a"}, std::nullopt);
  CreateRoute();
  AwaitHeldAt(0);
  Trim("events");
  Produce({"1"});
  EXPECT_EQ(AwaitCaughtUp().ShortDebugString(), "matched: 1 expired: 1");
}

}  // namespace
}  // namespace weir::route
