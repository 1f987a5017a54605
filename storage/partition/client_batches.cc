// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/client_batches.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/records/batch.h"

namespace weir::partition {
namespace {

using records::BatchHeader;

// Calls `visit` with each header. A batch may span pieces; a header never does.
template <class Visit>
void ForEachHeader(const Pieces& batches, Visit visit) {
  size_t position = 0;
  for (const Bytes& piece : batches) {
    while (position < piece.size()) {
      const auto header = records::ParseHeader(piece.view().substr(position));
      CHECK(header) << "the log has served what is no batch: " << header.error();
      visit(*header);
      position += header->size();
    }
    position -= piece.size();
  }
}

// As slices of one buffer, with adjacent batches in one slice.
template <class IsKept>
log::Batches Filtered(const Pieces& batches, IsKept is_kept) {
  const Bytes all = Join(batches);
  log::Batches kept;
  size_t begin = 0;
  size_t end = 0;
  ForEachHeader(batches, [&](const BatchHeader& header) {
    if (is_kept(header)) {
      end += header.size();
      kept.end = header.end_offset();
      return;
    }
    if (begin < end) kept.records.push_back(all.Slice(begin, end - begin));
    begin = end = end + header.size();
  });
  if (begin < end) kept.records.push_back(all.Slice(begin, end - begin));
  return kept;
}

}  // namespace

ClientBatches WithoutEmptyBatches(log::Batches read) {
  ClientBatches client;
  bool has_empty = false;
  ForEachHeader(read.records, [&](const BatchHeader& header) {
    has_empty |= header.count == 0;
    client.has_records |= header.count > 0;
    client.has_transactions |= header.count > 0 && header.is_transactional();
  });
  const auto is_kept = [&](const BatchHeader& header) {
    return client.has_records ? header.count > 0 : header.end_offset() == read.end;
  };
  client.batches = has_empty ? Filtered(read.records, is_kept) : std::move(read);
  return client;
}

void KeepThosePresent(const Pieces& batches, std::vector<log::AbortedTransaction>& aborted) {
  if (aborted.empty()) return;
  std::vector<std::pair<ProducerId, Offset>> present;
  ForEachHeader(batches, [&](const BatchHeader& header) {
    if (header.is_transactional()) present.emplace_back(header.producer_id, header.base_offset);
  });
  std::ranges::sort(present);
  std::erase_if(aborted, [&](const log::AbortedTransaction& each) {
    const auto next = std::ranges::lower_bound(present, std::pair(each.producer, each.first));
    return next == present.end() || *next > std::pair(each.producer, each.marker);
  });
}

}  // namespace weir::partition
