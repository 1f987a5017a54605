// SPDX-License-Identifier: Apache-2.0
// Reads those attributes of a type or a field that do not contain types, as Avro Java 1.12 does.
// The problems have no path. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/schema/avro/java_json.h"
#include "common/schema/avro/node.h"
#include "common/schema/problem.h"

namespace weir::schema::avro {

// Reads the doc, default, order, aliases and properties of a field that already has its type.
Checked<void> ReadFieldAttributes(const JsonValue& json, Field& field);

// Reads the properties and the logical type of a node that already has its kind and size. An
// invalid logical type is no error: the specification says to use the underlying type.
void ReadProperties(const JsonValue& json, Node& node);

Checked<void> ReadSymbols(const JsonValue& json, Node& node);
Checked<void> ReadSize(const JsonValue& json, Node& node);
// The aliases as they are written. It may repeat one.
Checked<std::vector<std::string>> ReadAliases(const JsonValue& json);
// It keeps the first of equal names in its place.
void DropRepeatedNames(std::vector<std::string>& names);

// Completes a record or an enum after its last field or symbol, and rejects a repeated name.
Checked<void> IndexFields(Node& node);

}  // namespace weir::schema::avro
