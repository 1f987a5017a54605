// SPDX-License-Identifier: Apache-2.0
// Obtains credentials from the one source that the configuration names. It blocks, so no event loop
// may call it. No error contains a secret.
#pragma once

#include <functional>

#include "common/base/error.h"
#include "common/host/posix/bucket/protocol/config.h"
#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud {

using SendRequest = std::function<Result<HttpResponse>(HttpRequest)>;

// Whether loading reads only memory or files.
bool IsLocal(const CredentialSource& source);

// Reads token files each time, because they are rotated too. A local source never calls `send`.
Result<Credentials> LoadCredentials(const CredentialSource& source, const SendRequest& send);

}  // namespace weir::cloud
