// SPDX-License-Identifier: Apache-2.0
// A security record in one line, without its secrets. Pure.
#pragma once

#include <string>

#include "proto/metadata/records.pb.h"

namespace weir::metadata {

// `record` is well-formed.
std::string TextOf(const v1::SecurityRecord& record);

}  // namespace weir::metadata
