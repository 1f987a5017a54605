// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/read_ahead.h"

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"

namespace weir::log {
namespace {

// A larger read spends little of its time waiting for the first byte.
constexpr size_t kPrefetchBytesMax = 4 << 20;

struct BatchPrefix {
  size_t bytes = 0;
  Offset end;
};

// The whole batches at the front that begin below `limit` and fit into `max_bytes`.
BatchPrefix PrefixOf(std::string_view batches, Offset limit, size_t max_bytes) {
  batches = batches.substr(0, max_bytes);
  BatchPrefix prefix;
  while (batches.size() >= records::kHeaderBytes) {
    const auto header = records::ParseHeader(batches);
    if (!header || header->size() > batches.size() || header->base_offset >= limit) break;
    prefix = {prefix.bytes + header->size(), header->end_offset()};
    batches.remove_prefix(header->size());
  }
  return prefix;
}

}  // namespace

host::Task<Result<Bytes>> ReadAhead::Read(Offset from, Offset limit, ReadSize size) {
  const uint64_t cuts = log_.segments.seen().cuts;
  Result<Bytes> read;
  if (auto prefetch = Take(from)) {
    const Bytes batches = co_await BatchesOf(std::move(prefetch));
    if (log_.segments.seen().cuts != cuts) {
      co_return weir::Fail(Error::Kind::kUnavailable,
                           "the log in " + log_.folder + " was truncated while it was read");
    }
    read = batches.Slice(0, PrefixOf(batches.view(), limit, size.max_bytes).bytes);
  }
  if (read->empty()) read = co_await reader_.Read(from, limit, size);
  if (read) PrefetchAfter(*read, limit, size.max_bytes);
  co_return read;
}

std::shared_ptr<ReadAhead::Prefetch> ReadAhead::Take(Offset from) {
  const auto found = std::ranges::find(prefetches_, from, &Prefetch::from);
  if (found == prefetches_.end()) return nullptr;
  auto taken = std::move(*found);
  prefetches_.erase(found);
  return taken;
}

host::Task<Bytes> ReadAhead::BatchesOf(std::shared_ptr<Prefetch> prefetch) {
  const Offset from = prefetch->from;
  const Segments::Seen seen = prefetch->seen;
  Bytes batches;
  if (prefetch->batches) {
    batches = *prefetch->batches;
    prefetch = nullptr;
    co_await host::Yield(log_.host.strand);
  } else {
    // The waiter owns this coroutine, which therefore must not own the waiter.
    batches = co_await host::Await<Bytes>(
        [&prefetch](auto done) { std::exchange(prefetch, nullptr)->waiter = std::move(done); });
  }
  const bool is_current = seen == log_.segments.seen() && from >= log_.ends.start;
  if (!is_current || !log_.turns.MayRead()) co_return Bytes();
  co_return batches;
}

void ReadAhead::PrefetchAfter(const Bytes& read, Offset limit, size_t max_bytes) {
  if (max_bytes > kPrefetchBytesMax || !log_.recent.IsWorthReadAhead(read.size())) return;
  const auto [bytes, next] = PrefixOf(read.view(), limit, read.size());
  if (bytes == 0 || next >= limit || log_.recent.Read(next, limit, 0)) return;
  if (std::ranges::find(prefetches_, next, &Prefetch::from) != prefetches_.end()) return;
  auto memory = log_.recent.Borrow(max_bytes);
  if (!memory) return;
  auto prefetch = std::make_shared<Prefetch>(next, log_.segments.seen(), std::move(memory));
  prefetches_.push_back(prefetch);
  log_.Spawn<Result<Bytes>>(reader_.Read(next, limit, {max_bytes, LargeFirst::kHeader}),
                            [prefetch](const Result<Bytes>& batches) {
                              prefetch->batches = batches.value_or(Bytes());
                              if (auto waiter = std::exchange(prefetch->waiter, nullptr)) {
                                waiter(*prefetch->batches);
                              }
                            });
}

void ReadAhead::DropUnused() {
  std::erase_if(prefetches_, [](const auto& each) { return std::exchange(each->is_old, true); });
}

}  // namespace weir::log
