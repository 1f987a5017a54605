// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/peers.h"

#include "common/host/homebound.h"

namespace weir::coordinator {

Sight SightOf(const node::v1::Sight& said) {
  return {partition::IdOf(said.home()).value_or(PartitionId()),
          {.index = said.end_offset(), .epoch = said.home().leader_epoch()}};
}

void PutSight(const Sight& sight, node::v1::Sight* out) {
  partition::PutId(sight.home, out->mutable_home());
  out->mutable_home()->set_leader_epoch(static_cast<int32_t>(sight.position.epoch));
  out->set_end_offset(sight.position.index);
}

void Peers::Call(NodeId node, const std::string& method, Pieces request, Duration timeout,
                 host::Reply reply) {
  if (const auto own = own_.find(method); node == self_ && own != own_.end()) {
    return std::get<host::UnaryMethod>(own->second)(
        {}, Join(request), host::Homebound(host_.strand, std::move(reply)));
  }
  const metadata::Node* known = image().nodes.Find(node);
  const metadata::Listener* listener = known ? known->ListenerNamed("internal") : nullptr;
  if (listener == nullptr) {
    const Refusal nobody{ErrorCode::kLeaderNotAvailable,
                         "a partition that this needs has no leader; see weir cluster health"};
    return host::Homebound(host_.strand, std::move(reply))(edge::ToStatus(nobody), {});
  }
  host_.network.Call(listener->host + ":" + std::to_string(listener->port), method,
                     std::move(request), timeout,
                     [reply = std::move(reply)](host::CallStatus status, Bytes answer) mutable {
                       reply(std::move(status), {std::move(answer)});
                     });
}

host::Task<Answer<Bytes>> Peers::AskForBytes(NodeId node, std::string method, Pieces request,
                                             Duration timeout) {
  co_return co_await host::Await<Answer<Bytes>>([&](auto done) {
    Call(node, method, std::move(request), timeout,
         [done = std::move(done)](const host::CallStatus& status, const Pieces& response) mutable {
           if (!status.ok()) return done(std::unexpected(edge::ToRefusal(status)));
           done(Join(response));
         });
  });
}

bool Peers::IsReachable(NodeId node) const {
  const metadata::Node* known = image().nodes.Find(node);
  return node == self_ || (known != nullptr && known->state != metadata::NodeState::kFenced);
}

NodeId Peers::LeaderOf(const PartitionId& partition) const {
  const metadata::Partition* known = image().partitions.Find(partition);
  return known ? known->leader : kNoNode;
}

}  // namespace weir::coordinator
