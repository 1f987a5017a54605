// SPDX-License-Identifier: Apache-2.0
// The gRPC edge of administration: weir.admin.v1, whole. It translates, and never decides. Only the
// active controller answers; the others say who that is. One strand.
#pragma once

#include <functional>

#include "common/host/host.h"
#include "controller/quorum/quorum.h"
#include "controller/service/active.h"
#include "controller/service/admin_calls.h"
#include "controller/service/feature.h"
#include "controller/service/health.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/quorum_pages.h"

namespace weir::service {

class Admin {
 public:
  // All outlive the methods. `quorum` may answer null until there is a cluster.
  Admin(host::Host host, MetadataDriver* machine, const ActiveController* active,
        std::function<quorum::Quorum*()> quorum, Health* health = nullptr,
        access::SecurityServices* security = nullptr);

  host::Methods Methods(Features features);

 private:
  host::Host host_;
  const std::function<quorum::Quorum*()> quorum_;
  Health* const health_;
  AdminCalls calls_;
  QuorumPages pages_;
};

}  // namespace weir::service
