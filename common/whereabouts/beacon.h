// SPDX-License-Identifier: Apache-2.0
// A controller's part in being found: it tells all who watch where it is, looks for the others, and
// routes their names. Without a direct address it does nothing. One strand.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/whereabouts/direct_network.h"
#include "common/whereabouts/finder.h"
#include "proto/raft/whereabouts.pb.h"

namespace weir::whereabouts {

class Beacon {
 public:
  struct Config {
    host::Endpoint name;
    host::Endpoint address;
    // None: the members' names are asked.
    std::vector<host::Endpoint> seeds;
    // The names of all members of the quorum.
    std::function<std::vector<host::Endpoint>()> members;
  };

  Beacon(host::Host host, Config config);

  // The same world, in which controllers are reached by their names wherever they are.
  host::Host routed_host();
  host::Endpoint WayTo(const host::Endpoint& name) const { return network_.WayTo(name); }

  // raft::v1::Whereabouts::kWatch; until Begin, it reports an empty controller.
  host::StreamMethod Method();
  // Makes an empty controller known to the members, which must reach it to add it to the quorum.
  void Announce();
  void Begin(ClusterId cluster);
  // 0: this controller is not the active one.
  void SetActiveTerm(Term term);

 private:
  std::vector<host::Endpoint> Seeds() const;
  void Greeted(const Bytes& bytes);
  void Route();
  void Tell();

  host::Host host_;
  const Config config_;
  DirectNetwork network_;
  ClusterId cluster_;
  Term active_term_;
  std::optional<Finder> finder_;
  // The Presence that all watchers have heard.
  Bytes told_;
  std::map<uint64_t, std::shared_ptr<host::Stream>> watchers_;
  uint64_t last_watcher_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::whereabouts
