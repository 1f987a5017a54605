// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/apply.h"
#include "common/metadata/record_text.h"
#include "common/metadata/records.h"
#include "common/metadata/security_records.h"
#include "common/metadata/snapshot.h"
#include "controller/decide/metadata_machine.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {
namespace {

using security::Acl;
using security::QuotaName;
using security::QuotaType;
using enum ErrorCode;
using enum security::ScramMechanism;

// Every secret of these tests contains it.
constexpr std::string_view kSecret = "SECRET";

security::ScramKeys KeysFor(std::string_view password, size_t bytes) {
  std::string key = std::string(kSecret) + std::string(password);
  key.resize(bytes, '.');
  return {key, key};
}

ScramCredentials CredentialsFor(std::string_view password,
                                const std::string& salt = "SECRET salt") {
  return {{kSha256, {4096, salt, KeysFor(password, 32)}},
          {kSha512, {4096, salt, KeysFor(password, 64)}}};
}

Acl TopicAcl(std::string topic, std::string principal = "User:alice") {
  return {.resource_name = std::move(topic), .principal = std::move(principal)};
}

CreateToken TokenOf(const std::string& id, const std::string& owner) {
  return {.id = id,
          .token = {.owner = owner, .requester = owner, .renewers = {"User:renewer"}},
          .period_ms = 100,
          .lifetime_ms = 250};
}

class SecurityDecisions : public testing::Test {
 protected:
  void TearDown() override {
    EXPECT_EQ(metadata::Violations(image_), std::vector<std::string>());
    EXPECT_TRUE(metadata::ReadSnapshot(metadata::WriteSnapshot(image_)) == image_);
  }

  void Write(const metadata::v1::Entry& entry) {
    image_ = machine_.Apply(image_, entry, {image_.index.value() + 1, 1});
    log_.push_back(entry);
  }
  Answer<Outcome> Submit(const ChangeSecurity& command) {
    const Decision decision = machine_.Decide(image_, command, {.wall = now_});
    if (decision.entry) Write(*decision.entry);
    return decision.answer;
  }
  // A refusal must leave the state as it was.
  ErrorCode Do(ChangeSecurity::Change change) {
    const security::State before = state();
    const auto answer = Submit({std::move(change)});
    EXPECT_TRUE(answer || state() == before);
    return answer ? kNone : answer.error().code;
  }
  ErrorCode AddUser(const std::string& name) {
    return Do(CreateUser{name, CredentialsFor("first"), "SECRET seed of " + name});
  }
  void AddAcls(size_t count, const std::string& principal) {
    for (size_t first = 0; first < count; first += kNamedAclsMax) {
      CreateAcls change;
      for (size_t i = first; i < std::min(count, first + kNamedAclsMax); ++i) {
        change.acls.push_back(TopicAcl("topic-" + std::to_string(i), principal));
      }
      ASSERT_EQ(Do(std::move(change)), kNone);
    }
  }

  const security::State& state() const { return image_.security; }
  const security::User& alice() const { return *state().users.Find("alice"); }

  MetadataMachine machine_{ControllerId(1)};
  metadata::Image image_;
  std::vector<metadata::v1::Entry> log_;
  WallTime now_{1000};
};

TEST_F(SecurityDecisions, WriteTheDecoySeedWithTheFirstUserOnly) {
  ASSERT_EQ(AddUser("alice"), kNone);
  ASSERT_EQ(Do(DeleteUser{"alice"}), kNone);
  ASSERT_EQ(AddUser("bob"), kNone);
  EXPECT_EQ(state().decoy_seed, "SECRET seed of alice");
}

TEST_F(SecurityDecisions, TellARecreatedUserFromTheEarlierOne) {
  ASSERT_EQ(AddUser("alice"), kNone);
  const LogIndex first = image_.index;
  EXPECT_EQ(AddUser("alice"), kDuplicateResource);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("second")}), kNone);
  EXPECT_EQ(alice().created_at, first);
  ASSERT_EQ(Do(DeleteUser{"alice"}), kNone);
  EXPECT_EQ(Do(DeleteUser{"alice"}), kResourceNotFound);
  EXPECT_EQ(Do(SetPassword{"alice", CredentialsFor("third")}), kResourceNotFound);
  ASSERT_EQ(AddUser("alice"), kNone);
  EXPECT_GT(alice().created_at, first);
}

TEST_F(SecurityDecisions, RefuseBadNamesAndCredentials) {
  for (const char* name : {"", "*", "ANONYMOUS", "a\nb", "a\x7f", "a\xc2\x9b"}) {
    EXPECT_EQ(AddUser(name), kUnacceptableCredential) << name;
  }
  EXPECT_EQ(AddUser(std::string(256, 'a')), kUnacceptableCredential);
  EXPECT_EQ(AddUser("jos\xc3\xa9,=/ x"), kNone);
  for (const int32_t iterations : {-1, 4095, 16385}) {
    EXPECT_EQ(Do(UpdateCredentials{"alice", {{kSha256, {iterations, "salt", KeysFor("", 32)}}}}),
              kUnacceptableCredential);
  }
  EXPECT_EQ(Do(UpdateCredentials{"alice", CredentialsFor("", "")}), kUnacceptableCredential);
  EXPECT_EQ(Do(UpdateCredentials{"alice"}), kInvalidRequest);
}

TEST_F(SecurityDecisions, KeepTwoPasswordsDuringARotation) {
  ASSERT_EQ(AddUser("alice"), kNone);
  for (int attempt = 0; attempt < 2; ++attempt) {
    ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("second"), true}), kNone);
    EXPECT_EQ(alice().credentials.at(kSha512).keys, KeysFor("second", 64));
    EXPECT_EQ(alice().credentials.at(kSha512).previous_keys, KeysFor("first", 64));
  }
  EXPECT_EQ(Do(SetPassword{"alice", CredentialsFor("third"), true}), kOperationNotAttempted);
  ASSERT_EQ(Do(RetirePassword{"alice"}), kNone);
  EXPECT_EQ(alice().credentials, CredentialsFor("second"));
}

TEST_F(SecurityDecisions, AddNoMechanismInARotation) {
  ASSERT_EQ(AddUser("alice"), kNone);
  ASSERT_EQ(Do(UpdateCredentials{.name = "alice", .remove = {kSha256}}), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("second"), true}), kNone);
  EXPECT_FALSE(alice().credentials.contains(kSha256));
}

TEST_F(SecurityDecisions, EndARotationWhenThePasswordIsReplaced) {
  ASSERT_EQ(AddUser("alice"), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("second"), true}), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("third", "new salt")}), kNone);
  EXPECT_EQ(alice().credentials, CredentialsFor("third", "new salt"));
}

TEST_F(SecurityDecisions, RefuseARotationWhoseSaltHasChangedMeanwhile) {
  ASSERT_EQ(AddUser("alice"), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("other", "new salt")}), kNone);
  EXPECT_EQ(Do(SetPassword{"alice", CredentialsFor("second"), true}), kOperationNotAttempted);
}

TEST_F(SecurityDecisions, EndTheTokensOfAUserAtAResetButNotAtARotation) {
  ASSERT_EQ(AddUser("alice"), kNone);
  CreateToken for_bob = TokenOf("for-bob", "User:bob");
  for_bob.token.requester = "User:alice";
  ASSERT_EQ(Do(for_bob), kNone);
  ASSERT_EQ(Do(TokenOf("of-alice", "User:alice")), kNone);
  ASSERT_EQ(Do(TokenOf("of-bob", "User:bob")), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("rotated"), true}), kNone);
  EXPECT_EQ(state().tokens.size(), 3U);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("reset")}), kNone);
  EXPECT_EQ(state().tokens.size(), 1U);
  EXPECT_TRUE(state().tokens.Contains("of-bob"));
}

TEST_F(SecurityDecisions, DeleteAUserWithItsLastCredentialAndItsTokens) {
  ASSERT_EQ(AddUser("alice"), kNone);
  CreateToken token = TokenOf("of-alice", "User:alice");
  token.requester_created_at = alice().created_at;
  ASSERT_EQ(Do(token), kNone);
  ASSERT_EQ(Do(TokenOf("of-bob", "User:bob")), kNone);
  ASSERT_EQ(Do(UpdateCredentials{.name = "alice", .remove = {kSha256}}), kNone);
  EXPECT_EQ(Do(UpdateCredentials{.name = "alice", .remove = {kSha256}}), kResourceNotFound);
  EXPECT_EQ(state().tokens.size(), 2U);
  ASSERT_EQ(Do(UpdateCredentials{.name = "alice", .remove = {kSha512}}), kNone);
  EXPECT_TRUE(state().users.empty());
  EXPECT_FALSE(state().tokens.Contains("of-alice"));
  EXPECT_TRUE(state().tokens.Contains("of-bob"));
  // Sent by a node that has not yet heard of the deletion.
  EXPECT_EQ(Do(token), kDelegationTokenRequestNotAllowed);
}

TEST_F(SecurityDecisions, CreateAllAclsOrNone) {
  EXPECT_EQ(Do(CreateAcls{{TopicAcl("orders"), TopicAcl("")}}), kInvalidRequest);
  EXPECT_EQ(Do(CreateAcls{{TopicAcl(std::string(513, 't'))}}), kInvalidRequest);
  EXPECT_EQ(Do(CreateAcls{}), kInvalidRequest);
  EXPECT_EQ(Do(CreateAcls{{TopicAcl("orders"), TopicAcl("orders")}}), kNone);
  const LogIndex written = image_.index;
  EXPECT_EQ(Do(CreateAcls{{TopicAcl("orders")}}), kNone);
  EXPECT_EQ(image_.index, written);
  EXPECT_EQ(state().acls.size(), 1U);
}

TEST_F(SecurityDecisions, DeleteOnlyTheAclsThatMatch) {
  Acl deny = TopicAcl("orders");
  deny.permission = security::Permission::kDeny;
  Acl prefixed = TopicAcl("orders");
  prefixed.pattern_type = security::PatternType::kPrefixed;
  ASSERT_EQ(Do(CreateAcls{{TopicAcl("orders"), TopicAcl("orders2"), deny, prefixed}}), kNone);
  const security::AclFilter filter{.resource_type = security::ResourceType::kTopic,
                                   .resource_name = "orders",
                                   .permission = security::Permission::kAllow};
  const Outcome expected = AclsDeleted{{TopicAcl("orders"), prefixed}, 2};
  EXPECT_TRUE(Submit({.change = DeleteAcls{{filter}}, .validate_only = true}) == expected);
  EXPECT_EQ(state().acls.size(), 4U);
  EXPECT_TRUE(Submit({DeleteAcls{{filter, filter}}}) == expected);
  EXPECT_EQ(state().acls.size(), 2U);
  EXPECT_TRUE(state().acls.Contains(deny));
}

TEST_F(SecurityDecisions, RememberABoundedAnswerToADeletion) {
  AddAcls(500, "User:alice");
  const ChangeSecurity command{DeleteAcls{{{}}}, RequestId(Uuid::FromRandom(1, 2))};
  const auto first = std::get<AclsDeleted>(Submit(command).value());
  EXPECT_EQ(first.acls.size(), 500U);
  EXPECT_LT(image_.requests.Find(command.request_id->id)->size(), 1100U);

  AddAcls(1, "User:bob");
  const auto repeated = std::get<AclsDeleted>(Submit(command).value());
  EXPECT_EQ(repeated.count, 500);
  EXPECT_EQ(repeated.acls.at(0), first.acls.at(0));
  EXPECT_EQ(state().acls.size(), 1U);
}

TEST_F(SecurityDecisions, HoldAsManyAclsAsTheLimitSays) {
  static_assert(kClusterAclsMax >= 100'000);
  for (size_t i = 1; i < kClusterAclsMax; ++i) {
    image_.security.acls.Set(TopicAcl(std::to_string(i), "Role:readers"), {});
  }
  EXPECT_EQ(Do(CreateAcls{{TopicAcl("the-last")}}), kNone);
  EXPECT_EQ(Do(CreateAcls{{TopicAcl("one-more")}}), kPolicyViolation);
  ASSERT_EQ(Do(CreateRole{"readers"}), kNone);
  EXPECT_EQ(Do(DeleteAcls{{{}}}), kInvalidRequest);
  EXPECT_EQ(Do(DeleteRole{"readers"}), kInvalidRequest);
  const security::AclFilter of_bob{.principal = "User:bob"};
  EXPECT_EQ(Do(DeleteAcls{{of_bob}}), kNone);
  EXPECT_EQ(Do(DeleteAcls{std::vector(100, of_bob)}), kInvalidRequest);
  // The other tests check snapshots, on less.
  image_.security = {};
}

TEST_F(SecurityDecisions, ChangeTheMembersOfARole) {
  ASSERT_EQ(Do(CreateRole{"readers", {"User:bob", "Group:ops", "User:bob"}}), kNone);
  EXPECT_EQ(Do(CreateRole{"readers"}), kDuplicateResource);
  for (const char* member : {"alice", "Role:other", "User:*", "User:", "User:a\tb"}) {
    EXPECT_EQ(Do(UpdateRole{"readers", {member}}), kInvalidRequest) << member;
  }
  EXPECT_EQ(Do(UpdateRole{"readers", {"User:bob"}, {"User:bob"}}), kInvalidRequest);
  EXPECT_EQ(Do(UpdateRole{"readers", {}, {"User:alice"}}), kResourceNotFound);
  EXPECT_EQ(Do(UpdateRole{"writers", {"User:alice"}}), kResourceNotFound);
  ASSERT_EQ(Do(UpdateRole{"readers", {"User:alice"}, {"User:bob"}}), kNone);
  EXPECT_EQ(state().roles.Find("readers")->members,
            (std::vector<std::string>{"Group:ops", "User:alice"}));
}

TEST_F(SecurityDecisions, DeleteARoleWithItsAcls) {
  ASSERT_EQ(Do(CreateRole{"readers"}), kNone);
  const Acl other = TopicAcl("orders", "User:readers");
  ASSERT_EQ(Do(CreateAcls{{TopicAcl("orders", "Role:readers"), other}}), kNone);
  ASSERT_EQ(Do(DeleteRole{"readers"}), kNone);
  EXPECT_TRUE(state().roles.empty());
  EXPECT_EQ(state().acls.size(), 1U);
  EXPECT_TRUE(state().acls.Contains(other));
}

TEST_F(SecurityDecisions, RemoveAnEntityWithItsLastQuota) {
  const security::QuotaEntity entity{.user = {QuotaName::Kind::kDefault, ""}};
  for (const double bad : {0.0, -1.0, 1.5, 1e30, std::nan("")}) {
    EXPECT_EQ(Do(UpdateQuota{entity, {{QuotaType::kProduce, bad}}}), kInvalidRequest) << bad;
  }
  ASSERT_EQ(Do(UpdateQuota{entity, {{QuotaType::kProduce, 10}, {QuotaType::kMutation, 0.5}}}),
            kNone);
  ASSERT_EQ(Do(UpdateQuota{entity, {}, {QuotaType::kProduce, QuotaType::kFetch}}), kNone);
  EXPECT_EQ(*state().quotas.Find(entity), (security::QuotaValues{{QuotaType::kMutation, 0.5}}));
  ASSERT_EQ(Do(UpdateQuota{entity, {}, {QuotaType::kMutation}}), kNone);
  EXPECT_TRUE(state().quotas.empty());
}

TEST_F(SecurityDecisions, RenewATokenUntilTheEndOfItsLifetime) {
  const ChangeSecurity create{TokenOf("id", "User:alice"), RequestId(Uuid::FromRandom(1, 2))};
  const Outcome created = TokenChanged{{1000}, {1100}, {1250}};
  EXPECT_TRUE(Submit(create) == created);
  now_ = {1100};
  EXPECT_TRUE(Submit(create) == created);
  EXPECT_EQ(Do(SetTokenExpiry{"id", "User:bob", 100}), kDelegationTokenOwnerMismatch);
  EXPECT_EQ(Do(SetTokenExpiry{"other", "User:alice", 100}), kDelegationTokenNotFound);
  ASSERT_EQ(Do(SetTokenExpiry{"id", "User:renewer", INT64_MAX}), kNone);
  EXPECT_EQ(state().tokens.Find("id")->expires_at, WallTime{1250});
  now_ = {1251};
  EXPECT_EQ(Do(SetTokenExpiry{"id", "User:alice", 100}), kDelegationTokenExpired);
  ASSERT_EQ(Do(TokenOf("fresh", "User:alice")), kNone);
  ASSERT_EQ(Do(RemoveExpiredTokens{}), kNone);
  EXPECT_FALSE(state().tokens.Contains("id"));
  ASSERT_EQ(Do(SetTokenExpiry{"fresh", "User:alice", -1}), kNone);
  EXPECT_TRUE(state().tokens.empty());
}

TEST_F(SecurityDecisions, LeaveTokensForOthersWhenOneUserCreatesTooMany) {
  for (size_t i = 0; i < kTokensPerRequesterMax; ++i) {
    ASSERT_EQ(Do(TokenOf(std::to_string(i), "User:alice")), kNone);
  }
  EXPECT_EQ(Do(TokenOf("more", "User:alice")), kPolicyViolation);
  CreateToken large = TokenOf("more", "User:bob");
  large.token.renewers.emplace_back(kTokenBytesMax, 'r');
  EXPECT_EQ(Do(large), kPolicyViolation);
  EXPECT_EQ(Do(TokenOf("more", "User:bob")), kNone);
}

TEST_F(SecurityDecisions, ArePrintedWithoutSecrets) {
  ASSERT_EQ(AddUser("alice"), kNone);
  ASSERT_EQ(Do(SetPassword{"alice", CredentialsFor("second"), true}), kNone);
  ASSERT_EQ(Do(CreateRole{"readers", {"User:alice"}}), kNone);
  ASSERT_EQ(Do(CreateAcls{{TopicAcl("orders")}}), kNone);
  ASSERT_EQ(
      Do(UpdateQuota{{.ip = {QuotaName::Kind::kExact, "::1"}}, {{QuotaType::kConnectionRate, 5}}}),
      kNone);
  ASSERT_EQ(Do(TokenOf("id", "User:alice")), kNone);
  ASSERT_TRUE(metadata::WriteSnapshot(image_).contains(kSecret));
  std::string printed;
  for (const auto& entry : log_) {
    for (const auto& record : entry.records()) printed += metadata::TextOf(record) + "\n";
  }
  EXPECT_FALSE(printed.contains(kSecret)) << printed;
  for (const char* shown : {"user 'alice'", "a previous password", "role 'readers'", "orders",
                            "ip '::1' connection_creation_rate=5", "delegation token 'id'"}) {
    EXPECT_TRUE(printed.contains(shown)) << shown << " is not in " << printed;
  }
}

TEST_F(SecurityDecisions, KeepSecretsOutOfComplaintsAboutARecord) {
  ASSERT_EQ(AddUser("alice"), kNone);
  metadata::v1::Record malformed = metadata::ToRecord("alice", alice());
  auto& user = *malformed.mutable_security()->mutable_user();
  user.GetReflection()->MutableUnknownFields(&user)->AddLengthDelimited(99, "a later SECRET");
  EXPECT_FALSE(metadata::TextOf(malformed).contains(kSecret)) << metadata::TextOf(malformed);
  for (const auto& record : {malformed, metadata::ToDecoySeedRecord("a second SECRET seed")}) {
    const auto judged = metadata::Judge(image_, record);
    ASSERT_FALSE(judged);
    EXPECT_FALSE(judged.error().message.contains(kSecret)) << judged.error();
  }
}

}  // namespace
}  // namespace weir::decide
