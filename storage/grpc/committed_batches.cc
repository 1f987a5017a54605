// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/committed_batches.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/records/batch.h"

namespace weir::grpc_edge {
namespace {

// A position in pieces that are read as one run of bytes.
class Cursor {
 public:
  explicit Cursor(const Pieces& pieces) : pieces_(&pieces), left_(SizeOf(pieces)) {}

  bool at_end() const { return left_ == 0; }

  Pieces Take(size_t size) {
    CHECK_LE(size, left_);
    left_ -= size;
    Pieces taken;
    while (size > 0) {
      const Bytes& piece = (*pieces_)[index_];
      const size_t part = std::min(size, piece.size() - offset_);
      taken.push_back(piece.Slice(offset_, part));
      size -= part;
      offset_ += part;
      if (offset_ < piece.size()) continue;
      ++index_;
      offset_ = 0;
    }
    return taken;
  }

 private:
  const Pieces* pieces_;
  size_t left_;
  size_t index_ = 0;
  size_t offset_ = 0;
};

// The first offset of each aborted transaction, by its producer and the offset of its marker.
using AbortedIndex = std::map<std::pair<ProducerId, Offset>, Offset>;

bool IsAborted(const records::BatchHeader& header, const AbortedIndex& index) {
  if (!header.is_transactional() || header.is_control()) return false;
  const auto next = index.lower_bound({header.producer_id, header.base_offset});
  return next != index.end() && next->first.first == header.producer_id &&
         next->second <= header.base_offset;
}

}  // namespace

Pieces WithoutAborted(const Pieces& batches,
                      const std::vector<log::Transactions::Aborted>& aborted) {
  if (aborted.empty()) return batches;
  AbortedIndex index;
  for (const auto& each : aborted) index[{each.producer, each.marker}] = each.first;
  Pieces kept;
  for (Cursor cursor(batches); !cursor.at_end();) {
    const auto header =
        records::ParseHeader(Join(Cursor(cursor).Take(records::kHeaderBytes)).view());
    CHECK(header) << header.error();
    const Pieces batch = cursor.Take(header->size());
    if (!IsAborted(*header, index)) kept.insert(kept.end(), batch.begin(), batch.end());
  }
  return kept;
}

}  // namespace weir::grpc_edge
