// SPDX-License-Identifier: Apache-2.0
#include "storage/log/open_files.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "storage/log/log_fixture.h"
#include "storage/log/memory_disk.h"

namespace weir::log {
namespace {

using FilePointer = std::shared_ptr<host::File>;

class OpenFilesTest : public testing::Test {
 protected:
  template <class T, class Start>
  T Wait(Start start) {
    std::optional<T> result;
    start([&](T value) { result.emplace(std::move(value)); });
    EXPECT_FALSE(result) << "completed within the call";
    world_.RunAll();
    return std::move(*result);
  }
  FilePointer Open(const std::string& path) {
    return *Wait<Result<FilePointer>>(
        [&](auto done) { files_.Open(path, host::OpenMode::kCreate, std::move(done)); });
  }
  Result<void> Write(const FilePointer& file, const std::string& text) {
    return Wait<Result<void>>(
        [&](auto done) { file->Write(0, {Bytes::FromString(text)}, std::move(done)); });
  }
  Result<void> Sync(const FilePointer& file) {
    return Wait<Result<void>>([&](auto done) { file->Sync(std::move(done)); });
  }
  std::string Read(const FilePointer& file) {
    auto read = Wait<Result<Bytes>>([&](auto done) { file->Read(0, 100, std::move(done)); });
    return read ? read->ToString() : "failed";
  }
  void Rename(const std::string& from, const std::string& to) {
    ASSERT_TRUE(Wait<Result<void>>([&](auto done) { files_.Rename(from, to, std::move(done)); }));
  }
  void Remove(const std::string& path) {
    ASSERT_TRUE(Wait<Result<void>>([&](auto done) { files_.Remove(path, std::move(done)); }));
  }
  void SetUp() override {
    ASSERT_TRUE(Wait<Result<void>>([&](auto done) { files_.MakeFolder("f", std::move(done)); }));
  }

  MemoryWorld world_;
  OpenFiles files_{world_, world_, 3};
};

TEST_F(OpenFilesTest, KeepsOnlyTheLastUsedOpenAndAllUsable) {
  std::vector<FilePointer> held;
  for (int i = 0; i < 20; ++i) {
    held.push_back(Open("f/" + std::to_string(i)));
    ASSERT_TRUE(Write(held.back(), "text " + std::to_string(i)));
    EXPECT_LE(files_.size(), 3u);
  }
  for (int round = 0; round < 2; ++round) {
    for (int i = 0; i < 20; ++i) {
      EXPECT_EQ(Read(held[static_cast<size_t>(i)]), "text " + std::to_string(i));
      EXPECT_LE(files_.size(), 3u);
    }
  }
  held.clear();
  EXPECT_EQ(files_.size(), 0u);
}

TEST_F(OpenFilesTest, FollowsALimitThatChanges) {
  files_.SetFilesMax(10);
  std::vector<FilePointer> held;
  for (int i = 0; i < 10; ++i) {
    held.push_back(Open("f/" + std::to_string(i)));
    if (i >= 2) ASSERT_TRUE(Write(held.back(), "text"));
  }
  EXPECT_EQ(files_.size(), 10u);
  files_.SetFilesMax(2);
  EXPECT_EQ(files_.size(), 8u) << "the others must be synced first";
  world_.RunAll();
  EXPECT_EQ(files_.size(), 2u);
  EXPECT_EQ(Read(held[2]), "text");
}

// However many are wanted at once: a process has no more descriptors than it has.
TEST_F(OpenFilesTest, ThoseForWhomThereIsNoRoomWait) {
  std::vector<FilePointer> held;
  for (int i = 0; i < 20; ++i) held.push_back(Open("f/" + std::to_string(i)));
  int done = 0;
  for (const FilePointer& file : held) {
    for (int twice = 0; twice < 2; ++twice) {
      file->Write(0, {Bytes::FromString("text")}, [&](const Result<void>& wrote) {
        EXPECT_TRUE(wrote);
        ++done;
      });
    }
  }
  std::vector<FilePointer> more;
  for (int i = 0; i < 10; ++i) {
    files_.Open("f/more-" + std::to_string(i), host::OpenMode::kCreate,
                [&](Result<FilePointer> file) { more.push_back(file.value_or(nullptr)); });
  }
  EXPECT_EQ(done, 0);
  do {
    ASSERT_LE(files_.size(), 3u);
  } while (world_.RunOne());
  EXPECT_EQ(done, 40);
  ASSERT_EQ(more.size(), 10u);
  for (const FilePointer& file : more) EXPECT_NE(file, nullptr);
}

TEST_F(OpenFilesTest, WhatIsRemovedWhileItWaitsIsNotTakenForAnother) {
  std::vector<FilePointer> held;
  for (int i = 0; i < 4; ++i) held.push_back(Open("f/" + std::to_string(i)));
  // The first is closed; the others are in use.
  int synced = 0;
  for (int i = 1; i < 4; ++i) {
    held[static_cast<size_t>(i)]->Sync([&](const Result<void>&) { ++synced; });
  }
  std::optional<Result<Bytes>> read;
  files_.Remove("f/0", [](const Result<void>& removed) { EXPECT_TRUE(removed); });
  held[0]->Read(0, 10, [&](Result<Bytes> result) { read = std::move(result); });
  world_.RunAll();
  EXPECT_EQ(synced, 3);
  ASSERT_TRUE(read);
  EXPECT_FALSE(read->has_value());
}

// The kernel forgets the failure when the file is closed: nobody may rely on hearing of it later.
TEST_F(OpenFilesTest, HearsWhatWasNotWrittenWhileAFileRested) {
  FilePointer lost = Open("f/lost");
  ASSERT_TRUE(Write(lost, "never stored"));
  world_.FailFrom("sync", "f/lost", Error{Error::Kind::kIo, "the disk is broken"});
  std::vector<FilePointer> others;
  for (int i = 0; i < 5; ++i) others.push_back(Open("f/" + std::to_string(i)));
  for (const FilePointer& file : others) ASSERT_TRUE(Write(file, "text"));
  world_.FailNoMore();
  for (int twice = 0; twice < 2; ++twice) {
    auto synced = Sync(lost);
    ASSERT_FALSE(synced);
    EXPECT_EQ(synced.error().message, "the disk is broken");
  }
  EXPECT_FALSE(Wait<Result<void>>(
      [&](auto done) { lost->WriteSynced(0, {Bytes::FromString("more")}, std::move(done)); }));
  for (const FilePointer& file : others) EXPECT_TRUE(Sync(file));
  EXPECT_LE(files_.size(), 3u);
}

TEST_F(OpenFilesTest, RemembersAFailedSyncOfAFileThatIsOpenedAgain) {
  FilePointer lost = Open("f/lost");
  ASSERT_TRUE(Write(lost, "never stored"));
  world_.FailFrom("sync", "f/lost", Error{Error::Kind::kIo, "the disk is broken"});
  EXPECT_FALSE(Sync(lost));
  world_.FailNoMore();
  std::vector<FilePointer> others;
  for (int i = 0; i < 5; ++i) others.push_back(Open("f/" + std::to_string(i)));
  EXPECT_EQ(Read(lost), "never stored");
  EXPECT_FALSE(Sync(lost));
}

TEST_F(OpenFilesTest, SyncsNothingWhileAnotherMayBeClosed) {
  FilePointer written = Open("f/written");
  ASSERT_TRUE(Write(written, "text"));
  std::vector<FilePointer> read;
  for (int i = 0; i < 5; ++i) read.push_back(Open("f/" + std::to_string(i)));
  for (const FilePointer& file : read) EXPECT_EQ(Read(file), "");
  EXPECT_EQ(world_.syncs, 0);
  FilePointer more = Open("f/more");
  ASSERT_TRUE(Write(more, "text"));
  FilePointer most = Open("f/most");
  ASSERT_TRUE(Write(most, "text"));
  EXPECT_EQ(world_.syncs, 0);
  // Nothing else is left.
  EXPECT_EQ(Read(read.front()), "");
  EXPECT_EQ(world_.syncs, 1);
}

TEST_F(OpenFilesTest, FindsAFileByItsNewName) {
  FilePointer file = Open("f/old");
  ASSERT_TRUE(Write(file, "kept"));
  Rename("f/old", "f/new");
  FilePointer other = Open("f/old");
  ASSERT_TRUE(Write(other, "other"));
  for (int i = 0; i < 5; ++i) Open("f/" + std::to_string(i));
  EXPECT_EQ(Read(file), "kept");
  EXPECT_EQ(Read(other), "other");
}

TEST_F(OpenFilesTest, NeverTakesAnotherFileForOneThatIsGone) {
  FilePointer removed = Open("f/removed");
  FilePointer replaced = Open("f/replaced");
  FilePointer within = Open("f/within");
  for (const FilePointer& file : {removed, replaced, within}) {
    ASSERT_TRUE(Write(file, "before"));
  }
  FilePointer by = Open("f/by");
  ASSERT_TRUE(Write(by, "after"));
  std::vector<FilePointer> others;
  for (int i = 0; i < 5; ++i) others.push_back(Open("f/" + std::to_string(i)));
  Remove("f/removed");
  Rename("f/by", "f/replaced");
  FilePointer again = Open("f/removed");
  ASSERT_TRUE(Write(again, "again"));
  EXPECT_EQ(Read(removed), "failed");
  EXPECT_EQ(Read(replaced), "failed");
  EXPECT_EQ(Read(by), "after");
  Remove("f");
  EXPECT_EQ(Read(within), "failed");
}

TEST_F(OpenFilesTest, ServesWhoReadsWhatIsRemovedWhileItIsOpen) {
  FilePointer file = Open("f/file");
  ASSERT_TRUE(Write(file, "read on"));
  Remove("f/file");
  EXPECT_EQ(Read(file), "read on");
}

// A log reads and writes several files at once, and must not wait for one while it holds another.
TEST(OpenFiles, OneIsEnoughForALog) {
  LogFixture t;
  OpenFiles files(t.world, t.world, 1);
  const host::Host plain = t.world.host();
  const host::Host host{plain.clock, plain.strand, files, plain.network, plain.random, plain.work};
  const auto open = [&] {
    t.log.reset();
    OpenLog(host, kFolder, {.roll = {.bytes = 16 << 10}}, &t.events,
            [&](auto opened) { t.log = std::move(opened.value()); });
    t.world.RunAll();
  };
  open();
  const std::vector<std::string> values(500, "value");
  for (const std::string& value : values) ASSERT_TRUE(t.Append(BatchOf(value)));
  t.world.RunAll();
  open();
  const Bytes first = *t.Read(0, 1);
  (*t.world.Find(std::string(kFolder) + "/00000000000000000000.log"))[first.size() - 1] ^= 1;
  t.Scrub();
  ASSERT_EQ(t.log->damages().size(), 1U);
  EXPECT_TRUE(t.Repair([&](Offset, Offset) { return first; }));
  EXPECT_EQ(t.Values(), values);
  EXPECT_TRUE(t.Truncate(100));
  t.Close();
}

}  // namespace
}  // namespace weir::log
