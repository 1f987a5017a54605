// SPDX-License-Identifier: Apache-2.0
#include "storage/log/journal_copies.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/journal/tail.h"
#include "storage/log/format/identifier.h"

namespace weir::log {

const journal::Extent* JournalCopies::At(Offset offset) const {
  const auto found = std::ranges::upper_bound(tail, offset, {}, &journal::Extent::end);
  return found != tail.end() && found->base <= offset ? &*found : nullptr;
}

host::Task<Result<Bytes>> JournalCopies::IntactCopyOf(Identifier identifier) const {
  const journal::Extent* extent = At(identifier.end - int64_t{1});
  if (extent == nullptr || !extent->has_copy) co_return Bytes();
  auto copy = co_await host::Await<Result<Bytes>>(
      [&](auto done) { journal->Read(*extent, std::move(done)); });
  if (!copy) co_return std::unexpected(copy.error().While("reading the journal"));
  const auto header = records::ParseBatch(copy->view());
  const bool is_it = header && identifier.Describes(*header) && copy->size() == identifier.size;
  co_return is_it ? *std::move(copy) : Bytes();
}

host::Task<Result<Bytes>> JournalCopies::IntactCopyAt(Offset offset) const {
  const journal::Extent* extent = At(offset);
  if (extent == nullptr) co_return Bytes();
  // The log's start may divide the batch, which then begins below the extent.
  co_return co_await IntactCopyOf(
      {.base = Offset(0), .end = extent->end, .size = extent->length, .epoch = extent->epoch});
}

host::Task<void> JournalCopies::Search(Offset from) {
  std::erase_if(tail, [&](const journal::Extent& extent) { return extent.end > from; });
  const auto found = co_await host::Await<Result<journal::Tail>>(
      [&](auto done) { journal->Search(partition, std::move(done)); });
  for (const journal::Extent& extent : found.value_or(journal::Tail())) {
    if (extent.end > from) tail.push_back(extent);
  }
}

}  // namespace weir::log
