// SPDX-License-Identifier: Apache-2.0
#include "storage/log/intact_batch.h"

#include <optional>

#include "common/codec/reader.h"

namespace weir::log {

host::Task<Result<WholeBatch>> NextIntactBatch(FilePointer file,
                                               std::shared_ptr<const Indexes> indexes,
                                               uint64_t position, WholeBatch end,
                                               MayFollow may_follow) {
  std::optional<uint64_t> next = indexes->offsets.PositionAfter(position);
  auto bytes = co_await ReadFile(file, position, records::kHeaderBytes);
  if (!bytes) co_return std::unexpected(bytes.error());
  if (bytes->size() == records::kHeaderBytes) {
    codec::Reader length(bytes->view().substr(sizeof(Offset)));
    const uint64_t behind = position + records::kLengthCountsFrom + length.Fixed<uint32_t>();
    if (!next || behind < *next) next = behind;
  }
  for (; next; next = indexes->offsets.PositionAfter(*next)) {
    bytes = co_await ReadFile(file, *next, records::kHeaderBytes);
    if (!bytes) co_return std::unexpected(bytes.error());
    const auto header = records::ParseHeader(bytes->view());
    if (!header || *next + header->size() > end.position) continue;
    bytes = co_await ReadFile(file, *next, header->size());
    if (!bytes) co_return std::unexpected(bytes.error());
    if (records::ParseBatch(bytes->view()) && may_follow(*header, *next)) {
      co_return WholeBatch{*next, header->base_offset};
    }
  }
  co_return end;
}

host::Task<Result<void>> ScanIntact(FilePointer file, std::string path, Offset base,
                                    IntactScan scan) {
  Predecessor last{scan.from.offset, scan.epoch};
  const auto judge = [&](const records::BatchHeader& header, uint64_t) -> std::string {
    std::string fault = OutOfPlace(header, base, last.end);
    if (!fault.empty()) return fault;
    if (header.end_offset() > scan.end.offset) return "it belongs to another file";
    if (header.leader_epoch < last.epoch) {
      return "its leader epoch is below that of the batch before it";
    }
    return "";
  };
  const auto may_follow = [&](const records::BatchHeader& header, uint64_t position) {
    return header.base_offset > last.end && judge(header, position).empty();
  };
  const auto take = [&](const records::BatchHeader& header, std::string_view batch) {
    last.Take(header);
    scan.taken(header, batch);
  };
  for (uint64_t position = scan.from.position; position < scan.end.position;) {
    auto end = co_await ScanConfirmed(file, path, position, scan.end.position, last, judge, take);
    if (!end) co_return std::unexpected(end.error());
    if (end->fault.empty()) break;
    auto indexes = co_await scan.load_indexes();
    if (!indexes) co_return std::unexpected(indexes.error());
    auto intact = co_await NextIntactBatch(file, *indexes, end->position, scan.end, may_follow);
    if (!intact) co_return std::unexpected(intact.error());
    scan.skipped(DamageAt(path, end->position, last.end, intact->offset, end->fault));
    position = intact->position;
  }
  co_return Result<void>();
}

}  // namespace weir::log
