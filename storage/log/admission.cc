// SPDX-License-Identifier: Apache-2.0
#include "storage/log/admission.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/codec/big_endian.h"
#include "common/records/limits.h"
#include "common/records/routed_batch.h"

namespace weir::log {
namespace {

using records::BatchHeader;

std::string Number(int64_t value) { return std::to_string(value); }

std::unexpected<Refusal> Invalid(std::string message) {
  return Refuse(ErrorCode::kInvalidRecord, std::move(message));
}

Answer<void> JudgeProducer(const BatchHeader& header) {
  // Epoch and sequence mean nothing then: some clients leave zeros there.
  if (!header.is_idempotent()) return {};
  if (header.producer_id < ProducerId(0) || header.producer_epoch < ProducerEpoch(0)) {
    return Invalid("the batch has producer id " + Number(header.producer_id.value()) +
                   " and epoch " + Number(header.producer_epoch.value()) +
                   "; both must be 0 or more, or -1 without idempotence");
  }
  if (header.base_sequence < 0 && !header.is_control()) {
    return Invalid("the batch has a producer id and base sequence " + Number(header.base_sequence) +
                   "; it must be 0 or more");
  }
  return {};
}

Answer<void> JudgeClient(const BatchHeader& header, Origin origin) {
  if (header.is_control()) {
    return Invalid("the batch is a control batch; only a transaction's coordinator writes those");
  }
  if (header.is_transactional() && (origin != Origin::kKafkaClient || !header.is_idempotent())) {
    return Invalid(
        "the batch is transactional, which takes Kafka's protocol and a producer id; or send it "
        "without a transactional id");
  }
  if (records::IsRouteProducer(header.producer_id) != (origin == Origin::kRoute)) {
    return Invalid("the batch has producer id " + Number(header.producer_id.value()) +
                   "; routes have those from 2^62 on, and a client gets its own from the cluster");
  }
  if (header.base_offset != Offset(0) && origin != Origin::kRoute && origin != Origin::kResumable) {
    return Invalid("the batch has base offset " + Number(header.base_offset.value()) +
                   "; a producer's must be 0, for the leader gives the offsets");
  }
  if (header.has_delete_horizon()) {
    return Invalid("the batch has a delete horizon, which only compaction sets");
  }
  return {};
}

size_t BatchBytesMax(int32_t max_batch_bytes) {
  return std::min(static_cast<size_t>(max_batch_bytes), records::kBatchBytesMax);
}

// Checks all but the records.
Answer<BatchHeader> CheckBatch(const Bytes& batch, Origin origin, int32_t max_batch_bytes) {
  // Before the checksum: it is cheap, and the better answer. A marker is never too large.
  const size_t bytes_max =
      origin == Origin::kCoordinator ? records::kBatchBytesMax : BatchBytesMax(max_batch_bytes);
  if (batch.size() > bytes_max) {
    return std::unexpected(BatchTooLarge(std::to_string(batch.size()) + " bytes", bytes_max));
  }
  auto header = records::ParseBatch(batch.view());
  if (!header) return header;
  if (header->size() != batch.size()) {
    return Invalid("the batch has " + std::to_string(header->size()) + " bytes, and " +
                   std::to_string(batch.size() - header->size()) +
                   " more follow; send one batch at a time");
  }
  if (origin != Origin::kCoordinator) {
    if (auto judged = JudgeClient(*header, origin); !judged) return std::unexpected(judged.error());
  }
  if (auto judged = JudgeProducer(*header); !judged) return std::unexpected(judged.error());
  if (auto judged = records::CheckCounts(*header); !judged) return std::unexpected(judged.error());
  return header;
}

// A batch, and the largest timestamp of its records, which its header may not have yet.
struct Checked {
  BatchHeader header;
  Bytes batch;
  WallTime max_timestamp;
};

std::expected<Checked, BatchRejection> CheckRecords(const BatchHeader& header, const Bytes& batch,
                                                    const AdmissionRules& rules,
                                                    int32_t max_batch_bytes, WallTime now,
                                                    ValidationBudget budget = {},
                                                    records::ContentsObserver* observer = nullptr) {
  auto valid =
      ValidateRecords(header, batch, rules, BatchBytesMax(max_batch_bytes), now, budget, observer);
  if (!valid) return std::unexpected(std::move(valid.error()));
  if (PLANTED_BUG("log: a header's timestamp is believed")) {
    valid->max_timestamp = header.max_timestamp;
  }
  if (!valid->rewritten) return Checked{header, batch, valid->max_timestamp};
  return Checked{*records::ParseHeader(valid->rewritten->view()), *valid->rewritten,
                 valid->max_timestamp};
}

// Whose times they are is the topic's to say, not the producer's.
BatchHeader WithCreateTime(const Checked& checked) {
  BatchHeader header = checked.header;
  header.attributes &= ~records::kAppendTimeBit;
  header.max_timestamp = checked.max_timestamp;
  return header;
}

// The batch under `header`, which differs from that of `batch` in its attributes and its largest
// timestamp at most.
Admitted Restamped(const BatchHeader& header, const BatchHeader& before, const Bytes& batch) {
  Bytes rest = batch.Slice(records::kHeaderBytes);
  if (header == before) return {header, batch.Slice(0, records::kHeaderBytes), std::move(rest)};
  Bytes front = records::RestampedFront(batch.view(), header.attributes, header.max_timestamp);
  if (PLANTED_BUG("log: a stamped batch keeps its checksum")) {
    std::string spoiled = front.ToString();
    codec::StoreBigEndian<uint32_t>(before.checksum, spoiled.data() + records::kChecksumAt);
    front = Bytes::FromString(std::move(spoiled));
  }
  BatchHeader stamped = *records::ParseHeader(front.view());
  return {stamped, std::move(front), std::move(rest)};
}

}  // namespace

Pieces Admitted::Stamped(Offset base_offset, LeaderEpoch epoch) const {
  std::string stamped = front.ToString();
  records::Stamp(stamped.data(), base_offset, epoch);
  return {Bytes::FromString(std::move(stamped)), rest};
}

bool NeedsPrevalidation(const Bytes& batch, const AdmissionRules& rules) {
  const auto header = records::ParseHeader(batch.view());
  // AdmitFromProducer says what is wrong with a header.
  return header && (header->compression() != records::Compression::kNone ||
                    NeedsRecompression(*header, rules));
}

std::expected<Bytes, BatchRejection> Prevalidate(const Bytes& batch, Origin origin,
                                                 const AdmissionRules& rules,
                                                 int32_t max_batch_bytes, WallTime now,
                                                 ValidationBudget budget,
                                                 records::ContentsObserver* observer) {
  const auto before = CheckBatch(batch, origin, max_batch_bytes);
  if (!before) return std::unexpected(BatchRejection{before.error()});
  auto checked = CheckRecords(*before, batch, rules, max_batch_bytes, now, budget, observer);
  if (!checked) return std::unexpected(std::move(checked.error()));
  const BatchHeader header = WithCreateTime(*checked);
  if (header == checked->header) return std::move(checked->batch);
  Admitted restamped = Restamped(header, checked->header, checked->batch);
  return Join({std::move(restamped.front), std::move(restamped.rest)});
}

RecordErrors RecordErrorsOf(const Bytes& batch, Origin origin, const LogOptions& options,
                            WallTime now) {
  const auto header = CheckBatch(batch, origin, options.max_batch_bytes);
  if (!header || header->compression() != records::Compression::kNone) return {};
  auto checked = CheckRecords(*header, batch, options.admission, options.max_batch_bytes, now);
  return checked ? RecordErrors() : std::move(checked.error().record_errors);
}

Answer<Admitted> AdmitFromProducer(Bytes batch, Origin origin, const AdmissionRules& rules,
                                   int32_t max_batch_bytes, WallTime now) {
  const auto before = CheckBatch(batch, origin, max_batch_bytes);
  if (!before) return std::unexpected(before.error());
  const auto checked = before->compression() == records::Compression::kNone
                           ? CheckRecords(*before, batch, rules, max_batch_bytes, now)
                           : Checked{*before, std::move(batch), before->max_timestamp};
  if (!checked) return Refuse(checked.error().code, checked.error().message);
  BatchHeader header = WithCreateTime(*checked);
  if (rules.stamps_append_time) {
    header.max_timestamp = now;
    header.attributes |= records::kAppendTimeBit;
  }
  return Restamped(header, checked->header, checked->batch);
}

Answer<std::vector<records::BatchRun::Batch>> AdmitFromLeader(Bytes batches, Offset end,
                                                              LeaderEpoch least, LeaderEpoch most) {
  std::vector<records::BatchRun::Batch> admitted;
  records::BatchRun run(std::move(batches));
  while (true) {
    auto next = run.Next();
    if (!next) return std::unexpected(next.error());
    if (!*next) return admitted;
    const BatchHeader& header = (*next)->header;
    if (header.base_offset < end) {
      return Invalid("the leader's batch begins at offset " + Number(header.base_offset.value()) +
                     "; the next one here must begin at " + Number(end.value()) + " or later");
    }
    if (header.leader_epoch > most || header.leader_epoch < least) {
      return Invalid("the leader's batch at offset " + Number(end.value()) + " has leader epoch " +
                     Number(header.leader_epoch.value()) + "; it must be from " +
                     Number(least.value()) + " to " + Number(most.value()));
    }
    end = header.end_offset();
    least = header.leader_epoch;
    admitted.push_back(std::move(**next));
  }
}

}  // namespace weir::log
