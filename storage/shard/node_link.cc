// SPDX-License-Identifier: Apache-2.0
#include "storage/shard/node_link.h"

namespace weir::storage {

CallController NodeLink::AsNode() const {
  return [this](std::string method, Bytes request, host::Reply reply) {
    host::CallOn(node_.strand, here_, *node_.controllers,
                 [method = std::move(method), request = std::move(request),
                  reply = host::Homebound(here_, std::move(reply))](
                     broker::ControllerCalls& controllers) mutable {
                   controllers.Call(std::move(method), std::move(request), std::move(reply));
                 });
  };
}

void NodeLink::ForwardToController(const host::Caller& client, std::string method, Bytes request,
                                   host::Reply reply) const {
  host::CallOn(
      node_.strand, here_, *node_.controllers,
      [client, method = std::move(method), request = std::move(request),
       reply =
           host::Homebound(here_, std::move(reply))](broker::ControllerCalls& controllers) mutable {
        controllers.Forward(client, std::move(method), std::move(request), std::move(reply));
      });
}

void NodeLink::NextProducerId(Callback<void(Answer<ProducerId>)> done) const {
  host::CallOn(node_.strand, here_, *node_.producer_ids,
               [done = host::Homebound(here_, std::move(done))](broker::ProducerIds& ids) mutable {
                 ids.Next(std::move(done));
               });
}

void NodeLink::AwaitLeaders(std::set<NodeId> leaders, failover::PeerMonitor::Released done) const {
  host::CallOn(node_.strand, here_, *node_.peer_monitor,
               [leaders = std::move(leaders), done = host::Homebound(here_, std::move(done))](
                   failover::PeerMonitor& monitor) mutable {
                 monitor.AwaitLeaders(leaders, std::move(done));
               });
}

}  // namespace weir::storage
