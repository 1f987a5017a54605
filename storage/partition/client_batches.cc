// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/client_batches.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"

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

// Bytes [begin, end) of pieces that are read as one run.
struct Span {
  size_t begin = 0;
  size_t end = 0;
};

// `spans` are in order. Nothing is copied, so what is sent still holds the memory reserved for it.
Pieces Slices(const Pieces& pieces, const std::vector<Span>& spans) {
  Pieces slices;
  auto piece = pieces.begin();
  size_t piece_begin = 0;
  for (auto [begin, end] : spans) {
    while (begin < end) {
      while (begin >= piece_begin + piece->size()) piece_begin += piece++->size();
      slices.push_back(piece->Slice(begin - piece_begin, end - begin));
      begin += slices.back().size();
    }
  }
  return slices;
}

// Adjacent batches stay in one slice.
template <class IsKept>
log::Batches Filtered(const Pieces& batches, IsKept is_kept) {
  log::Batches kept;
  std::vector<Span> spans;
  size_t position = 0;
  ForEachHeader(batches, [&](const BatchHeader& header) {
    const size_t begin = std::exchange(position, position + header.size());
    if (!is_kept(header)) return;
    if (spans.empty() || spans.back().end != begin) spans.push_back({begin});
    spans.back().end = position;
    kept.end = header.end_offset();
  });
  kept.records = Slices(batches, spans);
  return kept;
}

// A producer reset of an earlier format has a record, which some clients hand to the application.
bool HasRecords(const BatchHeader& header) {
  return header.count > 0 && !records::IsProducerReset(header);
}

// With read_committed, kafka-python fails on a control batch without a record. Mirrors read
// uncommitted, and must recognize a producer reset.
Bytes EmptiedControl(BatchHeader header, Isolation isolation) {
  header.count = 0;
  if (isolation == Isolation::kCommitted) {
    header.attributes = 0;
    header.producer_id = kNoProducer;
    header.producer_epoch = ProducerEpoch(-1);
  }
  return records::AssembleBatch(header, "");
}

}  // namespace

ClientBatches WithoutEmptyBatches(log::Batches read, Isolation isolation) {
  ClientBatches client;
  bool has_empty = false;
  ForEachHeader(read.records, [&](const BatchHeader& header) {
    has_empty |= !HasRecords(header);
    client.has_records |= HasRecords(header);
    client.has_transactions |= header.count > 0 && header.is_transactional();
  });
  const auto is_kept = [&](const BatchHeader& header) {
    return client.has_records ? HasRecords(header) : header.end_offset() == read.end;
  };
  client.batches = has_empty ? Filtered(read.records, is_kept) : std::move(read);
  if (client.has_records) return client;
  ForEachHeader(Pieces(client.batches.records), [&](const BatchHeader& header) {
    if (header.is_control()) client.batches.records = {EmptiedControl(header, isolation)};
  });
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

Pieces WithoutAborted(const Pieces& batches, const std::vector<log::AbortedTransaction>& aborted) {
  if (aborted.empty()) return batches;
  // The first offset of each, by its producer and the offset of its marker.
  std::map<std::pair<ProducerId, Offset>, Offset> firsts;
  for (const auto& each : aborted) firsts[{each.producer, each.marker}] = each.first;
  const auto is_kept = [&](const BatchHeader& header) {
    if (!header.is_transactional() || header.is_control()) return true;
    const auto next = firsts.lower_bound({header.producer_id, header.base_offset});
    return next == firsts.end() || next->first.first != header.producer_id ||
           next->second > header.base_offset;
  };
  return Filtered(batches, is_kept).records;
}

}  // namespace weir::partition
