// SPDX-License-Identifier: Apache-2.0
// Admin calls about groups and transactions go on to their coordinators, so that a client needs one
// address.
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/access/grpc/rules/requirement.h"
#include "common/api/caveats.h"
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

// Where the listing of one coordinator partition continues.
template <class Request>
struct PartitionCursor {
  NodeId leader;
  Request request;
  bool is_at_end = false;
};

// Ids spread evenly, so each partition is first asked for little more than its share of the page.
// One that may have more for it is asked again. That also reads on past hidden items, whose names
// must not reach the client as a page token.
template <class Request, class Response>
host::Task<Answer<Response>> MergePage(Peers* peers, rpc::Method<Request, Response> method,
                                       Request request,
                                       std::vector<PartitionCursor<Request>> cursors, Shows shows) {
  const int wanted = PageSizeOf(request);
  for (auto& cursor : cursors) {
    cursor.request.set_page_size(
        std::min(wanted, (2 * wanted / static_cast<int>(cursors.size())) + 3));
  }
  Response page;
  while (!cursors.empty()) {
    std::vector<host::Task<Answer<Response>>> calls;
    for (const auto& each : cursors) calls.push_back(peers->Ask(each.leader, method, each.request));
    auto answers = co_await host::All(std::move(calls));
    for (size_t i = 0; i < cursors.size(); ++i) {
      if (!answers[i]) co_return answers[i];
      auto& items = *ItemsOf(*answers[i]);
      Request& next = cursors[i].request;
      cursors[i].is_at_end = items.size() < next.page_size();
      if (!items.empty()) next.set_page_token(items.rbegin()->name());
      next.set_page_size(std::min(4 * next.page_size(), kPageSizeMax));
      for (auto& item : items) {
        if (shows(item.name())) *ItemsOf(page)->Add() = std::move(item);
      }
    }
    page.set_next_page_token(CutToPage(request, ItemsOf(page)));
    const std::string& last = page.next_page_token();
    std::erase_if(cursors, [&](const auto& each) {
      return each.is_at_end || (!last.empty() && each.request.page_token() >= last);
    });
  }
  co_return page;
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
  std::vector<PartitionCursor<Request>> cursors;
  Request part = request;
  int32_t next = 0;
  for (NodeId leader : LeadersOf(peers->image(), kOf)) {
    part.set_partition(next++);
    if (request.has_partition() && request.partition() != part.partition()) continue;
    cursors.push_back({.leader = leader, .request = part});
  }
  auto page = co_await MergePage(peers, method, request, std::move(cursors), shows);
  if (page && !shows_all) {
    // In the mode that only logs, this records a caller who would see nothing.
    access::ListingFilter filter(*listing.access, caller, method, kDescribe, kOf.resource_type);
    for (const auto& item : *ItemsOf(*page)) filter.Shows(kOf.IdIn(item.name()));
    if (const auto why = filter.WhyPartial()) api::AddCaveat(*page, "", api::kPartial, *why);
  }
  co_return page;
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
