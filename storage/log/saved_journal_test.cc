// SPDX-License-Identifier: Apache-2.0
// What becomes of the journal's batches when their log cannot be opened, or is set aside.
#include "storage/log/saved_journal.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "storage/journal/journal.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

const std::string kSegment = Concat(kFolder, "/", RecordsName(Offset(0)));

// A power failure has left its last ten batches only in the journal.
class CrashedLog : public LogFixture {
 public:
  CrashedLog() : LogFixture({}, 1, Flush::kJournal) {
    options.topic = id.topic;
    // A smaller journal would have the segment synced.
    journal_options = {.bytes = 256 << 10, .step_bytes = 256 << 10};
    Open();
    AppendEach(1);
    Close();
    const std::string synced = *world.Find(kSegment);
    Open();
    AppendEach(10);
    lost_bytes = world.Find(kSegment)->substr(synced.size());
    Crash();
    Put(kSegment, synced);
  }

  // Returns whether the opening had ended by then.
  bool CrashWhileOpening(int steps) {
    Crash();
    StartOpening([](const auto&) {});
    int step = 0;
    while (step < steps && world.RunOne()) ++step;
    Crash();
    return step < steps;
  }

  std::vector<std::string> values;
  std::string lost_bytes;

 private:
  void AppendEach(int count) {
    for (int i = 0; i < count; ++i) {
      values.push_back(Concat(values.size()));
      EXPECT_TRUE(Append(BatchOf(values.back())));
      world.RunAll();
    }
  }
};

// The log cannot be opened for as long as it is taken for that of another topic.
TEST(SavedJournal, BringsTheBatchesBackWhereverACrashInterrupts) {
  bool has_finished = false;
  for (int steps = 0; !has_finished; ++steps) {
    SCOPED_TRACE(steps);
    CrashedLog t;
    t.options.topic = TopicId(Uuid::FromRandom(2, 2));
    const bool has_saved = t.CrashWhileOpening(steps);
    ASSERT_EQ(t.TryOpen().error().kind, Error::Kind::kCorrupt);
    ASSERT_TRUE(t.Wait<Result<void>>([&](auto done) { t.journal->Forget(t.id, std::move(done)); }));
    t.options.topic = t.id.topic;
    has_finished = t.CrashWhileOpening(steps) && has_saved;
    t.Open();
    ASSERT_EQ(t.Values(), t.values);
    EXPECT_EQ(t.world.Find(Concat(kFolder, "/weir-journal")), nullptr);
  }
}

TEST(SavedJournal, CanBeASegmentThatKafkasToolsRead) {
  CrashedLog t;
  journal::OpenJournal(t.world.host(), "journal", t.journal_options,
                       [&](auto opened) { t.journal = std::move(opened).value(); });
  t.world.RunAll();
  const JournalCopies copies{
      .journal = t.journal.get(), .partition = t.id, .tail = t.journal->TailOf(t.id)};
  const auto save = [&](const std::string& folder) {
    return t.Wait<Result<void>>([&](auto done) {
      host::Spawn<Result<void>>(SaveAsSegment(t.world.host(), folder, copies), std::move(done));
    });
  };
  EXPECT_EQ(save("missing").error().kind, Error::Kind::kNotFound);
  ASSERT_TRUE(save(kFolder));
  t.Crash();
  const std::string* saved =
      t.world.Find(Concat(kFolder, "/from-journal/", RecordsName(Offset(1))));
  ASSERT_NE(saved, nullptr);
  EXPECT_EQ(*saved, t.lost_bytes);
}

}  // namespace
}  // namespace weir::log
