// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_log_dirs.h"

#include <map>
#include <set>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

// Which partitions a client wants to know of; without a list, all.
class Wanted {
 public:
  explicit Wanted(const DescribeLogDirsRequest& request) : wants_all_(!request.topics) {
    if (wants_all_) return;
    for (const auto& topic : *request.topics) {
      named_[topic.topic].insert(topic.partitions.begin(), topic.partitions.end());
    }
  }
  bool Has(std::string_view topic, PartitionIndex partition) const {
    if (wants_all_) return true;
    auto of_topic = named_.find(topic);
    return of_topic != named_.end() && of_topic->second.contains(partition.value());
  }

 private:
  const bool wants_all_;
  std::map<std::string_view, std::set<int32_t>> named_;
};

DescribeLogDirsResponse::LogDir Describe(const broker::FolderContents& folder,
                                         const metadata::Image& image, const Wanted& wanted) {
  DescribeLogDirsResponse::LogDir described{.log_dir = folder.path};
  if (folder.has_failed) {
    described.error_code = static_cast<int16_t>(ErrorCode::kKafkaStorageError);
    return described;
  }
  described.total_bytes = static_cast<int64_t>(folder.room.total);
  described.usable_bytes = static_cast<int64_t>(folder.room.free);
  // In the order of the topics.
  for (const broker::ReplicaSize& replica : folder.replicas) {
    const metadata::Topic* topic = image.topics.Find(replica.id.topic);
    if (topic == nullptr || !wanted.Has(topic->name, replica.id.index)) continue;
    if (described.topics.empty() || described.topics.back().name != topic->name) {
      described.topics.push_back({.name = topic->name});
    }
    described.topics.back().partitions.push_back(
        {.partition_index = replica.id.index.value(),
         .partition_size = static_cast<int64_t>(replica.bytes),
         .offset_lag = replica.lag,
         .is_future_key = replica.is_future});
  }
  return described;
}

}  // namespace

void DescribeLogDirsApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeLogDirsApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kDescribe)) return;
  broker.look_into_folders(
      [&broker, call = std::move(call)](const std::vector<broker::FolderContents>& folders) {
        const Wanted wanted(call->request());
        DescribeLogDirsResponse response;
        for (const broker::FolderContents& folder : folders) {
          response.results.push_back(Describe(folder, broker.catalog->image(), wanted));
        }
        call->Answer(response);
      });
}

}  // namespace weir::kafka
