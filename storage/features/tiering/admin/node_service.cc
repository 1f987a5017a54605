// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/admin/node_service.h"

#include <chrono>
#include <memory>
#include <type_traits>
#include <utility>

#include "common/edge/serve.h"
#include "common/host/homebound.h"
#include "common/host/task.h"
#include "proto/node/node_tiering.pb.h"
#include "storage/features/tiering/admin/descriptions.h"
#include "storage/features/tiering/check/bucket_check.h"
#include "storage/shard/read_shard.h"

namespace weir::tier {
namespace {

// Empty on a node without a bucket.
Reading ReadingOf(const MonitoredShard& shard) {
  return shard.monitor != nullptr ? shard.monitor->Read() : Reading();
}

admin::v1::TopicTiering TopicPartOf(const MonitoredShard& shard, const TopicId& topic) {
  std::vector<LocalExtent> led;
  shard.catalog->image().ForEachPartition(topic, [&](const PartitionId& id, const auto& /*any*/) {
    const partition::Partition* partition = shard.find(id);
    if (partition == nullptr || !partition->is_open() || !partition->leads()) return;
    led.push_back({.partition = id.index,
                   .start = partition->log()->start(),
                   .high_watermark = partition->high_watermark(),
                   .bytes = static_cast<int64_t>(partition->log()->bytes())});
  });
  const Reading reading = shard.monitor != nullptr ? shard.monitor->ReadTopic(topic) : Reading();
  return DescribeShardTopic(reading, topic, led);
}

// Returns whether this shard scrubs. What the others' reads have found is dropped, because only a
// read of the same object would clear it after a repair. The scrub finds it again if it is there.
Result<bool> BeginScrubAt(const MonitoredShard& shard, const std::optional<TopicId>& topic) {
  if (shard.monitor == nullptr) return false;
  if (shard.monitor->status().maintenance) {
    RETURN_IF_ERROR(shard.start_scrub(topic));
    return true;
  }
  shard.monitor->ForgetDamagedObjects(topic);
  return false;
}

class NodeTiering {
 public:
  NodeTiering(host::Host host, NodeId self, std::vector<MonitoredShard> shards)
      : host_(host), self_(self), shards_(std::move(shards)) {}

  host::Task<Answer<admin::v1::TopicTiering>> GetTopic(host::Caller /*caller*/,
                                                       node::v1::NodeTopicRequest request) {
    const auto topic = TopicId::FromBytes(request.topic_id());
    if (!topic) co_return Refuse(ErrorCode::kInvalidRequest, "topic_id must be 16 bytes");
    const auto parts =
        co_await OnEachShard([topic = *topic](auto& shard) { return TopicPartOf(shard, topic); });
    admin::v1::TopicTiering sum;
    for (const auto& part : parts) AddTopicPart(part, sum);
    co_return sum;
  }

  host::Task<Answer<admin::v1::Bucket>> GetBucket(host::Caller /*caller*/,
                                                  admin::v1::GetBucketRequest /*request*/) {
    const auto parts = co_await OnEachShard([self = self_](const MonitoredShard& shard) {
      return DescribeShardBucket(ReadingOf(shard), self, shard.catalog->image());
    });
    admin::v1::Bucket sum;
    for (const auto& part : parts) AddBucketPart(part, sum);
    co_return sum;
  }

  host::Task<Answer<admin::v1::BucketCheck>> Check(host::Caller /*caller*/,
                                                   admin::v1::CheckBucketRequest /*request*/) {
    if (host_.objects == nullptr) {
      co_return Refuse(ErrorCode::kInvalidConfig,
                       "the node has no bucket: restart it with --bucket and --bucket_credentials");
    }
    admin::v1::BucketCheck check;
    check.set_node_id(self_.value());
    check.set_location(host_.objects->location());
    const auto steps = co_await CheckBucket(host_);
    for (const auto& step : steps) {
      admin::v1::BucketCheck::Step& out = *check.add_steps();
      out.set_name(step.name);
      out.set_error(PrintableMessage(step.error));
      out.set_duration_ms(std::chrono::duration<double, std::milli>(step.took).count());
    }
    co_return check;
  }

  // The response is empty unless this node scrubs.
  host::Task<Answer<admin::v1::StartScrubResponse>> StartScrub(host::Caller /*caller*/,
                                                               node::v1::NodeTopicRequest request) {
    const WallTime now = host_.clock.WallNow();
    const auto results =
        co_await OnEachShard([topic = TopicId::FromBytes(request.topic_id())](auto& shard) {
          return BeginScrubAt(shard, topic);
        });
    admin::v1::StartScrubResponse response;
    for (const Result<bool>& scrubs : results) {
      if (!scrubs) {
        co_return Refuse(ErrorCode::kOperationNotAttempted, PrintableMessage(scrubs.error()));
      }
      if (!*scrubs) continue;
      response.set_node_id(self_.value());
      response.set_started_at_ms(now.ms);
    }
    co_return response;
  }

 private:
  template <class Visit, class T = std::invoke_result_t<Visit, const MonitoredShard&>>
  host::Task<std::vector<T>> OnEachShard(Visit visit) const {
    std::vector<T> results;
    for (const MonitoredShard& shard : shards_) {
      T result = co_await storage::ReadShard(&host_.strand, shard.strand, &shard, visit);
      results.push_back(std::move(result));
    }
    co_return results;
  }

  const host::Host host_;
  const NodeId self_;
  const std::vector<MonitoredShard> shards_;
};

}  // namespace

host::Methods NodeTieringMethods(host::Host host, NodeId self, std::vector<MonitoredShard> shards) {
  const auto service = std::make_shared<NodeTiering>(host, self, std::move(shards));
  return {edge::Serve(node::v1::NodeTiering::kGetTopicTiering, service, &NodeTiering::GetTopic),
          edge::Serve(node::v1::NodeTiering::kGetBucket, service, &NodeTiering::GetBucket),
          edge::Serve(node::v1::NodeTiering::kCheckBucket, service, &NodeTiering::Check),
          edge::Serve(node::v1::NodeTiering::kStartScrub, service, &NodeTiering::StartScrub)};
}

}  // namespace weir::tier
