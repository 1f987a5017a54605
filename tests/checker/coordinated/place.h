// SPDX-License-Identifier: Apache-2.0
// A partition as clients name it: by its topic, or by the group that reads it.
#pragma once

#include <ostream>
#include <string>

#include "common/base/ids.h"

namespace weir::checker {

struct Place {
  std::string name;
  PartitionIndex partition;

  auto operator<=>(const Place&) const = default;
  friend std::ostream& operator<<(std::ostream& out, const Place& place) {
    return out << place.name << '/' << place.partition;
  }
};

}  // namespace weir::checker
