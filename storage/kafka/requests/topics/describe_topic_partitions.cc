// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_topic_partitions.h"

#include <algorithm>
#include <set>

#include "common/metadata/internal_topics.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Request = DescribeTopicPartitionsRequest;
using Response = DescribeTopicPartitionsResponse;

// Of one answer, Kafka's max.request.partition.size.limit.
constexpr int32_t kPartitionsMax = 2'000;

Response::Partition Describe(const ClusterView& view, PartitionIndex index,
                             const metadata::Partition& partition) {
  // Who led last is told where nobody leads.
  std::vector<int32_t> last_known;
  if (partition.last_known_leader != kNoNode) {
    last_known.push_back(partition.last_known_leader.value());
  }
  return {.error_code = static_cast<int16_t>(view.HealthOf(partition)),
          .partition_index = index.value(),
          .leader_id = view.LeaderOf(partition),
          .leader_epoch = partition.leader_epoch.value(),
          .replica_nodes = ReplicasOf(partition),
          .isr_nodes = NumbersOf(partition.isr),
          .eligible_leader_replicas = NumbersOf(partition.eligible_leaders),
          .last_known_elr = std::move(last_known),
          .offline_replicas = OfflineReplicasOf(view.image(), partition)};
}

// One answer in the making: topics in the order of their names, until it is full.
class Page {
 public:
  // All three outlive it.
  Page(const ClusterView& view, const RequestAccess& access, const Request& request)
      : view_(view),
        access_(access),
        cursor_(request.cursor),
        // Whoever asks for none gets one, or would never come to an end.
        room_(std::clamp(request.response_partition_limit, 1, kPartitionsMax)) {}

  // False: it is full, and says where the next one begins.
  bool Add(std::string_view name) {
    auto known = FindTopic(view_.image(), name, Uuid());
    if (!known) {
      const auto code = static_cast<int16_t>(known.error().code);
      response_.topics.push_back(
          {.error_code = code, .name = name, .topic_authorized_operations = OperationsOn(name)});
      return true;
    }
    const bool is_begun = cursor_ && cursor_->topic_name == name;
    return Add(**known, PartitionIndex(is_begun ? cursor_->partition_index : 0));
  }

  void AddDenied(std::string_view name, ErrorCode code) {
    response_.topics.push_back({.error_code = static_cast<int16_t>(code), .name = name});
  }

  const Response& response() const { return response_; }

 private:
  int32_t OperationsOn(std::string_view topic) const {
    return access_.OperationsOn(AclResource::Topic(topic));
  }

  bool Add(const metadata::Topic& known, PartitionIndex first) {
    const auto& partitions = view_.image().partitions;
    Response::Topic topic{.name = known.name,
                          .topic_id = known.id,
                          .is_internal = metadata::IsInternalTopic(known.name),
                          .topic_authorized_operations = OperationsOn(known.name)};
    auto at = partitions.LowerBound({known.id, first});
    for (; room_ > 0 && at != partitions.end() && at->first.topic == known.id; ++at, --room_) {
      topic.partitions.push_back(Describe(view_, at->first.index, at->second));
    }
    const bool is_whole = at == partitions.end() || at->first.topic != known.id;
    if (!is_whole) {
      response_.next_cursor = {.topic_name = known.name,
                               .partition_index = at->first.index.value()};
    }
    if (is_whole || !topic.partitions.empty()) response_.topics.push_back(std::move(topic));
    return is_whole;
  }

  const ClusterView& view_;
  const RequestAccess& access_;
  const std::optional<Request::Cursor>& cursor_;
  int32_t room_;
  Response response_;
};

// Those that are asked for, from the cursor on.
void AddNamed(const RequestAccess& access, const Request& request, std::string_view first,
              Page& page) {
  std::set<std::string_view> names;
  for (const auto& topic : request.topics) names.insert(topic.name);
  for (auto at = names.lower_bound(first); at != names.end(); ++at) {
    if (const auto allowed = access.Topic(AclOperation::kDescribe, *at); !allowed) {
      page.AddDenied(*at, allowed.error().code);
    } else if (!page.Add(*at)) {
      return;
    }
  }
}

void AddAll(const RequestAccess& access, const metadata::Image& image, std::string_view first,
            Page& page) {
  auto filter = access.FilterOf(security::ResourceType::kTopic);
  auto at = image.topic_ids.LowerBound(std::string(first));
  while (at != image.topic_ids.end() && (!filter.Shows(at->first) || page.Add(at->first))) ++at;
}

bool HasValidCursor(const Request& request) {
  if (!request.cursor) return true;
  const auto is_at_cursor = [&](const auto& topic) {
    return topic.name == request.cursor->topic_name;
  };
  return request.cursor->partition_index >= 0 &&
         (request.topics.empty() || std::ranges::any_of(request.topics, is_at_cursor));
}

Response InvalidRequest(const Request& request) {
  Response response;
  for (const auto& topic : request.topics) {
    response.topics.push_back(
        {.error_code = static_cast<int16_t>(ErrorCode::kInvalidRequest), .name = topic.name});
  }
  return response;
}

void Respond(Broker& broker, Call<DescribeTopicPartitionsApi>& call) {
  const Request& request = call.request();
  if (!HasValidCursor(request)) return call.Answer(InvalidRequest(request));
  const ClusterView view(broker.catalog->image(), call.caller().listener);
  const std::string_view first = request.cursor ? request.cursor->topic_name : "";
  const RequestAccess access(broker, call);
  Page page(view, access, request);
  if (request.topics.empty()) {
    AddAll(access, view.image(), first, page);
  } else {
    AddNamed(access, request, first, page);
  }
  call.Answer(page.response());
}

}  // namespace

void DescribeTopicPartitionsApi::Serve(Broker& broker,
                                       std::shared_ptr<Call<DescribeTopicPartitionsApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](weir::Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    Respond(broker, *call);
  });
}

}  // namespace weir::kafka
