// SPDX-License-Identifier: Apache-2.0
// What a restore makes of transactions, and of the offsets that they commit.
#include <algorithm>

#include "common/records/marker.h"
#include "tests/cluster/restore_clients.h"

namespace weir::cluster {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

// Copies each offset of `input` to all outputs, and commits it in the same transaction.
host::Task<void> CopyForEver(Transactor& producer, KafkaTopic input,
                             std::vector<KafkaTopic> outputs) {
  for (int offset = 0;; ++offset) {
    const std::string value = producer.id() + " " + std::to_string(offset);
    for (const KafkaTopic& output : outputs) {
      std::vector<kafka::coordinated::Keyed> batch = {{value, value}};
      EXPECT_TRUE(co_await producer.Produce(output, kOnly, std::move(batch)));
    }
    kafka::coordinated::Bookmark next{kOnly, Offset(offset + 1), ""};
    EXPECT_TRUE(co_await producer.CommitOffset(producer.id(), input, std::move(next)));
    EXPECT_TRUE(co_await producer.Commit());
  }
}

// Writes each value to `second` only after its commit to `first` was acknowledged.
host::Task<void> WriteInTurn(Transactor& producer, KafkaTopic first, client::Producer& plain,
                             std::string second) {
  for (int number = 0;; ++number) {
    const std::string value = producer.id() + " " + std::to_string(number);
    std::vector<kafka::coordinated::Keyed> batch = {{value, value}};
    EXPECT_TRUE(co_await producer.Produce(first, kOnly, std::move(batch)));
    EXPECT_TRUE(co_await producer.Commit());
    plain.Send(second, {.value = Bytes::FromString(value)});
  }
}

class RestorePoint : public Restore {
 protected:
  void SetUp() override {
    Restore::SetUp();
    old_->Configure({{"transaction.state.log.num.partitions", "2"}});
    for (const std::string topic : {"debits", "credits"}) {
      ASSERT_TRUE(old_->cluster.CreateTopic(topic, 1, 3, {{"remote.storage.enable", "true"}}));
    }
    clients_.emplace(*old_);
  }

  // One transaction is committed around the first record of another, which stays open.
  Transactor& OverlapTransactions() {
    Transactor& a = clients_->Start("a");
    Transactor& b = clients_->Start("b");
    clients_->Write(a, "debits", "first");
    clients_->Write(b, "debits", "open");
    clients_->Write(a, "debits", "second");
    clients_->Write(a, "credits", "third");
    EXPECT_TRUE(clients_->Run(a.Commit()));
    old_->PassLossWindow();
    return b;
  }

  // The leaders then see a restore point at different times.
  void DelayUnevenly() {
    for (const std::string& from : old_->cluster.node_names()) {
      for (const std::string& to : old_->cluster.node_names()) {
        old_->cluster.world().network().SetDelay(from, to, Duration(), milliseconds(20));
      }
    }
  }

  // Those at the front of the topic's last object.
  Values LastMarkers(const sim::SimBucket& bucket, const std::string& topic) const {
    const std::string folder =
        old_->cluster.metadata().TopicNamed(topic)->id.ToString() + "/0/data/";
    Values markers;
    std::string_view rest = bucket.objects().at(bucket.KeysContaining(folder).back()).view();
    for (auto header = records::ParseHeader(rest); header; header = records::ParseHeader(rest)) {
      const std::string_view batch = rest.substr(0, header->size());
      const auto marker = records::MarkerIn(*header, batch.substr(records::kHeaderBytes));
      if (!marker) break;
      markers.emplace_back(marker->commits ? "commit" : "abort");
      rest.remove_prefix(batch.size());
    }
    return markers;
  }

  std::optional<Clients> clients_;
};

TEST_F(RestorePoint, HasAllOfATransactionThatOverlapsAnOpenOne) {
  OverlapTransactions();
  Site site(2, CopyOfBucket());
  const RestoreClusterResponse preview = site.Restore(/*validate_only=*/true);
  EXPECT_TRUE(preview.has_restore_point());
  EXPECT_THAT(preview.warnings(), IsEmpty());
  ASSERT_EQ(preview.topics(1).topic(), "debits");
  EXPECT_EQ(preview.topics(1).partitions(0).end_offset(), 5);
  EXPECT_EQ(preview.topics(1).partitions(0).aborted_transaction_count(), 1);
  // The preview's size lacks the marker.
  RestoreClusterResponse restored = site.Restore();
  restored.mutable_topics(1)->mutable_partitions(0)->set_bytes(
      preview.topics(1).partitions(0).bytes());
  EXPECT_EQ(restored.DebugString(), preview.DebugString());

  Clients clients(site);
  Transactor& b = clients.Start("b");
  clients.Write(b, "debits", "again");
  EXPECT_TRUE(clients.Run(b.Commit()));
  site.PassLossWindow();
  EXPECT_THAT(clients.ReadCommitted("debits"), ElementsAre("first", "second", "again"));
  EXPECT_THAT(clients.ReadCommitted("credits"), ElementsAre("third"));
}

TEST_F(RestorePoint, KeepsTheTailOfAPartitionThatHasBecomeUnavailable) {
  ASSERT_TRUE(old_->cluster.CreateTopic("single", 1, 1, {{"remote.storage.enable", "true"}}));
  old_->Produce("single", {"before"});
  clients_->Write(clients_->Start("a"), "single", "open");
  old_->Produce("single", {"behind"});
  old_->PassLossWindow();
  old_->cluster.Kill(old_->LeaderOf("single"));
  old_->cluster.world().RunFor(seconds(60));

  Site site(2, CopyOfBucket());
  EXPECT_TRUE(site.Restore().topics(3).partitions(0).unavailable());
  EXPECT_THAT(Clients(site).ReadCommitted("single"), ElementsAre("before", "behind"));
}

TEST_F(RestorePoint, KeepsWhatATrimHasLeftOfTheTailOfAnUnavailablePartition) {
  ASSERT_TRUE(old_->cluster.CreateTopic("single", 1, 1, {{"remote.storage.enable", "true"}}));
  Transactor& open = clients_->Start("a");
  clients_->Write(open, "single", "open");
  old_->Produce("single", {"trimmed", "kept"});
  clients_->Write(open, "single", "still open");
  old_->PassLossWindow();
  old_->Trim("single", 2);
  old_->cluster.Kill(old_->LeaderOf("single"));
  old_->cluster.world().RunFor(seconds(60));

  Site site(2, CopyOfBucket());
  const auto restored = site.Restore().topics(3).partitions(0);
  EXPECT_EQ(restored.start_offset(), 2);
  EXPECT_EQ(restored.end_offset(), 5);
  EXPECT_THAT(site.Read("single"), testing::Contains("kept"));
}

TEST_F(RestorePoint, EndsAnOpenTransactionWithAMarker) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  Site(2, bucket).Restore();
  EXPECT_THAT(LastMarkers(*bucket, "debits"), ElementsAre("abort"));
}

TEST_F(RestorePoint, EndsATransactionWhoseMarkerWasNotUploaded) {
  // The open transaction keeps the other's marker out of the remote log.
  OverlapTransactions();
  old_->Configure({{"remote.log.copy.disable", "true"}}, "configs/topics/debits");
  old_->PassLossWindow();
  const auto bucket = CopyOfBucket();
  Site site(2, bucket);
  EXPECT_THAT(site.Restore().warnings(), ElementsAre(HasSubstr("Topic debits")));
  EXPECT_THAT(LastMarkers(*bucket, "debits"), ElementsAre("commit"));
  EXPECT_THAT(Clients(site).ReadCommitted("debits"), ElementsAre("first"));
}

TEST_F(RestorePoint, KeepsAnOpenTransactionAbortedThroughCompactionAndAnotherRestore) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  {
    Site site(2, bucket);
    site.Restore();
    site.Configure({{"weir.remote.backup.retention.ms", "0"}});
    site.Configure({{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}});
    site.cluster.world().RunFor(seconds(60));
    const metadata::Image& image = site.cluster.metadata();
    EXPECT_EQ(image.remote_logs.Find({image.TopicNamed("debits")->id, kOnly})->clean_end,
              Offset(5));
    EXPECT_THAT(bucket->KeysContaining("/tails/"), IsEmpty());
  }
  Site site(3, bucket);
  site.Restore();
  EXPECT_THAT(Clients(site).ReadCommitted("debits"), ElementsAre("first", "second"));
}

TEST_F(RestorePoint, KeepsAnOpenTransactionAbortedWhenTieringIsTurnedOff) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  Site site(2, bucket);
  site.Restore();
  site.Configure({{"weir.remote.backup.retention.ms", "0"}});
  site.Configure({{"remote.storage.enable", "false"}}, "configs/topics/debits");
  site.cluster.world().RunFor(seconds(30));
  const std::string debits = site.cluster.metadata().TopicNamed("debits")->id.ToString();
  EXPECT_THAT(bucket->KeysContaining(debits), IsEmpty());
  EXPECT_THAT(Clients(site).ReadCommitted("debits"), ElementsAre("first", "second"));
}

TEST_F(RestorePoint, LeavesAnExactlyOnceApplicationExact) {
  old_->Produce("orders", Numbers(10, 2000));
  DelayUnevenly();
  const Values names = {"a", "b", "c", "d", "e", "f"};
  for (const std::string& name : names) {
    host::Spawn(CopyForEver(clients_->Start(name), clients_->TopicNamed("orders"),
                            {clients_->TopicNamed("debits"), clients_->TopicNamed("credits")}));
  }
  // The first backup that is restored must have a commit of each group.
  old_->PassLossWindow();
  for (uint64_t seed = 2; seed < 14 && !HasFailure(); ++seed) {
    old_->cluster.world().RunFor(kLossWindow / 2);
    Site site(seed, CopyOfBucket(), 1);
    site.Restore();
    Clients clients(site);
    const Values debits = clients.ReadCommitted("debits");
    EXPECT_THAT(clients.ReadCommitted("credits"), testing::UnorderedElementsAreArray(debits));
    for (const std::string& name : names) {
      const auto copies =
          std::ranges::count_if(debits, [&](auto& each) { return each.starts_with(name); });
      EXPECT_EQ(site.PositionOf(name), "classic " + std::to_string(copies));
    }
  }
}

TEST_F(RestorePoint, HasNothingThatFollowedACommitWhichItAborts) {
  DelayUnevenly();
  old_->Configure({{"retention.ms", "-1"}});
  client::Producer plain(old_->cluster.client_process().host(), old_->cluster.routing(), {},
                         [](const auto& /*settled*/) {});
  for (const std::string name : {"a", "b", "c", "d", "e", "f"}) {
    host::Spawn(
        WriteInTurn(clients_->Start(name), clients_->TopicNamed("debits"), plain, "credits"));
  }
  old_->PassLossWindow();
  for (uint64_t seed = 2; seed < 8 && !HasFailure(); ++seed) {
    old_->cluster.world().RunFor(kLossWindow / 2);
    Site site(seed, CopyOfBucket(), 1);
    site.Restore();
    const Values debits = Clients(site).ReadCommitted("debits");
    Values credits = site.Read("credits");
    ASSERT_FALSE(credits.empty());
    std::erase_if(credits, [&](const auto& each) { return std::ranges::count(debits, each) > 0; });
    EXPECT_THAT(credits, IsEmpty());
  }
}

TEST_F(RestorePoint, StaysThePreviousOneWhileTransactionsCannotBeUploaded) {
  Transactor& b = OverlapTransactions();
  DenyPuts(old_->cluster.metadata().TopicNamed("debits")->id.ToString() + "/");
  clients_->Write(b, "credits", "late");
  EXPECT_TRUE(clients_->Run(b.Commit()));
  for (int i = 0; i < 3; ++i) old_->PassLossWindow();

  Site site(2, CopyOfBucket());
  site.Restore();
  EXPECT_THAT(Clients(site).ReadCommitted("debits"), ElementsAre("first", "second"));
  EXPECT_THAT(Clients(site).ReadCommitted("credits"), ElementsAre("third"));
}

TEST_F(RestorePoint, LeavesOutAPartitionWithoutTransactionsThatIsBehind) {
  OverlapTransactions();
  DenyPuts(old_->cluster.metadata().TopicNamed("orders")->id.ToString() + "/");
  old_->Produce("orders", Numbers(10, 15));
  for (int i = 0; i < 3; ++i) old_->PassLossWindow();

  const auto preview = Site(2, CopyOfBucket()).Restore(/*validate_only=*/true);
  ASSERT_EQ(preview.topics(2).topic(), "orders");
  EXPECT_EQ(preview.topics(2).partitions(0).end_offset(), 10);
  EXPECT_EQ(preview.topics(2).partitions(0).missing_count(), 5);
}

TEST_F(RestorePoint, DelaysNoCommitWhileAMarkerCannotBeDelivered) {
  ASSERT_TRUE(old_->cluster.CreateTopic("lonely", 1, 1, {{"remote.storage.enable", "true"}}));
  Transactor& stuck = clients_->Start("stuck");
  Transactor& other = clients_->Start("other");
  clients_->Write(stuck, "lonely", "never");
  const metadata::Image image = old_->cluster.metadata();
  const NodeId leader = image.partitions.Find({image.TopicNamed("lonely")->id, kOnly})->leader;
  old_->cluster.Kill("node-" + std::to_string(leader.value()));
  old_->cluster.world().RunFor(seconds(15));
  EXPECT_TRUE(clients_->Run(stuck.Commit()));
  clients_->Write(other, "debits", "warm");
  for (const Instant end = old_->cluster.world().now() + kLossWindow;
       old_->cluster.world().now() < end;) {
    const Instant began = old_->cluster.world().now();
    EXPECT_TRUE(clients_->Run(other.Commit()));
    clients_->Write(other, "debits", "next");
    ASSERT_LT(old_->cluster.world().now() - began, milliseconds(500));
  }
}

TEST_F(RestorePoint, HasTheOtherTransactionsWhileAMarkerCannotBeDelivered) {
  ASSERT_TRUE(old_->cluster.CreateTopic("lonely", 1, 1, {{"remote.storage.enable", "true"}}));
  Transactor& stuck = clients_->Start("stuck");
  Transactor& other = clients_->Start("other");
  clients_->Write(stuck, "lonely", "never");
  old_->cluster.Kill(old_->LeaderOf("lonely"));
  old_->cluster.world().RunFor(seconds(15));
  EXPECT_TRUE(clients_->Run(stuck.Commit()));
  clients_->Write(other, "debits", "later");
  EXPECT_TRUE(clients_->Run(other.Commit()));
  old_->cluster.world().RunFor(seconds(20));

  Site site(2, CopyOfBucket());
  EXPECT_THAT(site.Restore().warnings(),
              ElementsAre(HasSubstr("an earlier backup"), HasSubstr("Topic lonely")));
  EXPECT_THAT(Clients(site).ReadCommitted("debits"), ElementsAre("later"));
}

TEST_F(RestorePoint, SaysWhichTopicLacksItsTail) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  for (const std::string& key : bucket->KeysContaining("/tails/")) bucket->Corrupt(key, 20);
  Site site(2, bucket);
  for (const bool validate_only : {true, false}) {
    const RestoreClusterResponse response = site.Restore(validate_only);
    EXPECT_THAT(response.warnings(), testing::Contains(HasSubstr("Topic debits")));
    EXPECT_EQ(response.topics(1).partitions(0).missing_count(), 3);
    EXPECT_EQ(response.rewinds_size(), 1);
  }
}

TEST_F(RestorePoint, StillReportsALostTailAfterAnInterruption) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  for (const std::string& key : bucket->KeysContaining("/tails/")) bucket->Corrupt(key, 20);
  Site site(2, bucket);
  const int32_t damaged = site.Restore(/*validate_only=*/true).damaged_partition_count();
  ASSERT_GT(damaged, 0);
  const size_t backups = bucket->KeysContaining("/backups/").size();
  bucket->Intercept([&](const sim::BucketRequest&) {
    const bool has_stored_its_copy = bucket->KeysContaining("/backups/").size() > backups;
    return has_stored_its_copy ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
  });
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("run it again"));
  bucket->Intercept({});
  EXPECT_EQ(site.Restore().damaged_partition_count(), damaged);
}

TEST_F(RestorePoint, ReportsALostTailToARepeatedRestoreUntilTheBackupExpires) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  for (const std::string& key : bucket->KeysContaining("/tails/")) bucket->Corrupt(key, 20);
  Site site(2, bucket);
  const int32_t damaged = site.Restore().damaged_partition_count();
  ASSERT_GT(damaged, 0);
  const RestoreClusterResponse repeated = site.Restore();
  EXPECT_TRUE(repeated.already_restored());
  EXPECT_EQ(repeated.damaged_partition_count(), damaged);
  EXPECT_THAT(repeated.warnings(), testing::Contains(HasSubstr("Objects of debits/0")));
  site.cluster.world().RunFor(60 * kLossWindow);
  EXPECT_THAT(site.Restore().warnings(), ElementsAre(HasSubstr("has expired")));
}

TEST_F(RestorePoint, CountsALostTailInATopicFromTheRestoredBackup) {
  OverlapTransactions();
  const auto bucket = CopyOfBucket();
  for (const std::string& key : bucket->KeysContaining("/tails/")) bucket->Corrupt(key, 20);
  Site site(2, bucket);
  admin::v1::RestoreTopicRequest request;
  request.set_topic("debits");
  request.set_new_topic("copy");
  // The restore's own copy of the backup has the original's time, and is preferred.
  request.mutable_backup()->set_before_ms(site.Restore().backed_up_at_ms() + 1);
  const auto copied = site.Try<admin::v1::RestoreTopicResponse>("Restores/RestoreTopic", request);
  ASSERT_TRUE(copied) << copied.error().message;
  ASSERT_TRUE(copied->done());
  EXPECT_EQ(copied->damaged_count(), 3);
}

}  // namespace
}  // namespace weir::cluster
