// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/import/source_client.h"

#include <chrono>
#include <thread>
#include <utility>

#include "common/schema/import/source_documents.h"

namespace weir::cli {
namespace {

constexpr size_t kKeptReplyBytes = 128;
constexpr std::chrono::milliseconds kFirstPause(100);

}  // namespace

Refusal SourceTooLarge() {
  return {ErrorCode::kMessageTooLarge, "the source has more than " +
                                           std::to_string(kSourceBytesMax >> 20) +
                                           " MiB: import it in parts, with --subject"};
}

host::Task<Answer<std::string>> SourceClient::Get(std::string route) {
  if (!replies_.contains(route)) {
    auto reply = co_await host::Computed(work_, [&] { return ExchangeWithRetries(route); });
    if (!reply) co_return Refuse(ErrorCode::kNetworkException, reply.error().message);
    kept_bytes_ += kKeptReplyBytes + route.size() + reply->body.size();
    if (kept_bytes_ > kSourceBytesMax) co_return std::unexpected(SourceTooLarge());
    replies_[route] = *std::move(reply);
  }
  const host::HttpReply& reply = replies_.at(route);
  if (reply.status == 200) co_return reply.body;
  Refusal refusal = schema::RefusalOfStatus(reply.status);
  if (reply.status == 401) refusal.message += " (log in with --source-user or --source-token-file)";
  co_return std::unexpected(refusal);
}

bool SourceClient::MayPass(const Result<host::HttpReply>& reply) const {
  if (reply) return schema::IsPassingStatus(reply->status);
  // If the first request gets no response, the URL or the authority is most likely wrong.
  return !replies_.empty() &&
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
