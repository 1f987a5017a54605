// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/peer_service.h"

#include <utility>

#include "controller/quorum/wire.h"

namespace weir::quorum {
namespace {

host::CallStatus NoCluster() {
  return {host::StatusCode::kUnavailable, "this controller has no cluster yet, or is stopping", {}};
}

}  // namespace

// A stream to a controller that has no cluster: it waits to be spoken to by name.
class PeerService::Uninvited final : public host::StreamEvents {
 public:
  Uninvited(std::weak_ptr<PeerService*> service, std::shared_ptr<host::Stream> stream)
      : service_(std::move(service)), stream_(std::move(stream)) {}

  void OnMessage(Bytes bytes) override {
    if (events_) return events_->OnMessage(std::move(bytes));
    auto service = service_.lock();
    if (!stream_ || !service) return;
    Quorum* quorum = (*service)->quorum_;
    if (quorum == nullptr) quorum = (*service)->Invited(bytes);
    if (quorum == nullptr) {
      return std::exchange(stream_, nullptr)->Finish(NoCluster());
    }
    events_ = quorum->Accept(std::exchange(stream_, nullptr));
    events_->OnMessage(std::move(bytes));
  }
  void OnDrained() override {
    if (events_) events_->OnDrained();
  }
  void OnPeerFinished() override {
    if (events_) events_->OnPeerFinished();
    if (stream_) stream_->Finish(host::CallStatus::Ok());
  }
  void OnEnd(host::CallStatus status) override {
    stream_.reset();
    if (events_) events_->OnEnd(std::move(status));
  }

 private:
  std::weak_ptr<PeerService*> service_;
  std::shared_ptr<host::Stream> stream_;
  std::shared_ptr<host::StreamEvents> events_;
};

// The quorum that these first words of a stream make this controller a member of, if they do.
Quorum* PeerService::Invited(const Bytes& bytes) {
  auto message = Decode(bytes);
  bool is_meant = message && message->message.to == self_ && IsRequest(message->message);
  return is_meant && join_ ? join_(message->cluster) : nullptr;
}

void PeerService::AwaitInvitation(raft::VoterId self, Join join) {
  self_ = self;
  join_ = std::move(join);
}

host::Methods PeerService::Methods() {
  host::Methods methods;
  methods[raft::v1::Peers::kExchange] = host::StreamMethod(
      [this](const host::Caller&,
             std::shared_ptr<host::Stream> stream) -> std::shared_ptr<host::StreamEvents> {
        if (quorum_ != nullptr) return quorum_->Accept(std::move(stream));
        return std::make_shared<Uninvited>(address_, std::move(stream));
      });
  methods[raft::v1::Peers::kReadSnapshot] =
      host::UnaryMethod([this](const host::Caller&, Bytes request, host::Reply reply) {
        if (quorum_ != nullptr) return quorum_->ServeSnapshot(request, std::move(reply));
        reply(NoCluster(), {});
      });
  return methods;
}

}  // namespace weir::quorum
