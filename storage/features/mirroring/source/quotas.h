// SPDX-License-Identifier: Apache-2.0
// Reads a source's quotas. On the link's strand.
#pragma once

#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/source/core/quotas.h"

namespace weir::mirror {

// It fails only if the source does not respond. It need not wait.
host::Task<Answer<SourceQuotas>> ReadSourceQuotas(Link link);

}  // namespace weir::mirror
