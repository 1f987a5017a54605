// SPDX-License-Identifier: Apache-2.0
// One term of a filter: a field against a value. Of a list, any item will do. Pure.
#pragma once

#include <string>

#include "common/api/field_path.h"
#include "common/api/filter.h"

namespace weir::api {

enum class Comparator {
  kEqual,
  kUnequal,
  kLess,
  kAtMost,
  kGreater,
  kAtLeast,
  kHas,
  kEqualInAnyCase
};

// Refused where the field cannot have such a value.
Answer<Filter> Comparison(const FieldPath& path, Comparator comparator, const std::string& value);

}  // namespace weir::api
