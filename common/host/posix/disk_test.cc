// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/disk.h"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <optional>
#include <thread>
#include <utility>

#include "common/host/posix/event_loop.h"
#include "common/host/posix/file.h"
#include "common/host/posix/folder_lock.h"
#include "common/host/posix/refused_call_fixture.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/system_error.h"

namespace weir::host {
namespace {

std::string FreshFolder(const std::string& name) {
  std::string folder = testing::TempDir() + "/" + name + "." + std::to_string(getpid());
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder);
  return folder;
}

class PosixDiskTest : public testing::Test {
 protected:
  // Runs the loop until what `start` was handed is called.
  template <class T, class Start>
  T Wait(Start start) {
    std::optional<T> result;
    start([&](T value) {
      result.emplace(std::move(value));
      loop_.Stop();
    });
    EXPECT_FALSE(result) << "completed within the call";
    loop_.Run();
    return std::move(*result);
  }
  Result<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) {
    return Wait<Result<std::shared_ptr<File>>>(
        [&](auto done) { disk_.Open(path, mode, std::move(done)); });
  }
  Result<void> Write(File& file, uint64_t offset, Pieces data) {
    return Wait<Result<void>>(
        [&](auto done) { file.Write(offset, std::move(data), std::move(done)); });
  }
  Result<Bytes> Read(File& file, uint64_t offset, size_t length) {
    return Wait<Result<Bytes>>([&](auto done) { file.Read(offset, length, std::move(done)); });
  }

  std::string root_ = FreshFolder("disk");
  EventLoop loop_;
  PosixDisk disk_{loop_, root_};
};

TEST_F(PosixDiskTest, WritesManyPiecesAsOne) {
  auto file = Open("pieces", OpenMode::kCreate);
  ASSERT_TRUE(file) << file.error();
  Pieces pieces;
  std::string whole;
  // More than one call to the kernel takes, empty ones among them.
  for (int i = 0; i < 3000; ++i) {
    std::string text(static_cast<size_t>(i % 7), static_cast<char>('a' + i % 26));
    whole += text;
    pieces.push_back(Bytes::FromString(text));
  }
  ASSERT_TRUE(Write(**file, 5, pieces));
  auto read = Read(**file, 5, whole.size() + 100);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->view(), whole);
}

TEST_F(PosixDiskTest, TakesNoMemoryForWhatIsNotThere) {
  auto file = Open("short", OpenMode::kCreate);
  ASSERT_TRUE(Write(**file, 0, {Bytes::FromString("short")}));
  auto read = Read(**file, 2, size_t{1} << 40);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->view(), "ort");
}

TEST_F(PosixDiskTest, NamesThePathAndTheReason) {
  auto missing = Open("no/such", OpenMode::kRead);
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().kind, Error::Kind::kNotFound);
  EXPECT_EQ(missing.error().message, "open " + root_ + "/no/such: No such file or directory");
}

TEST_F(PosixDiskTest, RefusesToOpenAFolderAsAFile) {
  std::filesystem::create_directory(root_ + "/folder");
  auto folder = Open("folder", OpenMode::kRead);
  ASSERT_FALSE(folder);
  EXPECT_EQ(folder.error().kind, Error::Kind::kInvalid);
}

TEST_F(PosixDiskTest, RefusesToWriteWhatWasOpenedToRead) {
  std::ofstream(root_ + "/seen") << "seen";
  auto file = Open("seen", OpenMode::kRead);
  ASSERT_TRUE(file);
  EXPECT_FALSE(Write(**file, 0, {Bytes::FromString("x")}));
  EXPECT_EQ(Read(**file, 0, 10)->view(), "seen");
}

TEST_F(PosixDiskTest, TellsOfALimitOnAFilesSize) {
  signal(SIGXFSZ, SIG_IGN);
  rlimit before{};
  getrlimit(RLIMIT_FSIZE, &before);
  rlimit small = before;
  small.rlim_cur = 10;
  setrlimit(RLIMIT_FSIZE, &small);
  auto file = Open("limited", OpenMode::kCreate);
  // The kernel takes the first ten bytes, and refuses when asked for the rest.
  auto written = Write(**file, 0, {Bytes::FromString("0123456789abcdef")});
  setrlimit(RLIMIT_FSIZE, &before);
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().message, "write " + root_ + "/limited: File too large");
}

TEST_F(PosixDiskTest, SyncsWhatItWritesWhereSyncedWritesAreRefused) {
  for (int refusal : {EOPNOTSUPP, ENOSYS, EINVAL, EPERM}) {
    WhereRefused(SYS_pwritev2, refusal, [&] {
      auto file = OpenedFile::Open(root_ + "/refused", OpenMode::kCreate);
      ASSERT_TRUE(file) << file.error();
      for (const std::string text : {"first", "again"}) {
        auto wrote = (*file)->WriteSynced(2, {Bytes::FromString(text)});
        ASSERT_TRUE(wrote) << wrote.error();
        DiskGate gate;
        EXPECT_EQ((*file)->Read(2, 100, gate)->view(), text);
      }
      EXPECT_TRUE((*file)->Write(0, {Bytes::FromString("plain")}));
    });
  }
}

// What stands for a synced write is one: the sync counts.
TEST_F(PosixDiskTest, FailsASyncedWriteWhoseSyncFails) {
  WhereRefused(SYS_pwritev2, EOPNOTSUPP, [&] {
    WhereRefused(SYS_fdatasync, EIO, [&] {
      auto file = OpenedFile::Open(root_ + "/failing", OpenMode::kCreate);
      ASSERT_TRUE(file) << file.error();
      for (int twice = 0; twice < 2; ++twice) {
        auto wrote = (*file)->WriteSynced(0, {Bytes::FromString("text")});
        ASSERT_FALSE(wrote);
        EXPECT_EQ(wrote.error().kind, Error::Kind::kIo);
      }
    });
  });
}

TEST_F(PosixDiskTest, GoesOnWhereFoldersAreNotSynced) {
  for (auto [refusal, goes_on] : {std::pair(EINVAL, true), std::pair(EIO, false)}) {
    WhereRefused(SYS_fsync, refusal, [&] {
      EventLoop loop;
      PosixDisk disk(loop, root_);
      disk.SyncFolder("", [&](const Result<void>& synced) {
        EXPECT_EQ(synced.has_value(), goes_on);
        loop.Stop();
      });
      loop.Run();
    });
  }
}

TEST(PosixDisk, TakesAFileSystemOfUnknownSizeForAnEndlessOne) {
  EventLoop loop;
  PosixDisk disk(loop, "/proc");
  disk.Measure([&](const Result<Space>& space) {
    ASSERT_TRUE(space) << space.error();
    EXPECT_GT(space->free, uint64_t{1} << 50);
    EXPECT_GE(space->total, space->free);
    loop.Stop();
  });
  loop.Run();
}

TEST_F(PosixDiskTest, MeasuresTheFileSystemUnderIt) {
  auto space = Wait<Result<Space>>([&](auto done) { disk_.Measure(std::move(done)); });
  ASSERT_TRUE(space) << space.error();
  auto known = std::filesystem::space(root_);
  EXPECT_EQ(space->total, known.capacity);
  // Others write meanwhile.
  EXPECT_NEAR(static_cast<double>(space->free), static_cast<double>(known.available),
              static_cast<double>(known.capacity) / 10);
}

TEST(SystemError, OfASyncIsNoReasonToWait) {
  EXPECT_EQ(SystemFailure(ENOSPC, "write").error().kind, Error::Kind::kFull);
  EXPECT_EQ(SyncFailure(ENOSPC, "sync").error().kind, Error::Kind::kIo);
  EXPECT_NE(SyncFailure(ENOSPC, "sync").error().message.find("No space"), std::string::npos);
}

TEST_F(PosixDiskTest, CompletesManyOperationsAtOnce) {
  auto file = Open("many", OpenMode::kCreate);
  int written = 0;
  for (int i = 0; i < 500; ++i) {
    (*file)->Write(static_cast<uint64_t>(i) * 4, {Bytes::FromString("abcd")},
                   [&](Result<void> result) {
                     EXPECT_TRUE(result);
                     if (++written == 500) loop_.Stop();
                   });
  }
  loop_.Run();
  auto size = Wait<Result<uint64_t>>([&](auto done) { (*file)->Size(std::move(done)); });
  EXPECT_EQ(*size, 2000u);
}

TEST_F(PosixDiskTest, AnswersAllWhoHaveAFolderSynced) {
  int synced = 0;
  int missing = 0;
  auto count = [&](int& counter) {
    ++counter;
    if (synced + missing == 60) loop_.Stop();
  };
  for (int i = 0; i < 30; ++i) {
    disk_.SyncFolder("", [&](Result<void> result) {
      EXPECT_TRUE(result);
      count(synced);
    });
    disk_.SyncFolder("missing", [&](Result<void> result) {
      EXPECT_FALSE(result);
      count(missing);
    });
  }
  loop_.Run();
}

TEST_F(PosixDiskTest, RemovesAFolderWithAllThatIsInIt) {
  std::filesystem::create_directories(root_ + "/a/b/c");
  std::ofstream(root_ + "/a/b/file") << "x";
  EXPECT_TRUE(Wait<Result<void>>([&](auto done) { disk_.Remove("a", std::move(done)); }));
  EXPECT_FALSE(std::filesystem::exists(root_ + "/a"));
  EXPECT_TRUE(Wait<Result<void>>([&](auto done) { disk_.Remove("a", std::move(done)); }));
}

TEST(PosixDisk, DropsWhatIsUnderWayAtTheEnd) {
  EventLoop loop;
  auto held = std::make_shared<int>(0);
  {
    PosixDisk disk(loop, FreshFolder("ending"));
    for (int i = 0; i < 20; ++i) disk.List("", [held](auto) { FAIL(); });
  }
  EXPECT_EQ(held.use_count(), 1);
}

TEST(FolderLock, RefusesASecondHolderByTheFirstOnesProcess) {
  std::string folder = FreshFolder("locked") + "/made";
  {
    auto first = LockFolder(folder);
    ASSERT_TRUE(first) << first.error();
    auto second = LockFolder(folder);
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().kind, Error::Kind::kInUse);
    EXPECT_EQ(second.error().message, "data folder " + folder + " is in use by process " +
                                          std::to_string(getpid()) +
                                          "; stop it, or choose another --data");
  }
  EXPECT_TRUE(LockFolder(folder));
}

TEST(FolderLock, SaysWhatIsWrongWhereFilesAreNotLocked) {
  const std::string folder = FreshFolder("lockless");
  WhereRefused(SYS_flock, ENOLCK, [&] {
    auto lock = LockFolder(folder);
    ASSERT_FALSE(lock);
    EXPECT_NE(lock.error().message.find("without locks"), std::string::npos) << lock.error();
  });
}

TEST(FolderLock, IsGoneWithItsProcess) {
  std::string folder = FreshFolder("killed");
  int locked[2];
  ASSERT_EQ(pipe(locked), 0);
  pid_t child = fork();
  if (child == 0) {
    auto lock = LockFolder(folder);
    char answer = lock ? 'y' : 'n';
    (void)!write(locked[1], &answer, 1);
    while (true) pause();
  }
  char answer = 0;
  ASSERT_EQ(read(locked[0], &answer, 1), 1);
  EXPECT_EQ(answer, 'y');
  EXPECT_FALSE(LockFolder(folder));
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  EXPECT_TRUE(LockFolder(folder));
}

TEST_F(PosixDiskTest, ReadsAndWritesInSlicesWhileAProducerWaits) {
  const auto gate = std::make_shared<DiskGate>(std::chrono::nanoseconds(1));
  std::string bytes((1 << 20) + 7, '\0');
  for (size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(i % 251);
  for (const bool is_direct : {false, true}) {
    const std::string folder = FreshFolder("slices");
    const auto file =
        OpenedFile::Open(folder + "/a", OpenMode::kCreate,
                         is_direct ? std::make_shared<DirectIoSupport>(folder) : nullptr)
            .value();
    const DiskGate::Turn sync(*gate, {DiskOperation::Kind::kSync, 4096});
    ASSERT_TRUE(file->Write(0, {Bytes::FromString("abc")}));
    ASSERT_TRUE(file->WriteInBackground(3, {Bytes::FromString(bytes)}, is_direct, *gate));
    EXPECT_TRUE(file->Read(3, 2 << 20, *gate).value().view() == bytes);
    EXPECT_TRUE(file->ReadUncached(3, 2 << 20, *gate).value().view() == bytes);
  }
}

TEST_F(PosixDiskTest, ProbesWithoutLeavingAFile) {
  auto file = Open("a", OpenMode::kCreate).value();
  EXPECT_EQ(disk_.sensor()->Activity().latency, std::nullopt);
  ASSERT_TRUE(Wait<Result<void>>(
      [&](auto done) { file->WriteSynced(0, {Bytes::FromString("a")}, std::move(done)); }));
  EXPECT_NE(disk_.sensor()->Activity().latency, std::nullopt);
  const auto took = Wait<Result<Duration>>(
      [&](auto done) { disk_.sensor()->Probe(Duration(), std::move(done)); });
  EXPECT_GT(took.value(), Duration());
  EXPECT_EQ(Wait<Result<std::vector<std::string>>>([&](auto done) {
              disk_.List("", std::move(done));
            }).value(),
            std::vector<std::string>{"a"});
}

TEST_F(PosixDiskTest, SharesAProbeWithTheOtherDirectoriesOfItsDevice) {
  const auto gate = std::make_shared<DiskGate>();
  PosixDisk first(loop_, FreshFolder("first"), nullptr, gate);
  PosixDisk second(loop_, FreshFolder("second"), nullptr, gate);
  std::vector<Result<Duration>> results;
  // Both probes wait for this sync.
  std::optional<DiskGate::Turn> sync;
  sync.emplace(*gate, DiskOperation{DiskOperation::Kind::kSync, 4096});
  for (PosixDisk* disk : {&first, &second}) {
    disk->sensor()->Probe(Duration(), [&](const Result<Duration>& took) {
      results.push_back(took);
      if (results.size() == 2) loop_.Stop();
    });
  }
  loop_.RunAt(SystemClock().Now() + std::chrono::milliseconds(100), [&] { sync.reset(); });
  loop_.Run();
  for (const Result<Duration>& took : results) EXPECT_TRUE(took) << took.error();
}

}  // namespace
}  // namespace weir::host
