// SPDX-License-Identifier: Apache-2.0
// Connections that carry bytes and know nothing of messages: TCP, for protocols that are spoken
// right on it. Nothing is read before somebody asks for it, so whoever reads decides where the
// bytes go and how many there may be.
//
// Every callback comes on the strand of the Sockets that has the connection, never within a call,
// and all calls come from that strand.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/host/endpoint.h"

namespace weir::host {

struct PeerCertificate;

// One end of a connection. Dropped, it is aborted.
class Socket {
 public:
  virtual ~Socket() = default;

  // Takes what has arrived, as far as `into` has room for it. Who gets less need not ask again:
  // OnReadable tells of more.
  virtual size_t Read(std::span<char> into) = 0;
  // A hint that the reader can do nothing before `count` more bytes have arrived, so OnReadable may
  // be put off briefly until they have. It holds until the next call.
  virtual void ExpectBytes(size_t /*count*/) {}

  // Never blocks; pieces are gathered, not joined. After the connection's end it does nothing.
  virtual void Send(Pieces bytes) = 0;
  // Bytes that were sent and that the network has not yet taken.
  virtual size_t queued_bytes() const = 0;

  // While paused no OnReadable comes, and after a while the peer can send no more. A connection
  // begins unpaused.
  virtual void PauseReading() = 0;
  virtual void ResumeReading() = 0;

  // Nothing more is read; what was sent still goes out, and then the connection ends. For as long
  // as the peer takes nothing, that may be never.
  virtual void Close() = 0;
  // Ends it at once: what the network has not taken is dropped.
  virtual void Abort() = 0;

  // Null without TLS, before its handshake is complete, and if the peer presented none.
  virtual std::shared_ptr<const PeerCertificate> peer_certificate() const { return nullptr; }
};

// Hears one connection. Held until OnEnd has returned.
class SocketEvents {
 public:
  virtual ~SocketEvents() = default;
  // Something has arrived. Comes again until it was read.
  virtual void OnReadable() = 0;
  // queued_bytes() has become zero.
  virtual void OnDrained() {}
  // Exactly once, last, after all that arrived was read: one of the two has closed it; or it broke
  // (kIo), and what the peer sent last may be lost; or nobody was reached (kUnavailable).
  virtual void OnEnd(const Result<void>& how) = 0;
};

// A connection that came in and that nobody hears yet. It may go to any strand of the process; if
// it is dropped, it is closed.
class Arrival {
 public:
  virtual ~Arrival() = default;
  // Who has come.
  virtual const Endpoint& peer() const = 0;
};

class Sockets {
 public:
  virtual ~Sockets() = default;

  // Connections to `at` are told to `arrived` until the process ends; a port of 0 takes a free one.
  // Returns where.
  virtual Result<Endpoint> Listen(const Endpoint& at,
                                  std::function<void(std::unique_ptr<Arrival>)> arrived) = 0;

  // Takes what came to the Sockets of any strand of this process.
  virtual std::shared_ptr<Socket> Take(std::unique_ptr<Arrival> arrival,
                                       std::shared_ptr<SocketEvents> events) = 0;

  // Never fails in the call: where nobody listens, it ends with kUnavailable.
  virtual std::shared_ptr<Socket> Connect(const Endpoint& to,
                                          std::shared_ptr<SocketEvents> events) = 0;
};

}  // namespace weir::host
