// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>
#include <vector>
#include "common/metadata/security_records.h"
#include "common/mirroring/fingerprints.h"
#include "common/mirroring/quota_plan.h"
#include "controller/features/mirroring/core/mirrors_fixture.h"

namespace weir::decide {
namespace {

using security::QuotaType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Members = std::vector<std::string>;

security::Acl AclOfRole(const std::string& topic, const std::string& role = "readers") {
  return {.resource_name = topic, .principal = "Role:" + role};
}

security::QuotaEntity QuotaUser(const std::string& name) {
  return {.user = {security::QuotaName::Kind::kExact, name}};
}

class MirroredSecurity : public MirrorsFixture {
 protected:
  // The source lets each of them read orders.
  void SyncRoles(const std::map<std::string, Members>& roles, const std::string& by = "old") {
    Request request = RequestFor(by);
    auto& sync = *request.mutable_sync_acls();
    for (const auto& [name, members] : roles) {
      *sync.add_acls() = metadata::ToRecord(AclOfRole("orders", name)).security().acl();
      *sync.add_roles() = metadata::ToRecord(name, security::Role{members}).security().role();
    }
    ASSERT_EQ(Submit(request), "OK");
  }
  void SyncReaders(const Members& members) { SyncRoles({{"readers", members}}); }
  void SetReaders(const Members& members) {
    cluster_.Write(metadata::ToRecord("readers", security::Role{members}));
  }
  Members Readers() const {
    const security::Role* role = image().security.roles.Find("readers");
    return role != nullptr ? role->members : Members{"no role"};
  }

  void SyncQuotas(const mirror::Quotas& quotas) {
    Request request = RequestFor();
    auto& sync = *request.mutable_sync_quotas();
    for (const auto& [entity, values] : quotas)
      *sync.add_quotas() = metadata::ToRecord(entity, values).security().quota();
    ASSERT_EQ(Submit(request), "OK");
  }
  mirror::Quotas StoredQuotas() const {
    mirror::Quotas quotas;
    for (const auto& [entity, values] : image().security.quotas) quotas[entity] = values;
    return quotas;
  }
  static mirror::Quotas AnnsRates(double produce, double fetch) {
    return {{QuotaUser("ann"), {{QuotaType::kProduce, produce}, {QuotaType::kFetch, fetch}}}};
  }
};

TEST(MirrorFingerprints, NeverChange) {
  EXPECT_EQ(mirror::MemberFingerprintOf("readers", "User:ann"), 0x3ffe077f49eff54eU);
  EXPECT_EQ(mirror::QuotaFingerprintOf(QuotaUser("ann"), QuotaType::kFetch, 1),
            0xb04a2d98c1ed17afU);
}

TEST_F(MirroredSecurity, ARoleComesAndGoesInOneEntryWithItsAcl) {
  SyncReaders({"User:a", "User:b"});
  EXPECT_EQ(entries_, 1);
  SyncReaders({"User:b", "User:c"});
  EXPECT_THAT(Readers(), ElementsAre("User:b", "User:c"));
  SyncReaders({"User:b", "User:c"});
  EXPECT_EQ(entries_, 0);
  SyncRoles({});
  EXPECT_EQ(entries_, 1);
  EXPECT_THAT(Readers(), ElementsAre("no role"));
  EXPECT_THAT(mirror().copied_members, IsEmpty());
}

TEST_F(MirroredSecurity, OnlyMembersThatTheSourceNeverHadStay) {
  SetReaders({"User:both", "User:local"});
  SyncReaders({"User:both", "User:copied"});
  EXPECT_THAT(Readers(), ElementsAre("User:both", "User:copied", "User:local"));
  SyncRoles({});
  EXPECT_THAT(Readers(), ElementsAre("User:local"));
}

TEST_F(MirroredSecurity, NobodyGainsALocalAclThroughARole) {
  cluster_.Write(metadata::ToRecord(AclOfRole("payroll")));
  SyncReaders({"User:a"});
  EXPECT_THAT(Readers(), ElementsAre("no role"));
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("payroll")));
  SetReaders({"User:a"});
  SyncReaders({"User:a"});
  EXPECT_THAT(omissions_, IsEmpty());
  SyncReaders({});
  EXPECT_THAT(Readers(), ElementsAre("User:a"));
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("payroll")));
}

TEST_F(MirroredSecurity, TheReadersOfAPromotedTopicStay) {
  ASSERT_EQ(Sync({Source("orders", {0}), Source("other", {0}, {}, 2)}), "OK");
  SyncReaders({"User:a"});
  Promote("orders");
  SyncReaders({"User:b"});
  SyncRoles({});
  EXPECT_THAT(Readers(), ElementsAre("User:a"));
}

TEST_F(MirroredSecurity, TheReadersOfAnotherMirrorsPromotedTopicStay) {
  ASSERT_EQ(Sync({Source("orders", {0}), Source("other", {0}, {}, 2)}), "OK");
  SyncReaders({"User:a"});
  Promote("orders");
  ASSERT_EQ(CreateMirror("second"), "OK");
  SyncRoles({{"readers", {"User:b"}}}, "second");
  EXPECT_THAT(Readers(), ElementsAre("User:a"));
}

TEST_F(MirroredSecurity, LargeRolesTakeSeveralEntriesAndEndAtTheLimit) {
  std::map<std::string, Members> roles;
  for (size_t i = 0; i < kMirrorMembersMax; ++i)
    roles["r" + std::to_string(i / 1000)].push_back("User:" + std::string(200, 'x') +
                                                    std::to_string(i));
  SyncRoles(roles);
  EXPECT_GT(entries_, 1);
  EXPECT_EQ(image().security.roles.size(), roles.size() - 1);
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("at most")));
}

TEST_F(MirroredSecurity, QuotasFollowTheSource) {
  cluster_.Write(metadata::ToRecord(QuotaUser("ann"), {{QuotaType::kProduce, 1}}));
  SyncQuotas(AnnsRates(1, 2));
  SyncQuotas(AnnsRates(3, 2));
  EXPECT_EQ(StoredQuotas(), AnnsRates(3, 2));
  SyncQuotas(AnnsRates(3, 2));
  EXPECT_EQ(entries_, 0);
  SyncQuotas({});
  EXPECT_THAT(StoredQuotas(), IsEmpty());
  EXPECT_THAT(mirror().copied_quotas, IsEmpty());
}

TEST_F(MirroredSecurity, AQuotaThatWasSetHereStays) {
  SyncQuotas(AnnsRates(1, 2));
  cluster_.Write(metadata::ToRecord(QuotaUser("ann"), AnnsRates(9, 2).begin()->second));
  SyncQuotas(AnnsRates(3, 4));
  EXPECT_EQ(StoredQuotas(), AnnsRates(9, 4));
  SyncQuotas({});
  EXPECT_THAT(StoredQuotas()[QuotaUser("ann")], ElementsAre(testing::Pair(QuotaType::kProduce, 9)));
}

}  // namespace
}  // namespace weir::decide
