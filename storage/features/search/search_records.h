// SPDX-License-Identifier: Apache-2.0
// Records/SearchRecords: asks all leaders at once, and merges their matches into a page.
#pragma once

#include "storage/internal_client/internal_client.h"

namespace weir::record_service {

host::Task<Answer<admin::v1::SearchRecordsResponse>> SearchRecords(
    storage::InternalClient client, host::Caller caller, admin::v1::SearchRecordsRequest request);

}  // namespace weir::record_service
