// SPDX-License-Identifier: Apache-2.0
// Stands between a stream and the method that serves it. It reads nothing until the caller is
// admitted, then checks each message before the method sees it. The method starts only when the
// first message has passed. One strand.
#pragma once

#include <functional>
#include <memory>

#include "common/base/bytes.h"
#include "common/host/network.h"

namespace weir::access {

class GuardedStream final : public host::StreamEvents {
 public:
  // Anything but OK ends the stream with that status.
  using Check = std::function<host::CallStatus(const Bytes& message)>;

  GuardedStream(std::shared_ptr<host::Stream> stream, host::StreamMethod method);

  // At most once. `check` is released when the stream ends.
  void Admit(host::Caller caller, Check check);
  // Ends the stream, before or after Admit. The method hears of it at once.
  void Refuse(const host::CallStatus& status);

  void OnMessage(Bytes message) override;
  void OnDrained() override;
  void OnPeerFinished() override;
  void OnEnd(host::CallStatus status) override;

 private:
  const host::StreamMethod method_;
  // Until the method starts. From then on only the method holds the stream, so it can still cancel
  // the stream by dropping it.
  std::shared_ptr<host::Stream> unserved_;
  const std::weak_ptr<host::Stream> stream_;
  host::Caller caller_;
  Check check_;
  std::shared_ptr<host::StreamEvents> events_;
  bool is_peer_finished_ = false;
  bool has_ended_ = false;
};

}  // namespace weir::access
