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

}  // namespace weir::log
