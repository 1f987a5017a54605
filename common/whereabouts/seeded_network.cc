// SPDX-License-Identifier: Apache-2.0
#include "common/whereabouts/seeded_network.h"

#include <algorithm>
#include <utility>

namespace weir::whereabouts {

SeededNetwork::SeededNetwork(host::Host host, std::vector<host::Endpoint> names,
                             std::vector<host::Endpoint> seeds)
    : host_(host),
      names_(std::move(names)),
      seeds_(std::move(seeds)),
      network_(host.network),
      finder_(host, {.seeds = [this] { return SeedsToAsk(); },
                     .changed = [this] { Route(); },
                     .accepts_empty = true}) {}

std::vector<host::Endpoint> SeededNetwork::SeedsToAsk() const {
  const auto addresses = finder_.Addresses();
  const bool has_all = std::ranges::all_of(
      names_, [&](const host::Endpoint& name) { return addresses.contains(name); });
  return has_all ? std::vector<host::Endpoint>() : seeds_;
}

void SeededNetwork::Route() { network_.Route(finder_.Addresses()); }

}  // namespace weir::whereabouts
