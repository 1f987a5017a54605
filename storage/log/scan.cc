// SPDX-License-Identifier: Apache-2.0
#include "storage/log/scan.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

namespace weir::log {

using records::BatchRun;
using records::kHeaderBytes;

namespace {

bool FollowsGap(const Predecessor& last, const records::BatchHeader& header) {
  return header.base_offset > last.end;
}

bool BeginsEpoch(const Predecessor& last, const records::BatchHeader& header) {
  return last.epoch && header.leader_epoch > *last.epoch;
}

std::string Contradiction(const Predecessor& last, const records::BatchHeader& header,
                          const records::BatchHeader& next) {
  if (FollowsGap(last, header) && next.base_offset < header.end_offset()) {
    return "its offsets overlap those of the next batch";
  }
  if (BeginsEpoch(last, header) && next.leader_epoch < header.leader_epoch) {
    return "its leader epoch is above that of the next batch";
  }
  return "";
}

}  // namespace

std::string OutOfPlace(const records::BatchHeader& header, Offset base, Offset next) {
  if (header.base_offset < next) return "its offset goes back";
  // Kafka's indexes have 32 bits for an offset.
  constexpr int64_t kReach = std::numeric_limits<int32_t>::max();
  if (header.base_offset - base > kReach ||
      header.last_offset_delta > kReach - (header.base_offset - base)) {
    return "its offsets are not of this file";
  }
  return "";
}

host::Task<Result<ScanEnd>> Scan(FilePointer file, std::string path, uint64_t from, uint64_t end,
                                 BatchRun::Check check, EachBatch each, TakenBatch taken) {
  constexpr uint64_t kChunkBytes = 1 << 20;
  Bytes chunk;
  uint64_t chunk_at = from;
  uint64_t position = from;
  size_t need = kHeaderBytes;
  while (position < end) {
    if (end - position < need) {
      co_return ScanEnd{position, "a batch of " + std::to_string(need) +
                                      " bytes or more is cut short after " +
                                      std::to_string(end - position)};
    }
    uint64_t into = position - chunk_at;
    if (into + need > chunk.size()) {
      size_t length = std::min(end - position, std::max<uint64_t>(kChunkBytes, need));
      // There may be many who wait for their disk: they hold nothing meanwhile.
      chunk = Bytes();
      auto read = co_await ReadFile(file, position, length);
      if (!read) co_return std::unexpected(read.error().While("reading " + path));
      if (read->size() < need) {
        co_return ScanEnd{position, "the file ends at position " +
                                        std::to_string(position + read->size()) + ", not at " +
                                        std::to_string(end)};
      }
      chunk = std::move(*read);
      chunk_at = position;
      into = 0;
    }
    std::string_view bytes = chunk.view().substr(into);
    auto header = records::ParseHeader(bytes);
    if (header && bytes.size() < header->size()) {
      need = header->size();
      continue;
    }
    // What a marker says is folded, like a header.
    const bool is_checked =
        check == BatchRun::Check::kChecksums || (taken && header && header->is_control());
    if (header && is_checked) header = records::ParseBatch(bytes);
    if (!header) co_return ScanEnd{position, header.error().message};
    std::string fault = each(*header, position);
    if (!fault.empty()) co_return ScanEnd{position, std::move(fault)};
    if (taken) taken(*header, bytes.substr(0, header->size()));
    position += header->size();
    need = kHeaderBytes;
  }
  co_return ScanEnd{position, ""};
}

host::Task<Result<ScanEnd>> ScanConfirmed(FilePointer file, std::string path, uint64_t from,
                                          uint64_t end, Predecessor last, EachBatch each,
                                          TakenBatch taken) {
  std::optional<std::pair<records::BatchHeader, std::string>> held;
  std::string contradiction;
  const auto take = [&](const records::BatchHeader& header, std::string_view batch) {
    last.Take(header);
    taken(header, batch);
  };
  const auto release = [&] {
    if (const auto batch = std::exchange(held, std::nullopt)) take(batch->first, batch->second);
  };
  auto scanned = co_await Scan(
      file, std::move(path), from, end, BatchRun::Check::kChecksums,
      [&](const records::BatchHeader& header, uint64_t position) -> std::string {
        if (held) contradiction = Contradiction(last, held->first, header);
        if (!contradiction.empty()) return contradiction;
        release();
        return each(header, position);
      },
      [&](const records::BatchHeader& header, std::string_view batch) {
        if (!FollowsGap(last, header) && !BeginsEpoch(last, header)) return take(header, batch);
        held.emplace(header, batch);
      });
  if (scanned && !contradiction.empty()) {
    scanned->position -= held->second.size();
  } else {
    release();
  }
  co_return scanned;
}

}  // namespace weir::log
