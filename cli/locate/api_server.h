// SPDX-License-Identifier: Apache-2.0
// Requests to Kubernetes' API server from inside a pod. They block.
#pragma once

#include <string>

#include "common/base/error.h"

namespace weir::locate {

enum class Verb { kGet, kCreate, kUpdate };

// Returns the JSON of the response, or kNotFound if there is no such object. `account` is the
// directory with the service account's token and ca.crt.
Result<std::string> AskApiServer(const std::string& account, const std::string& path,
                                 Verb verb = Verb::kGet, const std::string& json = "");

}  // namespace weir::locate
