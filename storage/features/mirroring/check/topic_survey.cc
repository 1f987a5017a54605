// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/check/topic_survey.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/mirroring/source/topics.h"
#include "storage/kafka/schema/describe_log_dirs.h"

namespace weir::mirror {
namespace {

using kafka::client::TopicPartition;
using std::chrono::milliseconds;
using PartitionSizes = std::map<TopicPartition, int64_t>;

constexpr Duration kSamplingTime = std::chrono::seconds(8);
constexpr Duration kFirstBatchesTime = std::chrono::seconds(40);
constexpr size_t kSampledTopicsMax = 2000;
constexpr size_t kSampleBytes = 64 << 10;
constexpr milliseconds kSampleWait{500};
constexpr Duration kRateTime = std::chrono::seconds(1);
constexpr size_t kRateFetchBytes = 4 << 20;
constexpr size_t kRateBytesMin = 1 << 20;
constexpr size_t kRateBytesMax = 64 << 20;
// With this bound, no sum of what a source says overflows.
constexpr int64_t kPartitionAmountMax = int64_t{1} << 48;

int64_t Sum(int64_t sum, int64_t amount) {
  return std::min(sum + std::clamp<int64_t>(amount, 0, kPartitionAmountMax), INT64_MAX / 2);
}

// It is empty if the broker does not tell.
host::Task<PartitionSizes> ReadSizes(kafka::client::Client client, host::Endpoint broker) {
  PartitionSizes sizes;
  const auto connection = co_await client.Shared(std::move(broker));
  if (!connection) co_return sizes;
  const kafka::DescribeLogDirsRequest request{.topics = std::nullopt};
  const auto response = co_await (*connection)->Call<kafka::DescribeLogDirsApi>(request);
  if (!response) co_return sizes;
  for (const auto& directory : response->message.results) {
    for (const auto& topic : directory.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.is_future_key) continue;
        sizes[{std::string(topic.name), partition.partition_index}] = partition.partition_size;
      }
    }
  }
  co_return sizes;
}

class TopicSurveyor {
 public:
  TopicSurveyor(SourceCluster source, SourceSurvey& survey)
      : source_(std::move(source)), survey_(survey) {}

  host::Task<void> ReadOffsets() {
    std::vector<TopicPartition> partitions;
    for (auto& [name, topic] : survey_.topics) {
      for (const auto& partition : source_.metadata->topics.at(name).partitions) {
        partitions.push_back({name, topic.partition_count++});
        topic.replication_factor = std::max(topic.replication_factor, partition.replica_count);
        topic.has_epochs &= partition.leader == kNoNode || partition.leader_epoch != kNoLeaderEpoch;
      }
    }
    const auto all = co_await ReadSourceBounds(source_, std::move(partitions));
    for (const auto& [name, bounds] : all) {
      TopicSurvey& topic = survey_.topics.at(name.topic);
      if (!bounds) {
        topic.offsets_error = bounds.error();
        continue;
      }
      const Range range{name, bounds->start, bounds->high_watermark};
      topic.offset_count = Sum(topic.offset_count, range.size());
      if (range.size() > 0) nonempty_.push_back(range);
      Range& longest = longest_.try_emplace(name.topic, range).first->second;
      if (range.size() > longest.size()) longest = range;
    }
  }

  host::Task<void> ReadAllSettings() {
    std::vector<std::string> names;
    for (const auto& [name, topic] : survey_.topics) names.push_back(name);
    auto settings = co_await ReadSettings(source_.client, std::move(names));
    for (auto& [name, topic] : survey_.topics) {
      topic.settings = settings ? std::move(settings->at(name)) : std::unexpected(settings.error());
    }
  }

  // A partition is as large as its largest replica.
  host::Task<void> ReadAllSizes() {
    std::vector<host::Task<PartitionSizes>> calls;
    for (const auto& [id, broker] : source_.metadata->brokers) {
      calls.push_back(ReadSizes(source_.client, broker));
    }
    const std::vector<PartitionSizes> by_broker = co_await host::All(std::move(calls));
    PartitionSizes largest;
    for (const PartitionSizes& sizes : by_broker) {
      for (const auto& [name, bytes] : sizes) largest[name] = std::max(largest[name], bytes);
    }
    for (auto& [name, topic] : survey_.topics) {
      topic.stored_bytes = 0;
      for (int32_t i = 0; i < topic.partition_count && topic.stored_bytes; ++i) {
        const auto found = largest.find({name, i});
        if (found == largest.end()) {
          topic.stored_bytes.reset();
        } else {
          topic.stored_bytes = Sum(*topic.stored_bytes, found->second);
        }
      }
    }
  }

  // Old formats are at a log's start. An empty topic is fetched too, which shows a missing right.
  host::Task<void> ReadSamples() {
    const Instant deadline = source_.host.clock.Now() + kSamplingTime;
    size_t count = 0;
    for (const auto& [name, range] : longest_) {
      if (++count > kSampledTopicsMax || source_.host.clock.Now() >= deadline) break;
      const SourceLogReader reader(source_, range.partition);
      const milliseconds wait = range.size() > 0 ? kSampleWait : milliseconds(0);
      const auto slice = co_await reader.Fetch(range.start, kSampleBytes, wait);
      Answer<TopicSample>& sample = survey_.topics.at(name).sample.emplace();
      if (!slice) {
        sample = std::unexpected(slice.error());
      } else if (*slice && !(*slice)->is_deleted) {
        sample = TopicSample{static_cast<int64_t>((*slice)->batches.size()),
                             (*slice)->next - range.start};
      }
    }
  }

  // Any partition may begin with an old format, which its first batch shows.
  host::Task<void> ReadFirstBatches() {
    const Instant deadline = source_.host.clock.Now() + kFirstBatchesTime;
    for (const Range& range : nonempty_) {
      auto& sample = survey_.topics.at(range.partition.topic).sample;
      if (!sample || !*sample || range.partition == longest_.at(range.partition.topic).partition)
        continue;
      if (source_.host.clock.Now() >= deadline) {
        sample.reset();
        continue;
      }
      const SourceLogReader reader(source_, range.partition);
      const auto slice = co_await reader.Fetch(range.start, 1, kSampleWait);
      if (!slice) sample = std::unexpected(slice.error());
    }
  }

  host::Task<void> MeasureRate() {
    const Range* range = LargestReadable();
    if (range == nullptr) co_return;
    const SourceLogReader reader(source_, range->partition);
    const Instant began = source_.host.clock.Now();
    Duration elapsed{};
    size_t bytes = 0;
    for (Offset at = range->start;
         at < range->end && elapsed < kRateTime && bytes < kRateBytesMax;) {
      const auto slice = co_await reader.Fetch(at, kRateFetchBytes, kSampleWait);
      if (!slice || !*slice) break;
      at = (*slice)->next;
      bytes += (*slice)->batches.size();
      elapsed = std::max<Duration>(source_.host.clock.Now() - began, milliseconds(1));
    }
    if (bytes < kRateBytesMin) co_return;
    survey_.sample_bytes_per_second =
        static_cast<int64_t>(bytes) * 1000 / (elapsed / milliseconds(1));
  }

 private:
  struct Range {
    TopicPartition partition;
    Offset start;
    Offset end;
    int64_t size() const { return end - start; }
  };

  const Range* LargestReadable() const {
    const Range* largest = nullptr;
    double largest_bytes = 0;
    for (const auto& [name, range] : longest_) {
      const auto& sample = survey_.topics.at(name).sample;
      if (!sample || !*sample || (*sample)->offsets == 0) continue;
      const double bytes = static_cast<double>(range.size()) *
                           static_cast<double>((*sample)->bytes) /
                           static_cast<double>((*sample)->offsets);
      if (bytes <= largest_bytes) continue;
      largest = &range;
      largest_bytes = bytes;
    }
    return largest;
  }

  const SourceCluster source_;
  SourceSurvey& survey_;
  // Each topic's partition with the most offsets.
  std::map<std::string, Range> longest_;
  std::vector<Range> nonempty_;
};

}  // namespace

host::Task<void> SurveyTopics(SourceCluster source, SourceSurvey* survey) {
  if (survey->topics.empty()) co_return;
  TopicSurveyor surveyor(std::move(source), *survey);
  co_await surveyor.ReadOffsets();
  co_await surveyor.ReadAllSettings();
  co_await surveyor.ReadAllSizes();
  co_await surveyor.ReadSamples();
  co_await surveyor.MeasureRate();
  co_await surveyor.ReadFirstBatches();
}

}  // namespace weir::mirror
