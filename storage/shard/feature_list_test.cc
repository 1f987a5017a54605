// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/feature_list.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace weir::storage {
namespace {

using testing::ElementsAre;
using Events = std::vector<std::string>;

// It has a method and a position under its name. One named "failing" cannot be backed up.
class Recorder final : public Feature {
 public:
  Recorder(std::string name, Events& events) : name_(std::move(name)), events_(events) {}
  ~Recorder() override { events_.push_back("destroy " + name_); }

  void Meet(const std::vector<Feature*>& shards) override {
    for (Feature* shard : shards)
      events_.push_back(name_ + " meets " + static_cast<Recorder*>(shard)->name_);
  }
  host::Methods ClientMethods() override { return {{name_, host::UnaryMethod()}}; }
  host::Task<Result<BackupPart>> BackUp(metadata::Image) override {
    if (name_ == "failing") co_return Fail(Error::Kind::kUnavailable, "no coordinator");
    BackupPart part;
    part.add_route_positions()->set_route(name_);
    co_return part;
  }

 private:
  const std::string name_;
  Events& events_;
};

class FeatureListTest : public testing::Test {
 protected:
  FeatureList ListOf(const std::vector<std::string>& names) {
    std::vector<std::unique_ptr<Feature>> features;
    for (const std::string& name : names)
      features.push_back(std::make_unique<Recorder>(name, events_));
    return FeatureList(std::move(features));
  }
  static Result<BackupPart> BackUp(const FeatureList& list) {
    std::optional<Result<BackupPart>> result;
    host::Spawn<Result<BackupPart>>(list.BackUp({}),
                                    [&](Result<BackupPart> all) { result = std::move(all); });
    return result.value();
  }

  Events events_;
};

TEST_F(FeatureListTest, EachFeatureMeetsItsOwnInstancesInAllShards) {
  FeatureList first = ListOf({"a0", "b0"});
  const FeatureList second = ListOf({"a1", "b1"});
  first.Start({&first, &second});
  EXPECT_THAT(events_, ElementsAre("a0 meets a0", "a0 meets a1", "b0 meets b0", "b0 meets b1"));
}

TEST_F(FeatureListTest, DestroysTheLastFeatureFirst) {
  ListOf({"a", "b"});
  EXPECT_THAT(events_, ElementsAre("destroy b", "destroy a"));
}

TEST_F(FeatureListTest, StopsIfTwoFeaturesServeOneMethod) {
  EXPECT_EQ(ListOf({"a", "b"}).ClientMethods().size(), 2U);
  EXPECT_DEATH(ListOf({"a", "a"}).ClientMethods(), "two features serve a");
}

TEST_F(FeatureListTest, ABackupHasAllPartsOrFails) {
  EXPECT_EQ(BackUp(ListOf({"a", "b"})).value().route_positions_size(), 2);
  EXPECT_FALSE(BackUp(ListOf({"a", "failing", "b"})).has_value());
}

}  // namespace
}  // namespace weir::storage
