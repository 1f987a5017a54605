// SPDX-License-Identifier: Apache-2.0
// JSON Schema in drafts 4, 6, 7, 2019-09 and 2020-12. A schema without $schema is draft 7. Numbers
// compare exactly, `format` is an annotation, and patterns are ECMA-262's. Pure.
#pragma once

#include <span>
#include <string_view>

#include "common/schema/problem.h"
#include "common/schema/schema.h"

namespace weir::schema {

// `references` were parsed by this function. A $ref finds one of them, or one of theirs, by its
// name or its $id. Nothing is ever fetched.
Checked<SchemaPtr> ParseJsonSchema(std::string_view text, std::span<const Reference> references);

}  // namespace weir::schema
