// SPDX-License-Identifier: Apache-2.0
// The defence of every HTTP listener against DNS rebinding, in which a web site points its own name
// at this process, so that its page can read the responses through a visitor's browser. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/http/message.h"

namespace weir::http {

// Whether the Host header has a name that no other web site can own. `own_names` are in lower case,
// without a final dot.
bool HasTrustedHost(const Request& request, const std::vector<std::string>& own_names);

// False only if the request lacks what browsers add to every request of a page.
bool MayComeFromBrowser(const Request& request);

}  // namespace weir::http
