// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/http_exchange.h"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <optional>
#include <utility>

#include "common/host/posix/curl/curl_request.h"
#include "common/host/posix/trust/system_authorities.h"

namespace weir::host {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr int kStopCheckIntervalMs = 50;

// OpenSSL then verifies the chain and the name during the handshake.
bool RequireCertificate(SSL_CTX* tls, const std::string& host, const DownloadOptions& options) {
  X509_VERIFY_PARAM* checks = SSL_CTX_get0_param(tls);
  X509_VERIFY_PARAM_set_hostflags(checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  const bool has_name = X509_VERIFY_PARAM_set1_ip_asc(checks, host.c_str()) == 1 ||
                        X509_VERIFY_PARAM_set1_host(checks, host.data(), host.size()) == 1;
  if (options.load_certificates) return has_name && options.load_certificates(tls);
  const std::string& authority = options.authority;
  // The new store drops any authorities that libcurl was built to trust.
  SSL_CTX_set_cert_store(tls, X509_STORE_new());
  const bool has_authority = authority.empty()
                                 ? TrustSystemAuthorities(tls)
                                 : SSL_CTX_load_verify_file(tls, authority.c_str()) == 1;
  return has_name && has_authority;
}

// libcurl's text ends with OpenSSL's reason, as in "SSL routines::wrong version number".
std::string HandshakeFailure(std::string_view error) {
  const size_t at = error.find("routines::");
  const std::string_view reason =
      at == std::string_view::npos ? "no response" : error.substr(error.find("::", at) + 2);
  return "the TLS handshake failed: " + std::string(reason);
}

class Transfer {
 public:
  Transfer(CURLM* multi, const Url& url, const DownloadOptions& options)
      : url_(url), options_(options), request_(url.Origin() + url.path), multi_(multi) {
    SetConnectionOptions();
    SetTlsOptions();
    SetMessage();
    const CURLMcode added = curl_multi_add_handle(multi_, request_.handle());
    CHECK_EQ(added, CURLM_OK);
  }
  ~Transfer() { curl_multi_remove_handle(multi_, request_.handle()); }

  Result<HttpReply> Run(const std::stop_token& stop) {
    const auto started_at = SteadyClock::now();
    while (true) {
      if (const auto code = Advance()) return ResultOf(*code);
      const auto now = SteadyClock::now();
      if (stop.stop_requested() || now - started_at >= options_.timeout) {
        return Fail(Error::Kind::kUnavailable, "the server responds too slowly");
      }
      if (active_at_ && now - *active_at_ >= options_.step_timeout) {
        return ResultOf(CURLE_OPERATION_TIMEDOUT);
      }
    }
  }

 private:
  void SetConnectionOptions() {
    request_.Set(CURLOPT_PROXY, "");
    // libcurl tries a host's next address after half of this time.
    const auto limit = std::chrono::ceil<std::chrono::milliseconds>(2 * options_.step_timeout);
    request_.Set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(limit.count()));
    request_.Set(CURLOPT_SOCKOPTFUNCTION, OnSocket);
    request_.Set(CURLOPT_SOCKOPTDATA, this);
  }

  // OpenSSL loads the authorities and checks the name, because libcurl would ignore SSL_CERT_FILE
  // and SSL_CERT_DIR, and trust a chain that does not end at a root.
  void SetTlsOptions() {
    request_.Set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
    request_.Set(CURLOPT_SSL_OPTIONS, long{CURLSSLOPT_NO_PARTIALCHAIN});
    request_.Set(CURLOPT_SSL_VERIFYHOST, 0L);
    request_.Set(CURLOPT_SSL_CTX_FUNCTION, OnTls);
    request_.Set(CURLOPT_SSL_CTX_DATA, this);
  }

  void SetMessage() {
    if (options_.is_post || !options_.form.empty()) {
      request_.Set(CURLOPT_POSTFIELDSIZE, static_cast<long>(options_.form.size()));
      request_.Set(CURLOPT_POSTFIELDS, options_.form.data());
    }
    if (options_.is_put) request_.Set(CURLOPT_CUSTOMREQUEST, "PUT");
    request_.SetHeader("Authorization", options_.authorization);
    for (const std::string& header : options_.headers) request_.AddHeaderLine(header);
    // A compressed response is decoded, though the request does not ask for one.
    request_.Set(CURLOPT_ACCEPT_ENCODING, "");
    request_.SetHeader("Accept-Encoding", "");
    request_.Set(CURLOPT_WRITEFUNCTION, OnBody);
    request_.Set(CURLOPT_WRITEDATA, this);
  }

  // Returns nothing while the request is in progress.
  std::optional<CURLcode> Advance() {
    int count = 0;
    curl_multi_poll(multi_, nullptr, 0, kStopCheckIntervalMs, &count);
    if (count > 0 && active_at_) active_at_ = SteadyClock::now();
    curl_multi_perform(multi_, &count);
    const CURLMsg* done = curl_multi_info_read(multi_, &count);
    return done != nullptr ? std::optional(done->data.result) : std::nullopt;
  }

  Result<HttpReply> ResultOf(CURLcode code) {
    if (code == CURLE_OK) return HttpReply{request_.status(), std::move(body_)};
    if (body_.size() > options_.bytes_max) return DocumentTooLarge(options_.bytes_max);
    return Fail(Error::Kind::kUnavailable, CauseOf(code));
  }

  std::string CauseOf(CURLcode code) const {
    if (code == CURLE_OPERATION_TIMEDOUT) code = StalledStep();
    switch (code) {
      case CURLE_URL_MALFORMAT:
      case CURLE_COULDNT_RESOLVE_HOST:
      case CURLE_COULDNT_CONNECT:
        return "the server cannot be reached";
      case CURLE_SSL_CACERT_BADFILE:
        return "the authorities cannot be loaded";
      case CURLE_PEER_FAILED_VERIFICATION:
        return std::string("the server's certificate is not trusted: ") +
               X509_verify_cert_error_string(NumberOf(CURLINFO_SSL_VERIFYRESULT));
      case CURLE_SSL_CONNECT_ERROR:
        return HandshakeFailure(request_.error());
      case CURLE_SEND_ERROR:
        return "the request failed (Write)";
      default:
        return "the request failed (Read)";
    }
  }

  CURLcode StalledStep() const {
    if (NumberOf(CURLINFO_REQUEST_SIZE) > 0) return CURLE_OPERATION_TIMEDOUT;
    return has_begun_tls_ ? CURLE_SSL_CONNECT_ERROR : CURLE_COULDNT_CONNECT;
  }

  long NumberOf(CURLINFO name) const {
    long number = 0;
    curl_easy_getinfo(request_.handle(), name, &number);
    return number;
  }

  static int OnSocket(void* transfer, curl_socket_t /*socket*/, curlsocktype /*purpose*/) {
    static_cast<Transfer*>(transfer)->active_at_ = SteadyClock::now();
    return CURL_SOCKOPT_OK;
  }

  static CURLcode OnTls(CURL* /*handle*/, void* tls, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.has_begun_tls_ = true;
    return RequireCertificate(static_cast<SSL_CTX*>(tls), self.url_.host, self.options_)
               ? CURLE_OK
               : CURLE_SSL_CACERT_BADFILE;
  }

  static size_t OnBody(char* bytes, size_t /*one*/, size_t size, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    self.body_.append(bytes, size);
    return self.body_.size() <= self.options_.bytes_max ? size : CURL_WRITEFUNC_ERROR;
  }

  const Url& url_;
  const DownloadOptions& options_;
  CurlRequest request_;
  CURLM* const multi_;
  std::string body_;
  // When a socket was last opened or ready. It is empty during the DNS lookup, and on a reused
  // connection, where only the overall timeout applies.
  std::optional<SteadyClock::time_point> active_at_;
  bool has_begun_tls_ = false;
};

}  // namespace

std::unexpected<Error> DocumentTooLarge(size_t bytes_max) {
  return Fail(Error::Kind::kUnavailable,
              "it is larger than " + std::to_string(bytes_max) + " bytes");
}

Result<HttpReply> ExchangeHttp(const Url& url, const DownloadOptions& options,
                               const std::stop_token& stop) {
  return HttpSession().Exchange(url, options, stop);
}

HttpSession::HttpSession()
    : multi_(NewCurlMulti(), [](void* multi) { curl_multi_cleanup(multi); }) {}

Result<HttpReply> HttpSession::Exchange(const Url& url, const DownloadOptions& options,
                                        const std::stop_token& stop) {
  return Transfer(multi_.get(), url, options).Run(stop);
}

}  // namespace weir::host
