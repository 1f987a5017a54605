// SPDX-License-Identifier: Apache-2.0
// What a change of a topic costs of controller_mutation_rate: the partitions that it would create
// or delete. A dry run costs nothing, and neither does what the image shows to be futile.
#pragma once

#include <cstdint>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/metadata/image.h"
#include "proto/admin/admin.pb.h"

namespace weir::access {

int32_t MutationsOf(const metadata::Image& image, const admin::v1::CreateTopicRequest& request);
int32_t MutationsOf(const metadata::Image& image, const admin::v1::AddPartitionsRequest& request);
int32_t MutationsOf(const metadata::Image& image, const admin::v1::DeleteTopicRequest& request);

// A change that fails gets its mutations back, unless it may have been made after all.
inline bool IsRefunded(ErrorCode failure) { return failure != ErrorCode::kRequestTimedOut; }

// THROTTLING_QUOTA_EXCEEDED, for a budget that is in debt for `delay`.
Refusal TooManyMutations(Duration delay);

}  // namespace weir::access
