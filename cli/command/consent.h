// SPDX-License-Identifier: Apache-2.0
// Makes a change that can destroy: previews it, shows the cluster's effect, asks, and confirms with
// the effect's token. What is destructive is the cluster's decision alone.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "cli/command/cluster.h"
#include "proto/admin/effect.pb.h"

namespace weir::cli {

// When a command asks, besides whenever the effect requires consent.
enum class Asks : uint8_t {
  kIfRequired,
  // Also if a person is at the terminal. A script goes ahead without --yes.
  kIfAttended,
  kAlways,
};

struct Question {
  // As in "Delete the topic orders?".
  std::string text;
  Asks asks = Asks::kIfRequired;
};

// Prints the losses and dependents on standard error, and returns kOk or what to exit with.
int AskForConsent(const Common& common, std::span<const admin::v1::Effect> effects,
                  const Question& question);

inline bool NeedsNewConsent(const client::Failure& failure) {
  return failure.AsRefusal().code == ErrorCode::kConsentRequired;
}
inline constexpr const char* kChangedSincePreview = "the cluster has changed since that preview";

template <class Response>
struct Consented {
  // If it is set, nobody has consented. That has been said, and the command exits with this code.
  std::optional<int> declined;
  // With --dry-run, the preview.
  client::Outcome<Response> response;
};

// Sends a request with the token that was consented to. If the cluster has changed since, it shows
// the new effect and asks again.
template <class Response, class Request>
host::Task<Consented<Response>> ConfirmEffect(Cluster& cluster, Common common, std::string method,
                                              Request request, std::string token, Question question,
                                              std::function<void(const Response&)> show = {}) {
  // A cluster that keeps changing under a script's --yes ends the command in the end.
  constexpr int kAttemptsMax = 5;
  for (int attempts = 1;; ++attempts) {
    request.set_validate_only(false);
    request.set_consent_token(token);
    if constexpr (requires { request.request_id(); }) {
      request.set_request_id(cluster.host.random.NextUuid().ToBytes());
    }
    auto response = co_await Ask<Response>(cluster, method, request);
    if (response || !NeedsNewConsent(response.error()) || attempts == kAttemptsMax) {
      co_return Consented<Response>{.response = std::move(response)};
    }
    Complain(kChangedSincePreview);
    request.set_validate_only(true);
    auto preview = co_await Ask<Response>(cluster, method, request);
    if (!preview) co_return Consented<Response>{.response = std::move(preview)};
    if (show) show(*preview);
    const int code = AskForConsent(common, {&preview->effect(), 1}, question);
    if (code != kOk) co_return Consented<Response>{.declined = code};
    token = preview->effect().consent_token();
  }
}

// `show` prints what else the preview has, before the question. It is not called with --dry-run.
template <class Response, class Request>
host::Task<Consented<Response>> AskWithConsent(Cluster& cluster, Common common, std::string method,
                                               Request request, Question question,
                                               std::function<void(const Response&)> show = {}) {
  request.set_validate_only(true);
  auto preview = co_await Ask<Response>(cluster, method, request);
  if (!preview) co_return Consented<Response>{.response = std::move(preview)};
  if (show && !common.dry_run) show(*preview);
  const int code = AskForConsent(common, {&preview->effect(), 1}, question);
  if (code != kOk) co_return Consented<Response>{.declined = code};
  if (common.dry_run) co_return Consented<Response>{.response = std::move(preview)};
  co_return co_await ConfirmEffect<Response>(cluster, common, method, request,
                                             preview->effect().consent_token(), question, show);
}

}  // namespace weir::cli
