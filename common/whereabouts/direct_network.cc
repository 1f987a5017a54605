// SPDX-License-Identifier: Apache-2.0
#include "common/whereabouts/direct_network.h"

namespace weir::whereabouts {

void DirectNetwork::Route(std::map<host::Endpoint, host::Endpoint> addresses) {
  addresses_ = std::move(addresses);
  for (Opened& each : opened_) {
    auto address = addresses_.find(each.name);
    if (address == addresses_.end() || address->second == each.way) continue;
    if (auto stream = std::exchange(each.stream, {}).lock()) {
      stream->Abort({host::StatusCode::kCancelled, "it was found at " + address->second, {}});
    }
  }
}

host::Endpoint DirectNetwork::WayTo(const host::Endpoint& name) const {
  auto address = addresses_.find(name);
  return address == addresses_.end() ? name : address->second;
}

std::shared_ptr<host::Stream> DirectNetwork::Remember(const host::Endpoint& name,
                                                      std::shared_ptr<host::Stream> stream) {
  std::erase_if(opened_, [](const Opened& each) { return each.stream.expired(); });
  opened_.push_back({name, WayTo(name), stream});
  return stream;
}

}  // namespace weir::whereabouts
