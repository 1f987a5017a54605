// SPDX-License-Identifier: Apache-2.0
#include "storage/log/unwritten.h"

#include <algorithm>
#include <string>

#include "common/records/batch.h"

namespace weir::log {
namespace {

using records::kHeaderBytes;

// A sector is written whole or not at all, so fewer zeros before an intact batch are data. Only the
// high bytes of that batch's offset, which are zeros anyway, can share an unwritten sector.
constexpr size_t kUnwrittenAtEnd = kUnwrittenBytes - sizeof(int64_t);

}  // namespace

// A batch that begins near the end of a sector may have lost just that much. Its first seven bytes
// say nothing, because they are the high bytes of its offset.
bool LacksFirstSector(std::string_view bytes, uint64_t position) {
  const size_t in_sector = kUnwrittenBytes - position % kUnwrittenBytes;
  const size_t zeros = std::clamp(in_sector, sizeof(int64_t), kHeaderBytes);
  return bytes.substr(0, zeros).find_first_not_of('\0') == bytes.npos;
}

bool HasUnwritten(std::string_view bytes) {
  if (bytes.ends_with(std::string(kUnwrittenAtEnd, '\0'))) return true;
  size_t at = 0;
  while (at + kUnwrittenBytes <= bytes.size()) {
    // From behind: most of what is looked at need not be.
    const size_t last = bytes.substr(at, kUnwrittenBytes).find_last_not_of('\0');
    if (last == bytes.npos) return true;
    at += last + 1;
  }
  return false;
}

// An offset that begins near the end of a sector may have lost just its high bytes.
bool LacksHighBytes(Offset found, Offset expected, uint64_t position) {
  const size_t in_sector = kUnwrittenBytes - position % kUnwrittenBytes;
  if (found == expected || in_sector >= sizeof(int64_t)) return false;
  return found.value() == (expected.value() & (INT64_MAX >> (8 * in_sector - 1)));
}

bool LacksLastSector(std::string_view bytes, size_t size, uint64_t position) {
  const size_t in_sector = std::min<size_t>(size, ((position + size - 1) % kUnwrittenBytes) + 1);
  if (bytes.substr(size - in_sector, in_sector).find_first_not_of('\0') == bytes.npos) return true;
  // The zeros may begin within that sector, if they go on behind the batch.
  return size < bytes.size() && bytes[size - 1] == '\0' &&
         LacksFirstSector(bytes.substr(size), position + size);
}

}  // namespace weir::log
