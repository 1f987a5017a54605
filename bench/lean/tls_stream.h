// SPDX-License-Identifier: Apache-2.0
// The client's side of TLS on a blocking socket, with many records in each system call. It is used
// by one thread, and a failure stops the process.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

struct ssl_st;

namespace weir::bench {

class TlsStream {
 public:
  // Completes the handshake, and verifies that `ca_file` signed the server's certificate.
  TlsStream(int fd, const std::string& ca_file);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  void Send(std::string_view bytes, bool has_more);
  void Receive(std::span<char> into);
  // Whether bytes have left the socket that Receive has not returned.
  bool has_buffered_input() const;

 private:
  ssl_st* ssl_;
};

}  // namespace weir::bench
