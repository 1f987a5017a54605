// SPDX-License-Identifier: Apache-2.0
// Which controllers may stop, as the active one sees it: soft state of one term. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "controller/quorum/quorum.h"

namespace weir::stops {

class VoterStops {
 public:
  explicit VoterStops(Instant active_since) : active_since_(active_since) {}

  // Why the quorum cannot do without it; nothing: it may go, and counts as gone. Nobody is held
  // where the quorum is too small for any absence, or where all that are left want to stop.
  std::optional<std::string> Ask(const quorum::Quorum::Description& quorum,
                                 const DirectoryId& asker, Instant now);

 private:
  struct Wish {
    Instant asked;
    bool is_granted = false;
  };

  std::optional<std::string> WhyStays(const quorum::Quorum::Description& quorum,
                                      const DirectoryId& asker, Instant now) const;

  Instant active_since_;
  // Of voters, and of late.
  std::map<DirectoryId, Wish> wishes_;
};

}  // namespace weir::stops
