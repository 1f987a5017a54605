// SPDX-License-Identifier: Apache-2.0
// Has the controllers make an internal topic when it is first needed. One strand.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "storage/broker/catalog.h"

namespace weir::coordinator {

class InternalTopics {
 public:
  using AskControllers = std::function<void(std::string method, Bytes request, host::Reply reply)>;
  using Done = Callback<void(Answer<void>)>;

  // The catalog outlives it.
  InternalTopics(broker::Catalog& catalog, AskControllers ask)
      : catalog_(catalog), ask_(std::move(ask)) {}

  // `done` comes, perhaps at once, when this node's image has it. COORDINATOR_NOT_AVAILABLE.
  void Ensure(const std::string& topic, Done done);

 private:
  void Make(const std::string& topic);
  void Finish(const std::string& topic, const std::string& why_not);

  broker::Catalog& catalog_;
  const AskControllers ask_;
  std::map<std::string, std::vector<Done>> waiting_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator
