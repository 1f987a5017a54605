// SPDX-License-Identifier: Apache-2.0
// Direct I/O as OpenedFile uses it, on the file system of the test's directory.
#include "common/host/posix/direct_io/direct_file.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>

#include "common/host/posix/file.h"
#include "common/host/posix/refused_call_fixture.h"

namespace weir::host {
namespace {

constexpr size_t kLarge = 300'007;

class DirectFileTest : public testing::Test {
 protected:
  ~DirectFileTest() override { std::filesystem::remove(path_); }

  std::shared_ptr<OpenedFile> Open() {
    return OpenedFile::Open(path_, OpenMode::kCreate, support_).value();
  }
  // Returns what Append is to write, in pieces of any size.
  Pieces Extend(size_t size) {
    std::string bytes(size, '\0');
    for (char& byte : bytes) byte = static_cast<char>(random_());
    expected_ += bytes;
    const Bytes whole = Bytes::FromString(std::move(bytes));
    const size_t split = random_() % (size + 1);
    return {whole.Slice(0, split), Bytes(), whole.Slice(split)};
  }
  Result<void> Append(OpenedFile& file, size_t size) {
    const uint64_t end = expected_.size();
    return file.WriteDirect(end, Extend(size));
  }
  std::string Contents() const {
    std::ifstream file(path_);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  bool IsCached(uint64_t offset, size_t length) const {
    const int fd = open(path_.c_str(), O_RDONLY);
    const bool is_cached = DirectFile::IsCached(fd, offset, length);
    close(fd);
    return is_cached;
  }
  // Some file systems refuse O_DIRECT, and others, such as tmpfs, cache the file all the same.
  bool BypassesCacheHere() const {
    const int fd = open(path_.c_str(), O_RDWR | O_CREAT | O_DIRECT, 0600);
    alignas(64 << 10) static constexpr char kZeros[64 << 10] = {};
    const bool wrote = fd >= 0 && write(fd, kZeros, sizeof(kZeros)) > 0;
    close(fd);
    const bool bypasses = wrote && !IsCached(0, sizeof(kZeros));
    std::filesystem::remove(path_);
    return bypasses;
  }

  std::string path_ = testing::TempDir() + "/direct." + std::to_string(getpid());
  std::shared_ptr<DirectIoSupport> support_ = std::make_shared<DirectIoSupport>("test");
  DiskGate gate_;
  std::mt19937_64 random_{1};
  std::string expected_;
};

TEST_F(DirectFileTest, AppendsAndReadsAtAnyAlignment) {
  const auto file = Open();
  for (const size_t size : {size_t{4096} * 64, size_t{1}, kLarge, size_t{4095}, size_t{3} << 20,
                            size_t{0}, size_t{8191}, kLarge, kLarge}) {
    ASSERT_TRUE(Append(*file, size));
    ASSERT_EQ(file->Size(), expected_.size()) << "the file has no padding";
  }
  for (size_t offset = 0; offset < expected_.size(); offset += kLarge - 5000) {
    ASSERT_TRUE(file->Read(offset, kLarge, gate_).value().view() ==
                expected_.substr(offset, kLarge))
        << offset;
  }
  EXPECT_TRUE(Contents() == expected_);
}

TEST_F(DirectFileTest, CachesOnlyWhatIsReadTwice) {
  const bool bypasses = BypassesCacheHere();
  const auto file = Open();
  ASSERT_TRUE(Append(*file, kLarge));
  EXPECT_NE(IsCached(0, kLarge), bypasses);
  ASSERT_TRUE(file->Read(0, kLarge, gate_));
  EXPECT_NE(IsCached(0, kLarge), bypasses);
  ASSERT_TRUE(file->Read(0, kLarge, gate_));
  EXPECT_TRUE(IsCached(0, kLarge));
}

TEST_F(DirectFileTest, AnUncachedReadOfAnyRangeLeavesThePageCacheEmpty) {
  const bool bypasses = BypassesCacheHere();
  support_ = nullptr;
  const auto file = Open();
  ASSERT_TRUE(file->WriteSynced(0, Extend(kLarge)));
  const int fd = open(path_.c_str(), O_RDONLY);
  posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
  close(fd);
  for (const size_t offset : {size_t{0}, size_t{4095}, kLarge - 1, kLarge}) {
    for (const size_t length : {size_t{0}, size_t{1}, size_t{4096}, kLarge, SIZE_MAX}) {
      ASSERT_TRUE(file->ReadUncached(offset, length, gate_).value().view() ==
                  expected_.substr(offset, length))
          << offset << " " << length;
    }
  }
  EXPECT_EQ(file->ReadUncached(kLarge + 1, 1, gate_).value().size(), 0U);
  for (size_t offset = 0; offset < kLarge; offset += DirectFile::Alignment()) {
    ASSERT_NE(IsCached(offset, 1), bypasses) << offset;
  }
}

TEST_F(DirectFileTest, AnUncachedReadGoesToTheDeviceForCachedBytes) {
  const bool bypasses = BypassesCacheHere();
  const auto file = Open();
  ASSERT_TRUE(file->Write(0, Extend(kLarge)));
  ASSERT_TRUE(IsCached(0, kLarge));
  rusage before{};
  rusage after{};
  getrusage(RUSAGE_THREAD, &before);
  EXPECT_TRUE(file->ReadUncached(0, kLarge, gate_).value().view() == expected_);
  getrusage(RUSAGE_THREAD, &after);
  EXPECT_EQ(static_cast<size_t>(after.ru_inblock - before.ru_inblock) >= kLarge / 512, bypasses);
}

TEST_F(DirectFileTest, AnUncachedReadIsAnOrdinaryOneWhereDirectIoIsRefused) {
  const auto file = Open();
  ASSERT_TRUE(file->Write(0, Extend(kLarge)));
  WhereRefused(SYS_openat, EINVAL, [&] {
    EXPECT_TRUE(file->ReadUncached(0, kLarge, gate_).value().view() == expected_);
  });
}

TEST_F(DirectFileTest, TellsAnErrorOfTheDeviceFromARefusal) {
  if (!BypassesCacheHere()) GTEST_SKIP() << "this file system has no direct I/O";
  ASSERT_TRUE(Open()->Write(0, Extend(kLarge)));
  const int fd = open(path_.c_str(), O_RDONLY);
  for (const int error_number : {EIO, EINVAL}) {
    DirectFile direct(fd, O_RDONLY, nullptr);
    WhereRefused(SYS_pread64, error_number, [&] { EXPECT_FALSE(direct.Read(0, 1, gate_)); });
    EXPECT_EQ(direct.read_error(), error_number == EIO ? EIO : 0);
  }
  close(fd);
}

TEST_F(DirectFileTest, AppendsAfterATruncationAndOverwrites) {
  const auto file = Open();
  ASSERT_TRUE(Append(*file, kLarge));
  ASSERT_TRUE(Contents() == expected_) << "and all of it is cached from here on";
  expected_.resize(10'000);
  ASSERT_TRUE(file->Truncate(expected_.size()));
  ASSERT_TRUE(Append(*file, 2 * kLarge));
  expected_.replace(5, kLarge, kLarge, 'x');
  ASSERT_TRUE(file->WriteDirect(5, {Bytes::FromString(std::string(kLarge, 'x'))}));
  EXPECT_TRUE(Contents() == expected_);
}

TEST_F(DirectFileTest, WritesToTheOpenFileWhenItsNameIsTakenByAnother) {
  const auto file = Open();
  std::filesystem::remove(path_);
  std::ofstream(path_) << "another";
  ASSERT_TRUE(Append(*file, kLarge));
  EXPECT_TRUE(file->Read(0, kLarge, gate_).value().view() == expected_);
  EXPECT_EQ(Contents(), "another");
}

TEST_F(DirectFileTest, UsesThePageCacheWhereDirectIoIsRefused) {
  // A file system refuses it when the file is opened, or at the first write.
  for (const int call : {SYS_openat, SYS_pwrite64}) {
    support_ = std::make_shared<DirectIoSupport>("test");
    const auto file = Open();
    ASSERT_TRUE(file->PrefersDirectWrite(kLarge, WriteHint::kUnread));
    WhereRefused(call, EINVAL, [&] { EXPECT_TRUE(Append(*file, kLarge)); });
    EXPECT_FALSE(file->PrefersDirectWrite(kLarge, WriteHint::kUnread));
    EXPECT_TRUE(Contents() == expected_);
  }
}

TEST_F(DirectFileTest, UsesThePageCacheOnlyDuringALongSync) {
  const auto file = Open();
  support_->BeginLongSync();
  EXPECT_FALSE(file->PrefersDirectWrite(DirectIoSupport::kBacklogBytesMin - 1, WriteHint::kUnread));
  EXPECT_TRUE(file->PrefersDirectWrite(CachePolicy::kLongSyncBytesMin, WriteHint::kUnread))
      << "a backlog";
  support_->EndLongSync();
  ASSERT_TRUE(file->Sync());
  EXPECT_TRUE(file->PrefersDirectWrite(CachePolicy::kBypassBytesMin, WriteHint::kUnread));
}

TEST_F(DirectFileTest, CachesLargeAppendsThatMayBeReadUntilTheLoadIsHeavy) {
  const auto file = Open();
  EXPECT_FALSE(file->PrefersDirectWrite(kLarge, WriteHint::kNone));
  EXPECT_TRUE(file->PrefersDirectWrite(size_t{1} << 30, WriteHint::kNone));
}

size_t DivertedMebibytes(DirectIoSupport& support) {
  size_t count = 0;
  while (count < 1000 && support.DivertsToCache(1 << 20)) ++count;
  return count;
}

TEST_F(DirectFileTest, DivertsALimitedAmountDuringOverlappingSyncs) {
  support_->BeginLongSync();
  EXPECT_EQ(DivertedMebibytes(*support_), 16U);
  support_->BeginLongSync();
  support_->EndLongSync();
  EXPECT_EQ(DivertedMebibytes(*support_), 0U);
  support_->EndLongSync();
  support_->BeginLongSync();
  EXPECT_EQ(DivertedMebibytes(*support_), 16U);
}

TEST_F(DirectFileTest, DivertsMoreDuringASyncThatFollowsManyDirectWrites) {
  for (int i = 0; i < 600; ++i) ASSERT_FALSE(support_->DivertsToCache(1 << 20));
  support_->BeginLongSync();
  EXPECT_EQ(DivertedMebibytes(*support_), 300U);
  support_->EndLongSync();
  support_->BeginLongSync();
  EXPECT_EQ(DivertedMebibytes(*support_), 16U);
}

TEST_F(DirectFileTest, KeepsDirectIoAfterAShortageOfDescriptors) {
  const auto file = Open();
  WhereRefused(SYS_openat, EMFILE, [&] {
    EXPECT_TRUE(Append(*file, kLarge));
    EXPECT_TRUE(file->Read(0, kLarge, gate_).value().view() == expected_);
  });
  EXPECT_TRUE(support_->is_available());
}

TEST_F(DirectFileTest, ReportsAWriteThatStopsHalfway) {
  const auto file = Open();
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const rlimit small{.rlim_cur = 128 << 10, .rlim_max = before.rlim_max};
  const auto handler = signal(SIGXFSZ, SIG_IGN);
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  const Result<void> wrote = Append(*file, kLarge);
  setrlimit(RLIMIT_FSIZE, &before);
  signal(SIGXFSZ, handler);
  EXPECT_FALSE(wrote);
  EXPECT_TRUE(Contents() == expected_.substr(0, small.rlim_cur));
}

}  // namespace
}  // namespace weir::host
