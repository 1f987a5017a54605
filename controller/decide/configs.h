// SPDX-License-Identifier: Apache-2.0
// What the configs of a cluster may come to, all of them together. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "common/base/error_code.h"
#include "common/metadata/image.h"

namespace weir::decide {

// INVALID_CONFIG if `wanted` adds a leader rack that no node is in. The nil topic is the cluster.
Answer<void> CheckLeaderRacks(const metadata::Image& tip, const metadata::Image& wanted,
                              const TopicId& topic);

// `wanted` is `tip` with other configs. Whatever makes them smaller is allowed, however large they
// are.
Answer<void> CheckConfigBytes(const metadata::Image& tip, const metadata::Image& wanted);

// `wanted` is `tip` with other configs of `only`, or of the cluster and so of any topic.
// INVALID_CONFIG where values that hold together from then on rule each other out. What did so
// before is left as it is: nobody who changes something else has to mend it.
Answer<void> CheckConfigsTogether(const metadata::Image& tip, const metadata::Image& wanted,
                                  const std::optional<TopicId>& only);

// `wanted` is as above. INVALID_CONFIG if it turns tiering on in a cluster that is not ready for
// it.
Answer<void> CheckTieringChange(const metadata::Image& tip, const metadata::Image& wanted,
                                const std::optional<TopicId>& only);

}  // namespace weir::decide
