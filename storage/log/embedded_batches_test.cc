// SPDX-License-Identifier: Apache-2.0
// A record may contain whole batches, as in a backup of another topic. They are never the log's
// own.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/codec/crc32c.h"
#include "storage/log/format/names.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

std::string Stamped(const Bytes& batch, int64_t offset) {
  std::string bytes = batch.ToString();
  records::Stamp(bytes.data(), Offset(offset), LeaderEpoch(1));
  return bytes;
}

std::string ForeignBatches(int64_t first) {
  return Stamped(BatchOf("foreign"), first) + Stamped(BatchOf("foreign"), first + 1);
}

// Eight batches, of which `outer` is the one at `index`.
class HostLog : public LogFixture {
 public:
  static constexpr size_t kBatches = 8;

  HostLog(size_t index, const Bytes& outer, Flush flush = Flush::kFiles)
      : LogFixture({}, 1, flush) {
    Open();
    for (size_t i = 0; i < kBatches; ++i) {
      const Bytes batch = i == index ? outer : BatchOf("own");
      offsets.push_back(log->end().value());
      positions.push_back(intact.size());
      intact += Stamped(batch, offsets.back());
      EXPECT_TRUE(Append(batch));
      world.RunAll();
    }
    offsets.push_back(log->end().value());
    positions.push_back(intact.size());
  }

  // The page cache stays.
  void Kill() {
    log.reset();
    journal.reset();
  }
  std::string& File() { return *world.Find(std::string(kFolder) + "/" + RecordsName(Offset(0))); }
  void OverwriteHeader(size_t batch) { File().replace(positions[batch], 64, 64, '\x5a'); }
  std::string Intact(size_t from, size_t to) const {
    return intact.substr(positions[from], positions[to] - positions[from]);
  }

  // One character for each batch: '+' if it is served as it was written, and '-' if it is not
  // served.
  std::string Served() {
    std::string served;
    for (size_t i = 0; i < kBatches; ++i) {
      char mark = '-';
      for (int64_t at = offsets[i]; at < offsets[i + 1] && Offset(at) < log->end(); ++at) {
        const auto read = Read(at, log->end().value(), 1);
        if (read && mark != '!') mark = read->view() == Intact(i, i + 1) ? '+' : '!';
      }
      served += mark;
    }
    return served;
  }

  void RepairWith(size_t from, size_t to) {
    ASSERT_TRUE(Diagnose());
    Upkeep(0);
    const auto mended = Mend(Bytes::FromString(Intact(from, to)));
    ASSERT_TRUE(mended) << mended.error();
    EXPECT_TRUE(log->damages().empty());
    EXPECT_EQ(File(), intact.substr(0, File().size()));
  }

  std::string intact;
  std::vector<int64_t> offsets;
  std::vector<size_t> positions;
};

// A batch whose bytes before `inner` have the checksum of the whole. A CRC is linear in the four
// bytes that end the value, so Gaussian elimination finds them.
Bytes WithEarlyChecksum(const std::string& inner) {
  const auto batch_with = [&](uint32_t bits) {
    std::string value = inner + std::string(100, 'a');
    for (int i = 0; i < 4; ++i) value += static_cast<char>(bits >> (8 * i));
    return BatchOf(value);
  };
  const auto mismatch = [&](uint32_t bits) {
    const Bytes batch = batch_with(bits);
    const std::string_view covered = batch.view().substr(records::kChecksumCoversFrom);
    return codec::Crc32c(covered) ^ codec::Crc32c(covered.substr(0, covered.find(inner)));
  };
  std::vector<std::pair<uint32_t, uint32_t>> basis;
  const auto reduce = [&](uint32_t sum, uint32_t bits) {
    for (const auto& [other_sum, other_bits] : basis) {
      if ((sum ^ other_sum) >= sum) continue;
      sum ^= other_sum;
      bits ^= other_bits;
    }
    return std::pair(sum, bits);
  };
  for (int i = 0; i < 32; ++i) basis.push_back(reduce(mismatch(1U << i) ^ mismatch(0), 1U << i));
  const uint32_t bits = reduce(mismatch(0), 0).second;
  EXPECT_EQ(mismatch(bits), 0U);
  return batch_with(bits);
}

TEST(EarlyChecksum, DoesNotEndATornBatch) {
  const Bytes outer = WithEarlyChecksum(ForeignBatches(8));
  for (size_t lost = 1; lost < outer.size() && !HasFailure(); ++lost) {
    HostLog t(7, outer);
    t.Kill();
    t.File().resize(t.File().size() - lost);
    t.Open();
    EXPECT_EQ(t.log->end(), Offset(7)) << lost;
    EXPECT_TRUE(t.log->damages().empty()) << lost;
  }
}

TEST(EarlyChecksum, DoesNotEndACorruptBatch) {
  for (const bool is_clean : {false, true}) {
    HostLog t(3, WithEarlyChecksum(ForeignBatches(4)));
    if (is_clean) t.Close();
    t.Kill();
    t.File()[t.positions[4] - 10] ^= 1;
    t.Open();
    EXPECT_FALSE(t.Read(3, t.log->end().value()));
    ASSERT_TRUE(t.Diagnose());
    EXPECT_EQ(t.Served(), "+++-++++") << is_clean;
  }
}

}  // namespace
}  // namespace weir::log
