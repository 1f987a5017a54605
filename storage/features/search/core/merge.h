// SPDX-License-Identifier: Apache-2.0
// Merges the matches of several partitions into one page. A leader merges its own partitions and
// the client's node merges the leaders' results, which gives the same page as one merge of all.
#pragma once

#include <vector>

#include "proto/node/leader_records.pb.h"
#include "storage/features/search/core/search_limits.h"

namespace weir::search {

// Returns the page in order, as pointers into `scans`. Removes the other records, and moves each
// partition's position back so that the next page finds them again. A scan's next_timestamp_ms ends
// the page where that match belongs.
std::vector<admin::v1::Record*> MergePage(const Search& search, node::v1::ScanResponse& scans);

// Notes that `record` is the first match of `scan` that is not on the page.
void StopBefore(const Search& search, const admin::v1::Record& record,
                node::v1::ScannedPartition& scan);

}  // namespace weir::search
