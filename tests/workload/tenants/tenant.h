// SPDX-License-Identifier: Apache-2.0
// A client that writes or reads one partition as one user, one request at a time, and tells the
// checker each outcome. It goes on after every error, and never sends a record twice.
#pragma once

#include <memory>
#include <string>

#include "common/metadata/image.h"
#include "tests/checker/access_history.h"
#include "tests/cluster/cluster.h"

namespace weir::workload {

// What all tenants share. It outlives them.
struct TenantScene {
  cluster::Cluster& cluster;
  std::string topic;
  checker::AccessHistory history{topic};
  // The newest that is committed. Tenants take leaders from it, as they may not be allowed to ask.
  metadata::Image image = {};
  bool has_ended = false;
};

struct TenantShape {
  std::string user;
  bool writes = false;
  int32_t partition = 0;
};

class Tenant {
 public:
  Tenant() = default;
  Tenant(const Tenant&) = delete;
  Tenant& operator=(const Tenant&) = delete;
  virtual ~Tenant() = default;

  virtual void Begin() = 0;
};

// Logs in with a SASL mechanism that it draws; a reader has a fetch session or not.
std::unique_ptr<Tenant> KafkaTenant(TenantScene& scene, host::Host host, TenantShape shape);
// The process of `host` carries the user's password.
std::unique_ptr<Tenant> GrpcTenant(TenantScene& scene, host::Host host, TenantShape shape);

}  // namespace weir::workload
