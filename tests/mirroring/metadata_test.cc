// SPDX-License-Identifier: Apache-2.0
// What follows the source beside its records: topics, partitions, settings, groups and ACLs.
#include "common/metadata/mirror.h"
#include "proto/admin/security.pb.h"
#include "tests/cluster/security_admin.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::UnorderedElementsAre;

using Following = MirrorTest;

Values PrincipalsWithAcls(Region& region) {
  const auto listed = region.Call<v1::ListAclsResponse>("Acls/ListAcls", v1::ListAclsRequest());
  Values principals;
  for (const v1::Acl& acl : listed.acls()) principals.push_back(acl.principal());
  return principals;
}

TEST_F(Following, TakesUpNewTopicsThatMatchAndNewPartitions) {
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_topics("private.*"); });
  east_.CreateTopic("private.keys");
  east_.CreateTopic("invoices", 2);
  east_.Write("invoices", {"a"}, 1);
  ExpectExactCopy("invoices");
  EXPECT_FALSE(west_.Has("private.keys"));

  auto request = Named<v1::AddPartitionsRequest>("topics/invoices");
  request.set_partition_count(4);
  east_.Call<v1::AddPartitionsResponse>("Topics/AddPartitions", request);
  east_.Write("invoices", {"b"}, 3);
  ExpectExactCopy("invoices");
  EXPECT_EQ(west_.Read("invoices", 3), (ValuesByOffset{{0, "b"}}));
}

TEST_F(Following, LeavesATopicAloneThatExistsHere) {
  west_.CreateTopic(kOrders);
  west_.Write(kOrders, {"local"});
  east_.Write(kOrders, {"a", "b"});
  EXPECT_THAT(CreateMirror(west_, SpecOf(east_)).existing_topics(), ElementsAre(kOrders));
  RunFor(seconds(3));
  west_.Write(kOrders, {"more"});
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("local", "more"));
}

TEST_F(Following, CopiesEffectiveSettingsButNotExcludedOnes) {
  east_.Configure("cluster", {{"retention.ms", "123456789"}});
  east_.Configure("topics/orders", {{"max.message.bytes", "5000"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_settings("orders:max.message.bytes"); });
  EXPECT_EQ(west_.SettingOf(kOrders, "retention.ms"), "123456789");
  EXPECT_NE(west_.SettingOf(kOrders, "max.message.bytes"), "5000");

  west_.Configure("topics/orders", {{"max.message.bytes", "7000"}});
  east_.Configure("topics/orders", {{"retention.ms", "-1"}});
  EXPECT_TRUE(Eventually([&] { return west_.SettingOf(kOrders, "retention.ms") == "-1"; }));
  EXPECT_EQ(west_.SettingOf(kOrders, "max.message.bytes"), "7000");
  east_.Write(kOrders, {"a"});
  ExpectExactCopy();
}

TEST_F(Following, CopiesTheOffsetsOfGroupsThatMatchInBothDirections) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Commit("billing", kOrders, {7});
  east_.Commit("scratch", kOrders, {7});
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_groups("scratch"); });
  EXPECT_TRUE(Eventually([&] { return west_.Committed("billing", kOrders).offset == 7; }));
  east_.Commit("billing", kOrders, {2});
  EXPECT_TRUE(Eventually([&] { return west_.Committed("billing", kOrders).offset == 2; }));
  EXPECT_EQ(west_.Committed("scratch", kOrders).offset, -1);
}

TEST_F(Following, CopiesAclsAndDeletesOnlyItsOwn) {
  security::Settings enforced;
  enforced.authorization.mode = security::AuthorizationMode::kEnforce;
  enforced.authorization.super_users = {"User:ANONYMOUS"};
  Region& source = AddRegion("north", enforced);
  Region& destination = AddRegion("south", enforced);
  const auto reads = [](const char* principal) {
    return cluster::Allow(principal, security::Operation::kRead,
                          security::Resource::Topic(kOrders));
  };
  source.CreateTopic(kOrders);
  cluster::SecurityAdmin at_source(source.cluster());
  ASSERT_TRUE(at_source.AddAcls({reads("User:ann"), reads("User:both")}));
  ASSERT_TRUE(cluster::SecurityAdmin(destination.cluster())
                  .AddAcls({reads("User:local"), reads("User:both")}));
  CreateMirror(destination, SpecOf(source));
  EXPECT_TRUE(Eventually([&] { return PrincipalsWithAcls(destination).size() == 3; }));

  ASSERT_TRUE(at_source.RemoveAcls({reads("User:ann"), reads("User:both")}));
  RunFor(seconds(2));
  EXPECT_THAT(PrincipalsWithAcls(destination), UnorderedElementsAre("User:both", "User:local"));
}

TEST_F(Following, CopiesTheRolesOfItsAclsExceptThoseOfSuperUsers) {
  security::Settings enforced;
  enforced.authorization.mode = security::AuthorizationMode::kEnforce;
  enforced.authorization.super_users = {"User:ANONYMOUS", "Role:admins"};
  Region& source = AddRegion("north", enforced);
  Region& destination = AddRegion("south", enforced);
  source.CreateTopic(kOrders);
  cluster::SecurityAdmin at_source(source.cluster());
  for (const char* role : {"readers", "admins", "unused"})
    ASSERT_TRUE(at_source.CreateRole(role, {"User:ann"}));
  for (const char* role : {"Role:readers", "Role:admins"}) {
    ASSERT_TRUE(at_source.AddAcls(
        {cluster::Allow(role, security::Operation::kRead, security::Resource::Topic(kOrders))}));
  }
  CreateMirror(destination, SpecOf(source));
  ASSERT_TRUE(Eventually([&] { return destination.image().security.roles.Contains("readers"); }));
  RunFor(seconds(2));
  EXPECT_THAT(destination.image().security.roles.Find("readers")->members, ElementsAre("User:ann"));
  EXPECT_EQ(destination.image().security.roles.size(), 1U);
  EXPECT_THAT(Describe(destination).SerializeAsString(), HasSubstr("--super_users"));
}

TEST_F(Following, CopiesQuotasAndTheirDefaultsOnlyWithAllTopics) {
  using enum security::QuotaName::Kind;
  cluster::SecurityAdmin at_source(east_.cluster());
  ASSERT_TRUE(at_source.SetQuota({.user = {kExact, "ann"}}, {{"producer_byte_rate", 1e6}}));
  ASSERT_TRUE(at_source.SetQuota({.user = {kDefault, ""}}, {{"producer_byte_rate", 1e9}}));
  StartMirror();
  EXPECT_TRUE(
      Eventually([&] { return west_.image().security.quotas == east_.image().security.quotas; }));
  UpdateMirror([](v1::MirrorSpec& spec) { spec.add_topics(kOrders); });
  EXPECT_TRUE(Eventually([&] { return west_.image().security.quotas.size() == 1; }));
  UpdateMirror([](v1::MirrorSpec& spec) { spec.set_exclude_quotas(true); });
  ASSERT_TRUE(at_source.RemoveQuota({.user = {kExact, "ann"}}, "producer_byte_rate"));
  RunFor(seconds(2));
  EXPECT_TRUE(west_.image().security.quotas.Contains({.user = {kExact, "ann"}}));
}

TEST_F(Following, CopiesQuotasALastTimeInAPromotion) {
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(3'600'000); });
  ASSERT_TRUE(cluster::SecurityAdmin(east_.cluster())
                  .SetQuota({.user = {security::QuotaName::Kind::kExact, "ann"}},
                            {{"producer_byte_rate", 1e6}}));
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.image().security.quotas.size(), 1U);
}

TEST_F(Following, ConfinesAclsToItsFilters) {
  using security::Resource;
  security::Settings enforced;
  enforced.authorization.mode = security::AuthorizationMode::kEnforce;
  enforced.authorization.super_users = {"User:ANONYMOUS"};
  Region& source = AddRegion("north", enforced);
  Region& destination = AddRegion("south", enforced);
  const auto reads = [](const Resource& resource) {
    return cluster::Allow("User:ann", security::Operation::kRead, resource);
  };
  const auto copied = [&] {
    Values texts;
    for (const auto& stored : destination.image().security.acls) {
      texts.push_back(TextOf(stored.first));
    }
    return texts;
  };
  security::Acl denial = reads(Resource::Topic("orders.secret"));
  denial.permission = security::Permission::kDeny;
  for (const char* topic : {"orders.eu", "stock.eu"}) source.CreateTopic(topic);
  ASSERT_TRUE(cluster::SecurityAdmin(source.cluster())
                  .AddAcls({reads(Resource::Topic("*")), reads(Resource::Topic("payroll")), denial,
                            reads(Resource::Group("*"))}));
  v1::MirrorSpec spec = SpecOf(source);
  for (const char* filter : {"orders.*", "*.eu"}) spec.add_topics(filter);
  spec.add_excluded_groups("local-*");
  v1::CheckMirrorRequest check;
  *check.mutable_spec() = spec;
  const auto report = destination.Call<v1::CheckMirrorResponse>("Mirrors/CheckMirror", check);
  EXPECT_EQ(report.acl_count(), 3);
  EXPECT_THAT(report.DebugString(), HasSubstr("cannot be confined"));

  CreateMirror(destination, spec);
  RunFor(seconds(5));
  security::Acl on_orders = reads(Resource::Topic("orders."));
  on_orders.pattern_type = security::PatternType::kPrefixed;
  EXPECT_THAT(copied(), UnorderedElementsAre(TextOf(on_orders), TextOf(denial),
                                             TextOf(reads(Resource::Topic("stock.eu")))));
  EXPECT_THAT(destination.Health(), HasSubstr("cannot be confined"));
  ASSERT_TRUE(cluster::SecurityAdmin(destination.cluster()).AddAcls({reads(Resource::Group("*"))}));
  EXPECT_TRUE(Eventually([&] { return !destination.Health().contains("cannot be confined"); }));
  EXPECT_EQ(copied().size(), 4U);
}

TEST_F(Following, KeepsRecordsThatTheSourceHasDeleted) {
  east_.Write(kOrders, Numbered("a", 10));
  StartMirror();
  east_.Trim(kOrders, 8);
  east_.Write(kOrders, {"b"});
  AwaitCopy();
  west_.MoveLeader(kOrders);
  RunFor(seconds(3));
  EXPECT_EQ(west_.Read(kOrders).size(), 11u);
}

}  // namespace
}  // namespace weir::mirroring
