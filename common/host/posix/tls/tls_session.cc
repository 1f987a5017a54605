// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/tls_session.h"

#include <glog/logging.h>
#include <openssl/err.h>

#include <algorithm>
#include <utility>

namespace weir::host {
namespace {

// Several records for each system call, and less than malloc would map pages for. OpenSSL's own
// read-ahead moves all that is left to the front of its buffer for each record.
constexpr size_t kReadAheadBytes = 7 * TlsSession::kRecordBytes;
// A header, an explicit nonce and a tag.
constexpr size_t kRecordOverheadMax = 32;
constexpr size_t kHandshakeBytesMax = 64 << 10;
// A peer could make alerts pile up by asking for renegotiation and never reading.
constexpr size_t kUnsolicitedBytesMax = 4 << 10;
constexpr char kTlsAlertByte = 0x15;

// gRPC clients report an HTTP/1 response too, where they would report only a closed socket.
constexpr std::string_view kPlaintextHttpResponse =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 24\r\n"
    "Connection: close\r\n\r\nThis port requires TLS.\n";

Error AlertFromPeer(int alert, const std::string& peer, const std::string& self) {
  const std::string refused = peer + " refused " + self + "'s certificate";
  switch (alert) {
    case SSL_AD_CERTIFICATE_REQUIRED:
      return {Error::Kind::kReadOnly, peer + " requires a client certificate"};
    case SSL_AD_CERTIFICATE_EXPIRED:
      return {Error::Kind::kReadOnly, refused + " as expired"};
    case SSL_AD_CERTIFICATE_REVOKED:
      return {Error::Kind::kReadOnly, refused + " as revoked"};
    case SSL_AD_UNKNOWN_CA:
      return {Error::Kind::kReadOnly, refused + ": it does not trust its authority"};
    case SSL_AD_BAD_CERTIFICATE:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:

    case SSL_AD_CERTIFICATE_UNKNOWN:
      return {Error::Kind::kReadOnly, refused + "; its log may say why"};
    default:
      return {Error::Kind::kInvalid,
              peer + " sent the alert \"" + SSL_alert_desc_string_long(alert) + "\""};
  }
}

}  // namespace

void TlsSession::InstallCallbacks(SSL_CTX* ssl) {
  SSL_CTX_set_cert_verify_callback(ssl, OnCertificate, nullptr);
  SSL_CTX_set_tlsext_servername_callback(ssl, OnServerName);
  SSL_CTX_set_alpn_select_cb(ssl, OnProtocols, nullptr);
}

TlsSession& TlsSession::Of(const SSL* ssl) {
  return *static_cast<TlsSession*>(SSL_get_app_data(ssl));
}

const BIO_METHOD* TlsSession::BufferMethod() {
  static const BIO_METHOD* const kMethod = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "weir");
    CHECK(method != nullptr);
    BIO_meth_set_read_ex(method, OnBioRead);
    BIO_meth_set_write_ex(method, OnBioWrite);
    BIO_meth_set_ctrl(method, [](BIO*, int command, long, void*) -> long {
      return command == BIO_CTRL_FLUSH ? 1 : 0;
    });
    return method;
  }();
  return kMethod;
}

int TlsSession::OnBioRead(BIO* bio, char* into, size_t size, size_t* read) {
  auto& session = *static_cast<TlsSession*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  *read = session.input_.copy(into, size);
  session.input_.remove_prefix(*read);
  session.consumed_ += *read;
  if (session.input_.empty()) {
    session.input_ = {};
    session.input_buffer_.reset();
  }
  if (*read > 0) return 1;
  BIO_set_retry_read(bio);
  return 0;
}

// It takes everything, so no write is ever retried. The socket limits how much is encrypted ahead.
int TlsSession::OnBioWrite(BIO* bio, const char* bytes, size_t size, size_t* written) {
  static_cast<TlsSession*>(BIO_get_data(bio))->output_.append(bytes, size);
  *written = size;
  return 1;
}

int TlsSession::OnCertificate(X509_STORE_CTX* check, void*) {
  TlsSession& session = Of(
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx())));
  auto peer = VerifyPeer(check, session.policy_);
  if (!peer) {
    session.failure_ = peer.error();
    return 0;
  }
  session.peer_ = std::make_shared<const PeerCertificate>(std::move(*peer));
  return 1;
}

int TlsSession::OnServerName(SSL* ssl, int*, void*) {
  HandshakePolicy& policy = Of(ssl).policy_;
  const auto* client = std::get_if<ExpectedClient>(&policy.peer);
  const char* name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (client == nullptr || !client->config_for_processes || name == nullptr ||
      std::string_view(name) != kProcessServerName) {
    return SSL_TLSEXT_ERR_OK;
  }
  policy.config = client->config_for_processes;
  SSL_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return SSL_set_SSL_CTX(ssl, policy.config->ssl.get()) != nullptr ? SSL_TLSEXT_ERR_OK
                                                                   : SSL_TLSEXT_ERR_ALERT_FATAL;
}

int TlsSession::OnProtocols(SSL* ssl, const unsigned char** chosen, unsigned char* chosen_size,
                            const unsigned char* offered, unsigned offered_size, void*) {
  const std::vector<std::string_view>& served = Of(ssl).policy_.protocols;
  if (served.empty()) return SSL_TLSEXT_ERR_NOACK;
  // Each name follows a byte with its length.
  std::string_view rest(reinterpret_cast<const char*>(offered), offered_size);
  while (!rest.empty()) {
    const std::string_view name = rest.substr(1, static_cast<unsigned char>(rest.front()));
    if (std::ranges::find(served, name) != served.end()) {
      *chosen = reinterpret_cast<const unsigned char*>(name.data());
      *chosen_size = static_cast<unsigned char>(name.size());
      return SSL_TLSEXT_ERR_OK;
    }
    rest.remove_prefix(1 + name.size());
  }
  return SSL_TLSEXT_ERR_ALERT_FATAL;
}

void TlsSession::CreateSsl() {
  ssl_.reset(SSL_new(policy_.config->ssl.get()));
  BIO* bio = BIO_new(BufferMethod());
  CHECK(ssl_ && bio != nullptr) << TakeOpenSslError();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_app_data(ssl_.get(), this);
  const auto* client = std::get_if<ExpectedClient>(&policy_.peer);
  if (client == nullptr) return PrepareClient();
  SSL_set_accept_state(ssl_.get());
  if (client->auth == security::ClientAuth::kRequired) {
    SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  } else if (client->auth == security::ClientAuth::kRequested && policy_.config->authority) {
    SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER, nullptr);
  }
}

void TlsSession::PrepareClient() {
  SSL* ssl = ssl_.get();
  SSL_set_connect_state(ssl);
  SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
  if (!policy_.presents_certificate) SSL_certs_clear(ssl);
  const auto* expected = std::get_if<ExpectedHost>(&policy_.peer);
  const std::string name = expected != nullptr ? expected->host : kProcessServerName;
  if (!IsIpAddress(name)) SSL_set_tlsext_host_name(ssl, name.c_str());
  std::vector<unsigned char> offered;
  for (const std::string_view protocol : policy_.protocols) {
    offered.push_back(static_cast<unsigned char>(protocol.size()));
    offered.insert(offered.end(), protocol.begin(), protocol.end());
  }
  SSL_set_alpn_protos(ssl, offered.data(), static_cast<unsigned>(offered.size()));
}

size_t TlsSession::ReadFrom(Socket& transport) {
  if (!input_.empty()) return input_.size();
  const size_t size = is_established_ ? kReadAheadBytes : kRecordBytes;
  auto buffer = std::make_unique_for_overwrite<char[]>(size);
  const size_t got = transport.Read({buffer.get(), size});
  if (got == 0) return 0;
  input_ = {buffer.get(), got};
  input_buffer_ = std::move(buffer);
  return got;
}

Bytes TlsSession::TakeOutput() {
  return output_.empty() ? Bytes() : Bytes::FromString(std::exchange(output_, {}));
}

Result<void> TlsSession::CheckFirstByte() {
  if (consumed_ > 0 || input_.empty() || input_.front() == kTlsHandshakeByte) return {};
  const char first = input_.front();
  if (!policy_.is_server()) {
    if (first == kTlsAlertByte) return {};
    return Fail(Error::Kind::kInvalid, "the server answered in plaintext: that port has no TLS");
  }
  // A Kafka client gets nothing: it would read any answer as the size of a huge response.
  if (first >= 'A' && first <= 'Z') output_ = kPlaintextHttpResponse;
  return Fail(Error::Kind::kInvalid, "the client sent plaintext, and this port requires TLS");
}

Result<bool> TlsSession::Handshake() {
  RETURN_IF_ERROR(CheckFirstByte());
  if (!ssl_) CreateSsl();
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_.get());
  if (result == 1) {
    is_established_ = true;
    SSL_free_buffers(ssl_.get());
    return true;
  }
  if (SSL_get_error(ssl_.get(), result) != SSL_ERROR_WANT_READ) {
    return std::unexpected(ExplainFailure());
  }
  if (consumed_ <= kHandshakeBytesMax) return false;
  return Fail(Error::Kind::kInvalid, "the peer sent more than 64 KiB without completing it");
}

std::string TlsSession::protocol() const {
  const unsigned char* name = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(ssl_.get(), &name, &size);
  return {name, name + size};
}

Result<size_t> TlsSession::Decrypt(std::span<char> into) {
  const size_t output_before = output_.size();
  size_t count = 0;
  if (ERR_peek_error() != 0) ERR_clear_error();
  while (count < into.size() && !failure_ && !is_closed_by_peer_ && has_unread()) {
    size_t got = 0;
    if (SSL_read_ex(ssl_.get(), into.data() + count, into.size() - count, &got) == 1) {
      count += got;
      continue;
    }
    const int error = SSL_get_error(ssl_.get(), 0);
    if (error == SSL_ERROR_WANT_READ) break;
    is_closed_by_peer_ = error == SSL_ERROR_ZERO_RETURN;
    if (!is_closed_by_peer_) failure_ = ExplainFailure();
  }
  unsolicited_ += output_.size() - output_before;
  if (unsolicited_ > kUnsolicitedBytesMax && !failure_) {
    failure_ = Error{Error::Kind::kInvalid, "the peer keeps asking for renegotiation"};
  }
  if (count == 0 && failure_) return std::unexpected(*failure_);
  return count;
}

bool TlsSession::has_unread() const {
  return !input_.empty() || failure_ || is_closed_by_peer_ || SSL_pending(ssl_.get()) > 0;
}

void TlsSession::ReserveOutput(size_t plaintext_bytes) {
  const size_t records = plaintext_bytes / kRecordBytes + 1;
  output_.reserve(output_.size() + plaintext_bytes + records * kRecordOverheadMax);
}

Result<void> TlsSession::Encrypt(std::string_view plaintext) {
  if (failure_) return std::unexpected(*failure_);
  size_t written = 0;
  if (ERR_peek_error() != 0) ERR_clear_error();
  if (SSL_write_ex(ssl_.get(), plaintext.data(), plaintext.size(), &written) == 1) return {};
  failure_ = ExplainFailure();
  return std::unexpected(*failure_);
}

void TlsSession::SendCloseNotify() {
  if (failure_) return;
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

Error TlsSession::ExplainFailure() {
  const auto code = ERR_peek_error();
  const int reason = ERR_GET_LIB(code) == ERR_LIB_SSL ? ERR_GET_REASON(code) : 0;
  const std::string text = TakeOpenSslError();
  if (failure_) return *failure_;
  const std::string peer = policy_.is_server() ? "the client" : "the server";
  if (reason >= SSL_AD_REASON_OFFSET && reason < SSL_AD_REASON_OFFSET + 256) {
    return AlertFromPeer(reason - SSL_AD_REASON_OFFSET, peer,
                         policy_.is_server() ? "this server" : "this client");
  }
  switch (reason) {
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return {Error::Kind::kInvalid,
              "the client presented no certificate, and this port requires one"};
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_VERSION_TOO_LOW:
      return {Error::Kind::kInvalid, peer + " supports neither TLS 1.2 nor TLS 1.3"};
    case SSL_R_NO_SHARED_CIPHER:
      return {Error::Kind::kInvalid, peer + " offers no cipher suite with ECDHE and AEAD"};
    case SSL_R_NO_APPLICATION_PROTOCOL:
      return {Error::Kind::kInvalid, peer + " does not offer HTTP/2, and this port serves gRPC"};
    default:
      return {Error::Kind::kInvalid, peer + " violated the protocol (" + text + ")"};
  }
}

}  // namespace weir::host
