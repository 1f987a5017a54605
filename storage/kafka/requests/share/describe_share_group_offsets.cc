// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_share_group_offsets.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/log_ranges.h"
#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/leaders.h"

namespace weir::kafka {
namespace {

using coordinator::share::PartitionProgress;
using ShareOffsetsCall = Call<DescribeShareGroupOffsetsApi>;
using ShareOffsets = std::vector<PartitionProgress>;
using RangesOfLogs = std::map<PartitionId, metrics::LogRange>;

constexpr int kReportsLag = 1;

// Translates the progress of one group. All that it is given outlives the response.
class ShareOffsetsReport {
 public:
  using Response = DescribeShareGroupOffsetsResponse;

  ShareOffsetsReport(const RequestAccess& access, const metadata::Image& image,
                     const ShareOffsets& offsets, const RangesOfLogs& ranges)
      : access_(access), image_(image), offsets_(offsets), ranges_(ranges) {}

  Response::Topic Named(const DescribeShareGroupOffsetsRequest::Topic& topic) const {
    const Answer<void> allowed = access_.Topic(AclOperation::kDescribe, topic.topic_name);
    const TopicId id =
        allowed ? TopicNamed(image_, topic.topic_name).value_or(TopicId()) : TopicId();
    Response::Topic out{topic.topic_name, id};
    for (const int32_t index : topic.partitions) {
      const PartitionId partition{id, PartitionIndex(index)};
      const auto found =
          std::ranges::lower_bound(offsets_, partition, {}, &PartitionProgress::partition);
      const bool is_stored = found != offsets_.end() && found->partition == partition;
      out.partitions.push_back(PartitionOf(is_stored ? *found : PartitionProgress{partition}));
      if (allowed) continue;
      out.partitions.back().error_code = CodeOf(allowed);
      out.partitions.back().error_message = "not authorized: DESCRIBE on the topic";
    }
    return out;
  }

  // Those that the caller may describe.
  std::vector<Response::Topic> All() const {
    std::vector<Response::Topic> topics;
    for (const PartitionProgress& each : offsets_) {
      const metadata::Topic* topic = image_.topics.Find(each.partition.topic);
      if (topic == nullptr) continue;
      if (topics.empty() || TopicId(topics.back().topic_id) != topic->id) {
        topics.push_back({topic->name, topic->id});
      }
      topics.back().partitions.push_back(PartitionOf(each));
    }
    auto filter = access_.FilterOf(security::ResourceType::kTopic);
    std::erase_if(topics, [&](const auto& topic) { return !filter.Shows(topic.topic_name); });
    return topics;
  }

 private:
  Response::Partition PartitionOf(const PartitionProgress& stored) const {
    Response::Partition out{.partition_index = stored.partition.index.value(), .start_offset = -1};
    if (!stored.progress) return out;
    out.start_offset = stored.progress->start_offset.value();
    out.leader_epoch = std::max(stored.leader_epoch.value(), 0);
    if (const auto range = ranges_.find(stored.partition); range != ranges_.end()) {
      out.lag = stored.progress->Lag(range->second.log_start, range->second.high_watermark);
    }
    return out;
  }

  const RequestAccess& access_;
  const metadata::Image& image_;
  const ShareOffsets& offsets_;
  const RangesOfLogs& ranges_;
};

std::set<PartitionId> BegunPartitions(const std::vector<Answer<ShareOffsets>>& groups) {
  std::set<PartitionId> partitions;
  for (const Answer<ShareOffsets>& offsets : groups) {
    if (!offsets) continue;
    for (const PartitionProgress& each : *offsets) {
      if (each.progress) partitions.insert(each.partition);
    }
  }
  return partitions;
}

host::Task<void> ReportShareOffsets(Broker* broker, std::shared_ptr<ShareOffsetsCall> call,
                                    std::vector<Answer<ShareOffsets>> groups) {
  RangesOfLogs ranges;
  if (call->version() >= kReportsLag) {
    coordinator::Peers* peers = &broker->coordinators->peers();
    ranges = co_await coordinator::FindLogRanges(peers, BegunPartitions(groups));
  }
  const RequestAccess access(*broker, *call);
  DescribeShareGroupOffsetsResponse response;
  for (const auto& [id, topics] : call->request().groups) {
    Answer<ShareOffsets>& offsets = groups[response.groups.size()];
    // As in Kafka, a group that does not exist has no offsets.
    if (!offsets && offsets.error().code == ErrorCode::kGroupIdNotFound) offsets = ShareOffsets();
    response.groups.push_back({.group_id = id});
    auto& out = response.groups.back();
    Tell(offsets, out);
    if (!offsets) continue;
    const ShareOffsetsReport report(access, broker->catalog->image(), *offsets, ranges);
    if (!topics) {
      out.topics = report.All();
      continue;
    }
    for (const auto& topic : *topics) out.topics.push_back(report.Named(topic));
  }
  call->Answer(response);
}

}  // namespace

void DescribeShareGroupOffsetsApi::Serve(Broker& broker, std::shared_ptr<ShareOffsetsCall> call) {
  auto ids = std::make_shared<std::vector<std::string_view>>();
  for (const auto& each : call->request().groups) ids->push_back(each.group_id);
  AskEach<coordinator::share::DescribeOffsets>(
      broker, RequestAccess(broker, *call), AclOperation::kDescribe, *ids,
      [&broker, call, ids](std::vector<Answer<ShareOffsets>> groups) {
        host::Spawn(ReportShareOffsets(&broker, call, std::move(groups)));
      });
}

}  // namespace weir::kafka
