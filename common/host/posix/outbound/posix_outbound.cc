// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/outbound/posix_outbound.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/host/posix/download/http_exchange.h"
#include "common/host/posix/tls/tls_socket.h"
#include "common/http/url.h"

namespace weir::host {
namespace {

constexpr size_t kHttpThreadsMax = 8;

using TlsConfigPtr = std::shared_ptr<const TlsConfig>;

// The name stands where a file's path would, in errors.
PemFile NamedText(const std::string& text, const char* name) {
  return {.path = text.empty() ? "" : name};
}

Result<TlsConfigPtr> LoadTexts(const TlsClientConfig& texts) {
  if (texts.certificate.empty() != texts.private_key.empty()) {
    return Fail(Error::Kind::kInvalid,
                "a client certificate and its private key belong together: give both");
  }
  return MakeTlsConfig({.certificate = NamedText(texts.certificate, "the client certificate"),
                        .key = NamedText(texts.private_key, "the private key"),
                        .authority = NamedText(texts.authorities, "the certificate authorities")},
                       {texts.certificate, texts.private_key, texts.authorities});
}

// Gives libcurl's context the same trust and the same certificate as a TlsSocket would have.
bool CopyCertificates(const TlsConfig& config, SSL_CTX* into) {
  SSL_CTX* from = config.ssl.get();
  SSL_CTX_set1_cert_store(into, SSL_CTX_get_cert_store(from));
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(into), X509_V_FLAG_PARTIAL_CHAIN);
  if (!config.certificate) return true;
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(from, &chain);
  return SSL_CTX_use_cert_and_key(into, config.certificate.get(), SSL_CTX_get0_privatekey(from),
                                  chain, /*override=*/1) == 1;
}

Result<Url> UrlOf(const OutboundRequest& request) {
  const auto has_line_break = [](const std::string& header) {
    return header.find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos;
  };
  if (std::ranges::any_of(request.headers, has_line_break)) {
    return Fail(Error::Kind::kInvalid, "a header of the request has a line break");
  }
  if (const auto url = http::ParseUrl(request.url); url && url->is_http()) return *url;
  return Fail(Error::Kind::kInvalid,
              "write the URL as https://HOST[:PORT]/PATH or http://HOST[:PORT]/PATH, without a "
              "user name");
}

class OpenSslConnector final : public TlsConnector {
 public:
  OpenSslConnector(const Host& host, TlsConfigPtr config)
      : host_(host), config_(std::move(config)) {}

  std::shared_ptr<Socket> Connect(const Endpoint& to,
                                  std::shared_ptr<SocketEvents> events) override {
    auto connect = [&](std::shared_ptr<SocketEvents> of_transport) {
      return host_.sockets->Connect(to, std::move(of_transport));
    };
    return TlsSocket::Start(
        {host_.strand, host_.clock, host_.work},
        {.config = config_, .peer = ExpectedHost{.host = std::string(HostOf(to))}}, connect,
        std::move(events));
  }

 private:
  const Host host_;
  const TlsConfigPtr config_;
};

}  // namespace

// HTTP connections that were verified with one set of certificates. One thread at a time.
class PosixOutbound::Session {
 public:
  explicit Session(TlsClientConfig texts) : texts_(std::move(texts)) {}

  bool Has(const TlsClientConfig& texts) const {
    return texts.authorities == texts_.authorities && texts.certificate == texts_.certificate &&
           texts.private_key == texts_.private_key;
  }

  // It blocks.
  Result<OutboundResponse> Exchange(const OutboundRequest& request, Duration timeout,
                                    const std::stop_token& stop) {
    const Result<Url> url = UrlOf(request);
    if (!url) return std::unexpected(url.error());
    if (stop.stop_requested() || timeout <= Duration::zero()) {
      return Fail(Error::Kind::kUnavailable, "the request timed out behind others");
    }
    if (url->scheme == "https" && !config_) {
      const Result<TlsConfigPtr> loaded = LoadTexts(texts_);
      if (!loaded) return std::unexpected(loaded.error());
      config_ = *loaded;
    }
    const DownloadOptions options{
        .bytes_max = request.response_bytes_max,
        .timeout = timeout,
        .form = request.body.value_or(""),
        .step_timeout = timeout,
        .is_post = request.body.has_value(),
        .headers = request.headers,
        .load_certificates = [this](SSL_CTX* into) { return CopyCertificates(*config_, into); }};
    Result<HttpReply> reply = http_.Exchange(*url, options, stop);
    if (!reply) return std::unexpected(reply.error());
    return OutboundResponse{reply->status, std::move(reply->body)};
  }

 private:
  const TlsClientConfig texts_;
  // Null until a request needs TLS.
  TlsConfigPtr config_;
  HttpSession http_;
};

PosixOutbound::PosixOutbound(const Host& host)
    : host_(host), threads_(host.strand, kHttpThreadsMax, "weir-outbound") {}

PosixOutbound::~PosixOutbound() {
  stop_.request_stop();
  threads_.End();
}

Result<std::unique_ptr<TlsConnector>> PosixOutbound::NewTlsConnector(
    const TlsClientConfig& config) {
  Result<TlsConfigPtr> loaded = LoadTexts(config);
  if (!loaded) return std::unexpected(loaded.error());
  return std::make_unique<OpenSslConnector>(host_, *std::move(loaded));
}

void PosixOutbound::Send(OutboundRequest request, Callback<void(Result<OutboundResponse>)> done) {
  const std::shared_ptr<Session> session = TakeSession(request.tls);
  const Instant deadline = host_.clock.Now() + request.timeout;
  threads_.Submit(
      [session, request = std::move(request), deadline, &clock = host_.clock,
       stop = stop_.get_token()] {
        return session->Exchange(request, deadline - clock.Now(), stop);
      },
      [this, session, done = std::move(done)](Result<OutboundResponse> response) mutable {
        KeepSession(session);
        done(std::move(response));
      });
}

std::shared_ptr<PosixOutbound::Session> PosixOutbound::TakeSession(const TlsClientConfig& tls) {
  const auto idle =
      std::ranges::find_if(idle_sessions_, [&](auto& each) { return each->Has(tls); });
  if (idle == idle_sessions_.end()) return std::make_shared<Session>(tls);
  std::shared_ptr<Session> session = std::move(*idle);
  idle_sessions_.erase(idle);
  return session;
}

void PosixOutbound::KeepSession(std::shared_ptr<Session> session) {
  if (idle_sessions_.size() == kHttpThreadsMax) idle_sessions_.erase(idle_sessions_.begin());
  idle_sessions_.push_back(std::move(session));
}

}  // namespace weir::host
