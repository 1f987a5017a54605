// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/fetch_plan.h"

#include <algorithm>

#include "common/records/batch.h"

namespace weir::broker {
namespace {

// Finding out that a partition's next batch is above its limit costs a read of that size. The
// response is complete once such reads add up to the maximum, each counted with the minimum or
// more.
constexpr size_t kWastedBytesMax = 4 << 20;
constexpr size_t kWastedBytesPerReadMin = 64 << 10;

}  // namespace

std::vector<FetchPlan::Read> FetchPlan::NextReads() {
  if (next_ == unread_.size()) return {};
  const bool is_first = bytes_ == 0;
  if (!is_first && (left_ < records::kHeaderBytes || wasted_bytes_ >= kWastedBytesMax)) return {};
  const Read& head = unread_[next_++];
  std::vector<Read> reads = {{head.place, std::min(head.max_bytes, left_), is_first}};
  if (is_first) return reads;
  size_t certain = left_ - reads.front().max_bytes;
  while (next_ < unread_.size() && unread_[next_].max_bytes <= certain) {
    certain -= unread_[next_].max_bytes;
    reads.push_back(unread_[next_++]);
  }
  return reads;
}

void FetchPlan::Finished(const Read& read, size_t bytes, bool has_more) {
  left_ -= std::min(left_, bytes);
  bytes_ += bytes;
  if (has_more && bytes == 0 && !read.is_first) {
    wasted_bytes_ += std::max(read.max_bytes, kWastedBytesPerReadMin);
  }
}

}  // namespace weir::broker
