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
  // As kAlways, unless nothing is lost.
  kIfAnyLoss,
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

// False if the method works without a token and no person has answered. A busy cluster then need
// not fail the command.
bool NeedsToken(const Common& common, const admin::v1::Effect& effect);

template <class Response>
struct Consented {
  // If it is set, nobody has consented. That has been said, and the command exits with this code.
  std::optional<int> declined = {};
  // With --dry-run, the preview.
  client::Outcome<Response> response = {};
};

// A function that sends a request to `method`, with a new request id for each change.
template <class Response>
auto CallerOf(Cluster& cluster, std::string method) {
  return [&cluster, method = std::move(method)](auto request) {
    if constexpr (requires { request.request_id(); }) {
      if (!request.validate_only()) return AskToChange<Response>(cluster, method, request);
    }
    return Ask<Response>(cluster, method, request);
  };
}

// Sends a request with the token of the effect that was consented to. If the cluster has changed
// since, it shows the new effect and asks again. `call(request)` returns a task of the outcome.
template <class Response, class Request, class Call>
host::Task<Consented<Response>> ConfirmEffect(Common common, Call call, Request request,
                                              admin::v1::Effect effect, Question question,
                                              std::function<void(const Response&)> show = {}) {
  // A cluster that keeps changing under a script's --yes ends the command in the end.
  constexpr int kAttemptsMax = 5;
  for (int attempts = 1;; ++attempts) {
    const bool is_last = attempts == kAttemptsMax;
    request.set_validate_only(false);
    request.set_consent_token(!is_last || NeedsToken(common, effect) ? effect.consent_token() : "");
    auto response = co_await call(request);
    if (response || !NeedsNewConsent(response.error()) || is_last) {
      co_return Consented<Response>{.response = std::move(response)};
    }
    Complain(kChangedSincePreview);
    request.set_validate_only(true);
    auto preview = co_await call(request);
    if (!preview) co_return Consented<Response>{.response = std::move(preview)};
    if (show) show(*preview);
    effect = preview->effect();
    const int code = AskForConsent(common, {&effect, 1}, question);
    if (code != kOk) co_return Consented<Response>{.declined = code};
  }
}

// `show` prints what else the preview has, before the question. It is not called with --dry-run.
template <class Response, class Request, class Call>
host::Task<Consented<Response>> CallWithConsent(Common common, Call call, Request request,
                                                Question question,
                                                std::function<void(const Response&)> show = {}) {
  request.set_validate_only(true);
  auto preview = co_await call(request);
  if (!preview) co_return Consented<Response>{.response = std::move(preview)};
  if (show && !common.dry_run) show(*preview);
  const int code = AskForConsent(common, {&preview->effect(), 1}, question);
  if (code != kOk) co_return Consented<Response>{.declined = code};
  if (common.dry_run) co_return Consented<Response>{.response = std::move(preview)};
  co_return co_await ConfirmEffect<Response>(common, call, request, preview->effect(), question,
                                             show);
}

template <class Response, class Request>
host::Task<Consented<Response>> AskWithConsent(Cluster& cluster, Common common, std::string method,
                                               Request request, Question question,
                                               std::function<void(const Response&)> show = {}) {
  return CallWithConsent<Response>(std::move(common),
                                   CallerOf<Response>(cluster, std::move(method)),
                                   std::move(request), std::move(question), std::move(show));
}

}  // namespace weir::cli
