// SPDX-License-Identifier: Apache-2.0
// The schema registry in backups and restores.
#include <set>

#include "proto/admin/routes.pb.h"
#include "proto/admin/schemas.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/restore_fixture.h"

namespace weir::cluster {
namespace {

using testing::AllOf;
using testing::IsEmpty;
using testing::SizeIs;

constexpr int32_t kIdGap = 1'000'000;

// An Avro record, which is compatible with all others of this kind.
admin::v1::RegisterSchemaRequest Registration(const std::string& subject, const std::string& doc) {
  admin::v1::RegisterSchemaRequest request;
  request.set_subject(subject);
  request.mutable_schema()->set_text(R"({"type": "record", "name": "R", "fields": [], "doc": ")" +
                                     doc + "\"}");
  return request;
}

class RegistrySite : public Site {
 public:
  RegistrySite(uint64_t seed, std::shared_ptr<sim::SimBucket> bucket,
               registry::Config config = {.is_enabled = true})
      : Site(seed, std::move(bucket), 3, [config](const auto&, host::Host host, auto& node) {
          node.features.schemas = config;
          return host;
        }) {}

  int32_t Register(const std::string& subject, const std::string& doc) {
    return Call<admin::v1::RegisterSchemaResponse>("Schemas/RegisterSchema",
                                                   Registration(subject, doc))
        .version()
        .id();
  }
  void Delete(const std::string& subject, int32_t version, bool is_permanent) {
    admin::v1::DeleteSchemasRequest request;
    request.set_subject(subject);
    request.set_version(version);
    request.set_permanent(is_permanent);
    Call<admin::v1::DeleteSchemasResponse>("Schemas/DeleteSchemas", request);
  }
  // All versions with their schemas, and the settings of the subject orders-value.
  std::string Contents() {
    admin::v1::ListSchemaVersionsRequest versions;
    versions.set_prefix(":*:");
    versions.set_deleted(admin::v1::DELETED_SCHEMAS_INCLUDED);
    versions.set_include_schemas(true);
    admin::v1::GetSchemaSettingsRequest settings;
    settings.set_subject("orders-value");
    return Call<admin::v1::ListSchemaVersionsResponse>("Schemas/ListSchemaVersions", versions)
               .DebugString() +
           Call<admin::v1::GetSchemaSettingsResponse>("Schemas/GetSchemaSettings", settings)
               .DebugString();
  }
};

class RestoreSchemas : public testing::Test {
 protected:
  void SetUp() override {
    old_ = std::make_unique<RegistrySite>(1, bucket_);
    old_->Configure({{"weir.remote.loss.window.ms", "4000"},
                     {"weir.remote.backup.retention.ms", "0"},
                     {"offsets.topic.replication.factor", "1"}});
    ASSERT_TRUE(old_->cluster.CreateTopic("orders", 1, 3, {{"remote.storage.enable", "true"}}));
    ASSERT_EQ(old_->Register("orders-value", "first"), 1);
    old_->Produce("orders", Numbers(0, 10));
    old_->PassLossWindow();
  }

  std::vector<std::string> Pages() const { return bucket_->KeysContaining("/schemas-"); }

  // The restore fails with a message that matches, and leaves the bucket and the metadata alone.
  void ExpectRefused(RegistrySite& site, const testing::Matcher<std::string>& why) {
    const auto objects = bucket_->KeysContaining("");
    EXPECT_THAT(site.WhyNotRestored(), why);
    EXPECT_EQ(bucket_->KeysContaining(""), objects);
    EXPECT_FALSE(site.cluster.metadata().bucket.is_restoring);
  }

  std::shared_ptr<sim::SimBucket> bucket_ = std::make_shared<sim::SimBucket>(1);
  std::unique_ptr<RegistrySite> old_;
};

TEST_F(RestoreSchemas, BringsBackTheRegistryAndGivesOutNoLostIdAgain) {
  // These take two pages.
  for (const char filler : {'a', 'b', 'c'}) {
    old_->Register("orders-value", std::string(200'000, filler));
  }
  old_->Register(":.lab:trials", "first");
  old_->Delete("orders-value", 2, /*is_permanent=*/false);
  admin::v1::UpdateSchemaSettingsRequest update;
  update.set_subject("orders-value");
  update.mutable_settings()->set_compatibility(admin::v1::SchemaSettings::COMPATIBILITY_FULL);
  old_->Call<admin::v1::UpdateSchemaSettingsResponse>("Schemas/UpdateSchemaSettings", update);
  old_->cluster.world().RunFor(2 * kLossWindow);
  EXPECT_THAT(Pages(), SizeIs(2));
  const std::string contents = old_->Contents();
  old_.reset();

  // The first of them is lost before it can write a backup.
  bucket_->Intercept([](const sim::BucketRequest& request) {
    const bool is_denied =
        request.operation == sim::BucketOperation::kPut && request.key.contains("/schemas-");
    return is_denied ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
  });
  for (const int32_t count : {1, 2}) {
    RegistrySite site(1 + count, bucket_);
    EXPECT_EQ(site.Restore(/*validate_only=*/true).schema_count(), 5);
    EXPECT_TRUE(site.cluster.metadata().topics.empty());
    site.Restore();
    EXPECT_TRUE(site.Contents() == contents);
    EXPECT_EQ(site.Register("orders-value", "first"), 1);
    EXPECT_EQ(site.Register("orders-value", "new"), 5 + (count * kIdGap));
    EXPECT_EQ(site.Register(":.lab:trials", "new"), 2 + (count * kIdGap));
    EXPECT_EQ(site.Register(":.later:trials", "new"), 1 + (count * kIdGap));
  }
}

TEST_F(RestoreSchemas, AreUploadedOnlyAfterAChangeOrALoss) {
  const std::vector<std::string> first = Pages();
  ASSERT_THAT(first, SizeIs(1));
  const auto backups = bucket_->KeysContaining("/backups/");
  old_->PassLossWindow();
  old_->PassLossWindow();
  EXPECT_NE(bucket_->KeysContaining("/backups/"), backups);
  EXPECT_EQ(Pages(), first);

  bucket_->objects().erase(first[0]);
  old_->PassLossWindow();
  const std::vector<std::string> second = Pages();
  EXPECT_THAT(second, SizeIs(1));

  old_->Register("orders-value", "second");
  old_->cluster.world().RunFor(2 * kLossWindow);
  EXPECT_THAT(Pages(), AllOf(SizeIs(1), testing::Ne(second)));
}

// That node might complete its backup later, and then sweep the pages that it does not use.
TEST_F(RestoreSchemas, AreNotReusedAfterAnotherNodeHasBegunABackup) {
  const std::vector<std::string> first = Pages();
  std::set<std::string> writers;
  bucket_->Observe([&](const sim::BucketRequest& request) {
    if (request.key.contains("/schemas-")) writers.insert(request.process);
  });
  bucket_->SetFaultsOf("node-1", sim::BucketFaults{.state = sim::BucketFaults::State::kReadOnly});
  ASSERT_TRUE(old_->cluster.world().RunUntil([&] { return !writers.empty(); }, 2 * kLossWindow));
  EXPECT_FALSE(writers.contains("node-1"));
  bucket_->SetFaultsOf("node-1", std::nullopt);
  old_->PassLossWindow();
  old_->PassLossWindow();
  EXPECT_THAT(Pages(), AllOf(SizeIs(1), testing::Ne(first)));
}

TEST_F(RestoreSchemas, AreReadAfterTheUploadsThatABackupWaitsFor) {
  ASSERT_TRUE(old_->cluster.CreateTopic("copies", 1, 3, {{"remote.storage.enable", "false"}}));
  auto route = Named<admin::v1::CreateRouteRequest>("routes/copies");
  route.set_source("orders");
  route.add_rules()->set_pattern("{}");
  route.mutable_rules(0)->set_target("copies");
  ASSERT_TRUE(old_->changes.Change("Routes/CreateRoute", route));
  bucket_->Intercept([](const sim::BucketRequest& request) {
    const bool is_denied =
        request.operation == sim::BucketOperation::kPut && request.key.contains("/topics/");
    return is_denied ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
  });
  old_->Produce("orders", Numbers(10, 20));
  const auto last_token = [&] { return old_->cluster.metadata().backups.back().token; };
  sim::World& world = old_->cluster.world();
  ASSERT_TRUE(world.RunUntil([&, last = last_token()] { return last_token() != last; }));
  const std::string token = "-" + std::to_string(last_token());
  world.RunFor(std::chrono::milliseconds(200));
  ASSERT_THAT(bucket_->KeysContaining(token), IsEmpty());

  old_->Register("orders-value", "during the backup");
  bucket_->Intercept({});
  const auto is_written = [&] {
    return bucket_->KeysContaining("/backups/").back().ends_with(token);
  };
  ASSERT_TRUE(world.RunUntil(is_written, kLossWindow));
  old_.reset();
  EXPECT_EQ(RegistrySite(2, bucket_).Restore(/*validate_only=*/true).schema_count(), 2);
}

TEST_F(RestoreSchemas, ThatAreCorruptInTheBucketAreWrittenAgain) {
  bucket_->Corrupt(Pages().at(0), 10);
  old_->PassLossWindow();
  old_.reset();
  EXPECT_EQ(RegistrySite(2, bucket_).Restore().schema_count(), 1);
}

TEST_F(RestoreSchemas, ThatCannotBeReadFailTheBackup) {
  const metadata::Image& image = old_->cluster.metadata();
  const PartitionId log{image.TopicNamed("__weir_schemas")->id, PartitionIndex(0)};
  old_->cluster.Kill("node-" + std::to_string(image.partitions.Find(log)->leader.value()));
  old_->cluster.world().RunFor(seconds(1));
  const std::string newest = bucket_->KeysContaining("/backups/").back();
  old_->cluster.world().RunFor(seconds(15));
  EXPECT_EQ(bucket_->KeysContaining("/backups/").back(), newest);
  EXPECT_THAT(
      old_->Call<admin::v1::GetHealthResponse>("Cluster/GetHealth", admin::v1::GetHealthRequest())
          .DebugString(),
      AllOf(HasSubstr("backup_failing"), HasSubstr("backing up the schemas")));
}

TEST_F(RestoreSchemas, ThatDoNotFitAreRefusedBeforeAnythingChanges) {
  old_.reset();
  {
    RegistrySite off(2, bucket_, {});
    ExpectRefused(off, HasSubstr("--schema_registry_listen"));
    RegistrySite small(3, bucket_, {.is_enabled = true, .memory_bytes = 1000});
    ExpectRefused(small, HasSubstr("--schema_registry_memory_mib=1 or more"));
  }
  RegistrySite site(4, bucket_);
  site.Register("users-value", "too early");
  ExpectRefused(site, AllOf(HasSubstr("the id 1 has another"), HasSubstr("'users-value'")));
  site.Delete("users-value", 0, /*is_permanent=*/false);
  site.Delete("users-value", 0, /*is_permanent=*/true);
  bucket_->Corrupt(Pages().at(0), 10);
  ExpectRefused(site, HasSubstr("the page of schemas does not match its checksum"));
  bucket_->Corrupt(Pages().at(0), 10);
  EXPECT_EQ(site.Restore().schema_count(), 1);
}

TEST_F(RestoreSchemas, ComeBetweenAclsAndTopicsAlsoAfterAnInterruption) {
  ASSERT_TRUE(old_->changes.AddAcls(
      {Deny("User:eve", security::Operation::kAll, security::Resource::Subject("orders-value"))}));
  old_->PassLossWindow();
  const std::string contents = old_->Contents();
  old_.reset();

  RegistrySite site(2, bucket_);
  // The first read is that of the check.
  bucket_->Intercept([reads = 0](const sim::BucketRequest& request) mutable {
    const bool is_denied = request.key.contains("/schemas-") && ++reads == 2;
    return is_denied ? std::optional(sim::BucketOutcome::kDenied) : std::nullopt;
  });
  EXPECT_THAT(site.WhyNotRestored(), HasSubstr("the restore is incomplete"));
  EXPECT_EQ(site.cluster.metadata().security.acls.size(), 1);
  EXPECT_EQ(site.cluster.metadata().TopicNamed("orders"), nullptr);
  const auto early = site.Try<admin::v1::RegisterSchemaResponse>(
      "Schemas/RegisterSchema", Registration("orders-value", "too early"));
  ASSERT_FALSE(early);
  EXPECT_THAT(early.error().message, HasSubstr("is being restored"));

  site.Restore();
  EXPECT_EQ(site.Contents(), contents);
  EXPECT_EQ(site.Read("orders"), Numbers(0, 10));
  // The sweep deletes the old cluster's pages with its last backup.
  const std::vector<std::string> of_old_cluster = Pages();
  site.cluster.world().RunFor(2 * kLossWindow);
  EXPECT_THAT(Pages(), AllOf(SizeIs(1), testing::Not(testing::Contains(of_old_cluster.at(0)))));
}

}  // namespace
}  // namespace weir::cluster
