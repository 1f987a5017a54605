// SPDX-License-Identifier: Apache-2.0
// What a message says, for the audit log. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/kafka/wire/codec.h"

namespace weir::kafka {

// One line with the fields that the part's version has, like Protobuf's text format. Fields of
// bytes are left out, and the line ends soon after `bytes_max`.
std::string TextOf(const Part& part, size_t bytes_max);

// The error code of each item of a response. An error of a whole stands in for its items.
std::vector<int16_t> ErrorCodesOf(const Part& response);

}  // namespace weir::kafka
