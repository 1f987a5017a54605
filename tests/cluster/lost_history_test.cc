// SPDX-License-Identifier: Apache-2.0
// A cluster whose metadata has gone back in time, beside the backups that it wrote afterwards.
#include "tests/cluster/restore_fixture.h"

namespace weir::cluster {
namespace {

using admin::v1::DiscardBackupsResponse;

class LostHistory : public Restore {
 protected:
  // The same seed gives a twin of the cluster as it was after Restore::SetUp.
  void SetUp() override {
    Restore::SetUp();
    const std::unique_ptr<Site> future = std::move(old_);
    ASSERT_TRUE(future->cluster.CreateTopic("later", 1, 3, {{"remote.storage.enable", "true"}}));
    future->Produce("later", Numbers(0, 7));
    future->Produce("orders", Numbers(10, 13));
    ASSERT_TRUE(future->cluster.CreateTopic("removed", 1, 3, {{"remote.storage.enable", "true"}}));
    future->Produce("removed", Numbers(0, 5));
    future->PassLossWindow();
    future->DeleteTopic("removed");
    future->PassLossWindow();
    const auto objects = std::exchange(bucket_, std::make_shared<sim::SimBucket>(1))->objects();
    later_ = future->cluster.metadata().TopicNamed("later")->id.ToString();
    Restore::SetUp();
    ASSERT_EQ(old_->cluster.metadata().bucket.origin, future->cluster.metadata().bucket.origin);
    bucket_->objects().insert(objects.begin(), objects.end());
    // Its metadata log becomes much longer than the one that it lost.
    for (int i = 0; i < 50; ++i) old_->Configure({{"segment.ms", std::to_string(1'000'000 + i)}});
    for (int i = 0; i < 30; ++i) old_->PassLossWindow();
  }

  DiscardBackupsResponse Discard(bool validate_only, const std::string& token = "") {
    admin::v1::DiscardBackupsRequest request;
    request.set_validate_only(validate_only);
    request.set_consent_token(token);
    return old_->Call<DiscardBackupsResponse>("Restores/DiscardBackups", request);
  }

  std::string later_;
};

TEST_F(LostHistory, CanBeRestoredHoweverLongTheClusterGoesOn) {
  LoseOldCluster();
  Site site(2, bucket_);
  site.Restore();
  ASSERT_NE(site.cluster.metadata().TopicNamed("later"), nullptr);
  EXPECT_EQ(site.Read("later"), Numbers(0, 7));
  EXPECT_EQ(site.Read("orders"), Numbers(0, 13));
}

TEST_F(LostHistory, IsSweptOnceAnOperatorHasDiscardedIt) {
  DiscardBackupsResponse preview = Discard(/*validate_only=*/true);
  ASSERT_EQ(preview.topics_size(), 3);
  EXPECT_EQ(preview.topics(0).record_count(), 7);
  EXPECT_EQ(preview.topics(1).record_count(), 3);
  EXPECT_EQ(preview.topics(2).record_count(), 5);
  old_->PassLossWindow();
  EXPECT_THAT(bucket_->KeysContaining(later_), testing::Not(testing::IsEmpty()));

  EXPECT_THAT(preview.effect().DebugString(), HasSubstr("up to 15 records"));
  const std::string token = std::exchange(*preview.mutable_effect()->mutable_consent_token(), "");
  EXPECT_EQ(Discard(/*validate_only=*/false, token).DebugString(), preview.DebugString());
  old_->PassLossWindow();
  EXPECT_THAT(bucket_->KeysContaining(later_), testing::IsEmpty());
  EXPECT_THAT(Discard(/*validate_only=*/false).keys(), testing::IsEmpty());
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 10));
}

}  // namespace
}  // namespace weir::cluster
