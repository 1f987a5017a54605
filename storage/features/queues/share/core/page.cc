// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/page.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::share {
namespace {

constexpr uint8_t kPageVersion = 1;

// A run's first byte has its state, as an index into kStateOfStored, and its attempts.
constexpr uint8_t kStoredStateBits = 0x03;
constexpr uint8_t kHasKeyBit = 0x04;
constexpr int kAttemptsShift = 3;

constexpr RecordState kStateOfStored[] = {RecordState::kAvailable, RecordState::kDelayed,
                                          RecordState::kRejected, RecordState::kExhausted};

// What the next run's numbers are relative to.
struct PageCursor {
  Offset end;
  WallTime due = kNoDue;
};

uint8_t FlagsOf(const Run& run) {
  const auto stored = std::ranges::find(kStateOfStored, run.state) - kStateOfStored;
  CHECK_LE(stored, kStoredStateBits);
  return static_cast<uint8_t>(stored | (run.key == kNoKey ? 0 : kHasKeyBit) |
                              run.attempts << kAttemptsShift);
}

void WriteRun(const Run& run, PageCursor& cursor, codec::Writer& out) {
  CHECK_GE(run.first, cursor.end);
  out.Fixed(FlagsOf(run));
  out.Varlong(run.first - cursor.end);
  if (run.key == kNoKey) {
    out.Varlong(run.size());
  } else {
    out.Fixed(run.key.value());
  }
  if (run.state == RecordState::kDelayed) {
    out.Varlong(run.due.ms - cursor.due.ms);
    cursor.due = run.due;
  }
  cursor.end = run.end;
}

std::optional<Run> ReadRun(Offset page_end, PageCursor& cursor, codec::Reader& in) {
  const auto flags = in.Fixed<uint8_t>();
  const bool has_key = (flags & kHasKeyBit) != 0;
  Run run{.state = kStateOfStored[flags & kStoredStateBits],
          .attempts = static_cast<int16_t>(flags >> kAttemptsShift)};
  const int64_t gap = in.Varlong();
  const int64_t size = has_key ? 1 : in.Varlong();
  if (has_key) run.key = KeyHash(in.Fixed<uint64_t>());
  if (has_key && run.key == kNoKey) return std::nullopt;
  if (gap < 0 || size < 1 || size > page_end - cursor.end - gap) return std::nullopt;
  run.first = cursor.end + gap;
  run.end = cursor.end = run.first + size;
  if (run.state == RecordState::kDelayed) {
    const int64_t step = in.Varlong();
    if (step <= -cursor.due.ms || step > kDueMax.ms - cursor.due.ms) return std::nullopt;
    run.due = cursor.due = WallTime{cursor.due.ms + step};
  }
  return in.failed() ? std::nullopt : std::optional(run);
}

std::unexpected<Refusal> RefusePage(const Page& page, const std::string& why) {
  return Refuse(ErrorCode::kCorruptMessage,
                "page " + std::to_string(page.index.value()) + " of its stored progress " + why);
}

}  // namespace

Page EncodePage(PageIndex index, std::span<const Run> runs) {
  Page page{index, {}};
  if (runs.empty()) return page;
  CHECK_LE(runs.back().end, BeginOf(index + 1));
  codec::Writer out(&page.bytes);
  out.Fixed(kPageVersion);
  PageCursor cursor{BeginOf(index)};
  Run open = runs.front().Stored();
  for (const Run& run : runs.subspan(1)) {
    const Run next = run.Stored();
    if (open.IsContinuedBy(next)) {
      open.end = next.end;
    } else {
      WriteRun(std::exchange(open, next), cursor, out);
    }
  }
  WriteRun(open, cursor, out);
  return page;
}

Answer<std::vector<Run>> DecodePage(const Page& page) {
  if (page.index < PageIndex(0) || page.index >= PageOf(Offset::Max())) {
    return RefusePage(page, "is outside of any log");
  }
  codec::Reader in(page.bytes);
  if (const auto version = in.Fixed<uint8_t>(); version != kPageVersion) {
    return RefusePage(page, "has format " + std::to_string(version) + ", and this node reads " +
                                std::to_string(kPageVersion));
  }
  std::vector<Run> runs;
  PageCursor cursor{BeginOf(page.index)};
  do {
    const std::optional<Run> run = ReadRun(BeginOf(page.index + 1), cursor, in);
    if (!run) return RefusePage(page, "is malformed in run " + std::to_string(runs.size()));
    runs.push_back(*run);
  } while (!in.rest().empty());
  return runs;
}

}  // namespace weir::share
