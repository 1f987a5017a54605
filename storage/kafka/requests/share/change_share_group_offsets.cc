// SPDX-License-Identifier: Apache-2.0
// AlterShareGroupOffsets and DeleteShareGroupOffsets.
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/groups/offset_lists.h"
#include "storage/kafka/schema/alter_share_group_offsets.h"
#include "storage/kafka/schema/delete_share_group_offsets.h"

namespace weir::kafka {
namespace {

// Both APIs need READ on each topic.
template <class Request>
AuthorizedTopics AuthorizeSharedTopics(const RequestAccess& access, const metadata::Image& image,
                                       const Request& request) {
  struct Named {
    std::string_view name;
  };
  std::vector<Named> topics;
  for (const auto& topic : request.topics) topics.push_back({topic.topic_name});
  return AuthorizeTopics(access, AclOperation::kRead, image, topics);
}

// Returns false, and does nothing, unless the whole request has failed.
template <class Api, class T>
bool AnswerIfFailed(Call<Api>& call, const Answer<T>& answer) {
  if (answer) return false;
  typename Api::Response response;
  Tell(answer, response);
  call.Answer(response);
  return true;
}

template <class Item>
void PutVerdict(const AuthorizedTopic& topic, ErrorCode verdict, const char* if_unknown,
                Item& item) {
  const bool is_denied = topic.denial != ErrorCode::kNone;
  item.error_code = static_cast<int16_t>(is_denied ? topic.denial : verdict);
  if (is_denied) {
    item.error_message = "not authorized: READ on the topic";
  } else if (verdict != ErrorCode::kNone) {
    item.error_message = if_unknown;
  }
}

AlterShareGroupOffsetsResponse AlteredOffsets(const metadata::Image& image,
                                              const AlterShareGroupOffsetsRequest& request,
                                              const AuthorizedTopics& topics,
                                              const group::Verdicts& verdicts) {
  AlterShareGroupOffsetsResponse response;
  auto verdict = verdicts.begin();
  for (const auto& [name, partitions] : request.topics) {
    const AuthorizedTopic& topic = topics[response.responses.size()];
    response.responses.push_back({name, group::At(image.topic_ids, topic.name)});
    auto& out = response.responses.back().partitions;
    for (const auto& partition : partitions) {
      out.push_back({partition.partition_index});
      PutVerdict(topic, *verdict++, "there is no such topic or partition", out.back());
    }
  }
  return response;
}

DeleteShareGroupOffsetsResponse DeletedOffsets(const metadata::Image& image,
                                               const DeleteShareGroupOffsetsRequest& request,
                                               const AuthorizedTopics& topics,
                                               const group::Verdicts& verdicts) {
  DeleteShareGroupOffsetsResponse response;
  for (size_t i = 0; i < topics.size(); ++i) {
    response.responses.push_back({request.topics[i].topic_name});
    auto& out = response.responses.back();
    if (verdicts[i] == ErrorCode::kNone) out.topic_id = group::At(image.topic_ids, topics[i].name);
    PutVerdict(topics[i], verdicts[i], "the group has no offsets in a topic of this name", out);
  }
  return response;
}

}  // namespace

void AlterShareGroupOffsetsApi::Serve(Broker& broker,
                                      std::shared_ptr<Call<AlterShareGroupOffsetsApi>> call) {
  const AlterShareGroupOffsetsRequest& request = call->request();
  const RequestAccess access(broker, *call);
  if (AnswerIfFailed(*call, access.Group(AclOperation::kRead, request.group_id))) return;
  AuthorizedTopics topics = AuthorizeSharedTopics(access, broker.catalog->image(), request);
  coordinator::share::AlterOffsets alter;
  for (size_t i = 0; i < topics.size(); ++i) {
    for (const auto& [index, start] : request.topics[i].partitions) {
      alter.offsets.push_back({{topics[i].name, index}, Offset(start)});
    }
  }
  auto respond = [&broker, call, topics = std::move(topics)](const auto& verdicts) {
    if (AnswerIfFailed(*call, verdicts)) return;
    call->Answer(AlteredOffsets(broker.catalog->image(), call->request(), topics, *verdicts));
  };
  broker.coordinators->Ask(request.group_id, std::move(alter), std::move(respond));
}

void DeleteShareGroupOffsetsApi::Serve(Broker& broker,
                                       std::shared_ptr<Call<DeleteShareGroupOffsetsApi>> call) {
  const DeleteShareGroupOffsetsRequest& request = call->request();
  const RequestAccess access(broker, *call);
  if (AnswerIfFailed(*call, access.Group(AclOperation::kDelete, request.group_id))) return;
  AuthorizedTopics topics = AuthorizeSharedTopics(access, broker.catalog->image(), request);
  coordinator::share::DeleteOffsets erase;
  for (const AuthorizedTopic& topic : topics) erase.topics.push_back(topic.name);
  auto respond = [&broker, call, topics = std::move(topics)](const auto& verdicts) {
    if (AnswerIfFailed(*call, verdicts)) return;
    call->Answer(DeletedOffsets(broker.catalog->image(), call->request(), topics, *verdicts));
  };
  broker.coordinators->Ask(request.group_id, std::move(erase), std::move(respond));
}

}  // namespace weir::kafka
