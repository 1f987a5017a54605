// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/failed_replicas.h"

#include <memory>
#include <vector>

#include "storage/broker/replicas/kept_replicas_fixture.h"

namespace weir::broker {
namespace {

using std::chrono::seconds;

class FailedReplicasTest : public KeptReplicasTest {
 protected:
  struct Silent : partition::PartitionHooks {
    void AskIsr(const node::v1::ChangeIsr&) override {}
    void HighWatermarkRaised(const PartitionId&, Offset) override {}
    void LeadershipChanged(const PartitionId&, std::optional<LeaderEpoch>) override {}
    void Failed(const PartitionId&, const Error&) override {}
  };

  // Its log could not be opened.
  void Fail(const PartitionId& id, Error::Kind kind) {
    auto made = std::make_unique<partition::Partition>(directory_.host(), id, kSelf, "folder",
                                                       &hooks_, nullptr);
    kept_.Add(id, {&directory_, std::move(made)}).Fail({kind, "as the test wants it"});
    failed_.Add(id);
  }

  Silent hooks_;
  std::vector<LeaderEpoch> told_;
  std::vector<PartitionId> opened_;
  std::vector<PartitionId> begun_anew_;
  FailedReplicas failed_{
      process_.host(),
      kept_,
      [this](const PartitionId&, LeaderEpoch epoch, bool) { told_.push_back(epoch); },
      {.open_again = [this](const PartitionId& id) { opened_.push_back(id); },
       .begin_anew = [this](const PartitionId& id) { begun_anew_.push_back(id); }}};
};

TEST_F(FailedReplicasTest, WhatIsLostBeginsAnewOnceNobodyCountsOnIt) {
  metadata::Partition record = LedByOther();
  record.isr = {kSelf, kOther};
  Publish(kOne, record);
  Fail(kOne, Error::Kind::kCorrupt);
  EXPECT_EQ(told_, std::vector{LeaderEpoch(7)}) << "at once";
  world_.RunFor(seconds(5));
  EXPECT_GT(told_.size(), 3u) << "until another record has come";
  EXPECT_TRUE(begun_anew_.empty());

  Publish(kOne, LedByOther());
  told_.clear();
  world_.RunFor(seconds(2));
  EXPECT_EQ(begun_anew_, std::vector{kOne});
  EXPECT_TRUE(told_.empty());
  EXPECT_TRUE(opened_.empty());
}

TEST_F(FailedReplicasTest, WhatIsLostStaysWhereNobodyElseMayHaveIt) {
  metadata::Partition record = LedByOther();
  record.leader = kNoNode;
  Publish(kOne, record);
  Fail(kOne, Error::Kind::kCorrupt);
  world_.RunFor(seconds(30));
  EXPECT_TRUE(begun_anew_.empty());
}

TEST_F(FailedReplicasTest, WhatHadNoRoomIsOpenedAgainByAndBy) {
  Publish(kOne, LedByOther());
  Publish(kTwo, LedByOther());
  Fail(kOne, Error::Kind::kFull);
  Fail(kTwo, Error::Kind::kFull);
  failed_.Forget(kTwo);
  world_.RunFor(seconds(5));
  EXPECT_TRUE(opened_.empty()) << "each time may cost a scan";
  world_.RunFor(seconds(10));
  EXPECT_EQ(opened_, std::vector{kOne});
  EXPECT_TRUE(begun_anew_.empty());
}

}  // namespace
}  // namespace weir::broker
