// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/tls_stream.h"

#include <glog/logging.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

namespace weir::bench {
namespace {

constexpr int kBufferBytes = 256 << 10;
constexpr const char* kFastestSuite = "TLS_AES_128_GCM_SHA256";

std::string LastError() {
  const char* reason = ERR_reason_error_string(ERR_get_error());
  return std::string("TLS failed: ") + (reason != nullptr ? reason : "the connection was closed");
}

SSL_CTX* ClientContext(const std::string& ca_file) {
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  CHECK_EQ(SSL_CTX_load_verify_file(context, ca_file.c_str()), 1) << ca_file << ": " << LastError();
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  return context;
}

SSL_CTX* ServerContext(const ServerCertificate& certificate) {
  SSL_CTX* context = SSL_CTX_new(TLS_server_method());
  CHECK_EQ(SSL_CTX_use_certificate_chain_file(context, certificate.chain_file.c_str()), 1)
      << certificate.chain_file << ": " << LastError();
  CHECK_EQ(SSL_CTX_use_PrivateKey_file(context, certificate.key_file.c_str(), SSL_FILETYPE_PEM), 1)
      << certificate.key_file << ": " << LastError();
  CHECK_EQ(SSL_CTX_set_ciphersuites(context, kFastestSuite), 1);
  // The lean client closes its connections without an alert.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  return context;
}

}  // namespace

TlsStream::TlsStream(int fd, SSL_CTX* context) : ssl_(SSL_new(context)) {
  SSL_CTX_free(context);
  BIO* buffered = BIO_push(BIO_new(BIO_f_buffer()), BIO_new_socket(fd, BIO_NOCLOSE));
  CHECK_EQ(BIO_set_buffer_size(buffered, kBufferBytes), 1);
  SSL_set_bio(ssl_, buffered, buffered);
}

TlsStream::TlsStream(int fd, const std::string& ca_file) : TlsStream(fd, ClientContext(ca_file)) {
  CHECK_EQ(SSL_connect(ssl_), 1) << LastError();
}

TlsStream::TlsStream(int fd, const ServerCertificate& certificate)
    : TlsStream(fd, ServerContext(certificate)) {
  CHECK_EQ(SSL_accept(ssl_), 1) << LastError();
}

TlsStream::~TlsStream() { SSL_free(ssl_); }

void TlsStream::Send(std::string_view bytes, bool has_more) {
  size_t sent = 0;
  CHECK_EQ(SSL_write_ex(ssl_, bytes.data(), bytes.size(), &sent), 1) << LastError();
  if (!has_more) CHECK_EQ(BIO_flush(SSL_get_wbio(ssl_)), 1) << LastError();
}

bool TlsStream::Receive(std::span<char> into) {
  for (size_t filled = 0, received = 0; filled < into.size(); filled += received) {
    if (SSL_read_ex(ssl_, into.data() + filled, into.size() - filled, &received) == 1) continue;
    CHECK(filled == 0 && SSL_get_error(ssl_, 0) == SSL_ERROR_ZERO_RETURN) << LastError();
    return false;
  }
  return true;
}

bool TlsStream::has_buffered_input() const {
  return SSL_pending(ssl_) > 0 || BIO_pending(SSL_get_rbio(ssl_)) > 0;
}

}  // namespace weir::bench
