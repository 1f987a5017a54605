// SPDX-License-Identifier: Apache-2.0
// What lies under the partitions: the controllers that decide, and the disks of the nodes.
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/kafka/schema/add_raft_voter.h"
#include "storage/kafka/schema/alter_replica_log_dirs.h"
#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/describe_cluster.h"
#include "storage/kafka/schema/describe_log_dirs.h"
#include "storage/kafka/schema/describe_quorum.h"
#include "storage/kafka/schema/produce.h"
#include "storage/kafka/schema/remove_raft_voter.h"
#include "storage/kafka/schema/update_features.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

int16_t Number(ErrorCode code) { return static_cast<int16_t>(code); }

// A fourth controller waits to be added.
class QuorumTest : public KafkaTest {
 protected:
  QuorumTest() : KafkaTest({.spares = 1}) {}

  DescribeQuorumResponse::Partition Quorum() {
    auto answer = Ask<DescribeQuorumApi>(
        "node-1",
        {.topics = {{.topic_name = "__cluster_metadata", .partitions = {{.partition_index = 0}}}}});
    EXPECT_EQ(answer.response.error_code, 0);
    return answer.response.topics.at(0).partitions.at(0);
  }
};

TEST_F(QuorumTest, IsAPartitionInKafkasWords) {
  const auto quorum = Quorum();
  EXPECT_EQ(quorum.error_code, 0);
  EXPECT_EQ("controller-" + std::to_string(quorum.leader_id),
            cluster_.Resolve("active controller"));
  ASSERT_EQ(quorum.current_voters.size(), 3u);
  for (const auto& voter : quorum.current_voters) {
    EXPECT_FALSE(voter.replica_directory_id.is_nil());
    EXPECT_GE(voter.log_end_offset, quorum.high_watermark - 5);
    EXPECT_GT(voter.last_fetch_timestamp, 0);
  }
  auto other = Ask<DescribeQuorumApi>(
      "node-1", {.topics = {{.topic_name = "orders", .partitions = {{.partition_index = 0}}}}});
  EXPECT_EQ(other.response.topics.at(0).partitions.at(0).error_code,
            Number(ErrorCode::kUnknownTopicOrPartition));
}

TEST_F(QuorumTest, IsToldInOlderVersionsToo) {
  DescribeQuorumRequest request;
  request.topics.push_back(
      {.topic_name = "__cluster_metadata", .partitions = {{.partition_index = 0}}});
  for (int version : {0, 1}) {
    const auto told = Ask<DescribeQuorumApi>("node-1", request, version);
    EXPECT_EQ(told.response.topics.at(0).partitions.at(0).current_voters.size(), 3u);
  }
}

TEST_F(QuorumTest, LosesAVoterWhoIsNamedWithItsFolder) {
  const auto quorum = Quorum();
  const auto leaving = *std::ranges::find_if(quorum.current_voters, [&](const auto& voter) {
    return voter.replica_id != quorum.leader_id;
  });
  const std::string cluster = image().cluster_id.ToString();
  auto remove = [&](const Uuid& directory) {
    return Ask<RemoveRaftVoterApi>("node-1", {.cluster_id = cluster,
                                              .voter_id = leaving.replica_id,
                                              .voter_directory_id = directory})
        .response.error_code;
  };
  EXPECT_EQ(remove(Uuid::FromRandom(1, 2)), Number(ErrorCode::kVoterNotFound));
  EXPECT_EQ(remove(Uuid()), Number(ErrorCode::kInvalidRequest));
  EXPECT_EQ(remove(leaving.replica_directory_id), 0);
  EXPECT_EQ(Quorum().current_voters.size(), 2u);
}

TEST_F(QuorumTest, RefusesWhoCannotJoin) {
  cluster_.Kill("controller-4");
  using Listeners = std::vector<AddRaftVoterRequest::Listener>;
  const Listeners dead = {{.name = "CONTROLLER", .host = "controller-4", .port = 9190}};
  auto add = [&](std::optional<std::string_view> cluster, const Listeners& listeners) {
    return Ask<AddRaftVoterApi>("node-1", {.cluster_id = cluster,
                                           .voter_id = 4,
                                           .voter_directory_id = Uuid::FromRandom(1, 2),
                                           .listeners = listeners})
        .response.error_code;
  };
  EXPECT_EQ(add("another", dead), Number(ErrorCode::kInconsistentClusterId));
  EXPECT_EQ(add(std::nullopt, {}), Number(ErrorCode::kInvalidRequest));
  EXPECT_EQ(add(std::nullopt, dead), Number(ErrorCode::kInvalidRequest)) << "it does not answer";
}

TEST_F(QuorumTest, IsNoEndpointOfTheCluster) {
  auto describe = [&](int8_t type) {
    return Ask<DescribeClusterApi>("node-1", {.endpoint_type = type}).response.error_code;
  };
  EXPECT_EQ(describe(2), Number(ErrorCode::kMismatchedEndpointType));
  EXPECT_EQ(describe(9), Number(ErrorCode::kUnsupportedEndpointType));
}

TEST_F(QuorumTest, RaisesFeaturesAllOrNone) {
  const int16_t level = static_cast<int16_t>(*image().features.Find("metadata"));
  auto update = [&](std::vector<UpdateFeaturesRequest::FeatureUpdate> updates, int version = 2) {
    auto answer = Ask<UpdateFeaturesApi>("node-1", {.feature_updates = updates}, version);
    EXPECT_EQ(answer.response.results.size(), version < 2 ? updates.size() : 0u);
    return answer.response.error_code;
  };
  EXPECT_EQ(update({{.feature = "metadata", .max_version_level = level}}), 0);
  EXPECT_EQ(update({{.feature = "metadata", .max_version_level = level}}, 1), 0);
  const int16_t failed = Number(ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(update({{.feature = "metadata", .max_version_level = 99}}), failed);
  EXPECT_EQ(update({{.feature = "metadata", .max_version_level = level, .upgrade_type = 2}}),
            failed);
  EXPECT_EQ(update({{.feature = "metadata", .max_version_level = level},
                    {.feature = "metadata.version", .max_version_level = 25}}),
            failed);
}

TEST_F(QuorumTest, ShowsKafkasMetadataVersionAndAcceptsAnUpgradeToIt) {
  const auto versions = Ask<ApiVersionsApi>(
      "node-1", {.client_software_name = "test", .client_software_version = "1"});
  const auto& features = versions.response.finalized_features;
  const auto shown = std::ranges::find_if(
      features, [](const auto& feature) { return feature.name == "metadata.version"; });
  ASSERT_NE(shown, features.end());
  EXPECT_EQ(shown->max_version_level, 33);
  const UpdateFeaturesRequest same{
      .feature_updates = {{.feature = "metadata.version", .max_version_level = 33}}};
  EXPECT_EQ(Ask<UpdateFeaturesApi>("node-1", same).response.error_code, 0);
}

// Nodes of two data folders, each kept by a shard of its own.
class FoldersTest : public KafkaTest {
 protected:
  FoldersTest() : KafkaTest({.disks = 2}) {}

  Received<DescribeLogDirsApi> Folders(
      std::optional<std::vector<DescribeLogDirsRequest::Topic>> topics = std::nullopt) {
    return Ask<DescribeLogDirsApi>("node-1", {.topics = std::move(topics)});
  }
  // By partition: where it lies on node 1, and how large it is there.
  std::map<int32_t, std::pair<std::string, int64_t>> Replicas() {
    std::map<int32_t, std::pair<std::string, int64_t>> replicas;
    const auto answer = Folders();
    for (const auto& folder : answer.response.results) {
      for (const auto& topic : folder.topics) {
        EXPECT_EQ(topic.name, "orders");
        for (const auto& each : topic.partitions) {
          replicas[each.partition_index] = {std::string(folder.log_dir), each.partition_size};
        }
      }
    }
    return replicas;
  }
};

TEST_F(FoldersTest, ShowWhatLiesInThem) {
  const auto before = Replicas();
  EXPECT_EQ(before.size(), 4u) << "whichever shard keeps them";
  ProduceRequest request{.acks = -1, .timeout_ms = 10'000};
  request.topic_data.push_back(
      {.topic_id = TopicNamed("orders"),
       .partition_data = {{.index = 0, .records = Pieces{BatchOf({std::string(1000, 'x')})}}}});
  auto produced = Ask<ProduceApi>(LeaderOf("orders", 0), request);
  ASSERT_EQ(produced.response.responses.at(0).partition_responses.at(0).error_code, 0);
  cluster_.world().RunFor(std::chrono::seconds(1));
  EXPECT_GT(Replicas().at(0).second, before.at(0).second + 1000);

  std::vector<DescribeLogDirsRequest::Topic> wanted(1);
  wanted.front() = {.topic = "orders", .partitions = {2}};
  const auto one = Folders(wanted);
  ASSERT_EQ(one.response.results.size(), 2u);
  size_t partitions = 0;
  for (const auto& folder : one.response.results) {
    EXPECT_EQ(folder.error_code, 0);
    EXPECT_GE(folder.total_bytes, folder.usable_bytes);
    EXPECT_GT(folder.usable_bytes, 0);
    for (const auto& topic : folder.topics) partitions += topic.partitions.size();
  }
  EXPECT_EQ(partitions, 1u);
}

TEST_F(FoldersTest, HandOverAReplicaOnRequest) {
  const auto replicas = Replicas();
  const std::string home = replicas.at(0).first;
  std::string other;
  const auto folders = Folders();
  for (const auto& folder : folders.response.results) {
    if (folder.log_dir != home) other = folder.log_dir;
  }
  auto move = [&](std::string_view path, std::string_view topic, int32_t partition) {
    AlterReplicaLogDirsRequest request{
        .dirs = {{.path = path, .topics = {{.name = topic, .partitions = {partition}}}}}};
    auto answer = Ask<AlterReplicaLogDirsApi>("node-1", request);
    return answer.response.results.at(0).partitions.at(0).error_code;
  };
  EXPECT_EQ(move(home, "orders", 0), 0) << "it is there";
  EXPECT_EQ(move(other, "orders", 0), 0);
  cluster_.world().RunFor(std::chrono::seconds(1));
  EXPECT_EQ(Replicas().at(0).first, other);
  EXPECT_EQ(move("/nowhere", "orders", 0), Number(ErrorCode::kLogDirNotFound));
  EXPECT_EQ(move(home, "none", 0), Number(ErrorCode::kUnknownTopicOrPartition));
}

}  // namespace
}  // namespace weir::kafka
