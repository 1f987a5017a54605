// SPDX-License-Identifier: Apache-2.0
// Decompresses a batch that is read inside the cluster, within bounds on the memory that this
// takes.
#pragma once

#include "common/base/error_code.h"
#include "common/records/batch.h"
#include "common/records/contents.h"

namespace weir::storage {

// MESSAGE_TOO_LARGE above 127 MiB, and for a record with more than 10,000 headers: a header of two
// bytes takes forty when it is read.
Answer<records::Contents> BoundedContents(const records::BatchRun::Batch& batch);

}  // namespace weir::storage
