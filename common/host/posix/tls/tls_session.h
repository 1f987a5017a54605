// SPDX-License-Identifier: Apache-2.0
// The TLS protocol of one connection: ciphertext in and plaintext out, and the reverse. It holds
// buffers only while they have content.
//
// One thread at a time, but not always the same one.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/host/posix/tls/handshake_policy.h"

namespace weir::host {

// The first byte of every TLS connection: the content type of a handshake record.
inline constexpr char kTlsHandshakeByte = 0x16;

class TlsSession {
 public:
  // The plaintext of a full record.
  static constexpr size_t kRecordBytes = 16 << 10;

  // Every SSL_CTX that sessions are made of needs this once.
  static void InstallCallbacks(SSL_CTX* ssl);

  explicit TlsSession(HandshakePolicy policy) : policy_(std::move(policy)) {}
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // Reads ciphertext once, unless earlier input is left. Returns how much input there is.
  size_t ReadFrom(Socket& transport);
  // What is to be sent to the peer. After a failure, the alert.
  Bytes TakeOutput();

  // Goes as far as the input allows, which may take milliseconds. True: it is complete.
  Result<bool> Handshake();
  // After the handshake. Null, and empty, if there is none.
  const std::shared_ptr<const PeerCertificate>& peer_certificate() const { return peer_; }
  std::string protocol() const;

  // Returns what there is before an error, and the error with the next call.
  Result<size_t> Decrypt(std::span<char> into);
  // Whether Decrypt has something to tell without further input.
  bool has_unread() const;
  bool is_closed_by_peer() const { return is_closed_by_peer_; }

  // Spares the output its reallocations.
  void ReserveOutput(size_t plaintext_bytes);
  Result<void> Encrypt(std::string_view plaintext);
  void SendCloseNotify();

 private:
  static TlsSession& Of(const SSL* ssl);
  static const BIO_METHOD* BufferMethod();
  static int OnBioRead(BIO* bio, char* into, size_t size, size_t* read);
  static int OnBioWrite(BIO* bio, const char* bytes, size_t size, size_t* written);
  static int OnCertificate(X509_STORE_CTX* check, void*);
  static int OnServerName(SSL* ssl, int*, void*);
  static int OnProtocols(SSL* ssl, const unsigned char** chosen, unsigned char* chosen_size,
                         const unsigned char* offered, unsigned offered_size, void*);

  void CreateSsl();
  void PrepareClient();
  Result<void> CheckFirstByte();
  Error ExplainFailure();

  HandshakePolicy policy_;
  Owned<SSL, SSL_free> ssl_;
  std::shared_ptr<const PeerCertificate> peer_;
  std::optional<Error> failure_;

  std::unique_ptr<char[]> input_buffer_;
  // Invariant: within input_buffer_, which is null while this is empty.
  std::string_view input_;
  std::string output_;
  // What OpenSSL has read so far.
  size_t consumed_ = 0;
  // What it has written in answer to the peer, after the handshake.
  size_t unsolicited_ = 0;
  bool is_established_ = false;
  bool is_closed_by_peer_ = false;
};

}  // namespace weir::host
