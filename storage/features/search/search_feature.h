// SPDX-License-Identifier: Apache-2.0
// The admin API for records: search, download, produce and trim.
#pragma once

#include "storage/shard/feature.h"

namespace weir::record_service {

class SearchFeature final : public storage::FeatureOf<SearchFeature> {
 public:
  explicit SearchFeature(const storage::ShardCore& core) : FeatureOf(core) {}

  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;
};

}  // namespace weir::record_service
