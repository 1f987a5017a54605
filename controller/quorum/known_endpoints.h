// SPDX-License-Identifier: Apache-2.0
// Where the members of a quorum are reached, and whoever was one, as the log says it: what an entry
// said goes with it when it is cut off, as a membership does. A value.
//
// Members that have all moved at once can decide nothing before they meet: they are started with
// where each is now, until the log says so too.
#pragma once

#include <glog/logging.h>

#include <map>
#include <utility>
#include <vector>

#include "common/host/network.h"
#include "controller/quorum/voters_entry.h"

namespace weir::quorum {

// From where the log says that a member is, to where it is.
using MovedEndpoints = std::map<host::Endpoint, host::Endpoint>;

class KnownEndpoints {
 public:
  explicit KnownEndpoints(MovedEndpoints moved = {}) : moved_(std::move(moved)) {}

  // By entry `index`, or a snapshot that ends there; nothing after it has been learned.
  void Learn(LogIndex index, const std::vector<Voter>& voters) {
    for (const Voter& voter : voters) {
      std::vector<Said>& said = said_[voter.id];
      CHECK(said.empty() || said.back().index <= index);
      bool is_new = said.empty() || said.back().endpoint != voter.endpoint;
      if (is_new) said.push_back({index, voter.endpoint});
    }
  }
  void ForgetFrom(LogIndex index) {
    for (auto& [id, said] : said_) {
      while (!said.empty() && said.back().index >= index) said.pop_back();
    }
  }

  // Empty where it is not known.
  host::Endpoint Of(const raft::VoterId& id) const {
    auto said = said_.find(id);
    if (said == said_.end() || said->second.empty()) return "";
    return Moved(said->second.back().endpoint);
  }
  host::Endpoint Moved(const host::Endpoint& endpoint) const {
    auto moved = moved_.find(endpoint);
    return moved == moved_.end() ? endpoint : moved->second;
  }

 private:
  struct Said {
    LogIndex index;
    host::Endpoint endpoint;
  };
  MovedEndpoints moved_;
  // Invariant: ascending by index.
  std::map<raft::VoterId, std::vector<Said>> said_;
};

}  // namespace weir::quorum
