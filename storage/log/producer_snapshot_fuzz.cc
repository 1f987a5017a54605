// SPDX-License-Identifier: Apache-2.0
// Any bytes as a snapshot of producers, with its checksum made right: what is taken is a fold that
// goes on, and says the same again.
#include <glog/logging.h>

#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "storage/log/producer_snapshot.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr Offset kEnd(1000);

records::BatchHeader From(int64_t producer, int32_t sequence, int64_t offset) {
  records::BatchHeader header;
  header.base_offset = Offset(offset);
  header.producer_id = ProducerId(producer);
  header.producer_epoch = ProducerEpoch(1);
  header.base_sequence = sequence;
  header.count = 1;
  return header;
}

constexpr uint32_t kSalt = 7;

void Feed(std::string_view bytes) {
  constexpr size_t kCoversFrom = 6;
  std::string sealed(bytes);
  if (sealed.size() >= kCoversFrom) {
    codec::StoreBigEndian<uint32_t>(codec::Crc32c(std::string_view(sealed).substr(kCoversFrom)),
                                    sealed.data() + 2);
  }
  auto snapshot = log::DecodeProducerSnapshot(sealed, kEnd, kSalt);
  if (!snapshot) return;
  auto& [producers, transactions, indexed_from] = *snapshot;
  const std::string again = log::EncodeProducerSnapshot(producers, transactions, indexed_from);
  CHECK(log::DecodeProducerSnapshot(again, kEnd) == snapshot);
  CHECK_LE(transactions.StableEnd(kEnd), kEnd);
  for (int64_t id : {1, 2, 77}) {
    auto judged = producers.Judge(From(id, 5, 0));
    if (judged && !*judged) producers.Apply(From(id, 5, kEnd.value() + id));
  }
}

}  // namespace

Target MakeTarget() {
  log::Producers producers;
  for (int i = 0; i < 20; ++i) producers.Apply(From(1 + i % 3, i / 3, i * 10));
  const log::Transactions transactions(
      {.open = {{ProducerId(1), {Offset(90), ProducerEpoch(1)}}},
       .aborted = {{ProducerId(2), Offset(10), Offset(40), Offset(41)}},
       .changed_end = Offset(91)});
  std::string ours = log::EncodeProducerSnapshot(producers, transactions);
  return {.seeds = {ours, ours.substr(0, 6 + 4 + 3 * 46), log::EncodeProducerSnapshot({}, {}),
                    log::EncodeProducerSnapshot(producers, transactions, Offset(5), kSalt)},
          .feed = Feed};
}

}  // namespace weir::fuzz
