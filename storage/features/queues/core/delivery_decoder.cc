// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/delivery_decoder.h"

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "common/records/batch.h"
#include "storage/internal_client/batch/batch_contents.h"

namespace weir::queues {
namespace {

// Upper bounds on what the encoding adds, including the receipt.
constexpr size_t kRecordOverheadBytes = 112;
constexpr size_t kHeaderOverheadBytes = 24;

size_t EncodedSizeOf(const records::Record& record) {
  size_t bytes =
      kRecordOverheadBytes + record.key.value_or("").size() + record.value.value_or("").size();
  for (const records::Header& header : record.headers) {
    bytes += kHeaderOverheadBytes + header.key.size() + header.value.value_or("").size();
  }
  return bytes;
}

admin::v1::ReceivedRecord MessageOf(const records::Record& record, const Receipt& receipt,
                                    int16_t delivery_count) {
  admin::v1::ReceivedRecord out;
  out.set_receipt(FormatReceipt(receipt));
  out.set_delivery_count(delivery_count);
  out.set_partition(receipt.partition.value());
  out.set_offset(record.offset.value());
  out.set_timestamp_ms(record.timestamp.ms);
  if (record.key) out.set_key(std::string(*record.key));
  if (record.value) out.set_value(std::string(*record.value));
  for (const records::Header& header : record.headers) {
    admin::v1::RecordHeader& added = *out.add_headers();
    added.set_key(std::string(header.key));
    if (header.value) added.set_value(std::string(*header.value));
    added.set_value_size(header.value ? static_cast<int32_t>(header.value->size()) : -1);
  }
  return out;
}

}  // namespace

// Walks the batches and the acquired ranges of one delivery side by side.
class DeliveryDecoder::Pass {
 public:
  Pass(DeliveryDecoder& decoder, PartitionIndex partition,
       const std::vector<share::AcquiredRange>& acquired)
      : decoder_(decoder), partition_(partition), pending_(acquired.begin(), acquired.end()) {}

  DecodedDelivery Run(const Pieces& batches) && {
    records::BatchRun run(Join(batches), records::BatchRun::Check::kHeaders);
    while (!pending_.empty() && !decoder_.is_full_) {
      const auto batch = run.Next();
      if (!batch || !*batch) {
        FailBelow(Offset::Max(), batch ? "no batch holds it" : batch.error().message);
      } else if (const auto decoded = DecodeBatch(**batch); !decoded) {
        FailBelow((*batch)->header.end_offset(), decoded.error().message);
      }
    }
    result_.surplus.assign(pending_.begin(), pending_.end());
    return std::move(result_);
  }

 private:
  Answer<void> DecodeBatch(const records::BatchRun::Batch& batch) {
    if (batch.header.is_control() || batch.header.end_offset() <= pending_.front().first) return {};
    const auto contents = storage::BoundedContents(batch);
    if (!contents) return std::unexpected(contents.error());
    for (records::RecordReader reader = contents->Records(); !pending_.empty();) {
      const auto next = reader.Next();
      if (!next) return std::unexpected(next.error());
      if (!*next) break;
      const records::Record& record = **next;
      FailBelow(record.offset, "its batch does not hold it");
      if (pending_.empty() || pending_.front().first != record.offset) continue;
      if (!decoder_.TryTake(EncodedSizeOf(record))) break;
      const Receipt receipt{decoder_.receiver_, partition_, record.offset};
      result_.records.push_back(
          MessageOf(record, receipt, PopBelow(record.offset + 1).delivery_count));
    }
    return {};
  }

  // Removes that part of the first range.
  share::AcquiredRange PopBelow(Offset end) {
    share::AcquiredRange part = pending_.front();
    if (part.last < end) {
      pending_.pop_front();
    } else {
      part.last = end - 1;
      pending_.front().first = end;
    }
    return part;
  }

  void FailBelow(Offset end, std::string_view why) {
    while (!pending_.empty() && pending_.front().first < end) {
      result_.unreadable.push_back(PopBelow(end));
      if (result_.error) continue;
      result_.error = {ErrorCode::kInvalidRecord,
                       "the record at offset " +
                           std::to_string(result_.unreadable.back().first.value()) +
                           " cannot be decoded and was released: " + std::string(why)};
    }
  }

  DeliveryDecoder& decoder_;
  const PartitionIndex partition_;
  std::deque<share::AcquiredRange> pending_;
  DecodedDelivery result_;
};

DecodedDelivery DeliveryDecoder::Decode(PartitionIndex partition, const Pieces& batches,
                                        const std::vector<share::AcquiredRange>& acquired) {
  return Pass(*this, partition, acquired).Run(batches);
}

bool DeliveryDecoder::TryTake(size_t bytes) {
  is_full_ = is_full_ || (bytes_ > 0 && bytes_ + bytes > bytes_max_);
  if (!is_full_) bytes_ += bytes;
  return !is_full_;
}

}  // namespace weir::queues
