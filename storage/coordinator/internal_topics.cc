// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/internal_topics.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/edge/methods.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/placement.h"
#include "proto/admin/admin.pb.h"

namespace weir::coordinator {
namespace {

admin::v1::CreateTopicRequest RequestFor(const metadata::Image& image, const std::string& topic) {
  const metadata::InternalTopicConfig config = metadata::InternalTopicConfigOf(image, topic);
  const auto nodes = static_cast<int32_t>(metadata::PlaceableOrAway(image).size());
  admin::v1::CreateTopicRequest request;
  request.set_topic(topic);
  request.set_partition_count(config.partition_count);
  request.set_replication_factor(std::min(config.replication_factor, nodes));
  // Whatever the cluster says for other topics.
  const std::pair<std::string, std::string> configs[] = {
      {"cleanup.policy", "compact"},
      {"compression.type", "producer"},
      {"message.timestamp.type", "CreateTime"},
      {"segment.bytes", std::to_string(config.segment_bytes)},
      {"unclean.leader.election.enable", "false"},
      {"weir.durability", "flush"},
  };
  for (const auto& [key, value] : configs) {
    admin::v1::Config* set = request.add_configs();
    set->set_key(key);
    set->set_value(value);
  }
  return request;
}

}  // namespace

void InternalTopics::Ensure(const std::string& topic, Done done) {
  const metadata::Image& image = catalog_.image();
  if (image.topic_ids.Contains(topic)) return done({});
  waiting_[topic].push_back(std::move(done));
  if (waiting_[topic].size() > 1) return;
  if (image.index == LogIndex(0)) return Finish(topic, "this node has not heard of its cluster");
  Make(topic);
}

void InternalTopics::Make(const std::string& topic) {
  auto answered = [this, topic](const host::CallStatus& status, const Pieces& bytes) {
    const metadata::Image& image = catalog_.image();
    // Another node has just created it.
    if (status.code == host::StatusCode::kAlreadyExists && !image.topic_ids.Contains(topic)) {
      return catalog_.Await(NextIndex(image), lifetime_.Bind([this, topic](const auto& applied) {
        if (applied && !catalog_.image().topic_ids.Contains(topic)) return Make(topic);
        Finish(topic, "this node has not heard of it");
      }));
    }
    admin::v1::CreateTopicResponse made;
    if (!status.ok() || !edge::Decode(Join(bytes), &made)) return Finish(topic, status.message);
    catalog_.Await(LogIndex(made.metadata_index()), lifetime_.Bind([this, topic](const auto&) {
      Finish(topic, "this node has not heard of it");
    }));
  };
  ask_(admin::v1::Topics::kCreateTopic, Join(edge::Encode(RequestFor(catalog_.image(), topic))),
       lifetime_.Bind(std::move(answered)));
}

void InternalTopics::Finish(const std::string& topic, const std::string& why_not) {
  Answer<void> answer;
  if (!catalog_.image().topic_ids.Contains(topic)) {
    answer = Refuse(ErrorCode::kCoordinatorNotAvailable, topic + " is not there yet: " + why_not);
    LOG_EVERY_T(WARNING, 10) << "a client needs a coordinator, and " << answer.error().message;
  }
  for (Done& done : std::exchange(waiting_[topic], {})) done(answer);
}

}  // namespace weir::coordinator
