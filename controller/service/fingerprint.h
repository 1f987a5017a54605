// SPDX-License-Identifier: Apache-2.0
// The fingerprint of an admin request, by which a retry is told from a different request that
// reuses its request_id. Pure.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>

#include "controller/decide/commands.h"

namespace weir::service {

// Of the request's type and all its fields but secrets. Fingerprints are stored in the metadata
// log, so every version must compute the same one, and none may help to guess a password.
uint32_t FingerprintOf(const google::protobuf::Message& request);

// Does nothing to a command without a request id.
void SetFingerprint(decide::Command& command, uint32_t fingerprint);

}  // namespace weir::service
