// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/topic_acls.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "common/access/grpc/rules/requirement.h"
#include "common/api/caveats.h"
#include "common/edge/methods.h"
#include "storage/grpc/coordinated.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = admin::v1;
using IsHidden = std::function<bool(std::string_view topic)>;

// Of "topics/{topic}/partitions/{n}". A topic's name has no slash.
std::string_view TopicOfPartition(std::string_view partition) {
  partition.remove_prefix(partition.find('/') + 1);
  return partition.substr(0, partition.find('/'));
}

template <class Item, class Predicate>
void EraseIf(google::protobuf::RepeatedPtrField<Item>* items, Predicate predicate) {
  items->erase(std::remove_if(items->begin(), items->end(), predicate), items->end());
}

void HideTopics(v1::Group& group, const IsHidden& is_hidden) {
  const int all = group.positions_size();
  EraseIf(group.mutable_positions(), [&](const auto& each) { return is_hidden(each.topic()); });
  if (group.positions_size() < all)
    api::AddCaveat(group, "positions", api::kPartial, api::kHiddenTopicsReason);
}

void HideTopics(v1::Transaction& transaction, const IsHidden& is_hidden) {
  EraseIf(transaction.mutable_partitions(),
          [&](const std::string& each) { return is_hidden(TopicOfPartition(each)); });
}

void HideTopics(v1::ListTransactionsResponse& response, const IsHidden& is_hidden) {
  for (v1::Transaction& each : *response.mutable_transactions()) HideTopics(each, is_hidden);
}

void HideTopics(v1::AbortTransactionResponse& response, const IsHidden& is_hidden) {
  EraseIf(response.mutable_hanging(),
          [&](const auto& each) { return is_hidden(TopicOfPartition(each.partition())); });
}

host::CallStatus GarbledResponse() {
  return edge::ToStatus({ErrorCode::kUnknownServerError, "the coordinator's response is invalid"});
}

template <class Response>
host::UnaryMethod HidingTopics(host::UnaryMethod method, const access::AccessControl* access) {
  return [method = std::move(method), access](const host::Caller& caller, Bytes request,
                                              host::Reply reply) {
    if (!access->is_enforcing()) return method(caller, std::move(request), std::move(reply));
    auto hide = [caller, access, reply = std::move(reply)](host::CallStatus status,
                                                           const Pieces& bytes) mutable {
      if (!status.ok()) return reply(std::move(status), {});
      Response response;
      if (!edge::Decode(Join(bytes), &response)) return reply(GarbledResponse(), {});
      HideTopics(response, [&](std::string_view topic) {
        return !access::MayDescribe(*access, caller, security::Resource::Topic(topic));
      });
      reply(std::move(status), edge::Encode(response));
    };
    method(caller, std::move(request), std::move(hide));
  };
}

// Names the topics of the group's offsets in the request, so that an offset which is committed
// after this check does not add another.
Answer<void> NameReadableTopics(access::AccessControl& access, const host::Caller& caller,
                                const v1::Group& group, v1::SeekGroupRequest& request) {
  std::set<std::string> topics;
  for (const v1::Group::Position& position : group.positions()) {
    if (position.committed() >= 0) topics.insert(position.topic());
  }
  if (topics.empty())
    return Refuse(ErrorCode::kInvalidRequest, "the group has no committed offsets: name a topic");
  for (const std::string& topic : topics) {
    if (!access.Authorize(caller, kGroups.Method("SeekGroup"), security::Operation::kRead,
                          security::Resource::Topic(topic))) {
      return Refuse(ErrorCode::kTopicAuthorizationFailed,
                    "the group has offsets in a topic that this user is not allowed to READ: name "
                    "the topics to seek in");
    }
    request.add_topics(topic);
  }
  return {};
}

host::UnaryMethod SeekingInReadableTopics(host::UnaryMethod seek, host::UnaryMethod get_group,
                                          access::AccessControl* access) {
  return [seek = std::move(seek), get_group = std::move(get_group), access](
             const host::Caller& caller, Bytes bytes, host::Reply reply) {
    v1::SeekGroupRequest request;
    if (!access->is_enabled() || !edge::Decode(bytes, &request) || !request.topics().empty()) {
      return seek(caller, std::move(bytes), std::move(reply));
    }
    v1::GetGroupRequest get;
    get.set_name(request.name());
    auto described = [seek, access, caller, request = std::move(request), reply = std::move(reply)](
                         host::CallStatus status, const Pieces& response) mutable {
      v1::Group group;
      if (status.ok()) {
        if (!edge::Decode(Join(response), &group)) return reply(GarbledResponse(), {});
      } else if (edge::ToRefusal(status).code != ErrorCode::kGroupIdNotFound) {
        return reply(std::move(status), {});
      }
      const auto named = NameReadableTopics(*access, caller, group, request);
      if (!named) return reply(edge::ToStatus(named.error()), {});
      seek(caller, Join(edge::Encode(request)), std::move(reply));
    };
    get_group(caller, Join(edge::Encode(get)), std::move(described));
  };
}

}  // namespace

host::Methods WithTopicAcls(host::Methods methods, access::AccessControl* access) {
  auto method = [&](const Collection& collection, std::string_view name) -> host::UnaryMethod& {
    return std::get<host::UnaryMethod>(methods.at(collection.Method(name)));
  };
  host::UnaryMethod& get_group = method(kGroups, "GetGroup");
  host::UnaryMethod& seek = method(kGroups, "SeekGroup");
  host::UnaryMethod& list = method(kTransactions, "ListTransactions");
  host::UnaryMethod& get = method(kTransactions, "GetTransaction");
  host::UnaryMethod& abort = method(kTransactions, "AbortTransaction");
  // First: it must see the group with all of its topics.
  seek = SeekingInReadableTopics(seek, get_group, access);
  get_group = HidingTopics<v1::Group>(get_group, access);
  list = HidingTopics<v1::ListTransactionsResponse>(list, access);
  get = HidingTopics<v1::Transaction>(get, access);
  abort = HidingTopics<v1::AbortTransactionResponse>(abort, access);
  return methods;
}

}  // namespace weir::grpc_edge
