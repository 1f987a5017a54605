// SPDX-License-Identifier: Apache-2.0
// One topic comes back from a backup into the running cluster.
#include "common/metadata/topic_config.h"
#include "proto/admin/routes.pb.h"
#include "proto/admin/tiering.pb.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/root.h"
#include "tests/cluster/restore_clients.h"

namespace weir::cluster {
namespace {

using admin::v1::RestoreTopicRequest;
using admin::v1::RestoreTopicResponse;
using testing::IsEmpty;

class TopicRestore : public Restore {
 protected:
  static RestoreTopicRequest RequestFor(const std::string& topic, const std::string& as = "",
                                        WallTime before = {}) {
    RestoreTopicRequest request;
    request.set_topic(topic);
    request.set_new_topic(as);
    request.mutable_backup()->set_before_ms(before.ms);
    return request;
  }

  client::Outcome<RestoreTopicResponse> Call(const RestoreTopicRequest& request) {
    return old_->Try<RestoreTopicResponse>("Restores/RestoreTopic", request);
  }
  RestoreTopicResponse Complete(RestoreTopicRequest request) {
    for (int call = 0; call < 200; ++call) {
      const auto response = Call(request);
      EXPECT_TRUE(response) << response.error().message;
      if (!response) return {};
      if (response->done()) {
        EXPECT_TRUE(old_->changes.AwaitNodes());
        return *response;
      }
      request.set_topic_id(response->topic_id());
    }
    ADD_FAILURE() << "the restore does not end";
    return {};
  }
  RestoreTopicResponse CompleteButKeepMarker(const RestoreTopicRequest& restore) {
    bucket_->Intercept([&](const sim::BucketRequest& request) {
      const bool removes_marker =
          request.operation == sim::BucketOperation::kDelete &&
          old_->cluster.metadata().TopicNamed(restore.new_topic()) != nullptr;
      return removes_marker ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
    });
    const RestoreTopicResponse response = Complete(restore);
    bucket_->Intercept({});
    return response;
  }
  std::string WhyNot(const RestoreTopicRequest& request) {
    const auto response = Call(request);
    return response ? "it was accepted" : response.error().message;
  }
  void ProduceObjects(int count) {
    for (int i = 1; i <= count; ++i) {
      old_->Produce("orders", Numbers(10 * i, 10 * (i + 1)));
      old_->PassLossWindow();
    }
  }
};

TEST_F(TopicRestore, BringsADeletedTopicBackForGood) {
  old_->Configure({{"retention.ms", "123456789"}}, "configs/topics/orders");
  ProduceObjects(2);
  old_->DeleteTopic("orders");
  old_->cluster.world().RunFor(5 * kLossWindow);
  const RestoreTopicResponse restored = Complete(RequestFor("orders"));
  ASSERT_EQ(restored.positions_size(), 1);
  EXPECT_EQ(restored.positions(0).offset(), 4);
  EXPECT_EQ(
      metadata::EffectiveTopicConfig(
          old_->cluster.metadata(), TopicId::FromBytes(restored.topic_id()).value(), "retention.ms")
          .value,
      "123456789");
  old_->Produce("orders", Numbers(30, 40));
  old_->Configure({{"weir.remote.backup.retention.ms", "0"}});
  old_->cluster.world().RunFor(5 * kLossWindow);
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 40));
  EXPECT_THAT(bucket_->KeysContaining("/topic-restores/"), IsEmpty());

  Site site(2, CopyOfBucket());
  site.Restore();
  EXPECT_EQ(site.Read("orders"), Numbers(0, 40));
}

TEST_F(TopicRestore, PassesOverARecreatedTopicUntilThatHasRecordsToo) {
  old_->DeleteTopic("orders");
  ASSERT_TRUE(old_->cluster.CreateTopic("orders", 1, 3, {}));
  old_->PassLossWindow();
  EXPECT_THAT(Site(2, CopyOfBucket()).Restore(/*validate_only=*/true).warnings(),
              testing::Contains(HasSubstr("Another topic of that name has 10 offsets")));
  Complete(RequestFor("orders", "saved"));
  EXPECT_EQ(old_->Read("saved"), Numbers(0, 10));

  old_->Produce("orders", Numbers(0, 3));
  old_->PassLossWindow();
  EXPECT_THAT(WhyNot(RequestFor("orders", "other")), HasSubstr("2 different topics with records"));
}

TEST_F(TopicRestore, AndThatOfAClusterNameWhoProcessesRecordsAgain) {
  ASSERT_TRUE(old_->cluster.CreateTopic("scratch", 1, 3, {{"remote.storage.enable", "false"}}));
  auto route = Named<admin::v1::CreateRouteRequest>("routes/copy");
  route.set_source("orders");
  route.add_rules()->set_target("scratch");
  route.mutable_rules(0)->set_pattern(R"({"value": [1]})");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  auto queue = Named<admin::v1::SeekGroupRequest>("groups/workers");
  queue.add_topics("orders");
  queue.set_offset(7);
  queue.set_is_share_group(true);
  old_->Call<admin::v1::SeekGroupResponse>("Groups/SeekGroup", queue);
  old_->PassLossWindow();
  const auto lines = [](const auto& readers) {
    Values all;
    for (const admin::v1::RestoredReader& each : readers) {
      all.push_back(each.name() + " " + std::to_string(each.offset_count()));
      for (const std::string& topic : each.empty_topics()) all.back() += " without " + topic;
    }
    return all;
  };
  EXPECT_THAT(lines(Site(2, CopyOfBucket()).Restore(/*validate_only=*/true).readers()),
              testing::UnorderedElementsAre("billing 6", "workers 3", "copy 0 without scratch"));

  old_->DeleteTopic("orders");
  EXPECT_THAT(lines(Complete(RequestFor("orders")).readers()),
              testing::IsSupersetOf({"workers 10", "copy 10"}));
}

TEST_F(TopicRestore, BringsAnEmptiedTopicBackUnderAnotherName) {
  const WallTime emptied_at = old_->Now();
  old_->Trim("orders", 10);
  old_->cluster.world().RunFor(5 * kLossWindow);
  EXPECT_THAT(WhyNot(RequestFor("orders")), HasSubstr("under another name"));
  Complete(RequestFor("orders", "saved", emptied_at));
  EXPECT_EQ(old_->Read("saved"), Numbers(0, 10));
  EXPECT_THAT(old_->Read("orders"), IsEmpty());
}

TEST_F(TopicRestore, ForgetsTheProducersThatAreStillRunning) {
  old_->Configure({{"transaction.state.log.num.partitions", "2"}});
  Clients clients(*old_);
  Transactor& producer = clients.Start("shop");
  clients.Write(producer, "orders", "open");
  old_->PassLossWindow();
  EXPECT_THAT(Complete(RequestFor("orders", "copy")).warnings(),
              testing::ElementsAre(HasSubstr("come back aborted")));
  // It has the same id, epoch and sequence number as the copy's aborted batch.
  clients.Write(producer, "copy", "new");
  EXPECT_TRUE(clients.Run(producer.Commit()));
  old_->PassLossWindow();
  Values expected = Numbers(0, 10);
  expected.emplace_back("new");
  EXPECT_EQ(clients.ReadCommitted("copy"), expected);
}

TEST_F(TopicRestore, PreviewsWhatALostTailLeavesOut) {
  old_->Configure({{"transaction.state.log.num.partitions", "2"}});
  Clients clients(*old_);
  clients.Write(clients.Start("shop"), "orders", "open");
  ProduceObjects(1);
  old_->DeleteTopic("orders");
  old_->PassLossWindow();
  for (const std::string& key : bucket_->KeysContaining("/tails/")) bucket_->objects().erase(key);
  RestoreTopicRequest request = RequestFor("orders");
  request.set_validate_only(true);
  EXPECT_EQ(Call(request).value().topic().partitions(0).missing_count(), 11);
  EXPECT_EQ(Call(request).value().damaged_count(), 11);
  EXPECT_THAT(Call(request).value().warnings(), testing::Contains(HasSubstr("offsets 10 to 20")));
}

TEST_F(TopicRestore, GoesOnAfterAnInterruptionThatOutlastsTheRetention) {
  ProduceObjects(3);
  old_->DeleteTopic("orders");
  const auto before = bucket_->KeysContaining("/data/");
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    const bool has_copied_two = bucket_->KeysContaining("/data/").size() >= before.size() + 2;
    return has_copied_two && request.operation == sim::BucketOperation::kPut &&
                   request.key.contains("/data/")
               ? std::optional(sim::BucketOutcome::kDenied)
               : std::nullopt;
  });
  EXPECT_THAT(WhyNot(RequestFor("orders")), HasSubstr("run it again"));
  EXPECT_EQ(old_->cluster.metadata().TopicNamed("orders"), nullptr);
  old_->Configure({{"weir.remote.backup.retention.ms", "0"}});
  old_->cluster.world().RunFor(5 * kLossWindow);

  int copies = 0;
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    copies += request.operation == sim::BucketOperation::kPut && request.key.contains("/data/");
    return std::nullopt;
  });
  Complete(RequestFor("orders"));
  EXPECT_EQ(copies, std::ssize(before) - 2 + 1) << "with the closing object";
  bucket_->Intercept({});
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 40));
}

TEST_F(TopicRestore, CountsTheOffsetsOfADamagedObject) {
  ProduceObjects(2);
  old_->DeleteTopic("orders");
  bucket_->Corrupt(bucket_->KeysContaining("/data/").at(1), 70);
  EXPECT_EQ(Complete(RequestFor("orders")).damaged_count(), 10);
  const metadata::RemoteLog& log = old_->cluster.metadata().remote_logs.begin()->second;
  EXPECT_EQ(tier::DecodeRoot(log.root)->damaged.size(), 1U);
}

TEST_F(TopicRestore, DoesNotVouchForACopyThatTheNodeHasForgotten) {
  RestoreTopicRequest request = RequestFor("orders", "first");
  request.set_topic_id(Complete(request).topic_id());
  // The calls arrive on different threads of the node.
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(Call(request));
  // A node remembers only its latest copy.
  Complete(RequestFor("orders", "second"));
  EXPECT_THAT(WhyNot(request), HasSubstr("it is not known whether"));
}

TEST_F(TopicRestore, VouchesForTheTopicOfAnEarlierAttemptOnlyIfItLacksNothing) {
  old_->Configure({{"transaction.state.log.num.partitions", "2"}});
  Clients clients(*old_);
  clients.Write(clients.Start("shop"), "orders", "open");
  ProduceObjects(1);
  old_->DeleteTopic("orders");
  old_->PassLossWindow();
  for (const std::string lost : {"nothing", "tails"}) {
    auto saved = bucket_->objects();
    for (const std::string& key : bucket_->KeysContaining("/" + lost + "/"))
      bucket_->objects().erase(key);
    const RestoreTopicRequest request = RequestFor("orders", lost);
    CompleteButKeepMarker(request);
    bucket_->objects().merge(saved);
    EXPECT_THAT(WhyNot(request), HasSubstr(lost == "tails" ? "it is not known" : "accepted"));
    EXPECT_THAT(bucket_->KeysContaining("/topic-restores/"), testing::IsEmpty());
  }
}

TEST_F(TopicRestore, UsesANewIdWhenRepeatedAfterADeletion) {
  RestoreTopicRequest request = RequestFor("orders", "copy");
  const RestoreTopicResponse first = CompleteButKeepMarker(request);
  request.mutable_backup()->set_id(first.backup());
  old_->DeleteTopic("copy");
  EXPECT_NE(old_->cluster.metadata().requests.Find(RequestId::FromBytes(first.topic_id()).value()),
            nullptr)
      << "a retry of the first creation would be decided again";
  EXPECT_NE(Complete(request).topic_id(), first.topic_id());
  EXPECT_EQ(old_->Read("copy"), Numbers(0, 10));
}

TEST_F(TopicRestore, KeepsChangedSettingsWhenRepeated) {
  RestoreTopicRequest request = RequestFor("orders", "copy");
  request.set_retention_ms(123456789);
  request.mutable_backup()->set_id(CompleteButKeepMarker(request).backup());
  old_->Configure({{"retention.ms", "-1"}}, "configs/topics/copy");
  EXPECT_THAT(WhyNot(request), HasSubstr("with another retention"));
  const metadata::Image& image = old_->cluster.metadata();
  EXPECT_EQ(*image.configs.Find({metadata::ConfigScope::kTopic,
                                 image.TopicNamed("copy")->id.ToString(), "retention.ms"}),
            "-1");
}

TEST_F(TopicRestore, NoticesAnotherRetentionWhenRepeatedWithoutOne) {
  RestoreTopicRequest request = RequestFor("orders", "copy");
  request.set_retention_ms(123456789);
  request.mutable_backup()->set_id(CompleteButKeepMarker(request).backup());
  request.clear_retention_ms();
  EXPECT_THAT(WhyNot(request), HasSubstr("with another retention"));
}

TEST_F(TopicRestore, YieldsWhenRepeatedElsewhereDuringItsClaim) {
  bucket_->Intercept([&](const sim::BucketRequest& request) {
    if (request.operation == sim::BucketOperation::kPut &&
        request.key.contains("/restored-topic-ids/"))
      bucket_->objects().try_emplace(std::string(request.key) + "0");
    return std::nullopt;
  });
  EXPECT_THAT(WhyNot(RequestFor("orders", "copy")), HasSubstr("another attempt"));
  bucket_->Intercept({});
  const auto markers = bucket_->KeysContaining("/topic-restores/");
  Complete(RequestFor("orders", "copy"));
  EXPECT_EQ(old_->Read("copy"), Numbers(0, 10));
  EXPECT_EQ(bucket_->KeysContaining("/topic-restores/"), markers) << "the other's copy needs it";
}

TEST_F(TopicRestore, DoesNotVouchForATopicThatHasBeenDeletedSince) {
  RestoreTopicRequest request = RequestFor("orders", "copy");
  request.set_topic_id(Complete(request).topic_id());
  old_->DeleteTopic("copy");
  EXPECT_THAT(WhyNot(request), HasSubstr("has been deleted since"));
}

TEST_F(TopicRestore, NoticesATrimWhenRepeated) {
  RestoreTopicRequest request = RequestFor("orders", "copy");
  request.mutable_backup()->set_id(CompleteButKeepMarker(request).backup());
  old_->PassLossWindow();
  old_->Trim("copy", 5);
  EXPECT_THAT(WhyNot(request), HasSubstr("it is not known"));
}

TEST_F(TopicRestore, WarnsThatTieringWasBeingTurnedOff) {
  old_->cluster.Kill("node-3");
  old_->cluster.world().RunFor(std::chrono::seconds(10));
  old_->Configure({{"remote.storage.enable", "false"}}, "configs/topics/orders");
  old_->PassLossWindow();
  RestoreTopicRequest request = RequestFor("orders", "again");
  request.set_validate_only(true);
  const auto preview = Call(request);
  ASSERT_TRUE(preview);
  EXPECT_THAT(preview->warnings(), testing::Contains(testing::HasSubstr("come back empty")));
}

TEST_F(TopicRestore, RebuildsALostManifest) {
  ProduceObjects(2);
  old_->DeleteTopic("orders");
  for (const std::string& key : bucket_->KeysContaining("/manifests/"))
    bucket_->objects().erase(key);
  Complete(RequestFor("orders"));
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 30));
}

TEST_F(TopicRestore, RebuildsALostManifestAroundALostObject) {
  ProduceObjects(2);
  old_->DeleteTopic("orders");
  bucket_->objects().erase(bucket_->KeysContaining("/data/").at(1));
  for (const std::string& key : bucket_->KeysContaining("/manifests/"))
    bucket_->objects().erase(key);
  EXPECT_EQ(Complete(RequestFor("orders")).damaged_count(), 10);
}

TEST_F(TopicRestore, RebuildsALostPage) {
  constexpr int kObjects = 140;
  ProduceObjects(kObjects);
  old_->DeleteTopic("orders");
  // A page is the only kind that does not list the first object.
  const auto is_page = [](const auto& object) {
    const auto manifest = tier::DecodeManifest(object.second.view());
    return manifest && manifest->entries.front().base > Offset(0);
  };
  ASSERT_GT(std::erase_if(bucket_->objects(), is_page), 0U);
  ASSERT_TRUE(Complete(RequestFor("orders")).done());
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 10 * (kObjects + 1)));
}

TEST_F(TopicRestore, RebuildsALostManifestFromBeforeACompaction) {
  old_->Configure({{"weir.remote.backup.retention.ms", "3600000"}});
  ProduceObjects(2);
  const WallTime compacted_at = old_->Now();
  const Values manifests = bucket_->KeysContaining("/manifests/");
  const size_t objects = bucket_->KeysContaining("/data/").size();
  old_->Configure({{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}},
                  "configs/topics/orders");
  old_->cluster.world().RunFor(seconds(60));
  ASSERT_GT(bucket_->KeysContaining("/data/").size(), objects);
  for (const std::string& key : manifests) bucket_->objects().erase(key);
  ASSERT_TRUE(Complete(RequestFor("orders", "saved", compacted_at)).done());
  EXPECT_EQ(old_->Read("saved"), Numbers(0, 30));
}

TEST_F(TopicRestore, CopiesWhatADiscardCanUseForALostObject) {
  old_->Configure({{"weir.remote.backup.retention.ms", "3600000"}});
  ProduceObjects(2);
  old_->DeleteTopic("orders");
  // As an upload that was repeated leaves it.
  auto object = bucket_->objects().extract(bucket_->KeysContaining("/data/").at(1));
  object.key().back() = object.key().back() == '0' ? '1' : '0';
  bucket_->objects().insert(std::move(object));
  EXPECT_EQ(Complete(RequestFor("orders")).damaged_count(), 10);
  old_->Call<admin::v1::StartScrubResponse>("Tiering/StartScrub", admin::v1::StartScrubRequest());
  old_->cluster.world().RunFor(seconds(20));
  using Discarded = admin::v1::DiscardLostRecordsResponse;
  auto discard = Named<admin::v1::DiscardLostRecordsRequest>("topics/orders");
  discard.set_validate_only(true);
  *discard.mutable_ranges() = old_->Call<Discarded>("Tiering/DiscardLostRecords", discard).ranges();
  discard.set_validate_only(false);
  old_->Call<Discarded>("Tiering/DiscardLostRecords", discard);
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 30));
}

TEST_F(TopicRestore, KeepsTheTieringThatTheTopicHadByDefault) {
  ASSERT_TRUE(old_->cluster.CreateTopic("plain", 1, 3, {}));
  old_->Produce("plain", Numbers(0, 5));
  old_->PassLossWindow();
  EXPECT_THAT(Complete(RequestFor("plain", "again")).warnings(), IsEmpty());
  EXPECT_EQ(old_->Read("again"), Numbers(0, 5));
}

TEST_F(TopicRestore, KeepsTheTieringThatTheTopicHadFromTheCluster) {
  old_->Configure({{"remote.storage.enable", "true"}});
  ASSERT_TRUE(old_->cluster.CreateTopic("plain", 1, 3, {}));
  old_->Produce("plain", Numbers(0, 5));
  old_->PassLossWindow();
  old_->DeleteTopic("plain");
  old_->Configure({{"remote.storage.enable", "false"}});
  const TopicId id = TopicId::FromBytes(Complete(RequestFor("plain")).topic_id()).value();
  EXPECT_TRUE(metadata::TopicConfigOf(old_->cluster.metadata(), id).tiering.is_enabled);
}

TEST_F(TopicRestore, BringsBackWhatRetentionTookOnlyWithALongerOne) {
  old_->Configure({{"retention.ms", "20000"}}, "configs/topics/orders");
  old_->PassLossWindow();
  RestoreTopicRequest request = RequestFor("orders", "saved", old_->Now());
  old_->cluster.world().RunFor(seconds(30));
  request.set_validate_only(true);
  EXPECT_THAT(Call(request).value().warnings(),
              testing::ElementsAre(HasSubstr("deletes all of its records")));
  request.set_validate_only(false);
  request.set_retention_ms(-2);
  EXPECT_THAT(WhyNot(request), HasSubstr("or -1"));
  request.set_retention_ms(-1);
  EXPECT_THAT(Complete(request).warnings(), IsEmpty());
  old_->cluster.world().RunFor(seconds(30));
  EXPECT_EQ(old_->Read("saved"), Numbers(0, 10));
}

TEST_F(TopicRestore, KeepsTheRetentionThatTheTopicHadFromTheCluster) {
  old_->Configure({{"retention.ms", "-1"}});
  ProduceObjects(1);
  old_->DeleteTopic("orders");
  old_->Configure({{"retention.ms", "1"}});
  const RestoreTopicResponse restored = Complete(RequestFor("orders"));
  EXPECT_THAT(restored.warnings(), testing::ElementsAre(testing::HasSubstr("retention.ms=-1")));
  old_->cluster.world().RunFor(5 * kLossWindow);
  EXPECT_EQ(old_->Read("orders"), Numbers(0, 20));
}

TEST_F(TopicRestore, NamesTheRoutesThatCopyItsRecordsAgain) {
  ASSERT_TRUE(old_->cluster.CreateTopic("copies", 1, 3, {}));
  auto route = Named<admin::v1::CreateRouteRequest>("routes/billing");
  route.set_source("orders");
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("copies");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  old_->DeleteTopic("orders");
  EXPECT_THAT(Complete(RequestFor("orders", "earlier")).warnings(), IsEmpty());
  EXPECT_THAT(Complete(RequestFor("orders")).warnings(),
              testing::ElementsAre(HasSubstr("Route billing copies all restored records again")));
}

TEST_F(TopicRestore, SaysWhyThereIsNothingToRestore) {
  ASSERT_TRUE(old_->cluster.CreateTopic("plain", 1, 1, {{"remote.storage.enable", "false"}}));
  old_->PassLossWindow();
  EXPECT_THAT(WhyNot(RequestFor("plain", "again")), HasSubstr("was not tiered"));
  EXPECT_THAT(WhyNot(RequestFor("ordres")), HasSubstr("is in no backup"));
  EXPECT_THAT(WhyNot(RequestFor("orders", "a/b")), HasSubstr("a/b"));
  EXPECT_THAT(WhyNot(RequestFor("orders", "__consumer_offsets")), HasSubstr("internal"));
  RestoreTopicRequest preview = RequestFor("orders", "copy");
  preview.set_validate_only(true);
  EXPECT_EQ(Call(preview).value().topic().partitions(0).end_offset(), 10);
  EXPECT_THAT(bucket_->KeysContaining("/topic-restores/"), IsEmpty());
}

}  // namespace
}  // namespace weir::cluster
