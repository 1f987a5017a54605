// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/fingerprint_cache.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/log/damage.h"
#include "storage/log/format/recovery_table.h"
#include "storage/log/log.h"
#include "storage/replica/fingerprint.h"

namespace weir::partition {
namespace {

constexpr size_t kBatchesMax = 1024;
// After a crash, thousands of partitions may read at once. A larger batch is still read whole,
// because a follower may give up its own copy of whatever has a fingerprint here.
constexpr size_t kReadBytes = 16 << 10;

}  // namespace

const FingerprintCache::Fingerprints* FingerprintCache::Find(log::Log* log, Offset from,
                                                             Offset to) {
  static const Fingerprints kNone;
  if (from >= to) return &kNone;
  std::shared_ptr<Range>& range = ranges_[{from, to}];
  if (!range) range = std::make_shared<Range>();
  if (!range->fingerprints && !std::exchange(range->is_being_read, true)) {
    host::Spawn(Read(range, log, from, std::min(to, log->written())));
  }
  return range->fingerprints ? &*range->fingerprints : nullptr;
}

host::Task<void> FingerprintCache::Read(std::weak_ptr<Range> range, log::Log* log, Offset from,
                                        Offset to) {
  std::deque<replica::Fingerprint> last;
  const auto add = [&](Offset base, Offset end, LeaderEpoch epoch, uint32_t checksum) {
    last.push_back({base, end, epoch, checksum});
    if (last.size() > kBatchesMax) last.pop_front();
    from = end;
  };
  const auto add_gap = [&](Offset end) {
    if (from < end) add(from, end, log->epochs().EpochAt(from).value_or(kNoLeaderEpoch), 0);
  };
  while ((from = std::max(from, log->start())) < to) {
    const auto read = co_await host::Await<Result<Bytes>>(
        [&](auto done) { log->Read(from, to, kReadBytes, std::move(done)); });
    if (range.expired()) co_return;
    if (!read) {
      const auto corrupt = std::ranges::upper_bound(log->damages(), from, {}, &log::Damage::to);
      if (read.error().kind == Error::Kind::kCorrupt) {
        from = corrupt == log->damages().end() ? to : corrupt->to;
        continue;
      }
      range.lock()->is_being_read = false;
      co_return;
    }
    if (read->empty()) add_gap(to);
    std::string_view rest = read->view();
    while (const auto header = records::ParseHeader(rest)) {
      add_gap(header->base_offset);
      rest.remove_prefix(header->size());
      add(header->base_offset, header->end_offset(), header->leader_epoch,
          log::IsCompacted(*header) ? 0 : header->checksum);
    }
  }
  range.lock()->fingerprints.emplace(last.begin(), last.end());
}

}  // namespace weir::partition
