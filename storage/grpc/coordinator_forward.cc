// SPDX-License-Identifier: Apache-2.0
// Admin calls about groups and transactions go on to their coordinators, so that a client needs one
// address.
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "common/api/selection.h"
#include "common/edge/serve.h"
#include "storage/coordinator/redrive_group.h"
#include "storage/grpc/coordinated.h"
#include "storage/grpc/hanging_transaction_service.h"
#include "storage/grpc/topic_acls.h"

namespace weir::grpc_edge {
namespace {

namespace v1 = admin::v1;
using coordinator::Peers;

// The coordinator may have to wait for leaders in its turn.
constexpr Duration kPatience = 3 * Peers::kPatience;

std::vector<NodeId> LeadersOf(const metadata::Image& image, const Collection& collection) {
  std::vector<NodeId> leaders;
  if (const TopicId* id = image.topic_ids.Find(collection.topic)) {
    image.ForEachPartition(*id,
                           [&](const auto&, const auto& each) { leaders.push_back(each.leader); });
  }
  return leaders;
}

// Before its first image a node knows nothing, not even that there are no groups.
Answer<void> CheckInformed(const Peers& peers) {
  if (peers.image().index > LogIndex(0)) return {};
  return Refuse(ErrorCode::kCoordinatorNotAvailable, "this node has not heard of its cluster yet");
}

host::Task<Answer<v1::ListCoordinatorsResponse>> ListCoordinators(Peers* peers,
                                                                  v1::ListCoordinatorsRequest) {
  if (auto known = CheckInformed(*peers); !known) co_return std::unexpected(known.error());
  v1::ListCoordinatorsResponse response;
  for (NodeId node : LeadersOf(peers->image(), kGroups)) response.add_of_groups(node.value());
  for (NodeId node : LeadersOf(peers->image(), kTransactions)) {
    response.add_of_transactions(node.value());
  }
  co_return response;
}

auto* ItemsOf(v1::ListGroupsResponse& response) { return response.mutable_groups(); }
auto* ItemsOf(v1::ListTransactionsResponse& response) { return response.mutable_transactions(); }

// Shows an item of a listing, by its name.
using Shows = std::function<bool(const std::string& name)>;

// A page of one coordinator partition. It reads on past hidden items, whose names must not reach
// the client as a page token.
template <class Response, class Request>
host::Task<Answer<Response>> ListShown(Peers* peers, NodeId leader,
                                       rpc::Method<Request, Response> method, Request request,
                                       Shows shows) {
  const int wanted = PageSizeOf(request);
  Response shown;
  while (true) {
    auto page = co_await peers->Ask(leader, method, request);
    if (!page) co_return page;
    auto& items = *ItemsOf(*page);
    const bool is_last = items.size() < PageSizeOf(request);
    if (!is_last) request.set_page_token(items.rbegin()->name());
    for (auto& item : items) {
      if (shows(item.name())) *ItemsOf(shown)->Add() = std::move(item);
    }
    if (is_last || ItemsOf(shown)->size() >= wanted) co_return shown;
    request.set_page_size(kPageSizeMax);
  }
}

template <class Request, class Response>
struct Listing {
  rpc::Method<Request, Response> method;
  Peers* peers;
  access::AccessControl* access;
};

// Partition by partition, so that one that moves meanwhile is neither missed nor counted twice.
template <const Collection& kOf, class Request, class Response>
host::Task<Answer<Response>> List(Listing<Request, Response> listing, host::Caller caller,
                                  Request request) {
  constexpr auto kDescribe = security::Operation::kDescribe;
  Peers* peers = listing.peers;
  if (auto known = CheckInformed(*peers); !known) co_return std::unexpected(known.error());
  const auto method = listing.method;
  // As in Kafka, DESCRIBE on the cluster shows all groups, but not all transactions.
  const bool shows_all =
      kOf.resource_type == security::ResourceType::kGroup &&
      listing.access->TryAuthorize(caller, method, kDescribe, security::Resource::Cluster());
  const Shows shows = [&](const std::string& name) {
    if (&kOf == &kGroups && kOf.IdIn(name).starts_with(coordinator::kRedriveGroupPrefix))
      return false;
    return shows_all ||
           access::MayDescribe(*listing.access, caller, {kOf.resource_type, kOf.IdIn(name)});
  };
  std::vector<host::Task<Answer<Response>>> parts;
  Request part = request;
  int32_t next = 0;
  for (NodeId leader : LeadersOf(peers->image(), kOf)) {
    part.set_partition(next++);
    if (request.has_partition() && request.partition() != part.partition()) continue;
    parts.push_back(ListShown<Response>(peers, leader, method, part, shows));
  }
  Response all;
  const auto answers = co_await host::All(std::move(parts));
  for (const Answer<Response>& answer : answers) {
    if (!answer) co_return answer;
    all.MergeFrom(*answer);
  }
  if (!shows_all) {
    // In the mode that only logs, this records a caller who would see nothing.
    access::ListingFilter filter(*listing.access, caller, method, kDescribe, kOf.resource_type);
    for (const auto& item : *ItemsOf(all)) filter.Shows(kOf.IdIn(item.name()));
  }
  all.set_next_page_token(CutToPage(request, ItemsOf(all)));
  co_return all;
}

template <const Collection& kOf, class Request, class Response>
auto ServeList(rpc::Method<Request, Response> method, Peers* peers, access::AccessControl* access) {
  return edge::Serve(method, Listing<Request, Response>{method, peers, access},
                     List<kOf, Request, Response>);
}

// `without_topic` says what to answer while nobody coordinates anything.
void AddForwarded(host::Methods& methods, Peers* peers, const Collection& collection,
                  std::string_view verb, const std::function<Refusal()>& without_topic) {
  const std::string method = collection.Method(verb);
  methods[method] = host::UnaryMethod([=](const host::Caller&, Bytes bytes, host::Reply reply) {
    auto refuse = [&](const Refusal& why) { reply(edge::ToStatus(why), {}); };
    // Each of the requests begins with the name, and this one reads nothing else as a message.
    v1::DeleteGroupRequest named;
    if (!edge::Decode(bytes, &named) || !named.name().starts_with(collection.prefix)) {
      return refuse({ErrorCode::kInvalidRequest, "the request needs a name that begins with " +
                                                     std::string(collection.prefix)});
    }
    if (auto known = CheckInformed(*peers); !known) return refuse(known.error());
    const auto home =
        metadata::HomeOf(peers->image(), collection.topic, collection.IdIn(named.name()));
    if (!home) return refuse(without_topic());
    peers->Call(peers->LeaderOf(*home), method, {std::move(bytes)}, kPatience, std::move(reply));
  });
}

}  // namespace

host::Methods CoordinatorForwardMethods(Peers* peers, coordinator::InternalTopics* topics,
                                        access::AccessControl* access) {
  host::Methods methods = {
      edge::Serve(admin::v1::Coordinators::kListCoordinators, peers, ListCoordinators),
      edge::Serve(admin::v1::Transactions::kAbortHangingTransactions, peers,
                  AbortHangingWithConsent),
      ServeList<kGroups>(v1::Groups::kListGroups, peers, access),
      ServeList<kTransactions>(v1::Transactions::kListTransactions, peers, access)};
  for (const char* verb : {"GetGroup", "DeleteGroup", "DeleteGroupOffsets"}) {
    AddForwarded(methods, peers, kGroups, verb,
                 [] { return Refusal{ErrorCode::kGroupIdNotFound, "the cluster has no groups"}; });
  }
  AddForwarded(methods, peers, kGroups, "SeekGroup", [topics] {
    topics->Ensure(kGroups.topic, [](const Answer<void>&) {});
    return Refusal{ErrorCode::kCoordinatorNotAvailable, "__consumer_offsets is being created"};
  });
  for (const char* verb : {"GetTransaction", "AbortTransaction"}) {
    AddForwarded(methods, peers, kTransactions, verb, [] {
      return Refusal{ErrorCode::kTransactionalIdNotFound, "the cluster has no transactions"};
    });
  }
  return api::WithSelection(WithTopicAcls(std::move(methods), access));
}

}  // namespace weir::grpc_edge
