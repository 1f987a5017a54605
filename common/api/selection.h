// SPDX-License-Identifier: Apache-2.0
// Filters and read masks for every method whose request declares them: a method answers in full,
// and knows of neither. On the strand of the methods.
#pragma once

#include "common/host/network.h"

namespace weir::api {

// A request with `read_mask` may also have `filter`, and then has `page_size` and `page_token`; the
// items are field 1 of its response. A call that uses neither passes untouched.
host::Methods WithSelection(host::Methods methods);

}  // namespace weir::api
