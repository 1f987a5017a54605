// SPDX-License-Identifier: Apache-2.0
// Turns the JSON that `weir produce` reads into keys and values of the registry's schemas.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/lines/primitive_codec.h"
#include "cli/lines/record_source.h"
#include "cli/records/schema_fetcher.h"

namespace weir::cli {

struct SubjectVersion {
  std::string subject;
  // 0 is the latest.
  int32_t version = 0;
  bool operator==(const SubjectVersion&) const = default;
};

// Reads [SUBJECT][:VERSION]. Only digits or "latest" after the last colon are a version, and the
// colons of a context are not counted. `default_subject` stands in for a missing name.
Result<SubjectVersion> ParseSubjectVersion(std::string_view text, std::string_view default_subject);

struct FieldEncoding {
  FetchedSchema by;
  // Of a Protobuf schema. Empty: the first.
  std::string message = {};
};

struct RecordEncoder {
  // Null stays null. The error names the line, and the path of the mistake.
  Result<void> Encode(InputRecord& record) const;

  // Without one, that part is written as it is.
  std::optional<FieldEncoding> key = std::nullopt;
  std::optional<FieldEncoding> value = std::nullopt;
  const PrimitiveCodec* key_type = nullptr;
  const PrimitiveCodec* value_type = nullptr;
};

}  // namespace weir::cli
