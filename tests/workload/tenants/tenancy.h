// SPDX-License-Identifier: Apache-2.0
// Four users who write and read one topic of a secured cluster, over Kafka's protocol and over
// gRPC, while an administrator changes what they may do. See tests/checker/access_history.h.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <vector>

#include "tests/checker/findings.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/client.h"
#include "tests/workload/tenants/policy_changes.h"
#include "tests/workload/tenants/tenant.h"

namespace weir::workload {

class Tenancy {
 public:
  // The topic exists, and nobody else writes to it. The cluster outlives this. `pause`: between two
  // changes, on average.
  Tenancy(cluster::Cluster& cluster, const std::string& topic, Duration pause);

  // After each event of the world, from before Begin on.
  void Look();
  // Runs the world until the users exist.
  void Begin();
  void End();
  bool idle() const { return changes_.idle(); }

  const std::string& topic() const { return scene_.topic; }
  // In a healed cluster, after End, with the values of all records of the topic. Runs the world.
  void Judge(const std::vector<std::string>& stored);
  std::vector<checker::Finding> findings() const;

 private:
  // Logs in, and then says nothing.
  struct IdleConnection {
    checker::Attempt login;
    std::unique_ptr<kafka::Client> client;
  };

  void Saw(const metadata::Image& image);
  void OpenIdleConnection();

  TenantScene scene_;
  const host::Host host_;
  PolicyChanges changes_;
  std::vector<std::unique_ptr<Tenant>> tenants_;
  std::list<IdleConnection> idle_;
  checker::Findings findings_;
  Lifetime lifetime_;
};

}  // namespace weir::workload
