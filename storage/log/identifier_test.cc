// SPDX-License-Identifier: Apache-2.0
#include "storage/log/format/identifier.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "common/records/marker.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/files.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr size_t kSlot = IdentifierCodec::kSlotBytes;
constexpr Offset kSegmentBase(5'000'000'000);
constexpr Identifier kIdentifier{.base = kSegmentBase + 7,
                                 .end = kSegmentBase + 10,
                                 .position = 2'000'000'000,
                                 .size = 100,
                                 .epoch = LeaderEpoch(3),
                                 .checksum = 0xfedcba98};

std::string SlotOf(const Identifier& identifier, uint64_t slot) {
  std::string bytes;
  IdentifierCodec(kFolder, kSegmentBase).Encode(identifier, slot, &bytes);
  return bytes;
}

TEST(IdentifierCodec, DecodesWhatItEncodes) {
  for (const bool is_synced : {false, true}) {
    Identifier identifier = kIdentifier;
    identifier.is_synced = is_synced;
    ASSERT_EQ(SlotOf(identifier, 4).size(), kSlot);
    EXPECT_EQ(IdentifierCodec(kFolder, kSegmentBase).Decode(SlotOf(identifier, 4), 4), identifier);
  }
}

TEST(IdentifierCodec, KeepsTheOutcomeOfAMarker) {
  for (const int64_t producer : {int64_t{0}, int64_t{5'000'000'007}, INT64_MAX}) {
    for (const bool commits : {false, true}) {
      const records::Marker marker{{ProducerId(producer), ProducerEpoch(2)}, commits};
      const std::string batch = Stamped(records::BatchOf(marker, {0}), kSegmentBase.value() + 7, 3);
      const Identifier identifier = Identifier::Of(HeaderOf(batch), 500, batch);
      EXPECT_EQ(identifier.outcome, TransactionOutcome(ProducerId(producer), commits));
      EXPECT_EQ(IdentifierCodec(kFolder, kSegmentBase).Decode(SlotOf(identifier, 4), 4),
                identifier);
    }
  }
}

TEST(IdentifierCodec, RejectsAFlippedBitZerosAndAShortSlot) {
  const IdentifierCodec codec(kFolder, kSegmentBase);
  for (size_t bit = 0; bit < 8 * kSlot; ++bit) {
    std::string bytes = SlotOf(kIdentifier, 4);
    bytes[bit / 8] ^= static_cast<char>(1U << (bit % 8));
    EXPECT_EQ(codec.Decode(bytes, 4), std::nullopt) << bit;
  }
  EXPECT_EQ(codec.Decode(std::string(kSlot, '\0'), 4), std::nullopt);
  EXPECT_EQ(codec.Decode(SlotOf(kIdentifier, 4).substr(0, kSlot - 1), 4), std::nullopt);
}

TEST(IdentifierCodec, RejectsASlotOfAnotherPlaceSegmentOrPartition) {
  const std::string bytes = SlotOf(kIdentifier, 4);
  EXPECT_EQ(IdentifierCodec(kFolder, kSegmentBase).Decode(bytes, 5), std::nullopt);
  EXPECT_EQ(IdentifierCodec(kFolder, kSegmentBase + 1).Decode(bytes, 4), std::nullopt);
  EXPECT_EQ(IdentifierCodec("topics/t-1", kSegmentBase).Decode(bytes, 4), std::nullopt);
}

TEST(IdentifierCodec, AcceptsASlotWhileItsPartitionMovesToAnotherDirectory) {
  EXPECT_EQ(IdentifierCodec("other/t-0.future", kSegmentBase).Decode(SlotOf(kIdentifier, 4), 4),
            kIdentifier);
}

TEST(Identifier, DescribesNoBatchWithAnotherOffsetLengthEpochOrChecksum) {
  const std::string batch = BatchAt(12, 3, "value");
  const Identifier identifier = Identifier::Of(HeaderOf(batch), 0, batch);
  EXPECT_TRUE(identifier.Describes(HeaderOf(batch)));
  for (size_t bit = 0; bit < 8 * records::kChecksumCoversFrom; ++bit) {
    std::string other = batch;
    other[bit / 8] ^= static_cast<char>(1U << (bit % 8));
    const auto header = records::ParseHeader(other);
    EXPECT_FALSE(header && identifier.Describes(*header)) << bit;
  }
}

TEST(StoredSize, CountsAnIdentifierForEachBatch) {
  const std::string batches = BatchAt(0, 1, "") + BatchAt(1, 1, std::string(500, 'v'));
  EXPECT_EQ(StoredSizeOf(batches), batches.size() + (2 * kSlot));
  EXPECT_EQ(StoredSizeOf(batches.substr(0, 200)), 200 + (2 * kSlot));
  EXPECT_EQ(StoredSizeOf(""), 0U);
}

// Its batches have very different numbers of offsets, which misleads an interpolation.
class IdentifierFile : public testing::Test {
 protected:
  IdentifierFile() {
    Offset next = kSegmentBase;
    for (uint64_t slot = 0; slot < 20'000; ++slot) {
      const Offset end = next + int64_t{slot < 15'000 ? 1 : 500};
      all_.push_back({.base = next, .end = end, .position = slot * 100, .size = 100});
      all_.back().is_synced = slot == 9000;
      bytes_ += SlotOf(all_.back(), slot);
      next = end + int64_t{slot % 7 == 0 ? 3 : 0};
    }
    disk_.world.MakeFolder(kFolder, [](const Result<void>&) {});
  }

  void Corrupt(uint64_t slot, uint64_t count) {
    bytes_.replace(slot * kSlot, count * kSlot, count * kSlot, '\0');
  }
  bool IsCorrupt(uint64_t slot) const {
    return bytes_.substr(slot * kSlot, kSlot) != SlotOf(all_[slot], slot);
  }
  template <class T>
  Result<T> Await(host::Task<Result<T>> task) {
    return disk_.Wait<Result<T>>(
        [&](auto done) { host::Spawn<Result<T>>(std::move(task), std::move(done)); });
  }
  IdentifierReader Open() {
    disk_.Put(PathOf("slots"), bytes_);
    return {{Await(OpenIfPresent(disk_.world, PathOf("slots"))).value(), PageCache::kUse},
            {kFolder, kSegmentBase}};
  }
  void ExpectSeeks(IdentifierReader& reader, uint64_t slot) {
    const Offset offset = all_[slot].end - int64_t{1};
    ASSERT_TRUE(Await(reader.Seek(offset, kSegmentBase, all_.back().end)));
    while (!reader.AdvanceTo({.position = 0, .offset = offset})) ASSERT_TRUE(Await(reader.Read()));
    while (slot < all_.size() && IsCorrupt(slot)) ++slot;
    ASSERT_EQ(reader.next().has_value(), slot < all_.size()) << offset;
    if (reader.next()) EXPECT_EQ(reader.next()->identifier, all_[slot]) << offset;
  }

  LogFixture disk_;
  std::vector<Identifier> all_;
  std::string bytes_;
};

TEST_F(IdentifierFile, ASearchFindsTheFirstIntactSlotAtOrAboveAnOffset) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 3; ++round) {
    IdentifierReader reader = Open();
    for (uint64_t slot = 0; slot < all_.size(); slot += 97) ExpectSeeks(reader, slot);
    ExpectSeeks(reader, all_.size() - 1);
    for (int i = 0; i < 2000; ++i) Corrupt(random() % all_.size(), 1);
    Corrupt(random() % 15'000, 5000);
    Corrupt(all_.size() - 300, 300);
  }
}

TEST_F(IdentifierFile, ItsEndSaysHowFarTheSegmentWasWrittenAndSynced) {
  IdentifierReader whole = Open();
  IdentifiedEnd end = Await(whole.FindEnd(0)).value();
  EXPECT_EQ(end.position, all_.back().back().position);
  EXPECT_EQ(end.synced_position, all_[9000].back().position);
  EXPECT_TRUE(end.looks_complete);

  Corrupt(19'000, 1000);
  IdentifierReader corrupt = Open();
  end = Await(corrupt.FindEnd(0)).value();
  EXPECT_EQ(end.position, all_[19'000].position);
  EXPECT_EQ(end.synced_position, all_[9000].back().position);
  EXPECT_FALSE(end.looks_complete);
}

}  // namespace
}  // namespace weir::log
