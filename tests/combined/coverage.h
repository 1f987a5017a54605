// SPDX-License-Identifier: Apache-2.0
// Counts the pairs of features and actions that runs have reached. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/combined/plan.h"

namespace weir::combined {

// The pairs of one run, as in "tiering + trim".
class ReachedPairs {
 public:
  // An action that has had its effect meets the features that were in use, and the run's earlier
  // actions.
  void Note(Action action, const std::set<Feature>& features);

  const std::set<std::string>& names() const { return names_; }

 private:
  std::set<Action> earlier_;
  std::set<std::string> names_;
};

class Coverage {
 public:
  // Every pair is possible, and begins at 0.
  Coverage();

  void Add(const std::set<std::string>& pairs_of_run);

  // The number of runs that reached each pair.
  const std::map<std::string, int>& counts() const { return counts_; }
  std::vector<std::string> Unreached() const;

 private:
  std::map<std::string, int> counts_;
};

}  // namespace weir::combined
