// SPDX-License-Identifier: Apache-2.0
// Decompresses a batch for a search or a download, within bounds on the memory that this takes.
#pragma once

#include "common/base/error_code.h"
#include "common/records/batch.h"
#include "common/records/contents.h"

namespace weir::search {

// MESSAGE_TOO_LARGE above 127 MiB, and for a record with more than 10,000 headers: a header of two
// bytes takes forty when it is read.
Answer<records::Contents> BoundedContents(const records::BatchRun::Batch& batch);

}  // namespace weir::search
