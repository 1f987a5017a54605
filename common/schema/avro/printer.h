// SPDX-License-Identifier: Apache-2.0
// Prints a schema as JSON. A named type is defined where it is first used, and appears by name
// after that. The types of referenced schemas appear only by name. Pure.
#pragma once

#include <string>

#include "common/schema/avro/node.h"
#include "common/schema/avro/type_graph.h"

namespace weir::schema::avro {

// As Avro Java's Schema.toString prints it.
std::string PrintSchema(const TypeGraph& graph);

// The same with full names, sorted aliases and properties, and one spelling for each number. It
// leaves out an empty doc, and gives each decimal a scale.
std::string PrintNormalized(const TypeGraph& graph);

// One of those two, with the types of referenced schemas defined too.
std::string PrintResolved(const TypeGraph& graph, bool is_normalized);

// Whether two definitions of one name may stand for each other. As in Avro Java, docs, aliases and
// an enum's default do not count. Named types within them are compared only by name.
bool IsSameDefinition(const Node& a, const Node& b);

}  // namespace weir::schema::avro
