// SPDX-License-Identifier: Apache-2.0
// TLS on a blocking socket, with many records in each system call. It is used by one thread, and a
// failure stops the process.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

struct ssl_st;
struct ssl_ctx_st;

namespace weir::bench {

// PEM files.
struct ServerCertificate {
  std::string chain_file;
  std::string key_file;
};

class TlsStream {
 public:
  // Both complete the handshake. A client verifies that `ca_file` signed the server's certificate.
  TlsStream(int fd, const std::string& ca_file);
  TlsStream(int fd, const ServerCertificate& certificate);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  void Send(std::string_view bytes, bool has_more);
  // False if the peer has closed the connection before the first byte.
  bool Receive(std::span<char> into);
  // Whether bytes have left the socket that Receive has not returned.
  bool has_buffered_input() const;

 private:
  // Takes ownership of `context`.
  TlsStream(int fd, ssl_ctx_st* context);

  ssl_st* ssl_;
};

}  // namespace weir::bench
