// SPDX-License-Identifier: Apache-2.0
// A record as one line of JSON that keeps every byte (docs/reference/cli.md). Pure.
#pragma once

#include <string>
#include <string_view>

#include "cli/lines/record_format.h"
#include "cli/lines/record_source.h"

namespace weir::cli {

// The texts of `decoded` are JSON.
void AppendRecordJson(std::string& out, std::string_view topic, PartitionIndex partition,
                      const client::ReadRecord& record, const DecodedTexts& decoded = {});

Result<InputRecord> ParseRecordJson(std::string_view line);

}  // namespace weir::cli
