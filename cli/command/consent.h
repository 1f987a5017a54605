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

template <class Response>
struct Consented {
  // If it is set, nobody has consented. That has been said, and the command exits with this code.
  std::optional<int> declined;
  // With --dry-run, the preview.
  client::Outcome<Response> response;
};

// A cluster that keeps changing under a script's --yes ends the command in the end.
inline constexpr int kPreviewsMax = 5;

// `show` prints what else the preview has, before the question. It is not called with --dry-run.
template <class Response, class Request>
host::Task<Consented<Response>> AskWithConsent(Cluster& cluster, Common common, std::string method,
                                               Request request, Question question,
                                               std::function<void(const Response&)> show = {}) {
  for (int previews = 1;; ++previews) {
    request.set_validate_only(true);
    request.clear_consent_token();
    auto preview = co_await Ask<Response>(cluster, method, request);
    if (!preview) co_return Consented<Response>{.response = std::move(preview)};
    if (show && !common.dry_run) show(*preview);
    const int code = AskForConsent(common, {&preview->effect(), 1}, question);
    if (code != kOk) co_return Consented<Response>{.declined = code};
    if (common.dry_run) co_return Consented<Response>{.response = std::move(preview)};
    request.set_validate_only(false);
    request.set_consent_token(preview->effect().consent_token());
    if constexpr (requires { request.request_id(); }) {
      request.set_request_id(cluster.host.random.NextUuid().ToBytes());
    }
    auto response = co_await Ask<Response>(cluster, method, request);
    if (response || response.error().AsRefusal().code != ErrorCode::kConsentRequired ||
        previews == kPreviewsMax) {
      co_return Consented<Response>{.response = std::move(response)};
    }
    Complain("the cluster has changed since that preview, and nothing was changed yet");
  }
}

}  // namespace weir::cli
