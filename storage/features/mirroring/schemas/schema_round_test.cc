// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/schemas/schema_round.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "common/host/sleep.h"
#include "common/schema/import/source_documents.h"
#include "tests/sim/world.h"

namespace weir::mirror {
namespace {

using schema::SubjectVersion;
using testing::AllOf;
using testing::HasSubstr;

struct Stored {
  int32_t id = 0;
  bool is_deleted = false;
  std::vector<SubjectVersion> references = {};
  bool operator==(const Stored&) const = default;
};
using Versions = std::map<SubjectVersion, Stored>;

std::unexpected<Refusal> NotFound() { return Refuse(ErrorCode::kResourceNotFound, "not found"); }

std::string Member(const SubjectVersion& key) {
  return R"("subject":")" + key.subject + R"(","version":)" + std::to_string(key.version);
}

class FakeSource final : public schema::SourceRegistry {
 public:
  host::Task<Answer<std::string>> Get(std::string route) override {
    co_await host::Sleep(*host, latency);
    if (++requests == failing_request) co_return Refuse(ErrorCode::kNetworkException, "reset");
    if (garbage.contains(route)) co_return "<html>";
    // It ignores the offset, as some registries do.
    if (route.starts_with("subjects?")) route = schema::SubjectsRoute("", 0);
    const auto found = documents_.find(route);
    if (found == documents_.end()) co_return NotFound();
    co_return found->second.starts_with(',') ? "[" + found->second.substr(1) + "]" : found->second;
  }

  // A document that begins with a comma is a list.
  void Publish() {
    documents_ = {{schema::SubjectsRoute("", 0), ","}};
    std::map<std::string, int32_t> max_ids;
    std::string subjects;
    for (const auto& [key, stored] : versions) {
      const std::string context = schema::ContextOfSubject(key.subject);
      const std::string number = "," + std::to_string(key.version);
      max_ids[context] = std::max(max_ids[context], stored.id);
      documents_[schema::SubjectsRoute("", 0)] = subjects += ",\"" + key.subject + "\"";
      documents_[schema::VersionsRoute(key.subject, true)] += number;
      if (!stored.is_deleted) documents_[schema::VersionsRoute(key.subject, false)] += number;
      documents_[schema::UsesRoute(context, stored.id)] += ",{" + Member(key) + "}";
      std::string references;
      for (const SubjectVersion& each : stored.references) {
        references += (references.empty() ? "" : ",") + (R"({"name":"n",)" + Member(each) + "}");
      }
      documents_[schema::VersionRoute(key)] = "{" + Member(key) + R"(,"schema":"text","id":)" +
                                              std::to_string(stored.id) + R"(,"references":[)" +
                                              references + "]}";
    }
    for (const auto& [key, stored] : tells_max_id ? versions : Versions()) {
      const std::string context = schema::ContextOfSubject(key.subject);
      documents_[schema::MaxIdRoute(context, stored.id)] =
          R"({"maxId":)" + std::to_string(max_ids[context]) + "}";
    }
  }

  std::optional<host::Host> host;
  Versions versions;
  bool tells_max_id = true;
  std::set<std::string> garbage;
  Duration latency = std::chrono::milliseconds(1);
  int requests = 0;
  int failing_request = 0;

 private:
  std::map<std::string, std::string> documents_;
};

class FakeLocal final : public MirroredRegistry {
 public:
  host::Task<Answer<std::string>> AliasOf(std::string subject) override {
    co_return subject == aliased ? "other" : "";
  }
  host::Task<Answer<std::vector<admin::v1::SchemaVersion>>> VersionsOf(
      std::string subject) override {
    std::vector<admin::v1::SchemaVersion> listed;
    for (const auto& [key, stored] : versions) {
      if (key.subject != subject) continue;
      listed.emplace_back().set_version(key.version);
      listed.back().set_id(stored.id);
      listed.back().set_deleted(stored.is_deleted);
    }
    if (listed.empty()) co_return NotFound();
    co_return listed;
  }
  host::Task<Answer<void>> Register(admin::v1::RegisterSchemaRequest request) override {
    ++writes;
    Stored stored{request.id()};
    for (const auto& each : request.schema().references()) {
      stored.references.push_back(schema::ReferencedBy(request.subject(), each));
      EXPECT_TRUE(versions.contains(stored.references.back()));
    }
    if (request.replace()) versions.erase({request.subject(), request.version()});
    versions.emplace(SubjectVersion{request.subject(), request.version()}, stored);
    co_return Outcome();
  }
  host::Task<Answer<void>> ReserveIds(std::string context, int32_t max_id) override {
    reserved[context] = max_id;
    co_return Answer<void>();
  }

  bool IsOwnCopy(const admin::v1::SchemaVersion& /*version*/) const override {
    return has_only_copies;
  }

  host::Task<Answer<void>> SoftDelete(SubjectVersion key) override {
    ++writes;
    if (std::exchange(versions.at(key).is_deleted, true)) co_return NotFound();
    co_return Outcome();
  }

  Versions versions;
  std::string aliased;
  std::map<std::string, int32_t> reserved;
  bool has_only_copies = false;
  int writes = 0;
  // It takes effect, but its response is lost.
  int failing_write = 0;

 private:
  Answer<void> Outcome() const {
    if (writes == failing_write) return Refuse(ErrorCode::kRequestTimedOut, "lost");
    return {};
  }
};

class SchemaCopying : public testing::Test {
 protected:
  SchemaCopying() {
    world_.AddProcess("node").Start([this](host::Host host) {
      source_.host.emplace(host);
      return std::make_shared<int>();
    });
    world_.RunUntil([this] { return source_.host.has_value(); });
  }

  Answer<int32_t> Round() {
    source_.Publish();
    source_.requests = local_.writes = 0;
    SchemaRound copying(*source_.host, source_, local_, progress_);
    std::optional<Answer<int32_t>> result;
    source_.host->strand.Post([&] {
      host::Spawn<Answer<int32_t>>(copying.Run(), [&](Answer<int32_t> ended) { result = ended; });
    });
    EXPECT_TRUE(world_.RunUntil([&] { return result.has_value(); }, std::chrono::minutes(1)));
    return result.value_or(-1);
  }
  std::string Problem() {
    const Answer<int32_t> result = Round();
    return result ? "" : result.error().message;
  }
  // The subjects are s100, s101 and so on.
  void AddSubjects(int count, int32_t first_id = 1) {
    for (int i = 0; i < count; ++i) {
      source_.versions[{"s" + std::to_string(100 + i), 1}] = {first_id + i};
    }
  }
  void AddReferencesAndDeletedVersions() {
    source_.versions = {{{"a", 1}, {.id = 4, .references = {{"m", 1}, {"z", 2}}}},
                        {{"a", 3}, {.id = 9, .is_deleted = true}},
                        {{"m", 1}, {.id = 3, .is_deleted = true, .references = {{"z", 2}}}},
                        {{"z", 2}, {.id = 1}},
                        {{":.c:a", 1}, {.id = 1}}};
  }

  sim::World world_{1};
  FakeSource source_;
  FakeLocal local_;
  schema::SchemaCopier::Progress progress_;
};

TEST_F(SchemaCopying, KeepsIdsContextsReferencesAndSoftDeletions) {
  EXPECT_EQ(Round(), 0);
  AddReferencesAndDeletedVersions();
  EXPECT_EQ(Round(), 5);
  EXPECT_EQ(local_.versions, source_.versions);
  progress_ = {};
  EXPECT_EQ(Round(), 5);
  EXPECT_EQ(local_.versions, source_.versions);
}

TEST_F(SchemaCopying, CountsAVersionOnceHoweverManyReferenceIt) {
  constexpr int kLeaves = 100;
  constexpr int kLevels = 25;
  std::vector<SubjectVersion> references;
  for (int id = 1; id <= kLeaves + kLevels; ++id) {
    // The outermost schema sorts first, and each lists all that it needs, with the leaves first.
    const SubjectVersion key{"s" + std::to_string(999 - id), 1};
    source_.versions[key] = {.id = id};
    if (id > kLeaves) source_.versions[key].references = references;
    references.push_back(key);
  }
  EXPECT_EQ(Round(), kLeaves + kLevels);
  EXPECT_EQ(local_.versions, source_.versions);
}

TEST_F(SchemaCopying, CompletesAfterAFailureAtAnyStep) {
  AddReferencesAndDeletedVersions();
  for (int* failing : {&source_.failing_request, &local_.failing_write}) {
    for (int step = 1;; ++step) {
      progress_ = {};
      local_.versions.clear();
      *failing = step;
      const bool has_failed = !Round();
      *failing = 0;
      EXPECT_EQ(Round(), 5) << step;
      EXPECT_EQ(local_.versions, source_.versions) << step;
      if (has_failed) continue;
      EXPECT_GT(step, 7);
      break;
    }
  }
}

TEST_F(SchemaCopying, FindsANewIdAtOnceAndOtherwiseReadsLittle) {
  for (const bool tells_max_id : {true, false}) {
    progress_ = {};
    source_.versions.clear();
    local_.versions.clear();
    source_.tells_max_id = tells_max_id;
    AddSubjects(100, /*first_id=*/100'001);
    ASSERT_EQ(Round(), 100);
    EXPECT_EQ(Round(), 100);
    EXPECT_LE(source_.requests, 35);
    EXPECT_EQ(local_.writes, 0);
    source_.versions[{"s190", 2}] = {100'101};
    source_.versions[{"s191", 2}] = {100'102};
    EXPECT_EQ(Round(), 102);
    EXPECT_LE(source_.requests, 45);
    EXPECT_EQ(local_.versions, source_.versions);
  }
}

TEST_F(SchemaCopying, FindsANewVersionWithAnOldIdInItsTurnOrWhenAllAreDue) {
  AddSubjects(50);
  ASSERT_EQ(Round(), 50);
  source_.versions[{"s149", 2}] = {1};
  for (int i = 0; i < 4; ++i) EXPECT_EQ(Round(), 50);
  EXPECT_EQ(Round(), 51);
  source_.versions[{"s149", 3}] = {2};
  progress_.ledger.MarkAllDue();
  EXPECT_EQ(Round(), 52);
}

TEST_F(SchemaCopying, DeletesNothingThatTheSourceLosesAndRestoresWhatIsLostHere) {
  AddSubjects(3);
  ASSERT_EQ(Round(), 3);
  const Versions copied = local_.versions;
  source_.versions.erase({"s100", 1});
  source_.versions[{"s101", 1}].is_deleted = true;
  local_.versions.erase({"s102", 1});
  EXPECT_EQ(Round(), 2);
  progress_ = {};
  EXPECT_EQ(Round(), 2);
  EXPECT_EQ(local_.versions, copied);
}

TEST_F(SchemaCopying, NamesConflictsCopiesTheRestAndNoticesTheirEnd) {
  AddReferencesAndDeletedVersions();
  local_.versions[{"z", 2}] = {77};
  EXPECT_THAT(Problem(), AllOf(HasSubstr("of 3 subjects"),
                               HasSubstr("version 1 of a: it references version 2 of z"),
                               HasSubstr("version 2 of z: the version has the id 77 here")));
  EXPECT_EQ(local_.versions.size(), 4U);
  local_.versions.erase({"z", 2});
  EXPECT_EQ(Round(), 5);
}

TEST_F(SchemaCopying, ReportsASubjectThatWasRecreatedWithAnotherSchema) {
  AddSubjects(2);
  ASSERT_EQ(Round(), 2);
  source_.versions[{"s100", 1}] = {3};
  EXPECT_THAT(Problem(), HasSubstr("version 1 of s100: the version has the id 1 here"));
}

TEST_F(SchemaCopying, ReportsCyclesAliasesAndGarbage) {
  AddSubjects(4);
  source_.versions[{"s100", 1}].references = {{"s100", 1}};
  local_.aliased = "s101";
  source_.garbage = {schema::VersionRoute({"s102", 1})};
  EXPECT_THAT(Problem(), AllOf(HasSubstr("form a cycle"), HasSubstr("an alias of other here"),
                               HasSubstr("the response is not a schema")));
  EXPECT_EQ(local_.versions, (Versions{{{"s103", 1}, {4}}}));
  source_.garbage = {"contexts"};
  EXPECT_THAT(Problem(), HasSubstr("GET /contexts: the response is not"));
}

TEST_F(SchemaCopying, ContinuesALongCopyInTheNextRounds) {
  AddSubjects(60);
  source_.latency = std::chrono::milliseconds(200);
  EXPECT_THAT(Problem(), HasSubstr("subjects left"));
  for (int i = 0; i < 4; ++i) std::ignore = Round();
  EXPECT_EQ(Round(), 60);
}

TEST_F(SchemaCopying, FollowsASubjectThatIsRecreatedWithAnOlderId) {
  local_.has_only_copies = true;
  source_.versions = {{{"a", 1}, {1}}, {{"b", 1}, {2}}, {{"b", 2}, {3}}};
  ASSERT_TRUE(Round());
  EXPECT_EQ(local_.reserved.at(""), 3);
  source_.versions = {{{"a", 1}, {1}}, {{"b", 1}, {1}}};
  ASSERT_TRUE(Round());
  EXPECT_EQ(local_.versions.at({"b", 1}).id, 1);
  EXPECT_TRUE(local_.versions.at({"b", 2}).is_deleted);
}

}  // namespace
}  // namespace weir::mirror
