// SPDX-License-Identifier: Apache-2.0
// The device fails to read parts of a log's files. Replica::Reads explains the strings.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "storage/log/checkpoint.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/log.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr uint64_t kPageBytes = 4096;

// Each sector holds two batches, and the first segment has four sectors.
class BadSectorReplica : public Replica {
 public:
  explicit BadSectorReplica(Stop stop = Stop::kClean)
      : Replica(HalfSectors(), {.roll = {.bytes = 4 * kPageBytes}}) {
    FillAndStop(stop);
  }

  // A file that replaces this one is on other sectors.
  void BreakSector(const std::string& name, uint64_t sector) {
    const std::string* file = world.Find(PathOf(name));
    ASSERT_NE(file, nullptr) << name;
    // While it is open, no other file gets its address.
    broken_ = Wait<Result<FilePointer>>([&](auto done) {
                world.Open(PathOf(name), host::OpenMode::kRead, std::move(done));
              }).value();
    world.fails_read = [this, file, sector](const std::string& path, uint64_t from, uint64_t to) {
      return world.Find(path) == file && from < (sector + 1) * kPageBytes &&
             sector * kPageBytes < to;
    };
  }

 private:
  static History HalfSectors() {
    History batches;
    for (int i = 0; i < 12; ++i) batches.push_back(BatchAt(i, 1, std::string(1978, 'v')));
    EXPECT_EQ(batches[0].size(), kPageBytes / 2);
    return batches;
  }

  FilePointer broken_;
};

TEST(BadSector, CostsOnlyItsBatchesUntilTheyAreRepaired) {
  for (uint64_t sector = 0; sector < 4; ++sector) {
    SCOPED_TRACE(sector);
    BadSectorReplica t;
    t.BreakSector(RecordsName(Offset(0)), sector);
    t.Open();
    EXPECT_EQ(t.Reads(), t.intact().replace(2 * sector, 2, "xx"));
    t.ExpectHeals();
  }
}

TEST(BadSector, IsFoundByScrubbing) {
  BadSectorReplica t;
  t.Open();
  t.BreakSector(RecordsName(Offset(0)), 1);
  t.Scrub();
  EXPECT_EQ(t.Reports(), "..xx........");
}

TEST(BadSector, DoesNotKeepTheRestOfItsSegmentFromBeingRepaired) {
  BadSectorReplica t;
  t.Flip(6);
  t.BreakSector(RecordsName(Offset(0)), 1);
  t.Open();
  t.Scrub();
  EXPECT_FALSE(t.Repair([&](Offset from, Offset /*to*/) -> Result<Bytes> {
    if (from != Offset(6)) return Fail(Error::Kind::kCorrupt, "it is corrupt here too");
    return Bytes::FromString(t.history[6]);
  }));
  EXPECT_EQ(t.Reads(), "..xx........");
}

TEST(BadSector, OfIdentifiersCostsNoBatchAndScrubbingReplacesThem) {
  BadSectorReplica t;
  const std::string name = IdentifiersName(Offset(0));
  t.Edit(PathOf(name), [](std::string& bytes) { bytes = "unreadable"; });
  t.BreakSector(name, 0);
  t.Open();
  EXPECT_EQ(t.Reads(), t.intact());
  t.Scrub();
  EXPECT_EQ(t.world.Find(PathOf(name))->size(), 8 * IdentifierCodec::kSlotBytes);
}

TEST(BadSector, IsCorruptionForARecoveryThatKnowsItsBatchesWereDurable) {
  BadSectorReplica t;
  t.Remove(PathOf(kCheckpointName));
  t.BreakSector(RecordsName(Offset(0)), 1);
  ASSERT_NO_FATAL_FAILURE(t.Open());
  EXPECT_EQ(t.Reports(), "..xx........");
  t.ExpectHeals();
}

TEST(BadSector, FailsARecoveryThatWouldTruncateIt) {
  BadSectorReplica t(Stop::kKill);
  t.Put(PathOf(IdentifiersName(Offset(8))), "");
  t.BreakSector(RecordsName(Offset(8)), 1);
  EXPECT_FALSE(t.TryOpen());
  t.world.fails_read = nullptr;
  t.Open();
  EXPECT_EQ(t.Reads(), t.intact());
}

TEST(ReadError, OfTheWholeDiskIsNoCorruption) {
  BadSectorReplica t;
  t.Open();
  ASSERT_EQ(t.Reads(), t.intact());
  t.world.fails_read = [](const std::string&, uint64_t, uint64_t) { return true; };
  EXPECT_EQ(t.Read(8, 12).error().kind, Error::Kind::kIo);
  EXPECT_TRUE(t.log->damages().empty());
}

TEST(ReadError, ThatPassesIsNoCorruption) {
  for (int failures = 1; failures < 64; ++failures) {
    BadSectorReplica t;
    t.Open();
    t.world.fails_read = [left = failures](const std::string& path, uint64_t, uint64_t) mutable {
      return !path.ends_with(".index") && !path.ends_with(".timeindex") && left-- > 0;
    };
    EXPECT_EQ(t.Reads().find_first_of("x!"), std::string::npos) << failures;
    EXPECT_TRUE(t.log->damages().empty()) << failures;
  }
}

}  // namespace
}  // namespace weir::log
