// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/download.h"

#include <httplib.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <utility>

namespace weir::host {
namespace {

constexpr auto kStopCheckInterval = std::chrono::milliseconds(50);
// Of connecting, and of each read and write.
constexpr auto kStepTimeout = std::chrono::seconds(3);

std::unexpected<Error> Unavailable(std::string why) {
  return Fail(Error::Kind::kUnavailable, std::move(why));
}

std::unexpected<Error> TooLarge(size_t bytes_max) {
  return Unavailable("it is larger than " + std::to_string(bytes_max) + " bytes");
}

// "host", "host:port", "[v6]" or "[v6]:port".
bool ParseHostAndPort(std::string_view text, Url& url) {
  const size_t colon = text.rfind(':');
  if (colon != std::string_view::npos && !text.ends_with(']')) {
    const auto parsed = std::from_chars(text.begin() + colon + 1, text.end(), url.port);
    if (parsed.ec != std::errc() || parsed.ptr != text.end()) return false;
    text = text.substr(0, colon);
  }
  const bool is_v6 = text.starts_with('[') && text.ends_with(']');
  url.host = is_v6 ? text.substr(1, text.size() - 2) : text;
  return url.port > 0 && url.port <= 65535 && !url.host.empty() &&
         url.host.find_first_of(is_v6 ? "@[]" : "@[]:") == std::string::npos;
}

Result<std::string> ReadFile(const std::string& path, size_t bytes_max) {
  // Opening a pipe could block for ever.
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return Unavailable("there is no such file");
  std::ifstream file(path, std::ios::binary);
  std::string text(bytes_max + 1, '\0');
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad()) return Unavailable("the file cannot be read");
  text.resize(static_cast<size_t>(file.gcount()));
  if (text.size() > bytes_max) return TooLarge(bytes_max);
  return text;
}

// OpenSSL's own verification. httplib discards its result, so it is kept in the int `result`.
int VerifyAndKeepResult(X509_STORE_CTX* chain, void* result) {
  const bool is_valid = X509_verify_cert(chain) == 1;
  *static_cast<int*>(result) = X509_STORE_CTX_get_error(chain);
  return is_valid ? 1 : 0;
}

// OpenSSL verifies the chain and the name during the handshake. httplib's own check of the name is
// laxer than RFC 6125, so it is off. `verification` outlives the client.
Result<std::unique_ptr<httplib::ClientImpl>> ClientFor(const Url& url, const std::string& authority,
                                                       int& verification) {
  if (url.scheme == "http") return std::make_unique<httplib::ClientImpl>(url.host, url.port);
  auto client = std::make_unique<httplib::SSLClient>(url.host, url.port);
  SSL_CTX* tls = client->ssl_context();
  if (tls == nullptr) return Unavailable("TLS cannot be set up");
  X509_VERIFY_PARAM* checks = SSL_CTX_get0_param(tls);
  X509_VERIFY_PARAM_set_hostflags(checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  const bool has_name = X509_VERIFY_PARAM_set1_ip_asc(checks, url.host.c_str()) == 1 ||
                        X509_VERIFY_PARAM_set1_host(checks, url.host.data(), url.host.size()) == 1;
  const int has_authority = authority.empty() ? SSL_CTX_set_default_verify_paths(tls)
                                              : SSL_CTX_load_verify_file(tls, authority.c_str());
  if (!has_name || has_authority != 1) return Unavailable("the authorities cannot be loaded");
  SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
  SSL_CTX_set_verify(tls, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_cert_verify_callback(tls, VerifyAndKeepResult, &verification);
  client->enable_server_certificate_verification(false);
  return client;
}

std::string CauseOf(httplib::Error error) {
  if (error == httplib::Error::Connection) return "the server cannot be reached";
  if (error != httplib::Error::SSLConnection) {
    return "the request failed (" + httplib::to_string(error) + ")";
  }
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  return std::string("the TLS handshake failed: ") + (reason != nullptr ? reason : "no response");
}

httplib::Request RequestFor(const std::string& path, const DownloadOptions& options) {
  httplib::Request request;
  request.method = options.form.empty() ? "GET" : "POST";
  request.path = path;
  request.body = options.form;
  if (!options.form.empty()) {
    request.set_header("Content-Type", "application/x-www-form-urlencoded");
  }
  if (!options.authorization.empty()) request.set_header("Authorization", options.authorization);
  return request;
}

Result<std::string> Send(httplib::ClientImpl& client, httplib::Request request, size_t bytes_max) {
  std::string body;
  request.content_receiver = [&](const char* bytes, size_t size, uint64_t, uint64_t) {
    body.append(bytes, size);
    return body.size() <= bytes_max;
  };
  const httplib::Result response = client.send(request);
  if (body.size() > bytes_max) return TooLarge(bytes_max);
  if (!response) return Unavailable(CauseOf(response.error()));
  if (response->status == 200) return body;
  return Unavailable("the server responds with status " + std::to_string(response->status));
}

}  // namespace

Result<Url> ParseUrl(std::string_view text) {
  const auto invalid = Fail(Error::Kind::kInvalid,
                            "write https://HOST[:PORT]/PATH, http://HOST[:PORT]/PATH or "
                            "file:///PATH, without a user name");
  if (text.starts_with("file:/")) {
    text.remove_prefix(text.starts_with("file://") ? 7 : 5);
    if (!text.starts_with('/')) return invalid;
    return Url{.scheme = "file", .path = std::string(text)};
  }
  const bool is_https = text.starts_with("https://");
  if (!is_https && !text.starts_with("http://")) return invalid;
  if (std::ranges::any_of(text, [](char c) { return c <= ' ' || c > '~'; })) return invalid;
  Url url{.scheme = is_https ? "https" : "http", .port = is_https ? 443 : 80};
  text = text.substr(0, text.find('#')).substr(url.scheme.size() + 3);
  const size_t path_at = std::min(text.find_first_of("/?"), text.size());
  if (!ParseHostAndPort(text.substr(0, path_at), url)) return invalid;
  url.path = text.substr(path_at);
  if (!url.path.starts_with('/')) url.path.insert(0, "/");
  return url;
}

Result<void> CheckAuthorityFile(const std::string& path) {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(),
                                                                      X509_STORE_free);
  const bool is_loaded = X509_STORE_load_file(store.get(), path.c_str()) == 1;
  ERR_clear_error();
  if (is_loaded) return {};
  return Fail(Error::Kind::kInvalid, path + " is not a readable PEM file of certificates");
}

Result<std::string> Download(const Url& url, const DownloadOptions& options,
                             const std::stop_token& stop) {
  if (url.scheme == "file") return ReadFile(url.path, options.bytes_max);
  int verification = X509_V_OK;
  const auto made = ClientFor(url, options.authority, verification);
  if (!made) return std::unexpected(made.error());
  httplib::ClientImpl& client = **made;
  client.set_connection_timeout(kStepTimeout);
  client.set_read_timeout(kStepTimeout);
  client.set_write_timeout(kStepTimeout);
  client.set_url_encode(false);

  // httplib bounds each read but not their sum, so this thread interrupts another that reads.
  const auto deadline = std::chrono::steady_clock::now() + options.timeout;
  auto body = std::async(std::launch::async, [&] {
    return Send(client, RequestFor(url.path, options), options.bytes_max);
  });
  bool is_interrupted = false;
  while (body.wait_for(kStopCheckInterval) != std::future_status::ready) {
    is_interrupted = stop.stop_requested() || std::chrono::steady_clock::now() >= deadline;
    if (is_interrupted) client.stop();
  }
  if (verification != X509_V_OK) {
    return Unavailable(std::string("the server's certificate is not trusted: ") +
                       X509_verify_cert_error_string(verification));
  }
  if (is_interrupted) return Unavailable("the server responds too slowly");
  return body.get();
}

}  // namespace weir::host
