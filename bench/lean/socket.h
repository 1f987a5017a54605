// SPDX-License-Identifier: Apache-2.0
// Blocking TCP sockets that carry length-prefixed frames. Each is used by one thread. A failure
// stops the process, because a measurement that continued after it would be wrong.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/lean/tls_stream.h"

namespace weir::bench {

struct Address {
  std::string host;
  int port = 0;

  // From "host:port".
  static Address Parse(std::string_view text);
  std::string ToString() const { return host + ":" + std::to_string(port); }
  auto operator<=>(const Address&) const = default;
};

class Socket {
 public:
  static Socket Connect(const Address& address);
  // On a free port of the loopback interface.
  static Socket Listen();

  Socket(Socket&& other) noexcept
      : fd_(std::exchange(other.fd_, -1)),
        tls_(std::move(other.tls_)),
        tolerates_disconnect_(other.tolerates_disconnect_) {}
  Socket& operator=(Socket&&) = delete;
  ~Socket();

  // From here on everything is encrypted.
  void StartTls(const std::string& ca_file) { tls_ = std::make_unique<TlsStream>(fd_, ca_file); }
  void AcceptTls(const ServerCertificate& certificate) {
    tls_ = std::make_unique<TlsStream>(fd_, certificate);
  }
  bool has_tls() const { return tls_ != nullptr; }

  // librdkafka closes a connection while it is still owed a response. That is then dropped.
  void TolerateDisconnect() { tolerates_disconnect_ = true; }

  Socket Accept();
  Address local_address() const;

  // With `has_more`, the kernel waits for the next bytes before it sends a short packet.
  void Send(std::string_view bytes, bool has_more = false);
  // A range of a file, without copying them. Not with TLS.
  void SendFile(int file, size_t from, size_t size);

  bool WaitUntilReadable(std::chrono::nanoseconds timeout);
  // The size of the next frame, or nothing if the peer has closed the connection.
  std::optional<size_t> ReceiveFrameSize();
  void Receive(std::span<char> into);
  // The next frame without its size. It is stored in `buffer`, which grows as needed.
  std::string_view ReceiveFrame(std::vector<char>& buffer);

 private:
  explicit Socket(int fd);
  // False if the peer has closed the connection before the first byte.
  bool TryReceive(std::span<char> into);
  bool IsToleratedDisconnect(ptrdiff_t result) const;

  int fd_;
  std::unique_ptr<TlsStream> tls_;
  bool tolerates_disconnect_ = false;
};

}  // namespace weir::bench
