// SPDX-License-Identifier: Apache-2.0
// The registry's rules, from a client's schema to the stored records and back.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "storage/features/schemas/core/annotations.h"
#include "storage/features/schemas/core/candidate.h"
#include "storage/features/schemas/core/decide.h"
#include "storage/features/schemas/core/digests.h"
#include "storage/features/schemas/core/listings.h"
#include "storage/features/schemas/core/log_format.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Result = node::v1::SchemaResult;

template <class Message>
Message FromText(const std::string& text) {
  Message message;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &message)) << text;
  return message;
}

v1::Schema Avro(const std::string& fields, const std::string& name = "Order") {
  v1::Schema schema;
  schema.set_text(R"({"type": "record", "name": ")" + name + R"(", "fields": [)" + fields + "]}");
  return schema;
}

// A field with a default, so that any set of them is compatible with any other.
std::string Field(const std::string& name, const std::string& type = "int") {
  return R"({"name": ")" + name + R"(", "type": ["null", ")" + type + R"("], "default": null})";
}

v1::Schema Referencing(const std::string& name, const std::string& subject, int32_t version = 1) {
  v1::Schema schema = Avro(Field("part", name), "Of" + name);
  v1::SchemaReference& reference = *schema.add_references();
  reference.set_name(name);
  reference.set_subject(subject);
  reference.set_version(version);
  return schema;
}

Code CodeOf(const Result& result) { return static_cast<Code>(result.error_code()); }

class RegistryCore : public testing::Test {
 protected:
  Result Run(const Outcome<Command>& command) {
    Result rejected;
    if (!command) {
      rejected.set_error_code(static_cast<int32_t>(command.error().code));
      rejected.set_error_message(command.error().message);
      return rejected;
    }
    const Decision decision = Decide(*command, limits_, {1'000}, state_);
    log_.insert(log_.end(), decision.records.begin(), decision.records.end());
    return decision.result;
  }

  Outcome<Command> Registration(const std::string& subject, const v1::Schema& schema,
                                TextForm form = TextForm::kPrinted) {
    const Outcome<Candidate> candidate = Prepare(state_, parsed_, subject, schema, form);
    if (!candidate) return std::unexpected(candidate.error());
    Command command;
    command.mutable_registration()->set_subject(subject);
    *command.mutable_registration()->mutable_schema() = candidate->stored;
    command.mutable_registration()->set_is_annotated(candidate->is_annotated);
    command.mutable_registration()->set_basis(BasisOf(state_, subject, candidate->stored.schema()));
    return command;
  }
  Result Register(const std::string& subject, const v1::Schema& schema) {
    return Run(Registration(subject, schema));
  }
  Result Import(const std::string& subject, const v1::Schema& schema, int32_t id, int32_t version) {
    Outcome<Command> command = Registration(subject, schema, TextForm::kVerbatim);
    command.value().mutable_registration()->set_id(id);
    command->mutable_registration()->set_version(version);
    return Run(command);
  }
  Result Delete(const std::string& subject, int32_t version, bool is_permanent = false) {
    return Run(PlanDeletion(state_, subject, version, is_permanent));
  }
  Result Destroy(const std::string& subject) {
    Delete(subject, 0);
    return Delete(subject, 0, /*is_permanent=*/true);
  }
  Code Update(const std::string& text) {
    return CodeOf(Run(PlanUpdate(FromText<v1::UpdateSchemaSettingsRequest>(text))));
  }

  // The versions that `schema` conflicts with.
  std::vector<int32_t> Conflicts(const std::string& subject, const v1::Schema& schema) {
    const Candidate candidate = Prepare(state_, parsed_, subject, schema, {}).value();
    std::vector<int32_t> versions;
    for (const FoundVersion& each : VersionsToCompare(state_, subject, candidate)) {
      const auto found =
          Compare(state_, parsed_, EffectiveSettings(state_, subject), candidate, each);
      if (!found.empty()) versions.push_back(found.front().version());
    }
    return versions;
  }

  // As "subject/version", through all pages of one item each.
  std::vector<std::string> List(const std::string& text) {
    auto request = FromText<v1::ListSchemaVersionsRequest>(text + " page_size: 1");
    std::vector<std::string> listed;
    for (bool has_more = true; has_more; has_more = !request.page_token().empty()) {
      const auto page = ListVersions(state_, request).value();
      for (const auto& each : page.versions()) {
        listed.push_back(each.subject() + "/" + std::to_string(each.version()));
      }
      request.set_page_token(page.next_page_token());
    }
    return listed;
  }

  State state_;
  ParsedSchemas parsed_{1 << 20};
  DecisionLimits limits_{.bytes_max = SIZE_MAX};
  std::vector<Record> log_;
};

TEST_F(RegistryCore, GivesOneIdToASchemaInEverySpellingAndSubject) {
  v1::Schema other_spelling;
  other_spelling.set_text(R"({"fields":[],"name":"Order","type":"record"})");
  EXPECT_EQ(Register("a", Avro("")).id(), 1);
  EXPECT_FALSE(Register("a", other_spelling).is_new());
  EXPECT_EQ(Register("b", Avro(Field("x"))).id(), 2);
  const Result shared = Register("b", other_spelling);
  EXPECT_EQ(shared.id(), 1);
  EXPECT_EQ(shared.version(), 2);
}

TEST_F(RegistryCore, GivesEachContextItsOwnIds) {
  Register("a", Avro(""));
  EXPECT_EQ(Register(":.test:b", Avro(Field("x"))).id(), 1);
  EXPECT_EQ(FindSchema(state_, 1, ""), SchemaKey("", 1));
  EXPECT_EQ(FindSchema(state_, 1, "b"), SchemaKey(".test", 1));
  EXPECT_EQ(FindSchema(state_, 1, ":.:b"), SchemaKey("", 1));
  EXPECT_EQ(FindSchema(state_, 1, ":.other:"), std::nullopt);
}

TEST_F(RegistryCore, KeepsASoftDeletedSchemaReadableAndCountsItsVersion) {
  Register("a", Avro(""));
  EXPECT_EQ(CodeOf(Delete("a", 1, /*is_permanent=*/true)), Code::kVersionNotSoftDeleted);
  EXPECT_EQ(CodeOf(Delete("a", kLatest)), Code::kNone);
  EXPECT_EQ(CodeOf(Delete("a", 1)), Code::kVersionSoftDeleted);
  EXPECT_EQ(CodeOf(Delete("a", 0)), Code::kSubjectSoftDeleted);
  EXPECT_EQ(FindVersion(state_, "a", 1, Deleted::kHidden).error().code, Code::kSubjectNotFound);
  EXPECT_TRUE(FindSchema(state_, 1, ""));
  const Result again = Register("a", Avro(""));
  EXPECT_EQ(again.id(), 1);
  EXPECT_EQ(again.version(), 2);
}

TEST_F(RegistryCore, DestroysASchemaWithItsLastVersionAndNeverReusesItsId) {
  Register("a", Avro(""));
  Register("b", Avro(""));
  Update("subject: 'b' settings { compatibility: COMPATIBILITY_NONE }");
  EXPECT_THAT(Destroy("a").destroyed_ids(), IsEmpty());
  EXPECT_THAT(Destroy("b").destroyed_ids(), ElementsAre(1));
  EXPECT_TRUE(state_.settings.empty());
  EXPECT_EQ(Register("a", Avro("")).id(), 2);
}

TEST_F(RegistryCore, ChoosesNoIdOrVersionWhileAMirrorCopiesSchemas) {
  Register("a", Avro(""));
  limits_.mirror = "move";
  EXPECT_EQ(Register("a", Avro("")).id(), 1);
  EXPECT_THAT(Register("b", Avro("")).error_message(), HasSubstr("the mirror 'move' copies"));
  for (const std::string scope : {"", "b", ":.own:"}) {
    Update("subject: '" + scope + "' settings { mode: MODE_READWRITE }");
  }
  EXPECT_EQ(CodeOf(Register("b", Avro("", "B"))), Code::kNotPermitted);
  EXPECT_EQ(CodeOf(Register(":.other:b", Avro("", "B"))), Code::kNotPermitted);
  EXPECT_EQ(Register(":.own:b", Avro("", "B")).id(), 1);
  Update("settings { mode: MODE_IMPORT } force: true");
  EXPECT_EQ(Import("c", Avro("", "C"), 7, 1).id(), 7);
}

TEST_F(RegistryCore, RepeatsADeletionWithoutTouchingANewerVersion) {
  Register("a", Avro(""));
  Delete("a", 0);
  const Outcome<Command> destruction = PlanDeletion(state_, "a", 0, /*is_permanent=*/true);
  Run(destruction);
  Register("a", Avro(Field("x")));
  Delete("a", 0);
  EXPECT_EQ(CodeOf(Run(destruction)), Code::kNone);
  EXPECT_THAT(List("subject: 'a' deleted: DELETED_SCHEMAS_ONLY"), ElementsAre("a/1"));
}

TEST_F(RegistryCore, KeepsWhatAReadableSchemaReferences) {
  Register("part", Avro("", "Part"));
  EXPECT_THAT(Register("a", Referencing("Part", "part", 2)).error_message(),
              HasSubstr("Version 2 of 'part' not found"));
  ASSERT_TRUE(Register("a", Referencing("Part", "part", kLatest)).is_new());
  EXPECT_THAT(List("referencing { subject: 'part' version: 1 }"), ElementsAre("a/1"));
  EXPECT_EQ(CodeOf(Delete("part", 0)), Code::kStillReferenced);
  Delete("a", 0);
  EXPECT_EQ(CodeOf(Destroy("part")), Code::kStillReferenced);
  EXPECT_TRUE(ParsedSchemas(1).Get(state_, {"", 2}));
  Destroy("a");
  EXPECT_THAT(Destroy("part").destroyed_ids(), ElementsAre(1));
}

TEST_F(RegistryCore, BoundsTheDepthOfReferences) {
  std::string name = "N";
  Result result = Register(name, Avro("", name));
  int depth = 0;
  for (; result.is_new(); ++depth, name = "Of" + name) {
    result = Register("Of" + name, Referencing(name, name));
  }
  EXPECT_EQ(depth, 51);
  EXPECT_THAT(result.error_message(), HasSubstr("50 levels deep"));
}

TEST_F(RegistryCore, AsksForANewCheckAfterAnythingThatItDependedOnHasChanged) {
  Register("part", Avro("", "Part"));
  Outcome<Command> command = Registration("a", Referencing("Part", "part"));
  Register("a", Avro(""));
  EXPECT_TRUE(Run(command).is_outdated());
  command = Registration("a", Referencing("Part", "part"));
  Update("settings { compatibility: COMPATIBILITY_FULL }");
  EXPECT_TRUE(Run(command).is_outdated());
  command = Registration("a", Referencing("Part", "part"));
  Delete("part", 0);
  EXPECT_TRUE(Run(command).is_outdated());
}

TEST_F(RegistryCore, ComparesWithTheVersionsAndInTheDirectionsOfTheLevel) {
  const std::string required = R"({"name": "x", "type": "int"})";
  Register("a", Avro(""));
  Register("a", Avro(required));
  const v1::Schema needs_x = Avro(required + "," + Field("y"));
  const v1::Schema lacks_x = Avro(Field("y"));
  const std::map<std::string, std::pair<std::vector<int32_t>, std::vector<int32_t>>> expected = {
      {"NONE", {{}, {}}},
      {"BACKWARD", {{}, {}}},
      {"BACKWARD_TRANSITIVE", {{1}, {}}},
      {"FORWARD", {{}, {2}}},
      {"FORWARD_TRANSITIVE", {{}, {2}}},
      {"FULL", {{}, {2}}},
      {"FULL_TRANSITIVE", {{1}, {2}}}};
  for (const auto& [level, conflicts] : expected) {
    Update("subject: 'a' settings { compatibility: COMPATIBILITY_" + level + " }");
    EXPECT_EQ(Conflicts("a", needs_x), conflicts.first) << level;
    EXPECT_EQ(Conflicts("a", lacks_x), conflicts.second) << level;
  }
  Update("subject: 'a' settings { compatibility: COMPATIBILITY_FULL_TRANSITIVE }");
  EXPECT_THAT(Conflicts("a", FromText<v1::Schema>("type: TYPE_JSON text: '{}'")),
              ElementsAre(2, 1));
}

TEST_F(RegistryCore, ComparesOnlyWithinACompatibilityGroup) {
  Update("settings { compatibility_group: 'major' }");
  v1::Schema schema = Avro("");
  schema.set_metadata(R"({"properties": {"major": "1"}})");
  Register("a", schema);
  schema = Avro(R"({"name": "x", "type": "int"})");
  EXPECT_THAT(Conflicts("a", schema), ElementsAre(1));
  schema.set_metadata(R"({"properties": {"major": "2"}})");
  EXPECT_THAT(Conflicts("a", schema), IsEmpty());
}

TEST_F(RegistryCore, MergesAndInheritsAnnotations) {
  Update(R"(settings { default_metadata: '{"properties": {"team": "any", "tier": "2"}}'
                       override_rule_set: '{"domainRules": [{"name": "a", "kind": "new"}]}' })");
  v1::Schema schema = Avro("");
  schema.set_metadata(R"({"tags": null, "properties": {"team": "shop"}, "sensitive": []})");
  schema.set_rule_set(R"({"domainRules": [{"name": "a", "kind": "old"}, {"name": "b"}]})");
  Register("a", schema);
  EXPECT_FALSE(Register("a", Avro("")).is_new());
  const v1::Schema second = StoredAt(state_, {"", Register("a", Avro(Field("x"))).id()}).schema();
  EXPECT_EQ(second.metadata(), R"({"properties":{"team":"shop","tier":"2"}})");
  EXPECT_EQ(second.rule_set(), R"({"domainRules":[{"name":"b"},{"kind":"new","name":"a"}]})");

  const Result third = Register("a", FromText<v1::Schema>(R"(metadata: '{"sensitive": ["x"]}')"));
  EXPECT_EQ(third.version(), 3);
  EXPECT_EQ(StoredAt(state_, {"", third.id()}).schema().text(), second.text());
  EXPECT_EQ(CanonicalAnnotation(Annotation::kRuleSet, R"({"domainRules": [1]})").error().code,
            Code::kInvalidRuleSet);
}

TEST_F(RegistryCore, ImportsIdsVersionsAndTextsAsTheyAre) {
  Register("a", Avro(""));
  EXPECT_EQ(CodeOf(Import("b", Avro(Field("x")), 70, 5)), Code::kNotPermitted);
  EXPECT_EQ(Update("settings { mode: MODE_IMPORT }"), Code::kNotPermitted);
  EXPECT_EQ(Update("subject: 'b' settings { mode: MODE_IMPORT }"), Code::kNone);
  EXPECT_TRUE(Import("b", Avro(Field("x")), 70, 5).is_new());
  EXPECT_EQ(StoredAt(state_, {"", 70}).schema().text(), Avro(Field("x")).text());
  EXPECT_EQ(Import("b", Avro(Field("x")), 70, 5).version(), 5);
  EXPECT_THAT(Import("b", Avro(Field("y")), 1, 6).error_message(), HasSubstr("another schema"));
  EXPECT_THAT(Import("b", Avro(Field("y")), 71, 5).error_message(), HasSubstr("exists already"));
  EXPECT_THAT(Register("b", Avro(Field("y"))).error_message(), HasSubstr("give the schema's id"));
  EXPECT_TRUE(Import("b", Avro(Field("z")), 9, 2).is_new());
  EXPECT_GT(Register("a", Avro(Field("y"))).id(), 1'000'070);
}

TEST_F(RegistryCore, AllowsOnlyTheModeToChangeWhileItIsReadOnly) {
  Register("a", Avro(""));
  Update("subject: 'open' settings { mode: MODE_READWRITE }");
  Update("settings { mode: MODE_READONLY }");
  EXPECT_EQ(Register("a", Avro("")).id(), 1);
  EXPECT_EQ(CodeOf(Register("a", Avro(Field("x")))), Code::kNotPermitted);
  EXPECT_EQ(CodeOf(Delete("a", 0)), Code::kNotPermitted);
  EXPECT_EQ(Update("settings { normalize: true }"), Code::kNotPermitted);
  EXPECT_TRUE(Register("open", Avro("")).is_new());
  Update("settings { mode: MODE_READONLY_OVERRIDE }");
  EXPECT_EQ(CodeOf(Register("open", Avro(Field("x")))), Code::kNotPermitted);
  EXPECT_EQ(Update("reset: 'mode'"), Code::kNone);
  EXPECT_TRUE(Register("a", Avro(Field("x"))).is_new());
}

TEST_F(RegistryCore, RejectsGrowthBeyondItsMemoryButStillDeletes) {
  Register("a", Avro(""));
  Register("b", Avro(Field("x")));
  limits_.bytes_max = state_.bytes / 4;
  EXPECT_THAT(Register("c", Avro("")).error_message(), HasSubstr("--schema_registry_memory_mib"));
  EXPECT_THAT(List("prefix: ''"), ElementsAre("a/1", "b/1"));
  EXPECT_THAT(Destroy("a").destroyed_ids(), ElementsAre(1));
}

TEST_F(RegistryCore, ListsByPrefixContextAndSchema) {
  for (const char* subject : {"ab", "b", ":.x:ac"}) Register(subject, Avro(""));
  Register("ab", Avro(Field("x")));
  Register("ab", Avro(Field("y")));
  Delete("ab", 3);
  EXPECT_THAT(List(""), ElementsAre(":.x:ac/1", "ab/1", "ab/2", "b/1"));
  EXPECT_THAT(List("prefix: 'a' latest_only: true"), ElementsAre("ab/2"));
  EXPECT_THAT(List("prefix: ':*:a' latest_only: true"), ElementsAre(":.x:ac/1", "ab/2"));
  EXPECT_THAT(List("prefix: ':.:' deleted: DELETED_SCHEMAS_ONLY"), ElementsAre("ab/3"));
  EXPECT_THAT(List("prefix: ':.x:'"), ElementsAre(":.x:ac/1"));
  EXPECT_THAT(List("schema { id: 1 }"), ElementsAre("ab/1", "b/1"));
}

TEST(Subject, HasOneSpellingAndNoControlCharacters) {
  EXPECT_EQ(CheckSubject(":.:a:b").value(), "a:b");
  EXPECT_EQ(CheckScope(":.test").value(), ":.test:");
  EXPECT_EQ(TopicOf(":.test:orders-key"), "orders");
  EXPECT_EQ(TopicOf("-value"), std::nullopt);
  for (const std::string& bad : std::vector<std::string>{"", ":.test:", "*", "a\nb", "\xff",
                                                         ":.::.x:a", std::string(1025, 'a')}) {
    EXPECT_EQ(CheckSubject(bad).error().code, Code::kInvalidSubject) << bad;
  }
}

// The last record of each key, in the log's order, and without tombstones.
std::vector<Record> Compacted(const std::vector<Record>& log) {
  std::set<std::string> seen;
  std::vector<Record> kept;
  for (auto at = log.rbegin(); at != log.rend(); ++at) {
    if (seen.insert(at->key().SerializeAsString()).second && at->has_value()) kept.push_back(*at);
  }
  return {kept.rbegin(), kept.rend()};
}

TEST_F(RegistryCore, IsTheSameAfterCompactionAndNeverGivesAnIdTwice) {
  std::mt19937 random(7);  // NOLINT: the seed is fixed so that a failure repeats.
  std::map<int32_t, std::string> fingerprints;
  for (int step = 0; step < 600; ++step) {
    const std::string subject = "s" + std::to_string(random() % 4);
    const auto version = static_cast<int32_t>(random() % 4);
    const auto action = random() % 5;
    if (action == 0) Delete(subject, version, random() % 2 == 0);
    if (action == 1 && version < 2) Destroy(subject);
    if (action == 2) Register(subject, Referencing("Order", "s0", version));
    if (action > 2) Register(subject, Avro(Field("f" + std::to_string(random() % 9))));
    for (const auto& [key, stored] : state_.schemas) {
      ASSERT_EQ(fingerprints.emplace(key.id, stored->fingerprint()).first->second,
                stored->fingerprint());
    }
    if (step % 20 != 19) continue;
    const State read = Advanced({}, BatchOf(Compacted(log_), {})).value().state;
    Snapshot loaded;
    loaded.state.defers_digests = true;
    loaded = Advanced(loaded, BatchOf(log_, {})).value();
    IndexDigests(loaded.state);
    EXPECT_TRUE(loaded.state.by_fingerprint == state_.by_fingerprint);
    EXPECT_TRUE(loaded.state.by_guid == state_.by_guid);
    ASSERT_TRUE(read.uses == state_.uses && read.referrers == state_.referrers &&
                read.by_guid == state_.by_guid && read.next_ids == state_.next_ids);
    ASSERT_EQ(read.bytes, state_.bytes);
    for (const auto& [key, stored] : read.schemas) ASSERT_TRUE(ParsedSchemas(1).Get(read, key));
    state_ = read;
  }
  EXPECT_GT(fingerprints.size(), state_.schemas.size() + 5);
}

TEST_F(RegistryCore, StopsAtARecordThatItCannotRead) {
  Record mismatched = MarkerRecord();
  mismatched.mutable_value()->set_next_id(1);
  EXPECT_THAT(Advanced({}, BatchOf({&mismatched, 1}, {})).error().message, HasSubstr("offset 0"));
}

TEST_F(RegistryCore, KeepsTheSchemasThatWereParsedLast) {
  for (const char* name : {"a", "b", "c"}) Register(name, Avro(Field(name)));
  ParsedSchemas owner(2 * parsed_.Get(state_, {"", 1}).value()->memory_bytes());
  for (const int32_t id : {1, 2, 3}) {
    const ParsedSchemas before = owner;
    ParsedSchemas job = before;
    ASSERT_TRUE(job.Get(state_, {"", id}));
    owner.Adopt(before, job);
  }
  EXPECT_FALSE(owner.Find(state_, {"", 1}));
  EXPECT_TRUE(owner.Find(state_, {"", 3}));
  Destroy("c");
  Update("subject: 'c' settings { mode: MODE_IMPORT }");
  Import("c", Avro("", "Other"), 3, 1);
  EXPECT_EQ(owner.Get(state_, {"", 3}).value()->RecordName({}), "Other");
}

TEST_F(RegistryCore, ChoosesIdsFarAboveAllForeignOnes) {
  limits_.has_foreign_records = true;
  const int32_t first = Register("a", Avro(Field("a"))).id();
  EXPECT_GT(first, 1'000'000);
  EXPECT_EQ(Register("b", Avro(Field("b"))).id(), first + 1);
  ASSERT_EQ(Update("source_max_id: 7000000"), Code::kNone);
  EXPECT_GT(Register(":.new:c", Avro(Field("c"))).id(), 8'000'000);
  ASSERT_EQ(Update("subject: ':.full:' source_max_id: 2147483647"), Code::kNone);
  EXPECT_EQ(CodeOf(Register(":.full:d", Avro(Field("d")))), Code::kNotPermitted);
  EXPECT_EQ(CodeOf(Register("d", Avro(Field("d")))), Code::kNone);
}

TEST_F(RegistryCore, LeavesMemoryForOtherSubjects) {
  limits_.bytes_max = 40'000;
  for (int i = 0; i < 50; ++i) Register("runaway", Avro(Field("f" + std::to_string(i))));
  EXPECT_EQ(CodeOf(Register("runaway", Avro(Field("g")))), Code::kTooLarge);
  EXPECT_EQ(Register("runaway", Avro(Field("f0"))).version(), 1);
  EXPECT_EQ(CodeOf(Register("other", Avro(Field("g")))), Code::kNone);
}

TEST_F(RegistryCore, SkipsIdsOnceInALogThatDoesNotSayWhetherItWasImported) {
  ASSERT_TRUE(Apply(NextIdRecord("", 2), state_));
  EXPECT_GT(Register("a", Avro("")).id(), 1'000'000);
}

}  // namespace
}  // namespace weir::registry
