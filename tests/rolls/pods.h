// SPDX-License-Identifier: Apache-2.0
// Addresses as Kubernetes has them. Each life of a process gets another one; a controller's name
// leads for half a minute to where it was, a Service for a second; and where nobody is, nothing
// answers, not even to refuse. Outlives the cluster.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/world.h"

namespace weir::rolls {

// Leads each connection to any controller.
inline constexpr char kSeed[] = "seeds:9190";

class Pods {
 public:
  // Another life of `process` begins: the world as it sees it.
  host::Host Start(sim::World& world, const std::string& process, host::Host host);
  const std::string& AddressOf(const std::string& process) const {
    return lives_.at(process).back().address;
  }
  // From here on each gets the address that the one before it gave up.
  void ReuseAddresses() { reuses_ = true; }

 private:
  class PodNetwork;
  struct Life {
    Instant begun;
    std::string address;
  };

  std::string AddressAsOf(const std::string& process, Duration ago) const;
  host::Endpoint Resolve(const host::Endpoint& to) const;

  sim::World* world_ = nullptr;
  std::map<std::string, std::vector<Life>> lives_;
  bool reuses_ = false;
  std::string given_up_;
  std::vector<std::unique_ptr<host::Network>> networks_;
};

}  // namespace weir::rolls
