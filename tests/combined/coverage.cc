// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/coverage.h"

#include <algorithm>
#include <string_view>

namespace weir::combined {
namespace {

std::string PairOf(std::string_view one, std::string_view other) {
  return std::string(std::min(one, other)) + " + " + std::string(std::max(one, other));
}

}  // namespace

void ReachedPairs::Note(Action action, const std::set<Feature>& features) {
  for (const Feature feature : features) {
    names_.insert(PairOf(NameOf(action), NameOf(feature)));
    for (const Feature other : features) {
      if (feature < other) names_.insert(PairOf(NameOf(feature), NameOf(other)));
    }
  }
  for (const Action other : earlier_) {
    if (other != action) names_.insert(PairOf(NameOf(action), NameOf(other)));
  }
  earlier_.insert(action);
}

Coverage::Coverage() {
  std::vector<std::string_view> names(kFeatureNames.begin(), kFeatureNames.end());
  names.insert(names.end(), kActionNames.begin(), kActionNames.end());
  for (const std::string_view one : names) {
    for (const std::string_view other : names) {
      if (one < other) counts_[PairOf(one, other)] = 0;
    }
  }
  counts_.erase(PairOf(NameOf(Action::kRedrive), NameOf(Feature::kCompaction)));
  counts_.erase(PairOf(NameOf(Action::kRedrive), NameOf(Action::kReplaySlowly)));
}

void Coverage::Add(const std::set<std::string>& pairs_of_run) {
  for (const std::string& pair : pairs_of_run) ++counts_.at(pair);
}

std::vector<std::string> Coverage::Unreached() const {
  std::vector<std::string> pairs;
  for (const auto& [pair, count] : counts_) {
    if (count == 0) pairs.push_back(pair);
  }
  return pairs;
}

}  // namespace weir::combined
