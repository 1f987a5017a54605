// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/core/redrive_plan.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

#include "common/records/batch_builder.h"
#include "storage/features/queues/core/decimal.h"
#include "storage/features/queues/share/core/headers.h"
#include "storage/internal_client/batch/batch_contents.h"
#include "storage/internal_client/batch/fitted_batch.h"

namespace weir::queues {
namespace {

constexpr size_t kPlanBytesMax = 4 << 20;
// Only a single record makes a larger batch.
constexpr size_t kRedriveBatchBytes = 256 << 10;

// The last one, because a record may have come from another dead-letter topic with its own.
std::optional<std::string_view> HeaderValueOf(const records::Record& record,
                                              std::string_view name) {
  for (const records::Header& header : record.headers | std::views::reverse) {
    if (header.key == name) return header.value.value_or("");
  }
  return std::nullopt;
}

std::vector<records::Header> HeadersToKeep(const records::Record& record) {
  std::vector<records::Header> kept = record.headers;
  std::erase_if(kept, [](const records::Header& each) { return !share::IsCopied(each.key); });
  return kept;
}

class RedrivePlanner {
 public:
  RedrivePlanner(const RedriveRules& rules, Offset from, Offset end, int64_t records_max)
      : rules_(rules), position_(from), end_(end), records_left_(records_max) {}

  Answer<void> Read(const Bytes& batches) {
    records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
    while (!IsDone()) {
      const auto batch = run.Next();
      if (!batch) return std::unexpected(batch.error());
      if (!*batch) {
        position_ = end_;
      } else if (auto read = ReadBatch(**batch); !read) {
        return read;
      }
    }
    return {};
  }

  Offset position() const { return position_; }

  std::vector<RedriveStep> Finish() && {
    EndStep();
    return std::move(steps_);
  }

 private:
  struct Destination {
    PartitionId partition;
    size_t batch_bytes_max = 0;
  };

  bool IsDone() const { return position_ >= end_ || records_left_ == 0 || bytes_ >= kPlanBytesMax; }

  Answer<void> ReadBatch(const records::BatchRun::Batch& batch) {
    if (batch.header.is_control()) return {};
    const auto contents = storage::BoundedContents(batch);
    if (!contents) return std::unexpected(contents.error());
    for (records::RecordReader reader = contents->Records(); !IsDone();) {
      const auto record = reader.Next();
      if (!record) return std::unexpected(record.error());
      if (!*record) break;
      const Offset offset = (*record)->offset;
      if (offset < position_) continue;
      if (offset < end_) Add(**record, batch.header.compression());
      position_ = offset < end_ ? offset + 1 : end_;
    }
    return {};
  }

  std::optional<Destination> DestinationOf(const records::Record& record) const {
    if (HeaderValueOf(record, share::kDeadLetterOmittedHeader)) return std::nullopt;
    const auto topic =
        rules_.topics.find(HeaderValueOf(record, share::kDeadLetterTopicHeader).value_or(""));
    const auto index = ParseNonNegative<int32_t>(
        HeaderValueOf(record, share::kDeadLetterPartitionHeader).value_or(""));
    if (topic == rules_.topics.end() || !index) return std::nullopt;
    const auto& [id, partition_count, batch_bytes_max] = topic->second;
    // The topic may have been recreated with fewer partitions.
    return Destination{{id, PartitionIndex(*index % partition_count)}, batch_bytes_max};
  }

  void Add(const records::Record& record, records::Compression compression) {
    if (HeaderValueOf(record, share::kDeadLetterGroupHeader) != rules_.group) return;
    const std::optional<Destination> to = DestinationOf(record);
    if (!to) {
      ++step_.skipped_count;
      return;
    }
    const std::vector<records::Header> headers = HeadersToKeep(record);
    if (step_.destination != to->partition ||
        builder_.SizeWith(record.key, record.value, headers) >
            std::min(to->batch_bytes_max, kRedriveBatchBytes)) {
      // An error then names the offset of the first record that was not sent.
      position_ = record.offset;
      EndStep();
    }
    step_.destination = to->partition;
    batch_bytes_max_ = to->batch_bytes_max;
    compression_ = compression;
    const size_t before = builder_.size();
    builder_.Add(rules_.now, record.key, record.value, headers);
    bytes_ += builder_.size() - before;
    ++step_.redriven_count;
    --records_left_;
  }

  void EndStep() {
    if (!builder_.empty()) {
      step_.batch = storage::FitBatch(builder_.Build(), compression_, batch_bytes_max_);
    }
    step_.next = position_;
    steps_.push_back(std::exchange(step_, {}));
  }

  const RedriveRules& rules_;
  Offset position_;
  const Offset end_;
  int64_t records_left_;
  size_t bytes_ = 0;
  records::BatchBuilder builder_;
  // Of the last record in `builder_`.
  size_t batch_bytes_max_ = 0;
  records::Compression compression_ = records::Compression::kNone;
  RedriveStep step_;
  std::vector<RedriveStep> steps_;
};

}  // namespace

Answer<std::vector<RedriveStep>> PlanRedrive(const RedriveRules& rules, const Bytes& batches,
                                             Offset from, Offset end, int64_t records_max) {
  RedrivePlanner planner(rules, from, end, records_max);
  const Answer<void> read = planner.Read(batches);
  if (!read && planner.position() == from) return std::unexpected(read.error());
  return std::move(planner).Finish();
}

}  // namespace weir::queues
