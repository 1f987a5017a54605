// SPDX-License-Identifier: Apache-2.0
#include "cli/command/consent.h"

#include <iostream>

#include "cli/command/commands.h"
#include "cli/output/terminal.h"

namespace weir::cli {

int AskForConsent(const Common& common, std::span<const admin::v1::Effect> effects,
                  const Question& question) {
  std::cout.flush();
  bool is_required = question.asks == Asks::kAlways;
  for (const admin::v1::Effect& effect : effects) {
    is_required |= effect.is_consent_required() ||
                   (question.asks == Asks::kIfAnyLoss && !effect.losses().empty());
    for (const auto& loss : effect.losses()) Complain("this " + loss.description());
    for (const auto& each : effect.dependents()) Complain("warning: " + each.description());
  }
  if (is_required) return Confirmed(common, "this was not done", question.text);
  return question.asks == Asks::kIfAttended ? ConfirmedIfAttended(common, question.text) : kOk;
}

bool NeedsToken(const Common& common, const admin::v1::Effect& effect) {
  return effect.is_consent_required() || (!common.yes && IsAttended());
}

}  // namespace weir::cli
