// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/guarded_stream.h"

#include <glog/logging.h>

#include <utility>

namespace weir::access {

GuardedStream::GuardedStream(std::shared_ptr<host::Stream> stream, host::StreamMethod method)
    : method_(std::move(method)), unserved_(std::move(stream)), stream_(unserved_) {
  unserved_->PauseReading();
}

void GuardedStream::Admit(host::Caller caller, Check check) {
  if (has_ended_) return;
  caller_ = std::move(caller);
  check_ = std::move(check);
  if (is_peer_finished_) return Refuse(host::CallStatus::Ok());
  unserved_->ResumeReading();
}

void GuardedStream::Refuse(const host::CallStatus& status) {
  if (has_ended_) return;
  if (const auto stream = stream_.lock()) stream->Finish(status);
  OnEnd(status);
}

void GuardedStream::OnMessage(Bytes message) {
  if (has_ended_) return;
  CHECK(check_) << "a paused stream delivered a message";
  if (const host::CallStatus status = check_(message); !status.ok()) return Refuse(status);
  if (!events_) events_ = method_(caller_, std::move(unserved_));
  // The stream may end within this call.
  const auto events = events_;
  events->OnMessage(std::move(message));
}

void GuardedStream::OnDrained() {
  if (const auto events = events_) events->OnDrained();
}

void GuardedStream::OnPeerFinished() {
  is_peer_finished_ = true;
  if (const auto events = events_) return events->OnPeerFinished();
  // No message came, so there is nothing to serve.
  if (check_) Refuse(host::CallStatus::Ok());
}

void GuardedStream::OnEnd(host::CallStatus status) {
  has_ended_ = true;
  unserved_.reset();
  check_ = nullptr;
  if (const auto events = std::exchange(events_, nullptr)) events->OnEnd(std::move(status));
}

}  // namespace weir::access
