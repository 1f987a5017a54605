// SPDX-License-Identifier: Apache-2.0
// Requests and their responses as frames on one socket. Only the socket owns a channel, so a host
// that drops its sockets also drops the calls that wait. One strand; no callback comes within a
// call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/callback.h"
#include "common/codec/frame_reader.h"
#include "common/host/deadline_timer.h"
#include "storage/kafka/client/client.h"

namespace weir::kafka::client {

class Channel final : public host::SocketEvents, public std::enable_shared_from_this<Channel> {
 public:
  // Why the channel has ended. It is empty until then, and outlives the channel.
  using Failure = std::shared_ptr<std::optional<Refusal>>;

  struct Request {
    const Api* api = nullptr;
    int version = 0;
    // Never 0, which is how the greeting of an HTTP/2 server would read.
    int32_t correlation_id = 0;
    Pieces frame;
    CallOptions options;
  };

  // Without `tls` it speaks plaintext.
  static std::weak_ptr<Channel> Open(const host::Host& host, host::TlsConnector* tls,
                                     const host::Endpoint& to, Failure failure);

  // Only before a failure. The request's timeout begins when those before it have their responses.
  void Send(Request request, Callback<void(Answer<Frame>)> done);
  // Closes the socket and fails all calls. Only the first cause counts.
  void Fail(const Refusal& cause);

  void OnReadable() override;
  void OnEnd(const Result<void>& how) override;

 private:
  struct Call {
    Request request;
    Callback<void(Answer<Frame>)> done;
    std::shared_ptr<const void> reservation = nullptr;
  };

  Channel(const host::Host& host, host::Endpoint to, bool uses_tls, Failure failure);

  bool is_reading() const { return !*failure_ && !is_reserving_; }
  // Returns the number of bytes that it has read.
  size_t ReadOnce();
  Answer<void> Check(const codec::FrameReader::Preface& preface) const;
  void Admit(const codec::FrameReader::Preface& preface);
  void OnReserved(std::shared_ptr<const void> reservation);
  void DeliverIfWhole();

  void RestartTimeout();
  void OnDeadline();
  Refusal CauseOfEnd(const Result<void>& how) const;
  // What the first bytes of the connection say, if the server speaks another protocol.
  std::optional<Refusal> OtherProtocol() const;

  const host::Host host_;
  const host::Endpoint to_;
  const bool uses_tls_;
  const Failure failure_;
  std::shared_ptr<host::Socket> socket_;
  codec::FrameReader frames_;
  // In the order in which they were sent.
  std::deque<Call> calls_;
  bool has_responded_ = false;
  bool is_reserving_ = false;
  // When the first call's timeout last began. The timer catches up with it only when it expires.
  Instant waiting_since_;
  host::DeadlineTimer deadline_;
  Lifetime lifetime_;
};

}  // namespace weir::kafka::client
