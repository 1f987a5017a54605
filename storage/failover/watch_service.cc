// SPDX-License-Identifier: Apache-2.0
#include "storage/failover/watch_service.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "common/edge/methods.h"
#include "proto/node/replication.pb.h"

namespace weir::failover {
namespace {

// A node has one ping in flight, so only a caller that does not read gets near this.
constexpr size_t kQueuedBytesMax = 1024;

class PingResponder final : public host::StreamEvents {
 public:
  PingResponder(NodeId self, std::shared_ptr<host::Stream> stream)
      : self_(self), stream_(std::move(stream)) {}

  void OnMessage(Bytes /*ping*/) override {
    if (stream_->queued_bytes() > kQueuedBytesMax) {
      stream_->Abort(
          {host::StatusCode::kResourceExhausted, "read each response before the next ping", ""});
      return;
    }
    node::v1::WatchResponse response;
    response.set_node_id(self_.value());
    stream_->Send(edge::Encode(response));
  }
  void OnPeerFinished() override { stream_->Finish(host::CallStatus::Ok()); }
  void OnEnd(host::CallStatus /*status*/) override { stream_.reset(); }

 private:
  const NodeId self_;
  std::shared_ptr<host::Stream> stream_;
};

}  // namespace

host::Methods WatchMethods(NodeId self) {
  const host::StreamMethod watch = [self](const host::Caller&,
                                          std::shared_ptr<host::Stream> stream) {
    return std::make_shared<PingResponder>(self, std::move(stream));
  };
  return {{node::v1::Replication::kWatch, watch}};
}

}  // namespace weir::failover
