// SPDX-License-Identifier: Apache-2.0
// Which data folder of a node holds a replica is for the controllers to say, and they do not move
// it from one to another: a client hears where that is as it wants it, and why not elsewhere.
#include "storage/kafka/schema/alter_replica_log_dirs.h"

#include <glog/logging.h>

#include <algorithm>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Folders = std::vector<broker::FolderContents>;

// Whether the replica lies there.
ErrorCode Judge(const Broker& broker, const Folders& folders, std::string_view path,
                std::string_view topic_name, PartitionIndex index) {
  const auto folder = std::ranges::find(folders, path, &broker::FolderContents::path);
  if (folder == folders.end()) return ErrorCode::kLogDirNotFound;
  if (folder->has_failed) return ErrorCode::kKafkaStorageError;
  const metadata::Image& image = broker.catalog->image();
  const metadata::Topic* topic = image.TopicNamed(std::string(topic_name));
  const metadata::Partition* partition =
      topic == nullptr ? nullptr : image.partitions.Find({topic->id, index});
  if (partition == nullptr) return ErrorCode::kUnknownTopicOrPartition;
  const metadata::Replica* replica = partition->ReplicaOn(broker.self);
  if (replica == nullptr) return ErrorCode::kReplicaNotAvailable;
  if (replica->directory == folder->id) return ErrorCode::kNone;
  // The answer has no room for words, and with this code clients point to the log.
  LOG_EVERY_T(WARNING, 1) << "partition " << topic_name << "/" << index
                          << " stays where it is, and "
                          << "does not move to " << path
                          << ": replicas do not move between the data "
                          << "folders of a node, only to other nodes and back";
  return ErrorCode::kInvalidRequest;
}

void Respond(const Broker& broker, Call<AlterReplicaLogDirsApi>& call,
             const Answer<Folders>& folders) {
  AlterReplicaLogDirsResponse response;
  for (const auto& dir : call.request().dirs) {
    for (const auto& topic : dir.topics) {
      auto& result = response.results.emplace_back();
      result.topic_name = topic.name;
      for (int32_t index : topic.partitions) {
        const ErrorCode code =
            folders ? Judge(broker, *folders, dir.path, topic.name, PartitionIndex(index))
                    : folders.error().code;
        result.partitions.push_back(
            {.partition_index = index, .error_code = static_cast<int16_t>(code)});
      }
    }
  }
  call.Answer(response);
}

}  // namespace

void AlterReplicaLogDirsApi::Serve(Broker& broker,
                                   std::shared_ptr<Call<AlterReplicaLogDirsApi>> call) {
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kAlter);
  if (!allowed) return Respond(broker, *call, std::unexpected(allowed.error()));
  broker.look_into_folders([&broker, call = std::move(call)](Folders folders) {
    Respond(broker, *call, std::move(folders));
  });
}

}  // namespace weir::kafka
