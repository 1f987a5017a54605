// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/download/download.h"

#include <openssl/err.h>
#include <openssl/x509_vfy.h>

#include <filesystem>
#include <memory>
#include <utility>

#include "common/host/posix/download/http_exchange.h"
#include "common/http/url.h"
#include "common/input/bounded_read.h"

namespace weir::host {
namespace {

std::unexpected<Error> Unavailable(std::string why) {
  return Fail(Error::Kind::kUnavailable, std::move(why));
}

Result<std::string> ReadFile(const std::string& path, size_t bytes_max) {
  // Opening a pipe could block for ever.
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return Unavailable("there is no such file");
  auto text = input::ReadFile(path, {"this file", bytes_max});
  if (!text) return Unavailable(text.error().message);
  return text;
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
  const auto url = http::ParseUrl(text);
  if (!url || !url->is_http()) return invalid;
  return *url;
}

Result<void> CheckAuthorityFile(const std::string& path) {
  // OpenSSL would search an endless file for ever.
  const auto text = input::ReadFile(path, input::kPem);
  if (!text) return Fail(Error::Kind::kInvalid, text.error().message);
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(),
                                                                      X509_STORE_free);
  const bool is_loaded = X509_STORE_load_file(store.get(), path.c_str()) == 1;
  ERR_clear_error();
  if (is_loaded) return {};
  return Fail(Error::Kind::kInvalid, path + " is not a readable PEM file of certificates in UTF-8");
}

Result<std::string> Download(const Url& url, const DownloadOptions& options,
                             const std::stop_token& stop) {
  if (url.scheme == "file") return ReadFile(url.path, options.bytes_max);
  auto reply = ExchangeHttp(url, options, stop);
  if (!reply) return std::unexpected(reply.error());
  if (reply->status == 200) return std::move(reply->body);
  return Unavailable("the server responds with status " + std::to_string(reply->status));
}

}  // namespace weir::host
