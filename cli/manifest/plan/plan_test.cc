// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/plan/plan.h"

#include <gtest/gtest.h>

#include <random>

#include "cli/manifest/format/parser.h"
#include "cli/manifest/plan/planner.h"
#include "common/consent/hazards.h"
#include "common/metadata/cluster_config_table.h"
#include "common/security/authorizer.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli::manifest {
namespace {

Objects ObjectsIn(const std::string& list) {
  Manifest manifest;
  ParseInto(manifest, "f", "[" + list + "]", {});
  for (const Diagnostic& each : manifest.mistakes) ADD_FAILURE() << each.ToString();
  return manifest.objects;
}

class Planning : public testing::Test {
 protected:
  void Has(const std::string& list) {
    state_.objects = ObjectsIn(list);
    state_.topics.clear();
    for (auto& [id, object] : state_.objects) {
      object.place = {};
      if (id.kind != Kind::kTopic) continue;
      for (const std::string_view key : consent::kHazardKeys) {
        state_.topics[id.name].inherited.emplace(key, metadata::FindConfig(key)->default_value);
      }
    }
  }

  // The mistakes if there are any, and otherwise the changes and warnings.
  std::string Apply(const std::string& list, const std::vector<std::string>& prune = {}) {
    options_.prune.clear();
    for (const std::string& word : prune) options_.prune.push_back(*ParseSelector(word));
    options_.read_secret = [](const SecretReference& reference) -> Result<std::string> {
      if (reference.name == "SET") return "hidden\r\n";
      return Invalid("it is not set");
    };
    plan_ = PlanChanges(ObjectsIn(list), state_, options_);
    std::string text = plan_.mistakes.empty() ? TextOfChanges(plan_.changes, {}) : "";
    for (const Diagnostic& each : plan_.mistakes.empty() ? plan_.warnings : plan_.mistakes) {
      text += each.ToString() + "\n";
    }
    return text;
  }

  std::string Methods() const {
    std::string text;
    for (const Change& each : plan_.changes) {
      text += each.call.method.substr(each.call.method.find('/') + 1) + " ";
    }
    return text;
  }

  ClusterState state_;
  PlanOptions options_;
  Plan plan_;
};

#define EXPECT_SAYS(text, words) EXPECT_PRED_FORMAT2(testing::IsSubstring, words, text)

TEST_F(Planning, CreatesInTheOrderOfDependenciesAndDeletesLast) {
  Has("{kind: topic, name: old}");
  Apply(R"({kind: route, name: r, source: a, owner: u, rules: {target: b, pattern: {}}},
           {kind: topic, name: a}, {kind: topic, name: b}, {kind: user, name: u, password-env: SET},
           {kind: acl, name: u, allow: {operations: all, resources: 'topic:*'},
            deny: {operations: read, resources: 'topic:x'}},
           {kind: cluster, config: {num.partitions: 2}})",
        {"topic"});
  EXPECT_EQ(Methods(),
            "UpdateConfigs CreateAcls CreateAcls CreateUser CreateTopic CreateTopic CreateRoute "
            "DeleteTopic ");
  EXPECT_EQ(plan_.changes.at(1).differences.at(0).key, "deny read on topic:x");
  EXPECT_FALSE(plan_.changes.at(6).can_be_validated);
}

TEST_F(Planning, KeepsWhatTheFilesLeaveOutUntilItIsPruned) {
  Has("{kind: topic, name: a, config: {retention.ms: 30d,"
      " leader.replication.throttled.replicas: '0:1'}}, {kind: topic, name: b}");
  EXPECT_EQ(Apply("{kind: topic, name: a}"),
            "f:1: topic a keeps what the file does not list: retention.ms; --prune config resets "
            "that\n");
  options_.prunes_settings = true;
  EXPECT_EQ(Apply("{kind: topic, name: a}"), "~ topic a\n    - retention.ms: 30d\n");
}

TEST_F(Planning, KeepsTheMinimumOfInSyncReplicasThatANewClusterHas) {
  Has("{kind: cluster, config: {min.insync.replicas: 2, num.partitions: 2}}");
  EXPECT_EQ(Apply("{kind: cluster}", {"cluster"}), "~ cluster\n    - num.partitions: 2\n");
}

TEST_F(Planning, OverridesADefaultBeforeItLowersIt) {
  Has("{kind: topic, name: a}, {kind: topic, name: b},"
      "{kind: topic, name: c, config: {retention.ms: 2d}}");
  EXPECT_EQ(Apply("{kind: cluster, config: {retention.ms: 1d}},"
                  "{kind: topic, name: a, config: {retention.ms: 7d}}"),
            "~ topic a\n    + retention.ms: 7d\n"
            "~ cluster\n    + retention.ms: 1d\n");
  EXPECT_EQ(plan_.changes.back().foreseen, std::set<std::string>{"topics/a"});
}

TEST_F(Planning, NamesALossThatOnlyTwoChangesTogetherCause) {
  Has("{kind: topic, name: a, config: {retention.ms: 2d}}");
  options_.prunes_settings = true;
  EXPECT_SAYS(Apply("{kind: cluster, config: {retention.ms: 1d}}, {kind: topic, name: a}"),
              "! deletes the records of a that are older than 1d");
}

TEST_F(Planning, RefusesTwoChangesThatDestroyBetweenThemInEitherOrder) {
  Has("{kind: topic, name: a, config: {retention.ms: 30d}}");
  options_.prunes_settings = true;
  EXPECT_SAYS(
      Apply("{kind: cluster, config: {retention.ms: 30d, cleanup.policy: 'compact,delete'}},"
            "{kind: topic, name: a, config: {cleanup.policy: delete}}"),
      "could lose records between its change and the cluster's");
}

TEST_F(Planning, ForeseesThatMorePartitionsFollowCompaction) {
  Has("{kind: topic, name: a, partitions: 1}");
  EXPECT_SAYS(Apply("{kind: topic, name: a, partitions: 3, config: {cleanup.policy: compact}}"),
              "! moves keys of the compacted topic a");
  EXPECT_SAYS(Apply("{kind: cluster, config: {cleanup.policy: compact}},"
                    "{kind: topic, name: a, partitions: 3}"),
              "! moves keys of the compacted topic a");
}

TEST_F(Planning, RefusesWhatCannotBeChanged) {
  const std::string route = "{kind: route, name: r, source: a, rules: [";
  const std::string one = "{target: b, pattern: {key: [x]}}";
  const std::string two = "{target: b, pattern: {key: [y]}}";
  Has("{kind: topic, name: a, partitions: 3, replicas: 3}," + route + one + "," + two + "]}");
  EXPECT_SAYS(Apply("{kind: topic, name: a,\npartitions: 2}"), "f:2: topic a has 3 partitions");
  EXPECT_SAYS(Apply("{kind: topic, name: a,\nreplicas: 2}"), "replicas: 3 -> 2");
  state_.topics["a"].least_replica_count = 1;
  state_.topics["a"].most_replica_count = 3;
  EXPECT_SAYS(Apply("{kind: topic, name: a, replicas: 3}"), "replicas: 1 to 3 -> 3");
  EXPECT_SAYS(Apply("{kind: topic, name: x.y},\n{kind: topic, name: x_y}"), "f:2: topic x_y coll");
  EXPECT_EQ(Apply(route + two + "," + one + "]}"), "");
  EXPECT_SAYS(Apply(route + one + "]}"), "f:1: route r exists with other topics or rules");
  EXPECT_SAYS(Apply(route + one + ",\n{target: b, pattern: {}}]}"), "f:2: route r exists");
}

TEST_F(Planning, PrunesOnlyWithinAScopeThatTheFilesKnow) {
  Has("{kind: topic, name: a-1}, {kind: topic, name: a-2}, {kind: topic, name: a-copy},"
      "{kind: topic, name: b}, {kind: role, name: r}");
  state_.topics["a-copy"].is_mirrored = true;
  EXPECT_EQ(Apply("{kind: topic, name: a-1}", {"topic:a-*", "route"}), "- topic a-2\n");
  EXPECT_SAYS(Apply("{kind: role, name: r}", {"topic"}), "--prune topic would remove all");
  EXPECT_SAYS(Apply("{kind: role, name: r}", {"topic:b"}), "- topic b\n");
  EXPECT_SAYS(Apply("{kind: topic, name: a-1},"
                    "{kind: route, name: r, source: a-1, rules: {target: b, pattern: {}}}",
                    {"topic"}),
              "would delete topic b, which route r uses");
}

TEST_F(Planning, PrunesWhatOthersCreatedOrUseOnlyByItsName) {
  for (const auto& [name, use] :
       std::vector<std::pair<std::string, TopicState>>{{"b", {.origin_mirror = "dr"}},
                                                       {"b", {.route_count = 1}},
                                                       {"b", {.gets_dead_letters = true}},
                                                       {"_schemas", {}},
                                                       {"connect-offsets", {}},
                                                       {"app-counts-changelog", {}}}) {
    Has("{kind: topic, name: a}, {kind: topic, name: " + name + "}");
    state_.topics[name] = use;
    EXPECT_SAYS(Apply("{kind: topic, name: a}", {"topic"}), "--prune spares topic " + name);
    EXPECT_EQ(Methods(), "");
    EXPECT_SAYS(Apply("{kind: topic, name: a}", {"topic:" + name}), "- topic " + name);
  }
  Has("{kind: topic, name: a}, {kind: topic, name: b1},"
      "{kind: acl, name: u, allow: {operations: read, resources: 'topic:a'}}");
  options_.keep = {*ParseSelector("topic:b*")};
  state_.mirrored_acls = {state_.objects.at({Kind::kAcl, "User:u"}).acls.begin()->second};
  EXPECT_EQ(Apply("{kind: topic, name: a}", {"topic", "acl"}), "");
  state_.mirrored_acls.clear();
  state_.topics["a"].origin_mirror = "deleted";
  EXPECT_SAYS(Apply("{kind: acl, name: v}", {"acl"}), "spares acl User:u, because it has rights");
}

TEST_F(Planning, RefusesFilesThatAreForAnotherCluster) {
  state_.cluster_id = "staging";
  EXPECT_SAYS(Apply("{kind: cluster, id: live}"), "are for cluster live, and this is staging");
  EXPECT_EQ(Apply("{kind: cluster, id: staging}"), "");
}

TEST_F(Planning, TakesTheClustersIdForNoListOfSettings) {
  Has("{kind: cluster, config: {retention.ms: -1}}");
  state_.cluster_id = "live";
  options_.prunes_settings = true;
  EXPECT_EQ(Apply("{kind: cluster, id: live}"), "");
}

TEST_F(Planning, DoesNotLockTheCallerOut) {
  const std::string right =
      "{kind: acl, name: 'Role:ops', allow: {operations: alter, resources: cluster}},";
  const std::string other = "{kind: acl, name: bob, allow: {operations: all, resources: cluster}},";
  const std::string denial = "{kind: acl, name: '*', deny: {operations: all, resources: cluster}}";
  Has(right + "{kind: role, name: ops, members: ci}, {kind: user, name: ci}");
  state_.caller = {"User:ci", true, "",
                   state_.objects.at({Kind::kAcl, "Role:ops"}).acls.begin()->second};
  EXPECT_SAYS(Apply(other, {"acl"}), "would lock you out");
  EXPECT_SAYS(Apply(denial), "would lock you out");
  EXPECT_SAYS(Apply("{kind: role, name: ops, members: bob}", {"role"}), "would lock you out");
  EXPECT_SAYS(Apply("{kind: role, name: new}", {"role"}), "would lock you out");
  EXPECT_SAYS(Apply(other, {"user:ci"}), "as whom you are logged in");
  EXPECT_SAYS(
      Apply(other + "{kind: acl, name: ci, allow: {operations: all, resources: cluster}}", {"acl"}),
      "- acl Role:ops");
  state_.caller.host = "10.1.2.3";
  state_.caller.groups = {"Group:staff"};
  for (const std::string rule : {"'*', deny: {hosts: 10.0.0.0/8,", "'Group:staff', deny: {"}) {
    EXPECT_SAYS(Apply("{kind: acl, name: " + rule + " operations: all, resources: cluster}}"),
                "would lock you out");
  }
  state_.caller.deciding_rule.reset();
  EXPECT_SAYS(Apply("{kind: acl, name: ci, allow: {operations: all, resources: cluster}}"),
              "would lock you out");
  state_.caller = {"User:ci", true, "User:ci"};
  EXPECT_SAYS(Apply(denial), "+ deny: all on cluster");
}

std::string RandomRights(std::mt19937& random) {
  std::string list;
  for (const std::string role : {"x", "y", "z"}) {
    list += "{kind: role, name: " + role + (random() % 2 == 0 ? ", members: u}," : "},");
  }
  for (const std::string principal : {"u", "*", "Role:x", "Role:y", "Role:z"}) {
    list += "{kind: acl, name: '" + principal + "'";
    for (const std::string permission : {"allow", "deny"}) {
      if (random() % 2 == 0) continue;
      list +=
          ", " + permission + ": {operations: read, resources: 'topic:" + "ab"[random() % 2] + "'}";
    }
    list += "},";
  }
  return list;
}

bool MayRead(const security::State& access) {
  security::Authorizer authorizer({});
  authorizer.Update(access);
  const security::Identity user{.principal = "User:u"};
  return authorizer.Decide({user, "", security::Operation::kRead, security::Resource::Topic("a")})
      .is_allowed();
}

TEST_F(Planning, NeverAllowsMoreThanBeforeOrAfter) {
  int checked = 0;
  for (unsigned seed = 0; seed < 1500; ++seed) {
    std::mt19937 random(seed);
    Has(RandomRights(random));
    const std::string files = RandomRights(random);
    const Objects wanted = ObjectsIn(files);
    security::State access = AccessOf(state_);
    if (MayRead(access) || MayRead(AccessOf({.objects = wanted}))) continue;
    Apply(files, {"acl", "role"});
    if (!plan_.mistakes.empty()) continue;
    ++checked;
    for (const Change& change : plan_.changes) {
      ApplyToAccess(wanted, state_, change, access);
      ASSERT_FALSE(MayRead(access)) << "seed " << seed << ", after " << HeadingOf(change);
    }
  }
  EXPECT_GT(checked, 700);
}

TEST_F(Planning, RunsNoRouteUnderTheRightsOfTheOtherState) {
  const std::string topics = "{kind: topic, name: a}, {kind: topic, name: b},";
  const std::string route = "{kind: route, source: a, rules: {target: b, pattern: {}}, name: ";
  const std::string acl = "{kind: acl, allow: {operations: read, resources: 'topic:b'}, name: ";
  Has(topics + route + "old}," + acl + "eve}");
  Apply(topics + route + "new}," + acl + "ann}", {"acl", "route"});
  EXPECT_EQ(Methods(), "DeleteAcls CreateRoute DeleteRoute CreateAcls ");
}

TEST_F(Planning, ReadsASecretOnlyWhereItMustBeSent) {
  const std::string mirror =
      "{kind: mirror, name: m, source-mechanism: plain, source-user: u, source: ";
  Has("{kind: user, name: old}," + mirror + "'a:1'}");
  EXPECT_EQ(Apply("{kind: user, name: old, password-env: UNSET}"), "");
  EXPECT_EQ(Apply(mirror + "'a:1', throttle: 1MB, source-password-env: UNSET}"),
            "~ mirror m\n    + throttle: 1MB\n");
  EXPECT_SAYS(Apply(mirror + "'b:1', source-password-env: SET}"), "+ source-password: (secret)");
  EXPECT_FALSE(JsonOfChanges(plan_.changes).dump().contains("hidden"));
  const auto& update =
      dynamic_cast<const admin::UpdateMirrorRequest&>(*plan_.changes.at(0).call.request);
  EXPECT_EQ(update.secrets().password(), "hidden");
  EXPECT_SAYS(Apply("{kind: user, name: new}"), "add password-file: FILE or password-env:");
  EXPECT_SAYS(Apply("{kind: user, name: new,\npassword-env: UNSET}"), "f:2: the password of user");
  EXPECT_EQ(plan_.mistakes.size(), 1U);
  options_.mode = Mode::kDryRun;
  EXPECT_SAYS(Apply("{kind: user, name: new, password-env: UNSET}"), "+ user new");
  options_.mode = Mode::kCheck;
  EXPECT_SAYS(Apply("{kind: user, name: new}"), "+ user new");
}

TEST_F(Planning, ReportsOrdinarySlips) {
  EXPECT_SAYS(Apply("{kind: acl, name: 'Role:typo', deny: {operations: all, resources: cluster}}"),
              "apply to nobody");
  const std::string route = "kind: route\nname: r\nsource: a\nrules: {target: b, pattern: ";
  for (const auto& [text, words] : std::vector<std::pair<std::string, std::string>>{
           {"kind: role\nname: r\nmembers:\n- alice\n  bob", "f:5: this line continues"},
           {"# \u00E9\u00E9\nkind: role\nname: r\nmembers:\n- Group:Data Science", "none"},
           {route + R"('{"value": {"a": [1], "a": [2]}}'})", "the name 'a' twice"},
           {route + R"('{"value": {"a": [1]}, "headers": {"a": [2]}}'})", "none"}}) {
    Manifest manifest;
    ParseInto(manifest, "f", text, {});
    EXPECT_SAYS(manifest.mistakes.empty() ? "none" : manifest.mistakes[0].ToString(), words);
  }
}

TEST(PlaceOfRefusal, IsTheLineOfTheKeyThatTheClusterNamesFirst) {
  const Change change{.place = {"f", 1},
                      .differences = {{.key = "rule 1", .line = 2},
                                      {.key = "rule 12", .line = 3},
                                      {.key = "retention.ms", .line = 4},
                                      {.key = "local.retention.ms", .line = 5},
                                      {.key = "replicas", .line = 6}}};
  EXPECT_EQ(PlaceOfRefusal(change, "", "rule 12: at $.a").line, 3);
  EXPECT_EQ(PlaceOfRefusal(change, "", "local.retention.ms is above retention.ms").line, 5);
  EXPECT_EQ(PlaceOfRefusal(change, "INVALID_REPLICATION_FACTOR", "too few nodes").line, 6);
  EXPECT_EQ(PlaceOfRefusal(change, "", "denied").line, 1);
}

TEST_F(Planning, SparesTheRightsOfARouteAndTheDenialsThatLimitThem) {
  Has(R"({kind: route, name: r, source: a, owner: u, rules: {target: b, pattern: {}}},
         {kind: role, name: team, members: [u, bob]},
         {kind: acl, name: 'Role:team', allow: {operations: all, resources: 'topic:*'}},
         {kind: acl, name: bob, deny: {operations: read, resources: 'topic:x'}})");
  const std::string said = Apply("{kind: acl, name: v}", {"acl"});
  EXPECT_SAYS(said, "spares acl Role:team, because a route runs");
  EXPECT_SAYS(said, "spares acl User:bob, because its DENY");
  EXPECT_EQ(Methods(), "");
}

TEST_F(Planning, JoinsARoleOnlyWhenTheRouteThatItWouldEmpowerIsGone) {
  Has(R"({kind: route, name: r, source: a, owner: u, rules: {target: b, pattern: {}}},
         {kind: role, name: team},
         {kind: acl, name: 'Role:team', allow: {operations: read, resources: 'topic:a'}})");
  Apply("{kind: role, name: team, members: [u]}", {"route:r"});
  ASSERT_EQ(plan_.changes.size(), 2U);
  EXPECT_EQ(plan_.changes.front().id.kind, Kind::kRoute);
}

TEST_F(Planning, CreatesAUserOnlyWhenItsRoleHasLostItsOldRights) {
  Has(R"({kind: role, name: team, members: [u]},
         {kind: acl, name: 'Role:team', allow: {operations: read, resources: 'topic:a'}})");
  Apply("{kind: user, name: u, password-env: SET}", {"acl:Role:team"});
  ASSERT_EQ(plan_.changes.size(), 2U);
  EXPECT_EQ(plan_.changes.front().id.kind, Kind::kAcl);
}

TEST_F(Planning, SparesTheRolesAndDenialsThatMirroredAclsRelyOn) {
  Has(R"({kind: role, name: team, members: [u]},
         {kind: acl, name: 'Role:team', allow: {operations: read, resources: 'topic:a'}},
         {kind: acl, name: u, deny: {operations: read, resources: 'topic:a'}})");
  state_.mirrored_acls = {state_.objects.at({Kind::kAcl, "Role:team"}).acls.begin()->second};
  EXPECT_SAYS(Apply("{kind: acl, name: v}", {"acl", "role"}), "spares role team");
  EXPECT_EQ(Methods(), "");
}

TEST_F(Planning, PrunesMirroredMembersAndQuotasOnlyByName) {
  Has("{kind: role, name: team, members: [u, v]}, {kind: quota, name: 'user:v', limits: "
      "{producer_byte_rate: 9}}");
  state_.mirrored_entries = {{{Kind::kRole, "team"}, "User:v"},
                             {{Kind::kQuota, "user:v"}, "producer_byte_rate"}};
  const std::string files = "{kind: role, name: team, members: [u]}, {kind: quota, name: 'user:w'}";
  EXPECT_EQ(Apply(files, {"role", "quota"}), "");
  EXPECT_SAYS(Apply(files, {"role:team"}), "- member: User:v");
  EXPECT_SAYS(Apply(files, {"quota:user:v"}), "producer_byte_rate");
}

TEST_F(Planning, ResetsTheSettingsOfACopyOnlyByName) {
  Has("{kind: topic, name: a, config: {retention.ms: 30d}}");
  state_.topics.at("a").origin_mirror = "m";
  EXPECT_SAYS(Apply("{kind: topic, name: a}", {"topic"}), "--prune topic:a resets");
  EXPECT_EQ(Methods(), "");
  EXPECT_SAYS(Apply("{kind: topic, name: a}", {"topic:a"}), "- retention.ms");
}

TEST_F(Planning, SparesTheRightsOfNewRoutesAndOfDeadLetters) {
  Has("{kind: user, name: bob}, {kind: user, name: ci}, {kind: topic, name: a}, {kind: topic, "
      "name: dead},"
      "{kind: acl, name: jobs, allow: {operations: write, resources: 'topic:dead'}}");
  state_.topics["dead"].gets_dead_letters = true;
  const std::string text = Apply(
      "{kind: user, name: ci},"
      "{kind: route, name: r, source: a, owner: bob, rules: [{target: dead, pattern: {}}]}",
      {"user", "acl"});
  EXPECT_SAYS(text, "spares user bob");
  EXPECT_SAYS(text, "a route or a queue may need");
}

TEST_F(Planning, GivesANewPasswordNoRoleThatItsUserLeaves) {
  const std::string rights =
      "{kind: acl, name: 'Role:hr', allow: {operations: all, resources: 'topic:pay'}},";
  Has(rights + "{kind: user, name: bob}, {kind: role, name: hr, members: [bob, eve]}");
  options_.updates_secrets = true;
  Apply(rights + "{kind: user, name: bob, password-env: SET}, {kind: role, name: hr, members: eve}",
        {"role"});
  EXPECT_TRUE(plan_.mistakes.empty());
  EXPECT_EQ(Methods(), "UpdateRole SetPassword ");
}

TEST_F(Planning, RefusesAPlanThatHasNoSafeOrder) {
  const std::string rights =
      "{kind: acl, name: 'Role:hr', deny: {operations: write, resources: 'topic:a'},"
      " allow: {operations: all, resources: 'topic:pay'}},";
  Has(rights + "{kind: user, name: bob}, {kind: role, name: hr, members: [bob, eve]}");
  options_.updates_secrets = true;
  EXPECT_SAYS(
      Apply(rights +
                "{kind: user, name: bob, password-env: SET}, {kind: role, name: hr, members: eve}",
            {"role"}),
      "User:bob would have more rights on pay");
}

TEST_F(Planning, FeedsNoRouteThatIsAboutToGo) {
  const std::string topics =
      "{kind: topic, name: a}, {kind: topic, name: b}, {kind: topic, name: c},";
  const std::string out = "{kind: route, source: b, rules: {target: c, pattern: {}}, name: ";
  const std::string in = "{kind: route, source: a, rules: {target: b, pattern: {}}, name: in},";
  Has(topics + out + "old}");
  Apply(topics + in, {"route"});
  EXPECT_EQ(Methods(), "DeleteRoute CreateRoute ");
  EXPECT_SAYS(Apply(topics + in + out + "new}", {"route"}), "could let route old copy more");
}

TEST_F(Planning, WarnsWhereAMirrorClaimsATopicToo) {
  EXPECT_SAYS(Apply("{kind: topic, name: a}, {kind: mirror, name: m, source: 'east:9092'}"),
              "mirror m will not copy");
  Has("{kind: topic, name: a}");
  state_.topics["a"].is_mirrored = true;
  EXPECT_SAYS(Apply("{kind: topic, name: a, config: {segment.ms: 1h}}"),
              "sets segment.ms to the source's value");
}

}  // namespace
}  // namespace weir::cli::manifest
