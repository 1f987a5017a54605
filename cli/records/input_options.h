// SPDX-License-Identifier: Apache-2.0
// The input of `weir produce` and `weir verify`: one file, split in one way by both.
#pragma once

#include <CLI/CLI.hpp>

#include <fstream>
#include <istream>
#include <string>

#include "cli/lines/primitive_codec.h"
#include "cli/lines/record_source.h"
#include "common/base/error.h"

namespace weir::cli {

// --key-separator, --stanzas, --empty-is-null, --binary.
void AddInputOptions(CLI::App* command, InputShape& shape);

// --key-type or --value-type.
CLI::Option* AddTypeOption(CLI::App* command, const std::string& part, const PrimitiveCodec*& type);
// --format text|json.
void AddRecordFormat(CLI::App* command, bool& is_json);

// `file` through `opened`, or standard input where it is empty or "-".
Result<std::istream*> OpenInput(const std::string& file, std::ifstream& opened);

}  // namespace weir::cli
