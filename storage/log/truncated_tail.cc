// SPDX-License-Identifier: Apache-2.0
#include "storage/log/truncated_tail.h"

#include "common/records/batch.h"
#include "storage/log/unwritten.h"

namespace weir::log {

TruncatedTail ClassifyTail(std::string_view bytes, uint64_t position) {
  const auto header = records::ParseHeader(bytes);
  const size_t size = header ? header->size() : records::kHeaderBytes;
  // An intact batch is out of place if a crash has left the tail index behind.
  const bool is_torn = size > bytes.size() || records::ParseBatch(bytes) ||
                       LacksFirstSector(bytes, position) || HasUnwritten(bytes.substr(0, size)) ||
                       LacksLastSector(bytes, size, position);
  return is_torn ? TruncatedTail::kTorn : TruncatedTail::kCorrupt;
}

}  // namespace weir::log
