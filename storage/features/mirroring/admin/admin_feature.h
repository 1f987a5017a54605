// SPDX-License-Identifier: Apache-2.0
// Serves weir.admin.v1.Mirrors at a node's client port, and what its comparisons ask of leaders.
#pragma once

#include "storage/shard/feature.h"

namespace weir::mirror {

class AdminFeature : public storage::FeatureOf<AdminFeature> {
 public:
  explicit AdminFeature(const storage::ShardCore& core) : FeatureOf(core) {}

  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
};

}  // namespace weir::mirror
