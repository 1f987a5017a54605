// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/inspection.h"

#include <algorithm>
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/mirror.h"
#include "common/records/batch.h"
#include "common/records/limits.h"
#include "common/records/marker.h"
#include "common/records/record_scanner.h"

namespace weir::mirror {
namespace {

using records::BatchHeader;

// Formats 0 and 1 have their magic in the same place.
constexpr size_t kMagicPosition = 16;

Problem InvalidBatch(Offset offset, const std::string& why) {
  return {Causes::CAUSE_INVALID_BATCH,
          "the source's batch at or after offset " + std::to_string(offset.value()) + " " + why};
}

// Nothing if `rest` is only the front of a batch.
Answer<std::optional<BatchHeader>> NextHeader(std::string_view rest) {
  const bool is_old = rest.size() > kMagicPosition && rest[kMagicPosition] != records::kMagic;
  if (!is_old && rest.size() < records::kHeaderBytes) return std::nullopt;
  const auto header = records::ParseHeader(rest);
  if (!header) return std::unexpected(header.error());
  if (header->size() > records::kBatchBytesMax) {
    return Refuse(ErrorCode::kMessageTooLarge,
                  "it has " + std::to_string(header->size()) + " bytes, and 127 MiB is the most");
  }
  if (header->size() > rest.size()) return std::nullopt;
  return *header;
}

Answer<void> CheckContents(const BatchHeader& header, std::string_view batch) {
  RETURN_IF_ERROR(records::ParseBatch(batch));
  const bool has_producer =
      header.producer_id >= ProducerId(0) && header.producer_epoch >= ProducerEpoch(0);
  if ((header.is_idempotent() || header.is_transactional()) && !has_producer) {
    return Refuse(ErrorCode::kInvalidRecord, "its producer id or epoch is negative");
  }
  if (header.count == 0) return {};
  records::RecordScanner scanner(header, batch);
  for (records::ScannedRecord record; scanner.ScanNext(&record);) continue;
  if (const auto& error = scanner.error()) return std::unexpected(*error);
  return {};
}

std::optional<Problem> CheckPlace(const BatchHeader& header, Offset next, const SourceLog& source) {
  if (header.base_offset < next) return InvalidBatch(next, "is out of order");
  if (header.end_offset() > source.high_watermark) {
    return InvalidBatch(next, "ends beyond the source's high watermark");
  }
  if (source.leader_epoch != kNoLeaderEpoch && header.leader_epoch > source.leader_epoch) {
    return InvalidBatch(next, "has a later leader epoch than the source's leader");
  }
  return std::nullopt;
}

struct ValidRun {
  std::vector<BatchHeader> headers;
  std::optional<Problem> problem;
};

ValidRun ReadValidRun(const Fetched& fetched) {
  ValidRun run;
  Offset next = fetched.log_end;
  for (std::string_view rest = fetched.records.view(); !rest.empty();) {
    const auto found = NextHeader(rest);
    if (found && !*found) break;
    const Answer<void> valid = found ? CheckContents(**found, rest.substr(0, (*found)->size()))
                                     : std::unexpected(found.error());
    if (!valid) {
      run.problem = InvalidBatch(next, "cannot be stored: " + valid.error().message);
      break;
    }
    const BatchHeader& header = **found;
    if (run.headers.empty() && header.base_offset < next && header.end_offset() > next) {
      run.problem = {Causes::CAUSE_DIVERGED,
                     "the source has other batches than the copy at offset " +
                         std::to_string(header.base_offset.value())};
    } else {
      run.problem = CheckPlace(header, next, fetched.source);
    }
    if (run.problem) break;
    run.headers.push_back(header);
    next = header.end_offset();
    rest.remove_prefix(header.size());
  }
  return run;
}

Bytes WithRisingEpochs(const Bytes& batches, const std::vector<BatchHeader>& headers,
                       LeaderEpoch least) {
  std::string restamped = batches.ToString();
  size_t position = 0;
  for (const BatchHeader& header : headers) {
    least = std::max(least, header.leader_epoch);
    records::Stamp(&restamped[position], header.base_offset, least);
    position += header.size();
  }
  return Bytes::FromString(std::move(restamped));
}

}  // namespace

bool IsAnotherBatch(std::string_view copied, std::string_view at_source) {
  const auto here = records::ParseHeader(copied);
  const auto there = records::ParseHeader(at_source);
  if (!here || !there || here->count == 0 || there->count == 0 ||
      there->base_offset >= here->end_offset() || here->base_offset >= there->end_offset())
    return false;
  const auto is_whole = [](const BatchHeader& header) {
    return header.end_offset() - header.base_offset == header.count;
  };
  return here->base_offset != there->base_offset || here->end_offset() != there->end_offset() ||
         here->producer_id != there->producer_id ||
         (is_whole(*here) && is_whole(*there) && here->max_timestamp != there->max_timestamp);
}

Inspection Inspect(const Fetched& fetched) {
  auto [headers, problem] = ReadValidRun(fetched);
  // A batch after a gap is fetched again as the first, where it can be compared with this time.
  if (headers.size() > 1 && headers.back().base_offset > headers.rbegin()[1].end_offset()) {
    headers.pop_back();
  }
  const LeaderEpoch least = std::max(fetched.last_epoch, LeaderEpoch(0));
  Inspection inspection{.end = fetched.log_end, .last_epoch = least, .problem = std::move(problem)};
  if (headers.empty()) return inspection;
  size_t bytes = 0;
  bool has_falling_epoch = false;
  for (const BatchHeader& header : headers) {
    const int64_t gap =
        header.end_offset() - std::max(inspection.end, fetched.source.start) - header.count;
    // Weir leaves the producer reset of a promotion out of a fetch, unless it ends the log.
    const bool is_reset =
        gap == 1 && (records::IsProducerReset(header) ||
                     header.leader_epoch - inspection.last_epoch >= metadata::kMirrorEpochMargin);
    inspection.has_gaps |= gap > 0 && !is_reset;
    inspection.has_wide_gaps |= gap > 1;
    has_falling_epoch |= header.leader_epoch < inspection.last_epoch;
    inspection.last_epoch = std::max(inspection.last_epoch, header.leader_epoch);
    inspection.end = header.end_offset();
    bytes += header.size();
  }
  inspection.first = headers.front().base_offset;
  inspection.is_unconfirmed = headers.size() == 1 && inspection.first > fetched.log_end;
  inspection.batches = fetched.records.Slice(0, bytes);
  if (has_falling_epoch) inspection.batches = WithRisingEpochs(inspection.batches, headers, least);
  return inspection;
}

}  // namespace weir::mirror
