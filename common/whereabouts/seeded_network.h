// SPDX-License-Identifier: Apache-2.0
// For a command that calls controllers by name: asks the seeds where they are, and routes each name
// to its direct address (decision 14). A name that was not found is resolved by DNS. One strand.
#pragma once

#include <vector>

#include "common/whereabouts/direct_network.h"
#include "common/whereabouts/finder.h"

namespace weir::whereabouts {

class SeededNetwork {
 public:
  // Asks `seeds`, which may be empty, for as long as one of `names` is missing.
  SeededNetwork(host::Host host, std::vector<host::Endpoint> names,
                std::vector<host::Endpoint> seeds);

  // Valid for as long as this object.
  host::Host routed_host() { return network_.Within(host_); }

 private:
  std::vector<host::Endpoint> SeedsToAsk() const;
  void Route();

  host::Host host_;
  const std::vector<host::Endpoint> names_;
  const std::vector<host::Endpoint> seeds_;
  DirectNetwork network_;
  Finder finder_;
};

}  // namespace weir::whereabouts
