// SPDX-License-Identifier: Apache-2.0
// Calls to the internal ports of the cluster's nodes; to this one without the network. One strand;
// an answer never comes within the call.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "common/edge/methods.h"
#include "common/host/host.h"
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

  template <class Response>
  void Ask(NodeId node, const std::string& method, const google::protobuf::MessageLite& request,
           Callback<void(Answer<Response>)> done) {
    auto read = [done = std::move(done)](const host::CallStatus& status,
                                         const Pieces& bytes) mutable {
      if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
      Response response;
      if (edge::Decode(Join(bytes), &response)) return done(std::move(response));
      done(Refuse(ErrorCode::kUnknownServerError, "a node's answer is garbled"));
    };
    Call(node, method, edge::Encode(request), kPatience, std::move(read));
  }

  // kNoNode: nobody, or there is no such partition.
  NodeId LeaderOf(const PartitionId& partition) const;

  const host::Host& host() const { return host_; }
  NodeId self() const { return self_; }
  const metadata::Image& image() const { return catalog_.image(); }

  static constexpr Duration kPatience = std::chrono::seconds(3);

 private:
  host::Host host_;
  const NodeId self_;
  const broker::Catalog& catalog_;
  host::Methods own_;
};

}  // namespace weir::coordinator
