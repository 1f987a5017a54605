// SPDX-License-Identifier: Apache-2.0
#include "storage/log/format/transaction_index.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::log {
namespace {

constexpr int16_t kVersion = 0;
constexpr std::string_view kFooterMagic = "weirtxn1";
constexpr size_t kFooterBytes = kFooterMagic.size() + sizeof(int64_t) + sizeof(uint32_t);
static_assert(kFooterBytes < TransactionIndex::kEntryBytes);

void AppendEntry(const AbortedTransaction& entry, std::string* bytes) {
  codec::Writer out(bytes);
  out.Fixed(kVersion);
  out.Fixed(entry.producer.value());
  for (Offset at : {entry.first, entry.marker, entry.stable_end}) out.Fixed(at.value());
}

AbortedTransaction EntryOf(std::string_view bytes) {
  codec::Reader in(bytes.substr(sizeof(kVersion)));
  const auto offset = [&in] { return Offset(in.Fixed<int64_t>()); };
  return {ProducerId(in.Fixed<int64_t>()), offset(), offset(), offset()};
}

std::string FooterOf(Offset end, uint32_t entries_checksum) {
  std::string footer(kFooterMagic);
  codec::Writer out(&footer);
  out.Fixed(end.value());
  out.Fixed(codec::Crc32c(footer, entries_checksum));
  return footer;
}

}  // namespace

std::optional<std::vector<AbortedTransaction>> TransactionIndex::Block::Decode(
    std::string_view entries) const {
  if (entries.size() != bytes || codec::Crc32c(entries) != checksum) return std::nullopt;
  std::vector<AbortedTransaction> decoded;
  for (; !entries.empty(); entries.remove_prefix(kEntryBytes)) decoded.push_back(EntryOf(entries));
  return decoded;
}

std::string TransactionIndex::Extend(std::span<const AbortedTransaction> entries, Offset end,
                                     uint32_t salt) {
  CHECK_GE(end, end_);
  std::string bytes;
  auto entry = std::ranges::lower_bound(entries, end_, {}, &AbortedTransaction::marker);
  for (; entry != entries.end() && entry->marker < end; ++entry) {
    AppendEntry(*entry, &bytes);
    Add(*entry, std::string_view(bytes).substr(bytes.size() - kEntryBytes));
  }
  end_ = end;
  return bytes + FooterOf(end_, checksum_ ^ salt);
}

void TransactionIndex::Add(const AbortedTransaction& entry, std::string_view encoded) {
  if (entry_bytes_ % (kBlockEntries * kEntryBytes) == 0) {
    blocks_.push_back({.position = entry_bytes_});
  }
  Block& block = blocks_.back();
  block.bytes += kEntryBytes;
  block.checksum = codec::Crc32c(encoded, block.checksum);
  block.first_min = std::min(block.first_min, entry.first);
  block.marker_max = entry.marker;
  entry_bytes_ += kEntryBytes;
  checksum_ = codec::Crc32c(encoded, checksum_);
}

std::optional<TransactionIndex> TransactionIndex::Decode(std::string_view file, Offset required,
                                                         Offset end, uint32_t salt) {
  if (file.size() % kEntryBytes != kFooterBytes) return std::nullopt;
  std::string_view entries = file.substr(0, file.size() - kFooterBytes);
  const std::string_view footer = file.substr(entries.size());
  const Offset covered(codec::Reader(footer.substr(kFooterMagic.size())).Fixed<int64_t>());
  const uint32_t checksum = codec::Crc32c(entries);
  // Earlier versions used no salt.
  if (covered < required ||
      (footer != FooterOf(covered, checksum ^ salt) && footer != FooterOf(covered, checksum))) {
    return std::nullopt;
  }
  TransactionIndex index;
  index.end_ = std::min(covered, end);
  for (; !entries.empty(); entries.remove_prefix(kEntryBytes)) {
    const AbortedTransaction entry = EntryOf(entries);
    if (entry.marker >= index.end_) break;
    index.Add(entry, entries.substr(0, kEntryBytes));
  }
  return index;
}

}  // namespace weir::log
