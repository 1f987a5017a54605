// SPDX-License-Identifier: Apache-2.0
// What requests are answered from: one shard of a node, and through it the node and the
// controllers. On the shard's strand.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/edge/methods.h"
#include "common/host/host.h"
#include "storage/broker/catalog.h"
#include "storage/broker/records.h"
#include "storage/broker/replicas/folder_contents.h"
#include "storage/kafka/requests/records/fetch_sessions.h"
#include "storage/kafka/requests/topics/missing_topics.h"

// Named alone: most requests need no coordinator.
namespace weir::coordinator {
class Desk;
class InternalTopics;
}  // namespace weir::coordinator

namespace weir::share {
class SharePartitions;
}  // namespace weir::share

namespace weir::access {
class AccessControl;
class AuditLog;
class Authenticator;
class ClientQuotas;
}  // namespace weir::access

namespace weir::security {
struct Settings;
}  // namespace weir::security

namespace weir::kafka {

class ShareSessions;
class TelemetryClients;

// All that is named outlives it.
struct Broker {
  host::Host host;
  NodeId self;
  broker::Records* records = nullptr;
  broker::Catalog* catalog = nullptr;
  coordinator::Desk* coordinators = nullptr;
  coordinator::InternalTopics* internal_topics = nullptr;
  MissingTopics* missing_topics = nullptr;
  const security::Settings* security = nullptr;
  access::Authenticator* authenticator = nullptr;
  access::AccessControl* access = nullptr;
  access::ClientQuotas* quotas = nullptr;
  access::AuditLog* audit = nullptr;
  // An identity for an idempotent producer.
  std::function<void(Callback<void(Answer<ProducerId>)>)> next_producer_id;
  // All data folders of the node, whichever shard keeps them.
  std::function<void(Callback<void(std::vector<broker::FolderContents>)>)> look_into_folders;
  // A call of the admin API, answered by the active controller, whoever that is.
  std::function<void(const host::Caller& on_behalf_of, std::string method, Bytes request,
                     host::Reply reply)>
      ask_controllers;
  // An internal method of the active controller, which this node calls as itself.
  std::function<void(std::string method, Bytes request, host::Reply reply)> ask_controllers_as_node;
  // Waits briefly while one of these leaders may have crashed and is not yet fenced. The callback
  // receives the nodes that crashed in the last few seconds.
  std::function<void(std::set<NodeId> leaders, Callback<void(std::set<NodeId>)>)> await_leaders =
      {};
  // Made by the first Fetch.
  std::shared_ptr<FetchSessions> fetch_sessions = {};
  share::SharePartitions* share_partitions = nullptr;
  // Each is created by the first request that needs it.
  std::shared_ptr<ShareSessions> share_sessions = {};
  std::shared_ptr<TelemetryClients> telemetry_clients = {};
  // How many shards share the node's limits.
  size_t shard_count = 1;
  // Begins to move this node's replica to one of its directories, or cancels its move.
  std::function<void(PartitionId, DirectoryId, Callback<void(Answer<void>)>)> move_replica = {};
  // The listeners at whose advertised address a client has arrived since this was last cleared.
  std::set<std::string> reached_listeners = {};
};

// Asks the controllers through `send(request, reply)`. Where the answer tells of which metadata it
// is, it comes when this node has applied that.
template <class Response, class Request, class Send>
void AskThrough(Broker& broker, Send send, Request request, Callback<void(Answer<Response>)> done) {
  // It may be sent again after a lost answer, and changes nothing twice.
  if constexpr (requires { request.set_request_id(std::string()); }) {
    if (request.request_id().empty()) {
      request.set_request_id(broker.host.random.NextUuid().ToBytes());
    }
  }
  auto answered = [&broker, done = std::move(done)](host::CallStatus status,
                                                    Pieces message) mutable {
    if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
    [[maybe_unused]] broker::Catalog& catalog = *broker.catalog;
    Response response;
    if (!edge::Decode(Join(message), &response)) {
      return done(Refuse(ErrorCode::kUnknownServerError, "the controller's answer is garbled"));
    }
    if constexpr (requires { response.metadata_index(); }) {
      const LogIndex decided(response.metadata_index());
      broker.catalog->Await(
          decided, [response = std::move(response), done = std::move(done)](Answer<void>) mutable {
            // Late or not, it is decided.
            done(std::move(response));
          });
    } else {
      done(std::move(response));
    }
  };
  send(Join(edge::Encode(request)), std::move(answered));
}

// A call of the admin API. The controller authorizes `on_behalf_of`.
template <class Response, class Request>
void Ask(Broker& broker, const host::Caller& on_behalf_of, std::string method, Request request,
         Callback<void(Answer<Response>)> done) {
  auto send = [&](Bytes bytes, host::Reply reply) {
    broker.ask_controllers(on_behalf_of, std::move(method), std::move(bytes), std::move(reply));
  };
  AskThrough<Response>(broker, send, std::move(request), std::move(done));
}

// A call of an internal method. The controller trusts the node to have authorized its client.
template <class Response, class Request>
void AskAsNode(Broker& broker, std::string method, Request request,
               Callback<void(Answer<Response>)> done) {
  auto send = [&](Bytes bytes, host::Reply reply) {
    broker.ask_controllers_as_node(std::move(method), std::move(bytes), std::move(reply));
  };
  AskThrough<Response>(broker, send, std::move(request), std::move(done));
}

}  // namespace weir::kafka
