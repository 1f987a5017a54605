// SPDX-License-Identifier: Apache-2.0
// Partitions as the requests about offsets list them, topic by topic: by name, or by id.
#pragma once

#include <string>
#include <vector>

#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {

// Nil where it is named.
template <class Topic>
TopicId IdOf(const Topic& topic) {
  if constexpr (requires { topic.topic_id; }) return TopicId(topic.topic_id);
  return {};
}

// Empty where no topic can have that name, or has that id.
template <class Topic>
std::string NameIn(const metadata::Image& image, const Topic& topic) {
  if (!IdOf(topic).is_nil()) return group::At(image.topics, IdOf(topic)).name;
  return std::string(topic.name.size() > metadata::kTopicNameMax ? "" : topic.name);
}

// A topic of a request, after its authorization.
struct AuthorizedTopic {
  // Empty if it is denied: the coordinator then treats it as unknown, and touches nothing.
  std::string name;
  ErrorCode denial = ErrorCode::kNone;
};
// In the order of the request.
using AuthorizedTopics = std::vector<AuthorizedTopic>;

template <class Topic>
AuthorizedTopics AuthorizeTopics(const RequestAccess& access, AclOperation operation,
                                 const metadata::Image& image, const std::vector<Topic>& topics) {
  AuthorizedTopics all;
  for (const Topic& topic : topics) {
    const auto allowed = access.Topic(operation, topic.name, IdOf(topic));
    all.push_back(allowed ? AuthorizedTopic{NameIn(image, topic)}
                          : AuthorizedTopic{"", allowed.error().code});
  }
  return all;
}

// Where the whole request is denied.
template <class Request>
AuthorizedTopics DenyTopics(const Request& request, const Refusal& denial) {
  return AuthorizedTopics(request.topics.size(), {"", denial.code});
}

template <class Topic, class Answered>
Answered& AddTopic(const Topic& topic, std::vector<Answered>& all) {
  Answered& added = all.emplace_back(Answered{topic.name});
  if constexpr (requires { added.topic_id; }) added.topic_id = topic.topic_id;
  return added;
}

template <class Request>
group::Commit CommitOf(const AuthorizedTopics& topics, const Request& request) {
  group::Commit commit{ClaimOf(request, request.generation_id_or_member_epoch)};
  auto authorized = topics.begin();
  for (const auto& topic : request.topics) {
    const std::string& name = (authorized++)->name;
    for (const auto& each : topic.partitions) {
      commit.offsets.push_back({{name, each.partition_index},
                                {.offset = Offset(each.committed_offset),
                                 .leader_epoch = LeaderEpoch(each.committed_leader_epoch),
                                 .metadata = std::string(each.committed_metadata.value_or("")),
                                 .topic = IdOf(topic)}});
    }
  }
  return commit;
}

// For a version that does not know `code`.
inline void Downgrade(Answer<group::Verdicts>& verdicts, ErrorCode code, ErrorCode older_code) {
  if (!verdicts && verdicts.error().code == code) verdicts.error().code = older_code;
}

template <class Api>
void AnswerEachPartition(const metadata::Image& image, Call<Api>& call,
                         const AuthorizedTopics& topics, const Answer<group::Verdicts>& verdicts) {
  typename Api::Response response;
  size_t place = 0;
  for (const auto& topic : call.request().topics) {
    const ErrorCode denial = topics[response.topics.size()].denial;
    auto& out = AddTopic(topic, response.topics);
    for (const auto& each : topic.partitions) {
      auto code = static_cast<ErrorCode>(CodeOf(verdicts, place++));
      // That is reported even where the whole request is refused.
      if (!verdicts &&
          !coordinator::TopicPartition{NameIn(image, topic), each.partition_index}.IdIn(image)) {
        code = ErrorCode::kUnknownTopicOrPartition;
      }
      if (code == ErrorCode::kUnknownTopicOrPartition && !IdOf(topic).is_nil() &&
          !image.topics.Contains(IdOf(topic))) {
        code = ErrorCode::kUnknownTopicId;
      }
      if (denial != ErrorCode::kNone) code = denial;
      out.partitions.push_back({each.partition_index, static_cast<int16_t>(code)});
    }
  }
  call.Answer(response);
}

}  // namespace weir::kafka
