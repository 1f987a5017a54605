// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include "common/metadata/security_records.h"
#include "common/mirroring/fingerprints.h"
#include "controller/decide/security/limits.h"
#include "controller/features/mirroring/core/mirrors_fixture.h"

namespace weir::decide {
namespace {

using security::Acl;
using testing::ElementsAre;
using testing::HasSubstr;

Acl ReadBy(const std::string& user,
           security::Permission permission = security::Permission::kAllow) {
  return {.resource_name = "orders", .principal = "User:" + user, .permission = permission};
}

class MirroredAcls : public MirrorsFixture {
 protected:
  Request RequestOf(const std::vector<Acl>& acls) const {
    Request request = RequestFor();
    auto& listed = *request.mutable_sync_acls();
    for (const Acl& acl : acls) *listed.add_acls() = metadata::ToRecord(acl).security().acl();
    return request;
  }
  void SyncAcls(const std::vector<Acl>& acls) { ASSERT_EQ(Submit(RequestOf(acls)), "OK"); }
  bool Has(const Acl& acl) const { return image().security.acls.Contains(acl); }
};

TEST(AclFingerprint, NeverChanges) {
  EXPECT_EQ(mirror::AclFingerprintOf(ReadBy("alice")), 0x5dcdd4b36555e2eb);
}

TEST_F(MirroredAcls, AreDeletedOnlyIfTheMirrorCreatedThem) {
  cluster_.Write(metadata::ToRecord(ReadBy("local")));
  cluster_.Write(metadata::ToRecord(ReadBy("both")));
  const std::vector source = {ReadBy("both"), ReadBy("copied")};
  SyncAcls(source);
  EXPECT_TRUE(Has(ReadBy("copied")));
  SyncAcls(source);
  EXPECT_EQ(entries_, 0);
  SyncAcls({});
  EXPECT_FALSE(Has(ReadBy("copied")));
  EXPECT_TRUE(Has(ReadBy("both")));
  EXPECT_TRUE(Has(ReadBy("local")));
  EXPECT_TRUE(mirror().copied_acls.empty());
}

TEST_F(MirroredAcls, ComeBackOrAreForgottenAfterSomebodyDeletesThem) {
  SyncAcls({ReadBy("a"), ReadBy("b")});
  for (const char* user : {"a", "b"}) cluster_.Write(metadata::ToRemoveAclRecord(ReadBy(user)));
  SyncAcls({ReadBy("a")});
  EXPECT_TRUE(Has(ReadBy("a")));
  cluster_.Write(metadata::ToRecord(ReadBy("b")));
  SyncAcls({ReadBy("a")});
  EXPECT_TRUE(Has(ReadBy("b")));
}

TEST_F(MirroredAcls, LeaveOutTheClusterAndWhatIsInvalid) {
  Acl on_cluster = ReadBy("admin");
  on_cluster.resource_type = security::ResourceType::kCluster;
  on_cluster.resource_name = "kafka-cluster";
  Acl unnamed = ReadBy("a");
  unnamed.resource_name.clear();
  Request request = RequestOf({on_cluster, unnamed, ReadBy("a")});
  request.mutable_sync_acls()->add_acls()->set_resource_type(99);
  ASSERT_EQ(Submit(request), "OK");
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("is not copied"), HasSubstr("does not know"),
                                      HasSubstr("ACLs on the cluster are not copied")));
  EXPECT_EQ(image().security.acls.size(), 1);
}

TEST_F(MirroredAcls, StayAsTheyAreOnceTheLastPromotionHasCopiedThem) {
  ASSERT_EQ(Sync({Source("orders", {0})}), "OK");
  ASSERT_EQ(SetPhase(Phase::PHASE_PROMOTING, {}), "OK");
  SyncAcls({ReadBy("a")});
  EXPECT_TRUE(Has(ReadBy("a")));
  ASSERT_EQ(SetPhase(Phase::PHASE_SEALING, {"orders"}), "OK");
  SyncAcls({ReadBy("b")});
  EXPECT_EQ(entries_, 0);
}

TEST_F(MirroredAcls, RestrictBeforeTheyGrantIfTheyTakeSeveralEntries) {
  const Acl old_deny = ReadBy("old", security::Permission::kDeny);
  const Acl new_deny = ReadBy("new", security::Permission::kDeny);
  SyncAcls({ReadBy("revoked"), old_deny});
  std::vector<Acl> source = {new_deny};
  for (size_t i = 0; i < 2 * kDeletedAclsMax; ++i) source.push_back(ReadBy(std::to_string(i)));
  const auto first = cluster_.Submit(ChangeMirror{RequestOf(source)});
  EXPECT_TRUE(std::get<MirrorSynced>(first.value()).is_partial);
  EXPECT_TRUE(Has(new_deny));
  EXPECT_FALSE(Has(ReadBy("revoked")));
  SyncAcls(source);
  EXPECT_FALSE(Has(old_deny));
  EXPECT_EQ(image().security.acls.size(), source.size());
  EXPECT_EQ(mirror().copied_acls.size(), source.size());
}

TEST_F(MirroredAcls, AreOnlyRevokedBeyondTheLimit) {
  const Acl deny = ReadBy("denied", security::Permission::kDeny);
  SyncAcls({ReadBy("revoked"), deny});
  std::vector<Acl> source;
  for (size_t i = 0; i <= kMirrorAclsMax; ++i) source.push_back(ReadBy(std::to_string(i)));
  SyncAcls(source);
  EXPECT_THAT(omissions_, ElementsAre(HasSubstr("new ACLs are not copied")));
  EXPECT_EQ(image().security.acls.size(), 1);
  EXPECT_THAT(mirror().copied_acls, ElementsAre(mirror::AclFingerprintOf(deny)));
}

}  // namespace
}  // namespace weir::decide
