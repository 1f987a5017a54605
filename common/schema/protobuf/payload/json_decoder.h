// SPDX-License-Identifier: Apache-2.0
// A payload as proto3 JSON, in a form that suits searches: fields have the schema's names, those
// without presence appear at their default too, and 64-bit integers are numbers. Every valid
// payload has a JSON form. A Timestamp, Duration or FieldMask that has no string is an ordinary
// object, and an Any that cannot be unpacked has its bytes in "@value". So has a string that is not
// UTF-8. "@unknown" has the undeclared fields, and "@type" names the record's message unless that
// is the first of its file. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/schema/problem.h"
#include "common/schema/protobuf/payload/type_table.h"

namespace weir::schema::protobuf {

Checked<std::string> DecodeMessage(const TypeTable& table, const MessageType& type,
                                   std::string_view payload, JsonStyle style);

}  // namespace weir::schema::protobuf
