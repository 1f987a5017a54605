// SPDX-License-Identifier: Apache-2.0
// Completes the effect of the controller's changes of topics and settings with what only nodes
// know, and checks the caller's consent to that (docs/design/consent.md).
#pragma once

#include "storage/shard/feature.h"

namespace weir::consent {

class ConsentFeature final : public storage::FeatureOf<ConsentFeature> {
 public:
  explicit ConsentFeature(const storage::ShardCore& core) : FeatureOf(core) {}

  void WrapForwarded(host::Methods& methods) override;
};

}  // namespace weir::consent
