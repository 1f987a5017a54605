// SPDX-License-Identifier: Apache-2.0
// Removes secrets from a Protobuf message before it is printed, hashed or logged. Pure.
#pragma once

#include <google/protobuf/message.h>

namespace weir::security {

// Clears passwords, salts and keys at any depth. A field is a secret by its name, so a new secret
// needs one of the names in redaction.cc.
void Redact(google::protobuf::Message& message);

}  // namespace weir::security
