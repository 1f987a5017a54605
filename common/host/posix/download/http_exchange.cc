// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/http_exchange.h"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/return_if_error.h"
#include "common/base/strings.h"
#include "common/host/posix/curl/http_message.h"
#include "common/host/posix/trust/system_authorities.h"

namespace weir::host {
namespace {

// OpenSSL then verifies the chain and the name during the handshake. libcurl itself would ignore
// SSL_CERT_FILE and SSL_CERT_DIR, and trust a chain that does not end at a root.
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

HttpRequest RequestFor(const Url& url, const DownloadOptions& options) {
  HttpRequest request{.method = options.is_post || !options.form.empty() ? "POST" : "GET",
                      .url = url.Origin() + url.path,
                      .headers = {{"Authorization", options.authorization}},
                      .body = {Bytes::FromString(options.form)},
                      .response_bytes_max = options.bytes_max};
  if (options.is_put) request.method = "PUT";
  for (std::string_view line : options.headers) {
    const std::string name(TakeField(line, ':'));
    request.headers[name] = Trimmed(line);
  }
  return request;
}

}  // namespace

std::unexpected<Error> DocumentTooLarge(size_t bytes_max) {
  return Fail(Error::Kind::kUnavailable,
              "it is larger than " + std::to_string(bytes_max) + " bytes");
}

Result<HttpReply> ExchangeHttp(const Url& url, const DownloadOptions& options,
                               const std::stop_token& stop) {
  return HttpSession().Exchange(url, options, stop);
}

Result<HttpReply> HttpSession::Exchange(const Url& url, const DownloadOptions& options,
                                        const std::stop_token& stop) {
  const auto is_late = [&, started_at = std::chrono::steady_clock::now()] {
    return stop.stop_requested() ||
           std::chrono::steady_clock::now() - started_at >= options.timeout;
  };
  auto response = client_.Exchange(
      RequestFor(url, options),
      {.require_certificate =
           [&](SSL_CTX* tls) { return RequireCertificate(tls, url.host, options); },
       .uses_proxy = false,
       .decompresses = true,
       .connect_timeout = 2 * options.step_timeout,
       .stall_timeout = options.step_timeout,
       .transfer_timeout = std::nullopt},
      is_late);
  if (!response || (!*response && is_late())) {
    return Fail(Error::Kind::kUnavailable, "the server responds too slowly");
  }
  ASSIGN_OR_RETURN(HttpResponse reply, *std::move(response));
  if (reply.is_too_large) return DocumentTooLarge(options.bytes_max);
  return HttpReply{reply.status, std::move(reply.body)};
}

}  // namespace weir::host
