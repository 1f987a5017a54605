// SPDX-License-Identifier: Apache-2.0
#include "common/identity/folder_marks.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "common/identity/data_folder.h"
#include "tests/sim/world.h"

namespace weir::identity {
namespace {

constexpr size_t kDisks = 3;

class FolderMarksTest : public testing::Test {
 protected:
  FolderMarks::Folder FolderAt(size_t disk) {
    return {DirectoryId(Uuid::FromRandom(7, disk + 1)), &process_.host_disk(disk)};
  }
  template <class T>
  T Run(host::Task<T> task) {
    std::optional<T> result;
    host::Spawn<T>(std::move(task), [&](T done) { result.emplace(std::move(done)); });
    EXPECT_TRUE(world_.RunUntil([&] { return result.has_value(); }));
    return std::move(*result);
  }

  // The next life of the process, which finds these folders.
  void Open(std::vector<size_t> disks) {
    marks_ = std::make_unique<FolderMarks>();
    for (size_t disk : disks) ASSERT_TRUE(Run(marks_->Read(FolderAt(disk))));
  }
  LogIndex Mark(std::vector<size_t> disks, int64_t above = 0) {
    std::vector<FolderMarks::Folder> folders;
    for (size_t disk : disks) folders.push_back(FolderAt(disk));
    for (const auto& written : Run(marks_->Write(folders, LogIndex(above)))) EXPECT_TRUE(written);
    return marks_->lowest();
  }
  LogIndex ShownBy(size_t disk) { return marks_->ShownBy(FolderAt(disk).id); }

  std::string Copy(size_t disk) { return process_.disk(disk).Contents("marks"); }
  void PutBack(size_t disk, const std::string& copy) {
    ASSERT_TRUE(Run(ReplaceFile(process_.host_disk(disk), "marks", copy)));
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node", kDisks);
  std::unique_ptr<FolderMarks> marks_ = std::make_unique<FolderMarks>();
};

TEST_F(FolderMarksTest, GrowWithEachWriteAndEachLife) {
  EXPECT_EQ(ShownBy(0), LogIndex(0));
  EXPECT_EQ(Mark({0}, 40), LogIndex(41));
  EXPECT_EQ(Mark({0}, 40), LogIndex(42));
  Open({0});
  EXPECT_EQ(ShownBy(0), LogIndex(42));
  EXPECT_EQ(Mark({0}), LogIndex(43));
  EXPECT_EQ(Mark({0}, 90), LogIndex(91));
}

TEST_F(FolderMarksTest, GiveAnOlderCopyAway) {
  Mark({0, 1}, 10);
  const std::string copy = Copy(1);
  Mark({0, 1});
  const LogIndex last = Mark({0, 1});
  PutBack(1, copy);
  Open({0, 1});
  EXPECT_EQ(ShownBy(0), last);
  EXPECT_LT(ShownBy(1), last);
}

TEST_F(FolderMarksTest, TellSinceWhenOneWasAway) {
  const LogIndex left = Mark({0, 1});
  Mark({0}, 100);
  Open({0, 1});
  EXPECT_GT(ShownBy(1), left);
  EXPECT_EQ(marks_->LowestFound(), left);
}

TEST_F(FolderMarksTest, OfOneThatWasAwayAreVouchedForByItsSiblings) {
  Mark({0, 1, 2});
  const std::string copy = Copy(1);
  Mark({0, 1, 2});
  Mark({0, 1, 2});
  Open({0, 2});
  Mark({0, 2}, 50);
  const LogIndex last = Mark({0, 2});
  Open({0, 1, 2});
  EXPECT_EQ(ShownBy(1), last);
  // What was on that disk before it was away is still an older copy.
  PutBack(1, copy);
  Open({0, 1, 2});
  EXPECT_LT(ShownBy(1), LogIndex(50));
}

TEST_F(FolderMarksTest, ThatReachedOnlySomeFoldersGiveNobodyAway) {
  const LogIndex all = Mark({0, 1});
  process_.disk(1).FailNext(sim::DiskOperation::kWrite, Error::Kind::kFull);
  auto written = Run(marks_->Write({FolderAt(0), FolderAt(1)}, LogIndex(0)));
  EXPECT_TRUE(written[0]);
  EXPECT_FALSE(written[1]);
  EXPECT_EQ(marks_->lowest(), all);
  Open({0, 1});
  EXPECT_GT(ShownBy(0), all);
  EXPECT_EQ(ShownBy(1), ShownBy(0));
}

TEST_F(FolderMarksTest, AreUnknownWhereTheFileIsCorrupt) {
  Mark({0}, 40);
  const std::string intact = Copy(0);
  for (size_t at = 0; at < intact.size(); ++at) {
    std::string flipped = intact;
    flipped[at] ^= 2;
    for (const std::string& corrupt : {flipped, intact.substr(0, at), std::string(at, '\0')}) {
      PutBack(0, corrupt);
      Open({0});
      ASSERT_EQ(ShownBy(0), LogIndex(0)) << corrupt;
    }
  }
  EXPECT_EQ(Mark({0}, 50), LogIndex(51));
}

TEST_F(FolderMarksTest, AreReadWithoutAChecksum) {
  PutBack(0, FolderAt(0).id.ToString() + " 5\n");
  Open({0});
  EXPECT_EQ(ShownBy(0), LogIndex(5));
}

TEST_F(FolderMarksTest, OfOtherWordsAreRefused) {
  const std::string id = FolderAt(0).id.ToString();
  EXPECT_TRUE(MarksIn(""));
  EXPECT_TRUE(MarksIn(id + " 5\n"));
  const std::vector<std::string> others = {id + " 5",
                                           id + " -5\n",
                                           id + "\n",
                                           id + " 5x\n",
                                           "a 5\n",
                                           id + " 0\n",
                                           id + " 5\n" + id + " 6\n",
                                           "\n"};
  for (const std::string& text : others) {
    auto marks = MarksIn(text);
    ASSERT_FALSE(marks) << text;
    EXPECT_EQ(marks.error().kind, Error::Kind::kCorrupt);
  }
}

}  // namespace
}  // namespace weir::identity
