// SPDX-License-Identifier: Apache-2.0
#include "controller/service/admin.h"

#include <utility>

#include "common/api/selection.h"
#include "common/edge/request_id.h"
#include "controller/service/admin_methods.h"
#include "controller/service/losses/methods.h"
#include "controller/service/moves/methods.h"
#include "controller/service/operations/methods.h"
#include "controller/service/security/methods.h"

namespace weir::service {

Admin::Admin(host::Host host, MetadataDriver* machine, const ActiveController* active,
             std::function<quorum::Quorum*()> quorum, Health* health,
             access::SecurityServices* security)
    : host_(host),
      quorum_(std::move(quorum)),
      health_(health),
      calls_(
          host, machine, active, [this](auto done) { quorum_()->AwaitReadable(std::move(done)); },
          security,
          [health] {
            std::set<PartitionId> corrupt;
            if (health == nullptr) return corrupt;
            for (const auto& [id, node] : health->CorruptReplicas()) corrupt.insert(id);
            return corrupt;
          }),
      pages_(host) {}

host::Methods Admin::Methods(Features features) {
  host::Methods methods = ClusterMethods(&calls_, quorum_, health_, &pages_);
  methods.merge(NodeMethods(&calls_, health_));
  methods.merge(TopicMethods(&calls_, &host_.random));
  methods.merge(PartitionMethods(&calls_));
  methods.merge(LossMethods(&calls_, host_));
  methods.merge(ConfigMethods(&calls_));
  methods.merge(FeatureMethods(&calls_));
  methods.merge(OperationMethods(&calls_));
  methods.merge(RebalanceMethods(&calls_, host_, std::bind_front(&Health::DiskOf, health_)));
  methods.merge(UserMethods(&calls_, host_));
  methods.merge(AclMethods(&calls_));
  methods.merge(RoleMethods(&calls_));
  methods.merge(QuotaMethods(&calls_));
  methods.merge(DelegationTokenMethods(&calls_));
  methods.merge(ReplicaMoveMethods(&calls_));
  for (const Feature& each : features) {
    if (each.methods != nullptr) methods.merge(each.methods({&calls_, &host_.random, features}));
  }
  return edge::Logged(api::WithSelection(std::move(methods)), host_.clock);
}

}  // namespace weir::service
