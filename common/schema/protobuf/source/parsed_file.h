// SPDX-License-Identifier: Apache-2.0
// One file, from source text or from a descriptor, within its bounds but not yet linked. Pure.
#pragma once

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>

#include <memory>
#include <string>
#include <string_view>

#include "common/schema/problem.h"
#include "common/schema/protobuf/source/bounds.h"

namespace weir::schema::protobuf {

struct ParsedFile {
  pb::FileDescriptorProto proto;
  // It points into `proto`, and is empty for a descriptor.
  pb::compiler::SourceLocationTable locations;
  bool has_custom_options = false;
};

// Whether the text has only base64's characters, which no declaration does.
bool IsEncodedDescriptor(std::string_view text);

// `text` has no byte order mark.
Checked<std::unique_ptr<ParsedFile>> ParseSource(std::string_view text);
Checked<std::unique_ptr<ParsedFile>> ParseDescriptor(std::string_view base64);

// Confluent's registry does not resolve options, so its schemas may lack the imports for them.
void ImportConfluentOptions(ParsedFile& file);
void DropCustomOptions(ParsedFile& file);

// libprotobuf counts both from 0, and gives a reason as a sentence.
std::string SourcePosition(int line, int column);
std::string AsReason(std::string_view sentence);

}  // namespace weir::schema::protobuf
