// SPDX-License-Identifier: Apache-2.0
// The client quotas of a node, as one of its threads sees them. Threads tell each other what their
// clients have used, so a budget belongs to the node. One strand.
#pragma once

#include <memory>
#include <vector>

#include "common/host/host.h"
#include "common/metadata/image.h"

namespace weir::access {

class ClientQuotas {
 public:
  explicit ClientQuotas(host::Host host);
  ~ClientQuotas();

  // Those of all threads of the node, this one included. They outlive each other's strands.
  void Meet(std::vector<ClientQuotas*> all);
  void Publish(const metadata::Image& image);

 private:
  struct Parts;
  const std::unique_ptr<Parts> parts_;
};

}  // namespace weir::access
