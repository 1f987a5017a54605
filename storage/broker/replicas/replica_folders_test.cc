// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/replica_folders.h"

#include <algorithm>
#include <memory>
#include <string>

#include "storage/broker/replicas/kept_replicas_fixture.h"

namespace weir::broker {
namespace {

using std::chrono::seconds;

class ReplicaFoldersTest : public KeptReplicasTest {
 protected:
  void Make(const std::string& folder) {
    bool made = false;
    directory_.host().disk.MakeFolder(folder, [&](Result<void>) {
      directory_.host().disk.Open(folder + "/records", host::OpenMode::kCreate,
                                  [&](auto file) { made = file.has_value(); });
    });
    ASSERT_TRUE(world_.RunUntil([&] { return made; }));
  }
  bool Has(const std::string& folder) {
    return std::ranges::count(process_.disk().Files(), folder + "/records") > 0;
  }

  const std::string one_ = ReplicaFolders::PathOf(kOne);
  const std::string two_ = ReplicaFolders::PathOf(kTwo);
  std::set<PartitionId> free_;
  ReplicaFolders folders_{process_.host(), kept_,
                          [this](std::set<PartitionId> free) { free_.merge(free); }};
};

TEST_F(ReplicaFoldersTest, OnlyWhatTheImageWantsHereStays) {
  Publish(kOne, LedByOther());
  metadata::Partition elsewhere = LedByOther();
  elsewhere.replicas[0].directory = DirectoryId(Uuid::FromRandom(7, 8));
  Publish(kTwo, elsewhere);
  const std::string left_over = two_ + ".1.removed";
  for (const std::string& folder : {one_, two_, left_over}) Make(folder);
  folders_.RemoveStrays(directory_);
  world_.RunFor(seconds(5));
  EXPECT_TRUE(Has(one_));
  EXPECT_FALSE(Has(two_));
  EXPECT_FALSE(Has(left_over));
}

TEST_F(ReplicaFoldersTest, AReplicaThatComesBackWaitsUntilTheStrayIsGone) {
  Make(two_);
  EXPECT_FALSE(folders_.MustWait(kTwo, directory_));
  folders_.RemoveStrays(directory_);
  ASSERT_TRUE(world_.RunUntil([&] { return folders_.MustWait(kTwo, directory_); }));
  EXPECT_TRUE(folders_.has_waiting());
  EXPECT_FALSE(folders_.MustWait(kOne, directory_));
  ASSERT_TRUE(world_.RunUntil([&] { return !free_.empty(); }));
  EXPECT_EQ(free_, std::set{kTwo});
  EXPECT_FALSE(Has(two_));
  EXPECT_FALSE(folders_.has_waiting());
  EXPECT_FALSE(folders_.MustWait(kTwo, directory_));
}

TEST_F(ReplicaFoldersTest, WhatIsRemovedIsGoneUnderItsNameWhenThatIsTold) {
  Make(one_);
  bool is_gone = false;
  folders_.Remove(kOne, directory_, [&] { is_gone = true; });
  ASSERT_TRUE(world_.RunUntil([&] { return is_gone; }));
  EXPECT_FALSE(Has(one_));
  world_.RunFor(seconds(5));
  EXPECT_TRUE(std::ranges::none_of(process_.disk().Files(), [](const std::string& file) {
    return file.starts_with("partitions/");
  }));
}

}  // namespace
}  // namespace weir::broker
