// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/restoration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "storage/features/schemas/core/decide.h"
#include "storage/features/schemas/core/queries.h"

namespace weir::registry {
namespace {

using testing::HasSubstr;

const DecisionLimits kRestoring{.bytes_max = SIZE_MAX, .is_restoring = true};

void AddVersion(State& state, const VersionKey& key, int32_t id, const std::string& text) {
  node::v1::StoredSchema stored;
  stored.mutable_schema()->set_text(text);
  stored.set_fingerprint(text.substr(0, 16));
  const Version version{.id = id, .is_deleted = id % 2 == 0, .created_at_ms = id};
  const SchemaKey schema = SchemaKeyOf(key, version);
  for (const Record& record : {NextIdRecord(schema.context, id + 1), SchemaRecord(schema, &stored),
                               VersionRecord(key, &version)}) {
    ASSERT_TRUE(Apply(record, state));
  }
}

std::vector<std::string> PagesOf(const State& state) {
  std::vector<std::string> pages;
  PageCutter cutter(state);
  for (SchemaPage page = cutter.Next(); !page.records().empty(); page = cutter.Next()) {
    pages.push_back(page.SerializeAsString());
  }
  return pages;
}

Decision RestorePage(const std::string& page, State& state, int32_t lost_cluster_count = 1) {
  return Decide(PlanRestoration(page, lost_cluster_count).value(), kRestoring, {}, state);
}

TEST(Restoration, BringsBackALargeStateInBoundedPagesAndCanBeRepeated) {
  State old;
  for (int32_t id = 1; id <= kPageRecordsMax; ++id) {
    const std::string padding(id <= 3 ? kPageBytes / 2 : 0, ' ');
    AddVersion(old, {id % 3 == 0 ? ":.lab:a" : "a", id}, id, std::to_string(id) + padding);
  }
  Settings settings;
  settings.set_mode(Settings::MODE_READONLY_OVERRIDE);
  ASSERT_TRUE(Apply(SettingsRecord("", &settings), old));
  const std::vector<std::string> pages = PagesOf(old);
  ASSERT_GE(pages.size(), 3);

  State restored;
  for (const std::string& page : pages) {
    EXPECT_LT(page.size(), 2 * kPageBytes);
    EXPECT_EQ(RestorePage(page, restored).result.error_message(), "");
  }
  for (const std::string& page : pages) {
    const Decision again = RestorePage(page, restored);
    EXPECT_EQ(again.result.error_message(), "");
    EXPECT_TRUE(again.records.empty());
  }
  EXPECT_EQ(restored.bytes, old.bytes);
  for (const std::string context : {"", ".lab"}) {
    EXPECT_EQ(NextIdOf(restored, context), NextIdOf(old, context) + kForeignIdGap);
  }
  restored.next_ids = old.next_ids;
  EXPECT_TRUE(PagesOf(restored) == pages);
}

TEST(Restoration, MovesTheIdsOfUnknownContextsAtEachRestore) {
  State first;
  Decide(PlanFirstId(2), kRestoring, {}, first);
  EXPECT_EQ(NextIdOf(first, ".new"), 1 + (2 * kForeignIdGap));
  State second;
  Decide(PlanFirstId(1), kRestoring, {}, second);
  RestorePage(PagesOf(first).at(0), second);
  EXPECT_EQ(NextIdOf(second, ".new"), 1 + (3 * kForeignIdGap));
}

TEST(Restoration, NamesWhatConflicts) {
  State old;
  AddVersion(old, {"orders", 1}, 1, "order");
  const std::string page = PagesOf(old).at(0);
  State same_id;
  AddVersion(same_id, {"users", 1}, 1, "user");
  EXPECT_THAT(RestorePage(page, same_id).result.error_message(),
              testing::AllOf(HasSubstr("the id 1 has another"), HasSubstr("subject 'users'")));
  State same_version;
  AddVersion(same_version, {"orders", 1}, 7, "other order");
  EXPECT_THAT(RestorePage(page, same_version).result.error_message(),
              HasSubstr("version 1 of 'orders' has another"));
}

TEST(Restoration, RejectsAPageThatWouldBreakTheState) {
  const Version version{.id = 1};
  for (const Record& record : {VersionRecord({"orders", 1}, &version), MarkerRecord(), Record(),
                               SchemaRecord({"", 1}, nullptr)}) {
    SchemaPage page;
    *page.add_records() = record;
    State state;
    EXPECT_THAT(RestorePage(page.SerializeAsString(), state).result.error_message(),
                HasSubstr("a page of the backup"));
  }
  EXPECT_FALSE(PlanRestoration("\xff", 1));
}

TEST(Restoration, DoesNotTakeEffectAfterTheRestoreHasEnded) {
  State state;
  EXPECT_NE(Decide(PlanFirstId(1), {.bytes_max = SIZE_MAX}, {}, state).result.error_code(), 0);
  EXPECT_EQ(NextIdOf(state, ""), 1);
}

}  // namespace
}  // namespace weir::registry
