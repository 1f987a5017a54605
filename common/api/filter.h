// SPDX-License-Identifier: Apache-2.0
// Which items of a list its caller wants, in the language of AIP-160 without functions and bare
// words: `replicas:3 AND NOT (leader = 3 OR name = "topics/__*")`. OR binds closer than AND. Pure.
#pragma once

#include <google/protobuf/message.h>

#include <functional>
#include <string_view>

#include "common/base/error_code.h"

namespace weir::api {

using Filter = std::function<bool(const google::protobuf::Message&)>;

// For messages of `type`. An empty text lets all pass.
Answer<Filter> ParseFilter(const google::protobuf::Descriptor* type, std::string_view text);

}  // namespace weir::api
