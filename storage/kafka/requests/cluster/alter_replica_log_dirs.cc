// SPDX-License-Identifier: Apache-2.0
// Starts to move replicas between this node's data directories. As in Kafka, the response does not
// wait for the moves, whose progress DescribeLogDirs shows.
#include "storage/kafka/schema/alter_replica_log_dirs.h"

#include <glog/logging.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Folders = std::vector<broker::FolderContents>;

struct RequestedMove {
  PartitionId partition;
  DirectoryId target;
};

std::expected<RequestedMove, ErrorCode> FindMove(const Broker& broker,
                                                 const Answer<Folders>& folders,
                                                 std::string_view path, std::string_view topic_name,
                                                 PartitionIndex index) {
  if (!folders) return std::unexpected(folders.error().code);
  const auto folder = std::ranges::find(*folders, path, &broker::FolderContents::path);
  if (folder == folders->end()) return std::unexpected(ErrorCode::kLogDirNotFound);
  if (folder->has_failed) return std::unexpected(ErrorCode::kKafkaStorageError);
  const metadata::Image& image = broker.catalog->image();
  const metadata::Topic* topic = image.TopicNamed(std::string(topic_name));
  const metadata::Partition* partition =
      topic == nullptr ? nullptr : image.partitions.Find({topic->id, index});
  if (partition == nullptr) return std::unexpected(ErrorCode::kUnknownTopicOrPartition);
  if (!partition->ReplicaOn(broker.self)) return std::unexpected(ErrorCode::kReplicaNotAvailable);
  return RequestedMove{{topic->id, index}, folder->id};
}

// Is sent when the shards of all its partitions have answered.
struct PendingMoves {
  std::shared_ptr<Call<AlterReplicaLogDirsApi>> call;
  AlterReplicaLogDirsResponse response = {};
  size_t unanswered = 1;

  void CountAnswer() {
    if (--unanswered == 0) call->Answer(response);
  }
};

// For the last partition of the response.
void StartMove(Broker& broker, const RequestedMove& move,
               const std::shared_ptr<PendingMoves>& pending) {
  const size_t topic = pending->response.results.size() - 1;
  const size_t partition = pending->response.results.back().partitions.size() - 1;
  ++pending->unanswered;
  broker.move_replica(move.partition, move.target, [=](const Answer<void>& started) {
    if (!started) {
      // The response has no message, and clients point to the broker's log.
      LOG_EVERY_T(WARNING, 1) << "cannot move " << move.partition << ": " << started.error();
      pending->response.results[topic].partitions[partition].error_code =
          static_cast<int16_t>(started.error().code);
    }
    pending->CountAnswer();
  });
}

void StartMoves(Broker& broker, std::shared_ptr<Call<AlterReplicaLogDirsApi>> call,
                const Answer<Folders>& folders) {
  const auto pending = std::make_shared<PendingMoves>(std::move(call));
  for (const auto& dir : pending->call->request().dirs) {
    for (const auto& topic : dir.topics) {
      auto& result = pending->response.results.emplace_back();
      result.topic_name = topic.name;
      for (int32_t index : topic.partitions) {
        const auto move = FindMove(broker, folders, dir.path, topic.name, PartitionIndex(index));
        const ErrorCode code = move ? ErrorCode::kNone : move.error();
        result.partitions.push_back(
            {.partition_index = index, .error_code = static_cast<int16_t>(code)});
        if (move) StartMove(broker, *move, pending);
      }
    }
  }
  pending->CountAnswer();
}

}  // namespace

void AlterReplicaLogDirsApi::Serve(Broker& broker,
                                   std::shared_ptr<Call<AlterReplicaLogDirsApi>> call) {
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kAlter);
  if (!allowed) return StartMoves(broker, std::move(call), std::unexpected(allowed.error()));
  broker.look_into_folders([&broker, call = std::move(call)](Folders folders) {
    StartMoves(broker, call, std::move(folders));
  });
}

}  // namespace weir::kafka
