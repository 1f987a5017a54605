// SPDX-License-Identifier: Apache-2.0
// ACLs, roles and quotas between two clusters that mirror each other.
#include "proto/admin/security.pb.h"
#include "tests/cluster/security_admin.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;
using testing::SizeIs;

class BothDirections : public MirrorTest {
 protected:
  BothDirections() {
    cluster::SecurityAdmin admin(north_.cluster());
    EXPECT_TRUE(admin.CreateRole("ops", {"User:bob"}));
    EXPECT_TRUE(admin.AddAcls({Joins("Role:ops")}));
    Grant(north_, "ann");
    // The way back is quicker, so it sees the south's outdated copies.
    v1::MirrorSpec slow = SpecOf(north_);
    slow.set_sync_interval_ms(5000);
    CreateMirror(south_, slow);
    CreateMirror(north_, SpecOf(south_));
    ExpectRights(south_, "ann", all_);
  }

  static security::Settings Enforced() {
    security::Settings settings;
    settings.authorization.mode = security::AuthorizationMode::kEnforce;
    settings.authorization.super_users = {"User:ANONYMOUS"};
    return settings;
  }
  static security::Acl Joins(const std::string& principal) {
    return cluster::Allow(principal, security::Operation::kRead, security::Resource::Group("g"));
  }
  static security::QuotaEntity EntityOf(const std::string& user) {
    return {.user = {security::QuotaName::Kind::kExact, user}};
  }

  static void Grant(Region& region, const std::string& user) {
    cluster::SecurityAdmin admin(region.cluster());
    auto request = Named<v1::UpdateRoleRequest>("roles/ops");
    request.add_add_members("User:" + user);
    EXPECT_TRUE(admin.Change("Roles/UpdateRole", request));
    EXPECT_TRUE(admin.AddAcls({Joins("User:" + user)}));
    EXPECT_TRUE(admin.SetQuota(EntityOf(user), {{"producer_byte_rate", 1e6}}));
  }
  static void Revoke(Region& region, const std::string& user) {
    cluster::SecurityAdmin admin(region.cluster());
    auto request = Named<v1::UpdateRoleRequest>("roles/ops");
    request.add_remove_members("User:" + user);
    EXPECT_TRUE(admin.Change("Roles/UpdateRole", request));
    EXPECT_TRUE(admin.RemoveAcls({Joins("User:" + user)}));
    EXPECT_TRUE(admin.RemoveQuota(EntityOf(user), "producer_byte_rate"));
  }

  // After two rounds of the slower mirror.
  void ExpectRights(Region& region, const std::string& user, const Values& expected) {
    RunFor(seconds(12));
    const security::State& state = region.image().security;
    const security::Role* role = state.roles.Find("ops");
    Values rights;
    if (state.acls.Contains(Joins("User:" + user))) rights.emplace_back("acl");
    if (role != nullptr && std::ranges::count(role->members, "User:" + user) > 0)
      rights.emplace_back("role");
    if (state.quotas.Contains(EntityOf(user))) rights.emplace_back("quota");
    EXPECT_EQ(rights, expected) << user << (&region == &north_ ? " in the north" : " in the south");
  }

  static void Delete(Region& region) {
    region.Call<v1::DeleteMirrorResponse>("Mirrors/DeleteMirror",
                                          Named<v1::DeleteMirrorRequest>(kMirror));
  }
  void Pause(Region& region) {
    region.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                         Named<v1::PauseMirrorRequest>(kMirror));
    RunFor(seconds(1));
  }
  static void Resume(Region& region) {
    region.Call<v1::ResumeMirrorResponse>("Mirrors/ResumeMirror",
                                          Named<v1::ResumeMirrorRequest>(kMirror));
  }
  std::string Described(Region& region) { return Describe(region, "").SerializeAsString(); }

  const Values all_ = {"acl", "role", "quota"};
  Region& north_ = AddRegion("north", Enforced());
  Region& south_ = AddRegion("south", Enforced());
};

TEST_F(BothDirections, ARevocationReachesBothClusters) {
  Revoke(north_, "ann");
  ExpectRights(north_, "ann", {});
  ExpectRights(south_, "ann", {});
  EXPECT_THAT(north_.image().mirrors.Find("dr")->quota_echoes, SizeIs(1));
}

TEST_F(BothDirections, ARevocationHoldsAfterTheOtherMirrorHasEnded) {
  Delete(south_);
  ExpectRights(north_, "ann", all_);
  Revoke(north_, "ann");
  ExpectRights(north_, "ann", {});
  EXPECT_THAT(Described(north_), HasSubstr("the source still has it"));

  Revoke(south_, "ann");
  ExpectRights(north_, "ann", {});
  EXPECT_THAT(Described(north_), Not(HasSubstr("the source still has it")));
  Grant(south_, "ann");
  ExpectRights(north_, "ann", all_);
}

TEST_F(BothDirections, CopiesThatWereNeverReportedNeitherReturnNorTakeTheirOriginals) {
  Revoke(north_, "ann");
  ExpectRights(south_, "ann", {});
  Pause(north_);
  for (const char* user : {"eve", "joe"}) Grant(north_, user);
  ExpectRights(south_, "joe", all_);
  Delete(south_);
  Revoke(north_, "joe");
  Resume(north_);
  ExpectRights(north_, "joe", {});
  Revoke(south_, "eve");
  ExpectRights(north_, "eve", all_);
}

class FailedOverRights : public BothDirections {
 protected:
  FailedOverRights() {
    Delete(north_);
    north_.CreateTopic(kOrders);
    north_.Write(kOrders, {"a"});
    AwaitCopy(north_, south_);
    FailOver(south_);
    AwaitWritable(south_);
    CreateMirror(north_, SpecOf(south_));
  }

  void ExpectAfterFailbackAndRevocation(const Values& rights) {
    ASSERT_TRUE(FailBack(north_, 0));
    ExpectRights(north_, "ann", all_);
    Revoke(south_, "ann");
    ExpectRights(north_, "ann", rights);
  }
};

TEST_F(FailedOverRights, FollowTheNewSource) { ExpectAfterFailbackAndRevocation({}); }

TEST_F(FailedOverRights, FollowItAlsoIfNoTopicFailsBack) {
  north_.DeleteTopic(kOrders);
  AwaitCopy(south_, north_);
  ExpectAfterFailbackAndRevocation({});
}

TEST_F(FailedOverRights, StayIfAWritableTopicMayNeedThem) {
  north_.CreateTopic("live");
  ExpectAfterFailbackAndRevocation({"acl", "role"});
  EXPECT_THAT(Described(north_), HasSubstr("role 'ops' is not copied"));
  ASSERT_TRUE(cluster::SecurityAdmin(south_.cluster()).RemoveAcls({Joins("Role:ops")}));
  RunFor(seconds(5));
  EXPECT_THAT(Described(north_), HasSubstr("role 'ops' is not copied"));

  ASSERT_TRUE(cluster::SecurityAdmin(north_.cluster())
                  .AddAcls({cluster::Allow("Role:ops", security::Operation::kRead,
                                           security::Resource::Topic(kOrders))}));
  FailOver(north_);
  AwaitWritable(north_);
  const auto verified = north_.Call<v1::VerifyMirrorResponse>(
      "Mirrors/VerifyMirror", Named<v1::VerifyMirrorRequest>(kMirror));
  EXPECT_TRUE(std::ranges::any_of(verified.account().items(), [](const auto& item) {
    return item.kind() == "role" && item.is_missing();
  }));
}

TEST_F(FailedOverRights, LoseAMemberThatWasRevokedBeforeTheFailback) {
  RunFor(seconds(5));
  Revoke(south_, "ann");
  ASSERT_TRUE(FailBack(north_, 0));
  ExpectRights(north_, "ann", {"acl"});
}

TEST_F(BothDirections, APausedMirrorDoesNotClaimWhatIsCreatedAgain) {
  Pause(south_);
  Revoke(north_, "ann");
  Revoke(south_, "ann");
  RunFor(seconds(5));
  Grant(south_, "ann");
  ExpectRights(north_, "ann", all_);
  Resume(south_);
  ExpectRights(south_, "ann", all_);
}

}  // namespace
}  // namespace weir::mirroring
