// SPDX-License-Identifier: Apache-2.0
#include <glog/logging.h>

#include "storage/features/tiering/claim/markers.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {

Target MakeTarget() {
  const ClusterId cluster(Uuid::FromRandom(1, 2));
  const tier::OwnerCandidate candidate{{3, cluster, cluster}, 42};
  return {.seeds = {tier::OwnerKey(candidate), tier::OwnerKey(candidate.marker)},
          .feed = [cluster](std::string_view key) {
            tier::Owners owners;
            owners.Add(key);
            for (const auto& each : owners.markers) CHECK_EQ(tier::OwnerKey(each), key);
            for (const auto& each : owners.candidates) CHECK_EQ(tier::OwnerKey(each), key);
            tier::JudgeClaim(owners, cluster, {cluster, 3}, "s3://bucket");
          }};
}

}  // namespace weir::fuzz
