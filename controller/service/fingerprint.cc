// SPDX-License-Identifier: Apache-2.0
#include "controller/service/fingerprint.h"

#include <memory>
#include <variant>

#include "common/codec/crc32c.h"
#include "common/metadata/snapshot.h"
#include "common/security/admin/redaction.h"

namespace weir::service {

uint32_t FingerprintOf(const google::protobuf::Message& request) {
  const std::unique_ptr<google::protobuf::Message> redacted(request.New());
  redacted->CopyFrom(request);
  security::Redact(*redacted);
  // A node confirms each attempt of its client with a token of its own.
  if (const auto* token = request.GetDescriptor()->FindFieldByName("consent_token")) {
    redacted->GetReflection()->ClearField(redacted.get(), token);
  }
  // The type counts: DrainNode and RemoveNode of one node are the same bytes.
  return codec::Crc32c(metadata::SerializeDeterministically(*redacted),
                       codec::Crc32c(request.GetTypeName()));
}

void SetFingerprint(decide::Command& command, uint32_t fingerprint) {
  std::visit(
      [fingerprint](auto& each) {
        if constexpr (requires { each.request_id; }) {
          if (each.request_id) each.request_id->fingerprint = fingerprint;
        }
      },
      command);
}

}  // namespace weir::service
