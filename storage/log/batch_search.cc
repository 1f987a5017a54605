// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_search.h"

#include <algorithm>
#include <string_view>

#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

using records::BatchHeader;

class BatchFinder {
 public:
  BatchFinder(OffsetBounds bounds, const TailIndex& index) : bounds_(bounds), index_(index) {}

  // `bytes` begin `left` bytes before the file's end. Returns how far from there the search goes
  // on, or 0 if it is over.
  uint64_t Search(std::string_view bytes, size_t skip, uint64_t left);
  std::optional<Offset> highest() const { return highest_; }

 private:
  std::optional<BatchHeader> PlausibleHeader(std::string_view bytes) const;
  bool IsIntact(const BatchHeader& header, std::string_view bytes);

  const OffsetBounds bounds_;
  const TailIndex& index_;
  std::optional<Offset> highest_;
  // Records may contain headers whose batches overlap, and each would have its checksum computed.
  size_t checksum_budget_ = 8 * kSearchBytes;
};

std::optional<BatchHeader> BatchFinder::PlausibleHeader(std::string_view bytes) const {
  if (bytes[records::kStampedBytes] != records::kMagic) return std::nullopt;
  const auto header = records::ParseHeader(bytes);
  if (!header || !bounds_.Contains(*header) || index_.HasOtherEpoch(*header)) return std::nullopt;
  return *header;
}

bool BatchFinder::IsIntact(const BatchHeader& header, std::string_view bytes) {
  if (header.size() > std::min(bytes.size(), checksum_budget_)) return false;
  if (records::ParseBatch(bytes)) return true;
  checksum_budget_ -= header.size();
  return false;
}

uint64_t BatchFinder::Search(std::string_view bytes, size_t skip, uint64_t left) {
  uint64_t passed = 0;
  for (size_t at = skip; at + records::kHeaderBytes <= bytes.size(); ++at) {
    const std::optional<BatchHeader> header = PlausibleHeader(bytes.substr(at));
    if (!header || header->size() > left - at) continue;
    const bool is_intact = IsIntact(*header, bytes.substr(at));
    // A batch that adjoins an intact one counts even if it is corrupt, or too large to verify.
    if (!is_intact && at != passed) continue;
    if (HasUnwritten(bytes.substr(passed, at - passed))) return 0;
    highest_ = std::max(highest_.value_or(bounds_.begin), header->end_offset());
    // A corrupt batch may state a wrong length, so the search goes on inside it.
    if (!is_intact && at + header->size() <= bytes.size()) continue;
    passed = at + header->size();
    at = passed - 1;
  }
  return passed;
}

}  // namespace

host::Task<Result<std::optional<Offset>>> SearchHighestOffset(FilePointer file, BatchSearch search,
                                                              const TailIndex* index) {
  BatchFinder finder(search.bounds, *index);
  for (; search.position < search.file_size; search.skip = 0) {
    const uint64_t left = search.file_size - search.position;
    const auto bytes = co_await ReadFile(file, search.position, std::min(kSearchBytes, left));
    if (!bytes) co_return std::unexpected(bytes.error());
    const uint64_t passed = finder.Search(bytes->view(), search.skip, left);
    if (passed == 0) break;
    search.position += passed;
  }
  co_return finder.highest();
}

}  // namespace weir::log
