// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/core/pattern.h"

#include <re2/re2.h>

#include <memory>

namespace weir::coordinator {

Answer<Pattern> PatternOf(const std::string& expression) {
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(1 << 20);
  auto compiled = std::make_shared<const RE2>(expression, options);
  if (!compiled->ok()) {
    return Refuse(
        ErrorCode::kInvalidRegularExpression,
        "it is no regular expression in RE2's syntax: " + compiled->error().substr(0, 200));
  }
  return [compiled](const std::string& name) { return RE2::FullMatch(name, *compiled); };
}

}  // namespace weir::coordinator
