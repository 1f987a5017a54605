// SPDX-License-Identifier: Apache-2.0
// Ten thousand members lose their coordinator at once.
#include <gtest/gtest.h>

#include <deque>
#include <iostream>

#include "common/metadata/image.h"
#include "tests/workload/coordinated/pipeline.h"

namespace weir::workload {
namespace {

using coordinated::GroupProtocol;
using host::Task;
using std::chrono::seconds;

constexpr int kGroups = 1000;
// And as many partitions.
constexpr int kMembers = 10;
constexpr int kRoundsMax = 10;

// A member that acts only when it is told to.
class Reader {
 public:
  Reader(Stage& stage, coordinated::MemberConfig config)
      : agent_(stage), member_(coordinated::Member::Make(agent_, std::move(config))) {}

  Task<void> Beat() {
    while (!co_await member_->Beat()) continue;
  }

  Task<void> Commit() {
    standing_ = member_->standing();
    tenure_ = {
        {member_->config().group, *member_->owned().begin()}, standing_.member, agent_.now()};
    EXPECT_TRUE(co_await agent_.Commit(*member_, standing_, tenure_, ++offset_));
  }

  Task<void> GoOn() {
    co_await Beat();
    const auto& [group, partition] = tenure_.place;
    EXPECT_EQ(co_await agent_.Recall(group, member_->config().topic, partition), offset_);
    EXPECT_TRUE(co_await agent_.Commit(*member_, standing_, tenure_, ++offset_));
  }

  bool has_its_share() const { return member_->owned().size() == 1; }
  bool has_rebalanced() const { return member_->standing() != standing_; }

 private:
  Witness agent_;
  const std::unique_ptr<coordinated::Member> member_;
  coordinated::Standing standing_;
  checker::Tenure tenure_;
  Offset offset_;
};

class ThousandGroups : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", kMembers, 3, {}));
    Configure(cluster_, "cluster",
              {{"offsets.topic.num.partitions", "1"}, {"group.initial.rebalance.delay.ms", "500"}});
    for (int group = 0; group < kGroups; ++group) AddGroup(group);
    for (int round = 0; !std::ranges::all_of(readers_, &Reader::has_its_share); ++round) {
      ASSERT_LT(round, kRoundsMax);
      AllDo(&Reader::Beat);
    }
  }

  void AddGroup(int number) {
    const coordinated::MemberConfig config{
        .group = "group-" + std::to_string(number),
        .topic = TopicNamed(cluster_, "orders"),
        .protocol = number % 2 == 0 ? GroupProtocol::kClassic : GroupProtocol::kConsumer,
        .rebalance_timeout = seconds(30),
        .session_timeout = seconds(45)};
    for (int member = 0; member < kMembers; ++member) readers_.emplace_back(stage_, config);
  }

  // How long the slowest took.
  Duration AllDo(Task<void> (Reader::*deed)()) {
    const Instant began = cluster_.world().now();
    size_t left = readers_.size();
    for (Reader& reader : readers_) host::Spawn((reader.*deed)(), [&left] { --left; });
    CHECK(cluster_.world().RunUntil([&] { return left == 0; }, seconds(10))) << left << " hang";
    return cluster_.world().now() - began;
  }

  std::string Coordinator() {
    const metadata::Image& image = cluster_.metadata();
    const PartitionId only{image.TopicNamed("__consumer_offsets")->id, PartitionIndex(0)};
    return "node-" + std::to_string(image.partitions.Find(only)->leader.value());
  }

  cluster::Cluster cluster_{7, {}};
  Stage stage_{cluster_.client_process().host(), cluster_.kafka_bootstrap()};
  std::deque<Reader> readers_;
};

TEST_F(ThousandGroups, GoOnWithinASecondOfAKillWithoutARebalanceOrALostCommit) {
  AllDo(&Reader::Commit);
  cluster_.Kill(Coordinator());
  const int32_t pause_ms = coordinated::MillisecondsOf(AllDo(&Reader::GoOn));
  std::cout << "The last member has committed again after " << pause_ms << " ms.\n";
  EXPECT_LT(pause_ms, 1000);

  cluster_.world().RunFor(seconds(5));
  AllDo(&Reader::Beat);
  EXPECT_EQ(std::ranges::count_if(readers_, &Reader::has_rebalanced), 0);
  EXPECT_TRUE(stage_.findings.empty()) << stage_.findings.all().front();
}

}  // namespace
}  // namespace weir::workload
