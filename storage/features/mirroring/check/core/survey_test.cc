// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/check/core/survey.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::mirror {
namespace {

class Survey : public testing::Test {
 protected:
  Survey() {
    for (const int id : {1, 2, 3}) image_.nodes.Set(NodeId(id), {.id = NodeId(id)});
    survey_.free_bytes = 1'000'000;
  }

  TopicSurvey& AddTopic(const std::string& name, const SourceSettings& settings = {}) {
    return survey_.topics[name] = {.partition_count = 2,
                                   .replication_factor = 3,
                                   .offset_count = 100,
                                   .settings = settings,
                                   .stored_bytes = 1000,
                                   .sample = TopicSample{.bytes = 300, .offsets = 10}};
  }
  admin::v1::CheckMirrorResponse Report() const { return Assess(spec_, image_, survey_); }

  // `start` is the subject, after "!" if the finding is blocking.
  void ExpectFinding(const std::string& start, const std::string& words) const {
    const auto report = Report();
    for (const auto& finding : report.findings()) {
      const bool has_start = (finding.is_blocking() ? "!" : "") + finding.subject() == start;
      if (has_start && (finding.message() + " / " + finding.next_step()).contains(words)) return;
    }
    ADD_FAILURE() << "no finding " << start << ": " << words << "\n" << report.DebugString();
  }

  admin::v1::MirrorSpec spec_;
  metadata::Image image_;
  SourceSurvey survey_;
};

TEST_F(Survey, OfAPlainSourceHasSumsAndNoFinding) {
  AddTopic("a", {{"retention.ms", {"1000", true}}});
  AddTopic("b");
  survey_.sample_bytes_per_second = 300;
  const auto report = Report();
  EXPECT_EQ(report.findings_size(), 0) << report.DebugString();
  EXPECT_EQ(report.partition_count(), 4);
  EXPECT_EQ(report.offset_count(), 200);
  EXPECT_EQ(report.bytes(), 2000);
  EXPECT_EQ(report.needed_bytes(), 6000);
  EXPECT_EQ(report.expected_seconds(), 7);
  spec_.set_bytes_per_second(10);
  EXPECT_EQ(Report().expected_seconds(), 67);
}

TEST_F(Survey, MarksEachFigureThatItCouldNotRead) {
  const Refusal failure{ErrorCode::kBrokerNotAvailable, "no response"};
  AddTopic("a").offsets_error = failure;
  survey_.group_count = 1;
  survey_.unread_group_count = 2;
  survey_.acls = std::unexpected(failure);
  survey_.free_bytes = std::unexpected(failure);
  const auto report = Report();
  EXPECT_EQ(report.group_count(), 3);
  std::map<std::string, std::string> kinds;
  for (const auto& caveat : report.caveats()) kinds[caveat.field()] = caveat.kind();
  EXPECT_EQ(kinds, (decltype(kinds){{"acl_count", "unknown"},
                                    {"expected_seconds", "unknown"},
                                    {"free_bytes", "unknown"},
                                    {"group_count", "upper_bound"},
                                    {"offset_count", "partial"}}));
}

TEST_F(Survey, NamesTheRolesThatCannotBeCopied) {
  AddTopic("a");
  SourceAcls acls;
  acls.copied = {{.resource_name = "a", .principal = "Role:readers"},
                 {.resource_name = "a",
                  .principal = "Role:blocked",
                  .permission = security::Permission::kDeny}};
  // The source tells no roles.
  survey_.acls = acls;
  ExpectFinding("acls", "members of these roles cannot be copied: readers");
  ExpectFinding("!acls", "deny nobody here: blocked");
  image_.security.roles.Set("blocked", {});
  ExpectFinding("acls", "cannot be copied: blocked, readers");
}

TEST_F(Survey, NamesTheRolesWhoseRightsHereMayKeepTheirMembersOut) {
  AddTopic("a");
  SourceAcls acls;
  acls.copied = {{.resource_name = "a", .principal = "Role:admins"},
                 {.resource_name = "a",
                  .principal = "Role:blocked",
                  .permission = security::Permission::kDeny}};
  const security::Role ann{.members = {"User:ann"}};
  acls.roles = {{"admins", ann}, {"blocked", ann}};
  survey_.acls = acls;
  EXPECT_EQ(Report().findings_size(), 0) << Report().DebugString();
  for (const char* role : {"Role:admins", "Role:blocked"}) {
    image_.security.acls.Set({.resource_name = "own", .principal = role}, {});
  }
  ExpectFinding("acls", "may not get the source's members: admins");
  ExpectFinding("!acls", "whom a DENY names: blocked");
  for (const char* role : {"admins", "blocked"}) image_.security.roles.Set(role, ann);
  EXPECT_EQ(Report().findings_size(), 0) << Report().DebugString();
  // No DENY applies to a super user, so adding the members solves nothing.
  survey_.super_user_roles = {"admins", "blocked"};
  ExpectFinding("acls", "their members are not copied: admins");
  ExpectFinding("!acls", "no DENY applies to their members: blocked");
}

TEST_F(Survey, DoesNotTakeMissingMembersForOtherMembers) {
  AddTopic("a");
  SourceAcls acls;
  acls.copied = {{.resource_name = "a", .principal = "Role:readers"}};
  acls.roles = {{"readers", security::Role{.members = {"User:ann", "User:bob"}}}};
  survey_.acls = acls;
  image_.security.roles.Set("readers", security::Role{.members = {"User:ann"}});
  EXPECT_EQ(Report().findings_size(), 0) << Report().DebugString();
}

TEST_F(Survey, NamesTheDeniedUsersWhoAreSuperUsersHere) {
  AddTopic("a");
  constexpr auto kDeny = security::Permission::kDeny;
  SourceAcls acls;
  acls.copied = {{.resource_name = "a", .principal = "User:admin"},
                 {.resource_name = "a", .principal = "User:bob", .permission = kDeny},
                 {.resource_name = "a", .principal = "Role:blocked", .permission = kDeny}};
  acls.roles = {{"blocked", security::Role{.members = {"User:ann"}}}};
  survey_.acls = acls;
  survey_.super_users = {"User:admin"};
  EXPECT_EQ(Report().findings_size(), 0) << Report().DebugString();
  survey_.super_users = {"User:admin", "User:ann", "User:bob"};
  ExpectFinding("acls", "the super users here: User:ann, User:bob");
  acls.copied = {{.resource_name = "a", .principal = "User:*", .permission = kDeny}};
  survey_.acls = acls;
  ExpectFinding("acls", "the super users here: User:*");
}

TEST_F(Survey, EstimatesSizesThatTheDisksDoNotShow) {
  AddTopic("hidden").stored_bytes.reset();
  AddTopic("tiered", {{"remote.storage.enable", {"true"}}});
  TopicSurvey& unsampled = AddTopic("unsampled");
  unsampled.stored_bytes.reset();
  unsampled.sample.reset();
  EXPECT_EQ(Report().bytes(), 9000);
  ExpectFinding("sizes", "estimated from a sample: hidden, unsampled");
  ExpectFinding("topics", "local disks: tiered");
  ExpectFinding("formats", "no time to read a sample of these topics: unsampled");
}

TEST_F(Survey, NamesWhatWouldStopTheCopy) {
  AddTopic("old").sample = Refuse(ErrorCode::kUnsupportedForMessageFormat, "");
  AddTopic("older", {{"message.format.version", {"0.10.2-IV0"}}});
  AddTopic("huge").sample = Refuse(ErrorCode::kCorruptMessage, "200000000 bytes");
  AddTopic("secret").sample = Refuse(ErrorCode::kTopicAuthorizationFailed, "");
  AddTopic("opaque").settings = Refuse(ErrorCode::kTopicAuthorizationFailed, "");
  AddTopic("leaderless").offsets_error = {ErrorCode::kLeaderNotAvailable, ""};
  AddTopic("here");
  const TopicId id(Uuid::FromRandom(1, 1));
  image_.topics.Set(id, {.id = id, .name = "here"});
  image_.topic_ids.Set("here", id);
  survey_.acls = Refuse(ErrorCode::kClusterAuthorizationFailed, "denied");
  survey_.groups_error = {ErrorCode::kNetworkException, "down"};
  survey_.registry_error = {ErrorCode::kNetworkException, "status 502"};
  ExpectFinding("!formats", "old, older");
  ExpectFinding("!sizes", "(200000000 bytes) in: huge");
  ExpectFinding("!topics", "secret / grant it READ");
  ExpectFinding("!settings", "opaque / grant the source's user DESCRIBE_CONFIGS");
  ExpectFinding("!topics", "(LEADER_NOT_AVAILABLE): leaderless");
  ExpectFinding("!topics", "would not be copied: here");
  ExpectFinding("!acls", "denied");
  ExpectFinding("!groups", "down");
  ExpectFinding("!schemas", "status 502");
}

TEST_F(Survey, NamesWhatDoesNotCarryOver) {
  AddTopic("a", {{"vendor.option", {"1", true}},
                 {"min.insync.replicas", {"2", true}},
                 {"max.message.bytes", {"200000000"}}})
      .has_epochs = false;
  AddTopic("app-repartition");
  spec_.add_topics("a*");
  spec_.add_topics("typo");
  survey_.acls = SourceAcls{.other_count = 2, .refused = {"a bad host"}};
  survey_.scram_users = std::vector<ScramUser>{
      {"alice"}, {"bob\xff"}, {"josé"}, {"山田"}, {"e\x1b"}, {"f\u009b\u2028\u061c\u200e\u200f"},
      {"g"}};
  image_.security.users.Set("alice", {});
  survey_.quotas = UnlistedQuotas("it is denied");
  survey_.has_schemas_topic = true;
  ExpectFinding("settings", "vendor.option is not copied");
  ExpectFinding("settings", "min.insync.replicas belongs to one cluster");
  ExpectFinding("sizes", "127 MiB");
  ExpectFinding("topics", "no leader epochs");
  ExpectFinding("topics", "app-repartition / use --follow-deletions");
  ExpectFinding("topics", "select no topic yet: typo");
  ExpectFinding("acls", "the source has 2");
  ExpectFinding("acls", "a bad host");
  ExpectFinding("users", "missing here: bob?, josé, 山田, e?, f?????, g");
  ExpectFinding("quotas", "it is denied");
  ExpectFinding("schemas", "--source-registry");
  EXPECT_FALSE(Report().findings(0).is_blocking());
}

TEST_F(Survey, NamesTheUsersThatLackAMechanismOfTheSource) {
  using enum security::ScramMechanism;
  survey_.scram_users = std::vector<ScramUser>{{"alice", {kSha256}}, {"bob", {kSha256, kSha512}}};
  for (const char* name : {"alice", "bob"}) {
    image_.security.users.Set(name, {.credentials = {{kSha256, {}}}, .created_at = {}});
  }
  ExpectFinding("users", "at the source: bob / ");
}

TEST_F(Survey, ChecksThisClustersSpaceAndNodes) {
  AddTopic("a").stored_bytes = 400'000;
  ExpectFinding("!space", "the copy needs");
  spec_.set_replication_factor(2);
  EXPECT_FALSE(Report().findings(0).is_blocking());
  ExpectFinding("space", "lower than at the source");
  spec_.set_replication_factor(4);
  ExpectFinding("!space", "number of nodes, 3");
}

TEST_F(Survey, StaysShortWithManyTopics) {
  for (int i = 0; i < 300; ++i) {
    const std::string number = std::to_string(i);
    AddTopic(number, {{"option." + number, {"1", true}}}).offsets_error = Refusal();
  }
  const auto report = Report();
  EXPECT_EQ(report.findings_size(), 201);
  EXPECT_TRUE(report.findings(0).is_blocking());
  EXPECT_TRUE(report.findings(0).message().ends_with(" and 295 more"));
}

}  // namespace
}  // namespace weir::mirror
