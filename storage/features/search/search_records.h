// SPDX-License-Identifier: Apache-2.0
// Records/SearchRecords: asks all leaders at once, and merges their matches into a page.
#pragma once

#include "storage/features/search/gateway.h"

namespace weir::record_service {

host::Task<Answer<admin::v1::SearchRecordsResponse>> SearchRecords(
    Gateway gateway, host::Caller caller, admin::v1::SearchRecordsRequest request);

}  // namespace weir::record_service
