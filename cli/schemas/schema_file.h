// SPDX-License-Identifier: Apache-2.0
// A schema in a file as people write it, which may be with comments in its JSON.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "proto/admin/schemas.pb.h"

namespace weir::cli {

struct SchemaArguments {
  // "-" is standard input.
  std::string file;
  // If it is empty, the file's extension or else its content decides.
  std::string type = {};
  std::vector<std::string> references = {};
  // These two are JSON or @FILE.
  std::string metadata = {};
  std::string rule_set = {};
};

Result<weir::admin::v1::Schema> ReadSchema(const SchemaArguments& arguments);
// The same for the text of a file that has been read.
Result<weir::admin::v1::Schema> SchemaIn(std::string_view text, const SchemaArguments& arguments);

// The argument itself, or the text of @FILE.
Result<std::string> TextOrFile(const std::string& argument);

}  // namespace weir::cli
