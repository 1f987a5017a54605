// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/batch/trimmed_batches.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "common/records/batch_rewriter.h"
#include "storage/features/queues/share/batch/batch_list.h"

namespace weir::share {
namespace {

using Ranges = std::span<const AcquiredRange>;

// About a hundred microseconds.
constexpr size_t kQuickTrimBytes = 128 << 10;

// Those that have records of the batch.
Ranges RangesIn(const records::BatchHeader& header, Ranges all) {
  return {std::ranges::lower_bound(all, header.base_offset, {}, &AcquiredRange::last),
          std::ranges::lower_bound(all, header.end_offset(), {}, &AcquiredRange::first)};
}

bool IsAcquiredWhole(const records::BatchHeader& header, Ranges all) {
  int64_t count = 0;
  for (const AcquiredRange& range : RangesIn(header, all)) {
    count +=
        std::min(range.last, header.last_offset()) - std::max(range.first, header.base_offset) + 1;
  }
  return count >= header.count;
}

// Nothing if it saves too little, or the batch is malformed.
std::optional<Bytes> TrimBatch(const records::BatchHeader& header, const Bytes& batch,
                               Ranges ranges) {
  records::RecordScanner scanner(header, batch.view());
  records::BatchRewriter rewriter(header, codec::kUsualLevel, batch.size() / 3 * 2);
  while (!ranges.empty()) {
    const auto record = scanner.Next();
    if (!record) break;
    const Offset offset = header.base_offset + record->offset_delta;
    if (offset >= ranges.front().first && !rewriter.Add(*record, scanner)) return std::nullopt;
    if (offset >= ranges.front().last) ranges = ranges.subspan(1);
  }
  return scanner.error() ? std::nullopt : rewriter.Finish();
}

}  // namespace

Pieces TrimBatches(const Pieces& batches, Ranges acquired) {
  const BatchList list(Offset(0), Offset::Max(), batches);
  Pieces result;
  for (size_t index = 0; index < list.size(); ++index) {
    const records::BatchHeader& header = list.header(index);
    const std::optional<Bytes> trimmed =
        IsAcquiredWhole(header, acquired)
            ? std::nullopt
            : TrimBatch(header, list.BatchAt(index), RangesIn(header, acquired));
    if (trimmed) {
      result.emplace_back(std::make_shared<std::pair<Bytes, Bytes>>(batches.front(), *trimmed),
                          trimmed->view());
    } else {
      std::ranges::move(list.Select({&index, 1}), std::back_inserter(result));
    }
  }
  return result;
}

bool IsQuickToTrim(const Pieces& batches, Ranges acquired) {
  const BatchList list(Offset(0), Offset::Max(), batches);
  size_t bytes = 0;
  for (size_t index = 0; index < list.size(); ++index) {
    const records::BatchHeader& header = list.header(index);
    if (IsAcquiredWhole(header, acquired)) continue;
    if (header.compression() != records::Compression::kNone) return false;
    bytes += header.size();
  }
  return bytes <= kQuickTrimBytes;
}

}  // namespace weir::share
