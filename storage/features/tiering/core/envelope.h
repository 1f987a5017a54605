// SPDX-License-Identifier: Apache-2.0
// The frame around each stored structure: a CRC-32C of the rest, one byte for the kind, one for the
// version, and the body. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "proto/tiering/tier.pb.h"
#include "storage/features/tiering/core/keys.h"

namespace weir::tier {

enum class EnvelopeKind : uint8_t {
  kRoot = 'R',
  kManifest = 'M',
  kIndex = 'I',
  kProducers = 'P',
  kBackup = 'B',
  kSchemas = 'S'
};

std::string Seal(EnvelopeKind kind, std::string_view body);
// The body. kCorrupt, or kInvalid for a later version.
Result<std::string_view> Unseal(EnvelopeKind kind, std::string_view sealed);
// Cheap for bytes that are no envelope of that kind.
bool IsSealed(EnvelopeKind kind, std::string_view bytes);
Result<void> UnsealMessage(EnvelopeKind kind, std::string_view sealed,
                           google::protobuf::MessageLite& message);

// For a body that passed its checksum but breaks a rule of its format.
std::unexpected<Error> Malformed(EnvelopeKind kind, std::string_view what);

void ToProto(const ObjectId& id, v1::ObjectId& out);
ObjectId FromProto(const v1::ObjectId& id);

}  // namespace weir::tier
