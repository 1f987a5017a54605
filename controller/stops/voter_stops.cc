// SPDX-License-Identifier: Apache-2.0
#include "controller/stops/voter_stops.h"

#include <algorithm>

namespace weir::stops {
namespace {

// By then who was let go is known to be silent, and who waits has asked again.
constexpr Duration kRemembered = std::chrono::milliseconds(1500);
// A leader begins by taking all for alive, and has not heard whom the one before it let go.
constexpr Duration kSettled = std::chrono::seconds(1);

}  // namespace

std::optional<std::string> VoterStops::Ask(const quorum::Quorum::Description& quorum,
                                           const DirectoryId& asker, Instant now) {
  std::erase_if(wishes_,
                [now](const auto& each) { return now >= each.second.asked + kRemembered; });
  const bool votes = std::ranges::any_of(quorum.voters, [&](const auto& known) {
    return known.voter.id.directory == asker && !known.voter.is_learner;
  });
  if (!votes) return std::nullopt;
  auto why = WhyStays(quorum, asker, now);
  wishes_[asker] = {.asked = now, .is_granted = !why};
  return why;
}

std::optional<std::string> VoterStops::WhyStays(const quorum::Quorum::Description& quorum,
                                                const DirectoryId& asker, Instant now) const {
  int voters = 0;
  int others = 0;
  int waiting = 0;
  std::string missed;
  for (const auto& known : quorum.voters) {
    if (known.voter.is_learner) continue;
    ++voters;
    if (known.voter.id.directory == asker) continue;
    const auto wish = wishes_.find(known.voter.id.directory);
    const bool has_asked = wish != wishes_.end();
    if (!known.answers() || (has_asked && wish->second.is_granted)) {
      missed += (missed.empty() ? "" : " ") + std::to_string(known.voter.id.controller.value());
      continue;
    }
    ++others;
    if (has_asked) ++waiting;
  }
  if (voters < 3 || waiting == others) return std::nullopt;
  if (others <= voters / 2) {
    return "the quorum would have no majority until the controllers (" + missed + ") are back";
  }
  if (now < active_since_ + kSettled) return "the active controller has only just taken over";
  return std::nullopt;
}

}  // namespace weir::stops
