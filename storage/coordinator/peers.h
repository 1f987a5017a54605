// SPDX-License-Identifier: Apache-2.0
// Calls to the internal ports of the cluster's nodes; to this one without the network. One strand;
// an answer never comes within the call.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/node/coordination.pb.h"
#include "storage/broker/catalog.h"
#include "storage/coordinator/sight.h"
#include "storage/partition/proto_ids.h"

namespace weir::coordinator {

Sight SightOf(const node::v1::Sight& said);
void PutSight(const Sight& sight, node::v1::Sight* out);

class Peers {
 public:
  // The catalog outlives it.
  Peers(host::Host host, NodeId self, const broker::Catalog& catalog)
      : host_(host), self_(self), catalog_(catalog) {}

  // What this node answers with.
  void Serve(host::Methods methods) { own_ = std::move(methods); }

  void Call(NodeId node, const std::string& method, Pieces request, Duration timeout,
            host::Reply reply);

  template <class Request, class Response>
  void Ask(NodeId node, rpc::Method<Request, Response> method, const Request& request,
           std::type_identity_t<Callback<void(Answer<Response>)>> done,
           Duration timeout = kPatience) {
    auto read = [done = std::move(done)](const host::CallStatus& status,
                                         const Pieces& bytes) mutable {
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      done(Decoded<Response>(Join(bytes)));
    };
    Call(node, method, edge::Encode(request), timeout, std::move(read));
  }
  template <class Request, class Response>
  host::Task<Answer<Response>> Ask(NodeId node, rpc::Method<Request, Response> method,
                                   Request request, Duration timeout = kPatience) {
    co_return co_await host::Await<Answer<Response>>(
        [&](auto done) { Ask(node, method, request, std::move(done), timeout); });
  }
  // For a large response, which the caller decodes on a worker thread.
  host::Task<Answer<Bytes>> AskForBytes(NodeId node, std::string method, Pieces request,
                                        Duration timeout);
  // Sends all requests at once.
  template <class Request, class Response>
  host::Task<std::map<NodeId, Answer<Response>>> AskEach(rpc::Method<Request, Response> method,
                                                         std::map<NodeId, Request> requests,
                                                         Duration timeout) {
    std::map<NodeId, host::Task<Answer<Response>>> calls;
    for (auto& [node, request] : requests) {
      calls.emplace(node, Ask(node, method, std::move(request), timeout));
    }
    return host::AllByKey(std::move(calls));
  }

  template <class Response>
  static Answer<Response> Decoded(const Bytes& bytes) {
    Response response;
    if (edge::Decode(bytes, &response)) return response;
    return Refuse(ErrorCode::kUnknownServerError, "a node's response cannot be decoded");
  }

  // Whether it is worth calling: it is this node, or one that is not fenced.
  bool IsReachable(NodeId node) const;

  // kNoNode: nobody, or there is no such partition.
  NodeId LeaderOf(const PartitionId& partition) const;

  const host::Host& host() const { return host_; }
  NodeId self() const { return self_; }
  const metadata::Image& image() const { return catalog_.image(); }

  static constexpr Duration kPatience = std::chrono::seconds(3);
  // For calls that dashboards repeat. It is shorter than their polling interval, so that calls to a
  // frozen node do not pile up.
  static constexpr Duration kPollPatience = std::chrono::seconds(2);

 private:
  host::Host host_;
  const NodeId self_;
  const broker::Catalog& catalog_;
  host::Methods own_;
};

}  // namespace weir::coordinator
