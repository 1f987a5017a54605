// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/source_client.h"

#include <chrono>
#include <thread>
#include <utility>

#include "common/schema/import/source_documents.h"

namespace weir::cli {
namespace {

// Everything is held in memory until it is written.
constexpr size_t kSourceBytesMax = 1 << 30;
constexpr std::chrono::milliseconds kFirstPause(100);

bool IsPassingStatus(int status) { return status == 429 || (status >= 500 && status != 501); }

Error ErrorOfStatus(int status) {
  using enum Error::Kind;
  const std::string what = "the source responds with status " + std::to_string(status);
  if (status == 404 || status == 405 || status == 501) return {kNotFound, what};
  if (status == 401) {
    return {kUnavailable, what +
                              ": log in with --source-user and the right password, or with "
                              "--source-token-file"};
  }
  if (status == 403) return {kInvalid, what + ": give this user the right to read it"};
  if (status / 100 == 3) {
    return {kUnavailable, what + ": give the URL that it redirects to, which is not followed"};
  }
  return {IsPassingStatus(status) ? kUnavailable : kInvalid, what};
}

}  // namespace

Result<std::string> SourceClient::Get(const std::string& target) {
  auto reply = ExchangeWithRetries(target);
  if (!reply) return std::unexpected(reply.error());
  received_bytes_ += reply->body.size();
  if (received_bytes_ > kSourceBytesMax) {
    return Fail(Error::Kind::kUnavailable, "the source has sent more than " +
                                               std::to_string(kSourceBytesMax >> 20) +
                                               " MiB: import it in parts, with --subject");
  }
  if (reply->status != 200) return std::unexpected(ErrorOfStatus(reply->status));
  return std::move(reply->body);
}

bool SourceClient::MayPass(const Result<host::HttpReply>& reply) const {
  if (reply) return IsPassingStatus(reply->status);
  // If the first request gets no response, the URL or the authority is most likely wrong.
  return received_bytes_ > 0 &&
         reply.error() != host::DocumentTooLarge(schema::kSourceResponseBytesMax).error();
}

Result<host::HttpReply> SourceClient::ExchangeWithRetries(const std::string& target) {
  const host::Url url{.scheme = access_.url.is_https ? "https" : "http",
                      .host = access_.url.host,
                      .port = access_.url.port,
                      .path = access_.url.path + target};
  const host::DownloadOptions options{.authority = access_.authority,
                                      .bytes_max = schema::kSourceResponseBytesMax,
                                      .timeout = access_.timeout,
                                      .authorization = access_.authorization,
                                      .step_timeout = access_.timeout};
  const auto deadline = std::chrono::steady_clock::now() + access_.timeout;
  for (auto pause = kFirstPause;; pause *= 2) {
    auto reply = session_.Exchange(url, options);
    if (!MayPass(reply) || std::chrono::steady_clock::now() + pause >= deadline) return reply;
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace weir::cli
