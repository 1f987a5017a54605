// SPDX-License-Identifier: Apache-2.0
// What an application puts into a record. A value that owns its bytes.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace weir::kafka::queues {

struct Message {
  using Header = std::pair<std::string, std::string>;

  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<Header> headers;
  bool operator==(const Message&) const = default;
};

}  // namespace weir::kafka::queues
