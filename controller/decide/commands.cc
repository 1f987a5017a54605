// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/commands.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

namespace weir::decide {

void SetValidateOnly(Command& command) {
  std::visit(
      [](auto& each) {
        if constexpr (requires { each.validate_only; }) each.validate_only = true;
      },
      command);
}

Decision RefuseDecision(ErrorCode code, std::string message) {
  return {std::nullopt, Refuse(code, std::move(message))};
}

}  // namespace weir::decide
