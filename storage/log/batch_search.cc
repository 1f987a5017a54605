// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_search.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "common/codec/reader.h"
#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

using records::BatchHeader;

class BatchFinder {
 public:
  BatchFinder(const BatchSearch& search, const TailIndex& index)
      : file_size_(search.file_size), bounds_(search.bounds), index_(index) {}

  // `bytes` begin at position `from`. Returns how far from there the search goes on, or 0 if it is
  // over.
  uint64_t Search(std::string_view bytes, uint64_t from, size_t skip);
  std::optional<WholeBatch> end() const { return end_; }

 private:
  std::optional<BatchHeader> PlausibleHeader(std::string_view bytes) const;
  std::optional<BatchHeader> AdjoiningHeader(std::string_view bytes, uint64_t position) const;
  bool IsIntact(const BatchHeader& header, std::string_view bytes);

  const uint64_t file_size_;
  const OffsetBounds bounds_;
  const TailIndex& index_;
  std::optional<WholeBatch> end_;
  // Where the last batch that was passed ends.
  Offset next_;
  // Records may contain headers whose batches overlap, and each would have its checksum computed.
  size_t checksum_budget_ = 8 * kSearchBytes;
};

std::optional<BatchHeader> BatchFinder::PlausibleHeader(std::string_view bytes) const {
  if (bytes[records::kStampedBytes] != records::kMagic) return std::nullopt;
  const auto header = records::ParseHeader(bytes);
  if (!header || !bounds_.Contains(*header) || index_.HasOtherEpoch(*header)) return std::nullopt;
  return *header;
}

// The checksum does not cover the offset and the epoch, so the batch's place overrules them.
std::optional<BatchHeader> BatchFinder::AdjoiningHeader(std::string_view bytes,
                                                        uint64_t position) const {
  std::optional<BatchHeader> header = PlausibleHeader(bytes);
  if (header && header->base_offset >= next_) return header;
  const Offset stated(codec::Reader(bytes).Fixed<int64_t>());
  if (LacksFirstSector(bytes, position) || LacksHighBytes(stated, next_, position)) {
    return std::nullopt;
  }
  std::string front(bytes.substr(0, records::kHeaderBytes));
  records::Stamp(front.data(), next_, LeaderEpoch(0));
  const auto placed = records::ParseHeader(front);
  return placed && bounds_.Contains(*placed) ? std::optional(*placed) : std::nullopt;
}

bool BatchFinder::IsIntact(const BatchHeader& header, std::string_view bytes) {
  if (header.size() > std::min(bytes.size(), checksum_budget_)) return false;
  if (records::ParseBatch(bytes)) return true;
  checksum_budget_ -= header.size();
  return false;
}

uint64_t BatchFinder::Search(std::string_view bytes, uint64_t from, size_t skip) {
  uint64_t passed = 0;
  for (size_t at = skip; at + records::kHeaderBytes <= bytes.size(); ++at) {
    const uint64_t position = from + at;
    const std::string_view rest = bytes.substr(at);
    const bool adjoins = at == passed;
    const auto header = adjoins ? AdjoiningHeader(rest, position) : PlausibleHeader(rest);
    if (!header || header->size() > file_size_ - position) continue;
    const size_t size = header->size();
    const bool is_intact = IsIntact(*header, rest);
    // A batch that adjoins an intact one counts even if it is corrupt, or too large to verify.
    if (!is_intact && !adjoins) continue;
    if (HasUnwritten(bytes.substr(passed, at - passed))) return 0;
    if (size > rest.size() && at > 0) break;
    const bool is_corrupt = !is_intact && size <= rest.size();
    if (is_corrupt &&
        (HasUnwritten(rest.substr(0, size)) || LacksLastSector(rest, size, position))) {
      continue;
    }
    const WholeBatch before = end_.value_or(WholeBatch{0, bounds_.begin});
    end_ = {std::max(before.position, position + size),
            std::max(before.offset, header->end_offset())};
    // A corrupt batch may state a wrong length, so the search goes on inside it.
    if (is_corrupt) continue;
    next_ = header->end_offset();
    passed = at + size;
    at = passed - 1;
  }
  return passed;
}

}  // namespace

host::Task<Result<std::optional<WholeBatch>>> SearchLogEnd(FilePointer file, BatchSearch search,
                                                           const TailIndex* index) {
  BatchFinder finder(search, *index);
  for (; search.position < search.file_size; search.skip = 0) {
    const uint64_t length = std::min(kSearchBytes, search.file_size - search.position);
    const auto bytes = co_await ReadFile(file, search.position, length);
    if (!bytes) co_return std::unexpected(bytes.error());
    const uint64_t passed = finder.Search(bytes->view(), search.position, search.skip);
    if (passed == 0) break;
    search.position += passed;
  }
  co_return finder.end();
}

}  // namespace weir::log
